// The ids that clients see, such as `evt_…` and `hold_…`, and their conversion to and from text.

package import Primitives

/// The kind of thing that an id names. The text of the id begins with the prefix.
package protocol ResourceKind: Sendable {
    static var prefix: StaticString { get }
}

package enum VenueKind: ResourceKind { package static var prefix: StaticString { "ven_" } }
package enum EventKind: ResourceKind { package static var prefix: StaticString { "evt_" } }
package enum HoldKind: ResourceKind { package static var prefix: StaticString { "hold_" } }
package enum OrderKind: ResourceKind { package static var prefix: StaticString { "ord_" } }
package enum PaymentKind: ResourceKind { package static var prefix: StaticString { "pay_" } }
package enum RefundKind: ResourceKind { package static var prefix: StaticString { "ref_" } }
package enum TicketKind: ResourceKind { package static var prefix: StaticString { "que_" } }

/// An id that also says which group and shard has its row. In its text, these come before the id's
/// own 128 bits. A hold's bits are random, because anyone who knows the id may act on the hold. The
/// bits of venues and events are derived from their creator and idempotency key, so that a retry
/// finds them.
package struct ResourceID<Kind: ResourceKind>: Hashable, Sendable {
    // The 128 bits are stored in halves, because Swift 6.3 misaligns a `UInt128` in an enum's
    // payload (see `SocketAddress`). They come first, so that millions of ids need no padding.
    @usableFromInline var high: UInt64
    @usableFromInline var low: UInt64
    /// The cluster that has its row, if several share an address.
    package var group: GroupID
    /// The shard that has its row, and everything that belongs to it.
    package var shard: ShardID

    @inlinable
    package init(group: GroupID, shard: ShardID, bits: UInt128) {
        high = UInt64(truncatingIfNeeded: bits >> 64)
        low = UInt64(truncatingIfNeeded: bits)
        self.group = group
        self.shard = shard
    }

    /// The id of something in the same group and shard, such as an event's hold.
    @inlinable
    package init<Other>(beside other: ResourceID<Other>, bits: UInt128) {
        self.init(group: other.group, shard: other.shard, bits: bits)
    }

    /// Its own 128 bits.
    @inlinable package var bits: UInt128 { UInt128(high) << 64 | UInt128(low) }
}

/// Separate types, so that ids of different kinds can't be mixed up.
package typealias VenueID = ResourceID<VenueKind>
package typealias EventID = ResourceID<EventKind>
package typealias HoldID = ResourceID<HoldKind>
package typealias OrderID = ResourceID<OrderKind>
package typealias PaymentID = ResourceID<PaymentKind>
package typealias RefundID = ResourceID<RefundKind>
/// The id of a place in an event's waiting room. Anyone who knows it may buy when it is that
/// place's turn.
package typealias TicketID = ResourceID<TicketKind>

// The text of an id as clients see it: the kind's prefix, then the group, the shard and the id's
// own bits as 18 big-endian bytes in Base32, which takes 29 characters. The first four contain the
// group, the shard and the four highest bits. The other 25 contain the rest, and a last bit that is
// zero.
extension ResourceID {
    /// The id as clients see it, such as `evt_…`.
    package var text: String {
        String(unsafeUninitializedCapacity: Self.textLength) {
            writeID(to: $0.extracting(..<Self.textLength))
            return Self.textLength
        }
    }

    /// The bits are random, so there is no need to hash more.
    @inlinable package func hash(into hasher: inout Hasher) { hasher.combine(high ^ low) }

    /// The beginning of `text`, for logs. It is enough to find the row in the node's files, or with
    /// `grep` in the output of `holdfast log dump`, but useless to a client. Anyone who knows a
    /// hold's or order's full id may act on it, so this leaves out 84 of its random bits.
    package var redactedText: String { String(text.prefix(Kind.prefix.utf8CodeUnitCount + 12)) }

    /// Appends the bytes of `text`.
    package func append(to text: inout [UInt8]) {
        IDParts(group: group, shard: shard, bits: bits).append(after: Kind.prefix, to: &text)
    }

    /// The length of `text` in bytes.
    package static var textLength: Int { Kind.prefix.utf8CodeUnitCount + IDParts.digits }

    /// Writes the bytes of `text`. There must be space for them.
    package func writeID(to text: UnsafeMutableBufferPointer<UInt8>) {
        IDParts(group: group, shard: shard, bits: bits).writeID(after: Kind.prefix, to: text)
    }

    /// Reads an id's `text`; nil for any other text.
    package init?(_ text: String) { self.init(IDParts(text, after: Kind.prefix)) }

    package init?(_ text: SharedText) {
        self.init(text.utf8.withUnsafeBufferPointer { IDParts($0, after: Kind.prefix) })
    }

    private init?(_ parts: IDParts?) {
        guard let parts else { return nil }
        self.init(group: parts.group, shard: parts.shard, bits: parts.bits)
    }
}

extension TextCursor {
    /// Writes an id's `text`.
    @inline(__always) package mutating func put<Kind>(_ id: ResourceID<Kind>) {
        id.writeID(to: next(ResourceID<Kind>.textLength))
    }
}

