import Primitives

/// 128-bit hashes for finding clients' strings, such as user ids and idempotency keys, in tables in
/// memory. A hash covers a domain, an event's number if the text belongs to one, and up to two
/// strings, the first with its length. It is keyed with a secret of this process, so nobody can
/// send two strings with the same hash. The hashes therefore differ between nodes, and must never
/// be in a file, a log entry or an answer. Use `KeyDigest` there.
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
        (0..<16).map { index in
            var hash = Hasher()
            hash.combine(index)
            return UInt8(truncatingIfNeeded: hash.finalize())
        })
}

/// A dictionary's key that clients can't choose: a row's number, or a strong hash of their text.
struct MixedKey: Hashable {
    private let value: UInt128
    init(_ value: UInt128) { self.value = value }

    // swift-format-ignore: NoLeadingUnderscores
    /// `Dictionary` calls this instead of SipHash.
    func _rawHashValue(seed: Int) -> Int {
        let folded = UInt64(truncatingIfNeeded: value ^ value >> 64)
        return Int(truncatingIfNeeded: mix64(folded ^ UInt64(truncatingIfNeeded: seed)))
    }
}
