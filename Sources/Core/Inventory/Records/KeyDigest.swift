import Primitives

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
        case secondCharge = 54
        case statedOrder = 55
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

    /// A hash of what an amendment asks for, by which a retry is recognised.
    static func ofBody(_ amendment: AmendHold) -> UInt128 {
        var writer = ByteWriter(capacity: 64)
        writer.u8(amendment.extendSeconds == nil ? 0 : 1)
        writer.u32(amendment.extendSeconds ?? 0)
        for seat in amendment.releaseSeats { writer.u32(seat.rawValue) }
        if !amendment.addSeats.isEmpty {
            // No seat has this number, so it separates the added seats from the released ones.
            writer.u32(.max)
            for seat in amendment.addSeats { writer.u32(seat.rawValue) }
        }
        if !amendment.fares.isEmpty { writer.u64(amendment.fares.fieldsDigest) }
        // Annotations, such as the holder's name, count only if neither the seats nor the time
        // change. Older versions ignore them beside such changes, and a retry that arrives after an
        // upgrade must get the same hash. Only 16 bits of them are used, because this hash stays
        // after personal data is erased, and must not confirm a guessed name.
        let isAnnotation =
            amendment.extendSeconds == nil && amendment.releaseSeats.isEmpty
            && amendment.addSeats.isEmpty
        if isAnnotation, let annotations = amendment.annotations {
            writer.u16(UInt16(truncatingIfNeeded: annotations.fieldsDigest))
        }
        return SHA256.first128(writer.bytes)
    }
}
