import Primitives

/// 128-bit hashes that find clients' strings in tables in memory. They cover a domain, an event's
/// number if the text belongs to one, and up to two strings, the first with its length. The key is
/// a secret of this process, so nobody can send two strings with the same hash. For the same
/// reason, these hashes must never be in a file, entry or answer. Use `KeyDigest` there.
enum KeyHash {
    /// Separates the tables, so that a key for one kind of thing never finds another.
    enum Domain: UInt8 {
        case hold
        case purchase
        case user
    }

    static func of(
        _ domain: Domain, eventNumber: UInt32 = 0, _ first: String, _ second: String = ""
    ) -> UInt128 {
        var (first, second) = (first, second)
        return first.withUTF8 { first in
            second.withUTF8 { second in
                of(
                    domain, eventNumber: eventNumber, UnsafeRawBufferPointer(first),
                    UnsafeRawBufferPointer(second))
            }
        }
    }

    /// The hash of a hold's idempotency key.
    static func of(_ hold: HoldRow) -> UInt128 {
        hold.withStrings { user, key in of(.hold, eventNumber: hold.eventNumber, user, key) }
    }

    static func of(_ hold: HoldDetails, eventNumber: UInt32) -> UInt128 {
        hold.withStrings { user, key in of(.hold, eventNumber: eventNumber, user, key) }
    }

    /// The hash of a seat's label within its row, for a table that can compare the labels.
    static func ofLabel(_ label: UnsafeBufferPointer<UInt8>) -> UInt64 {
        var hash = Hasher()
        hash.combine(bytes: UnsafeRawBufferPointer(label))
        return UInt64(UInt(bitPattern: hash.finalize()))
    }

    private static func of(
        _ domain: Domain, eventNumber: UInt32, _ first: UnsafeRawBufferPointer,
        _ second: UnsafeRawBufferPointer
    ) -> UInt128 {
        var hash = SipHash(key: secret)
        hash.update(UInt64(domain.rawValue) << 32 | UInt64(eventNumber))
        hash.update(UInt64(first.count))
        hash.update(padding: first)
        return hash.finish(second)
    }

    /// `Hasher` has a random seed in each process.
    private static let secret = SipHash.Key(
        (0..<16).map { place in
            var hash = Hasher()
            hash.combine(place)
            return UInt8(truncatingIfNeeded: hash.finalize())
        })
}

/// 128-bit digests of clients' strings that are stored or are part of an id. They are the first
/// half of a SHA-256 hash over a domain and up to two strings, the first with its length.
enum KeyDigest {
    /// Separates the uses, so that a key for one kind of thing never stands for another. These
    /// numbers are stored, so they must not change.
    enum Domain: UInt8 {
        case amendment = 3
        case venue = 5
        case event = 6
        case queueUser = 7
        case holder = 50
        case move = 51
        case offer = 52
        case correction = 53
    }

    static func of(_ domain: Domain, _ first: String, _ second: String = "") -> UInt128 {
        invariant(first.utf8.count < 1 << 24, "a text of \(first.utf8.count) bytes")
        let head = UInt64(domain.rawValue) << 56 | UInt64(first.utf8.count)
        var hash = SHA256()
        withUnsafeBytes(of: head.bigEndian) { hash.update($0) }
        hash.update(first)
        hash.update(second)
        return hash.finish().high
    }

    /// Amendments with the same digest are equal.
    static func ofBody(_ amendment: AmendHold) -> UInt128 {
        var writer = ByteWriter(capacity: 64)
        writer.u8(amendment.extendSeconds == nil ? 0 : 1)
        writer.u32(amendment.extendSeconds ?? 0)
        for seat in amendment.releaseSeats { writer.u32(seat.rawValue) }
        if !amendment.addSeats.isEmpty {
            writer.u32(.max)
            for seat in amendment.addSeats { writer.u32(seat.rawValue) }
        }
        if !amendment.fares.isEmpty { writer.u64(amendment.fares.fieldsDigest) }
        // Older members ignore annotations beside other changes, and a retry may follow an upgrade.
        // This digest outlives an erasure, so it gets too few bits to confirm a guessed name.
        let isAnnotation =
            amendment.extendSeconds == nil && amendment.releaseSeats.isEmpty
            && amendment.addSeats.isEmpty
        if isAnnotation, let annotations = amendment.annotations {
            writer.u16(UInt16(truncatingIfNeeded: annotations.fieldsDigest))
        }
        return SHA256.first128(writer.bytes)
    }
}
