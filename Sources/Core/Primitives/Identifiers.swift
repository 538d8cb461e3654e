// Separate types for all numbers that mean something, so that they can't be mixed up.

/// A Raft term. Each term has at most one leader. Zero is before the first election (Raft paper,
/// §5.1).
@usableFromInline package struct Term: Hashable, Comparable, Sendable {
    @usableFromInline package var rawValue: UInt64
    @inlinable package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable package static var zero: Term { Term(0) }
    @inlinable package static func < (a: Term, b: Term) -> Bool { a.rawValue < b.rawValue }
    @inlinable package var next: Term { Term(rawValue + 1) }
}

/// A position in the replicated log. The first entry has index 1; zero is before it.
@usableFromInline package struct LogIndex: Hashable, Comparable, Sendable {
    @usableFromInline package var rawValue: UInt64
    @inlinable package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable package static var zero: LogIndex { LogIndex(0) }
    @inlinable package static func < (a: LogIndex, b: LogIndex) -> Bool { a.rawValue < b.rawValue }
    @inlinable package var next: LogIndex { LogIndex(rawValue + 1) }
    /// The index before this one. Must not be called on zero.
    @inlinable package var previous: LogIndex { LogIndex(rawValue - 1) }
    /// The index `count` entries later; `count` must not be negative.
    @inlinable package func advanced(by count: Int) -> LogIndex {
        LogIndex(rawValue + UInt64(count))
    }
    /// The number of entries from `start` (inclusive) to this index (exclusive). `start` must not
    /// be larger.
    @inlinable package func distance(from start: LogIndex) -> Int {
        Int(rawValue - start.rawValue)
    }
}

/// A member of the cluster, 1…65,535. A node that is wiped can return with the same id, but as
/// another `Incarnation`.
@usableFromInline package struct NodeID: Hashable, Comparable, Sendable, CustomStringConvertible {
    @usableFromInline package var rawValue: UInt16
    @inlinable package init(_ rawValue: UInt16) { self.rawValue = rawValue }
    @inlinable package static func < (a: NodeID, b: NodeID) -> Bool { a.rawValue < b.rawValue }
    @inlinable package var description: String { String(rawValue) }
}

/// Distinguishes a node's data directory from earlier ones with the same node id. `holdfast init`
/// draws it at random. A node whose directory was wiped has forgotten its votes, so it must not be
/// taken for the node that cast them.
package struct Incarnation: Hashable, Sendable {
    package var rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    /// For nodes that only ever have one directory, as in tests.
    package static let zero = Incarnation(0)
}

/// A node in one particular incarnation.
package struct NodeInstance: Hashable, Sendable {
    package var node: NodeID
    package var incarnation: Incarnation
    package init(_ node: NodeID, _ incarnation: Incarnation = .zero) {
        self.node = node
        self.incarnation = incarnation
    }
}

/// One of several clusters that share an address and nothing else. Ids, frames and files carry it.
@usableFromInline package struct GroupID: Hashable, Sendable {
    @usableFromInline package var rawValue: UInt8
    @inlinable package init(_ rawValue: UInt8) { self.rawValue = rawValue }
    @inlinable package static var first: GroupID { GroupID(0) }

    /// The group in the text of an id of any kind: a prefix, `_`, and 29 digits that begin with the
    /// group's 8 bits (`ResourceID`). Nil for other text.
    package init?(ofID text: some Collection<UInt8>) {
        let digits = text.drop { $0 != UInt8(ascii: "_") }.dropFirst()
        guard digits.count == 29, digits.allSatisfy({ Base32.fiveBits(of: $0) != nil }),
            let high = digits.first.flatMap(Base32.fiveBits),
            let low = digits.dropFirst().first.flatMap(Base32.fiveBits)
        else { return nil }
        // All five bits of the first digit, and the top three of the second.
        self.init(high << 3 | low >> 2)
    }
}

/// A cluster's random id, written by `holdfast init` and carried by every frame and file.
@usableFromInline package struct ClusterID: Hashable, Sendable {
    @usableFromInline package var rawValue: UInt128
    @inlinable package init(_ rawValue: UInt128) { self.rawValue = rawValue }

    /// The form used in the configuration: 32 hexadecimal digits.
    package var hex: String { Hex.encode(rawValue) }
}

/// A node's identity for as long as it keeps its data. It is in every handshake and every log
/// segment's header.
package struct NodeIdentity: Hashable, Sendable {
    package var cluster: ClusterID
    package var group: GroupID
    package var node: NodeID
    package var incarnation: Incarnation

    package init(cluster: ClusterID, group: GroupID, node: NodeID, incarnation: Incarnation) {
        self.cluster = cluster
        self.group = group
        self.node = node
        self.incarnation = incarnation
    }
}

/// One inventory shard: 0…63, or the system shard (catalog, layouts, membership).
@usableFromInline package struct ShardID: Hashable, Comparable, Sendable {
    @usableFromInline package var rawValue: UInt8
    @inlinable package init(_ rawValue: UInt8) { self.rawValue = rawValue }
    @inlinable package static var system: ShardID { ShardID(255) }
    @inlinable package static func < (a: ShardID, b: ShardID) -> Bool { a.rawValue < b.rawValue }
    @inlinable package var isSystem: Bool { self == .system }
}

/// A seat's position in its venue's layout order, from 0.
@usableFromInline package struct SeatIndex: Hashable, Comparable, Sendable {
    @usableFromInline package var rawValue: UInt32
    @inlinable package init(_ rawValue: UInt32) { self.rawValue = rawValue }
    @inlinable package static func < (a: SeatIndex, b: SeatIndex) -> Bool {
        a.rawValue < b.rawValue
    }
}

/// The number of times that a seat, section or event has changed. It never falls.
@usableFromInline package struct Revision: Hashable, Comparable, Sendable {
    @usableFromInline package var rawValue: UInt64
    @inlinable package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable package static var zero: Revision { Revision(0) }
    @inlinable package static func < (a: Revision, b: Revision) -> Bool { a.rawValue < b.rawValue }
    @inlinable package var next: Revision { Revision(rawValue + 1) }
}