/// An id of any kind. This type isn't generic, because Swift would look up a generic type at run
/// time, which costs as much as writing all the digits.
private struct IDParts {
    let group: GroupID
    let shard: ShardID
    let bits: UInt128

    private static var highDigits: Int { 4 }
    private static var lowDigits: Int { 25 }

    init(group: GroupID, shard: ShardID, bits: UInt128) {
        self.group = group
        self.shard = shard
        self.bits = bits
    }

    static var digits: Int { highDigits + lowDigits }

    func append(after prefix: StaticString, to text: inout [UInt8]) {
        text.appendText(count: prefix.utf8CodeUnitCount + Self.digits) {
            writeID(after: prefix, to: $0)
        }
    }

    func writeID(after prefix: StaticString, to text: UnsafeMutableBufferPointer<UInt8>) {
        // 20 bits for four digits: 8 of the group, 8 of the shard, and the id's 4 highest.
        let high = UInt128(group.rawValue) << 12 | UInt128(shard.rawValue) << 4 | (bits >> 124)
        let highStart = prefix.utf8CodeUnitCount
        let lowStart = highStart + Self.highDigits
        text.put(prefix, at: 0)
        Base32.writeBase32(high, to: text.extracting(highStart..<lowStart))
        Base32.writeBase32(bits << 1, to: text.extracting(lowStart...))
    }

    init?(_ text: String, after prefix: StaticString) {
        var text = text
        guard let parts = text.withUTF8({ Self($0, after: prefix) }) else { return nil }
        self = parts
    }

    init?(_ text: UnsafeBufferPointer<UInt8>, after prefix: StaticString) {
        let highStart = prefix.utf8CodeUnitCount
        let lowStart = highStart + Self.highDigits
        guard text.count == lowStart + Self.lowDigits,
            prefix.withUTF8Buffer({ $0.elementsEqual(text[..<highStart]) }),
            let high = Base32.number(text.extracting(highStart..<lowStart)),
            let low = Base32.number(text.extracting(lowStart...)), low & 1 == 0
        else { return nil }
        self.init(
            group: GroupID(UInt8(high >> 12)),
            shard: ShardID(UInt8(truncatingIfNeeded: high >> 4)),
            bits: high << 124 | low >> 1)
    }
}

extension ResourceID: Comparable {
    /// The order of the ids' texts, within one kind.
    package static func < (a: Self, b: Self) -> Bool {
        if a.group != b.group { return a.group.rawValue < b.group.rawValue }
        return a.shard == b.shard ? a.bits < b.bits : a.shard < b.shard
    }
}

extension UInt128 {
    /// These random bits, with the first twelve of `other`. That leaves 116 of them.
    ///
    /// The files index orders and payments by their ids. If those were all random, each sale would
    /// rewrite a page of each index, once the index has more pages than a batch has sales. Ids
    /// that begin alike share their pages. More bits would make two orders' numbers meet too often.
    package func sorting(near other: UInt128) -> UInt128 {
        self & (.max >> 12) | other & ~(.max >> 12)
    }

    /// The same for all ids of one second. The beginning repeats every 68 minutes.
    package func sorting(at time: WallTime) -> UInt128 {
        sorting(near: UInt128(truncatingIfNeeded: time.rawValue / 1_000) &<< 116)
    }
}

extension ResourceID where Kind == VenueKind {
    /// The venue that this owner creates with this idempotency key. Always the same for the same
    /// key.
    package static func derived(owner: String, key: String, in group: GroupID) -> VenueID {
        VenueID(group: group, shard: .system, bits: KeyDigest.of(.venue, owner, key))
    }
}

extension ResourceID where Kind == EventKind {
    /// The event that this owner creates with this idempotency key. Always the same for the same
    /// key.
    /// - Parameter shardCount: the number of the cluster's event shards, which never changes.
    package static func derived(owner: String, key: String, in group: GroupID, shardCount: Int)
        -> EventID
    {
        let bits = KeyDigest.of(.event, owner, key)
        var hash = StableHash(seed: 0x5A)
        hash.combine(bits)
        return EventID(
            group: group, shard: ShardID(UInt8(hash.value % UInt64(shardCount))), bits: bits)
    }
}

extension ResourceID where Kind == PaymentKind {
    /// A payment can be refunded in full only once, so the id of that refund is derived from the
    /// payment's.
    package var refund: RefundID { RefundID(beside: self, bits: bits) }

    /// The id for a partial refund for these seats. It is derived and not random, so that a cluster
    /// that was restored from a backup asks the provider for the same refund again, and not for a
    /// second one.
    /// - Parameter terms: anything else that distinguishes this refund from others.
    package func refund(of seats: [SeatIndex], _ terms: String = "") -> RefundID {
        let text = seats.sorted().reduce(self.text) { "\($0),\($1.rawValue)" } + terms
        return RefundID(beside: self, bits: SHA256.first128(Array(text.utf8)))
    }
}
