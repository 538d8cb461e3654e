// Describes how a node's log began, so that the handshake can keep two clusters apart even if they
// share an id and a secret.
//
// For example, nodes 1 and 2 are restored from Monday's backup, and node 3 from Tuesday's. Their
// logs begin with different states, so node 3 is refused. The bootstrap node is the first of the
// cluster's original members, in the incarnation that it had then.

package import Primitives
import Raft

/// How a node's log began. If two nodes' logs began differently, they don't belong to the same
/// cluster, whatever else they share.
package struct LogOrigin: Hashable, Sendable, CustomStringConvertible {
    package var members: BootstrapMembers
    /// The inventory's shards, 1…64. The effect of an entry depends on their number.
    package var shardCount: Int
    /// `Raft.bootstrapNode`. Nil until the node knows that the cluster is bootstrapped.
    package var bootstrapNode: NodeInstance?

    package init(_ members: BootstrapMembers, shardCount: Int, bootstrapNode: NodeInstance? = nil) {
        self.members = members
        self.shardCount = shardCount
        self.bootstrapNode = bootstrapNode
    }

    /// Whether nodes with these origins may belong to one cluster. They must have the same number
    /// of shards and the same bootstrap node. If either doesn't know its bootstrap node yet, their
    /// bootstrap members are compared instead.
    package func agrees(with other: LogOrigin) -> Bool {
        guard shardCount == other.shardCount else { return false }
        if let bootstrapNode, let other = other.bootstrapNode { return bootstrapNode == other }
        return members.agree(with: other.members)
    }

    package var description: String {
        let text = "\(members); \(shardCount) shards"
        guard let bootstrapNode else { return text }
        return "\(text); bootstrapped by node \(bootstrapNode.node), incarnation "
            + Hex.encode(bootstrapNode.incarnation.rawValue)
    }
}

extension ByteWriter {
    /// The bootstrap members, the number of shards u8, then the bootstrap node's id u16 (0 if
    /// unknown) and incarnation u64.
    mutating func origin(_ origin: LogOrigin) {
        bootstrap(origin.members)
        u8(UInt8(origin.shardCount))
        u16(origin.bootstrapNode?.node.rawValue ?? 0)
        u64(origin.bootstrapNode?.incarnation.rawValue ?? 0)
    }
}

extension ByteReader {
    /// Nil if it isn't in the only form that is written.
    mutating func origin() throws(ByteReaderError) -> LogOrigin? {
        guard let members = try bootstrap() else { return nil }
        var origin = LogOrigin(members, shardCount: Int(try u8()))
        let (id, incarnation) = (NodeID(encoded: try u16()), Incarnation(try u64()))
        guard let id else { return incarnation == .zero ? origin : nil }
        origin.bootstrapNode = NodeInstance(id, incarnation)
        return origin
    }
}

/// The initial state of a log that continues from a backup.
package struct BootstrapState: Hashable, Sendable {
    /// The last entry whose changes are in the state. It is from another cluster's log.
    package var index: LogIndex
    package var digest: UInt64
    package init(index: LogIndex, digest: UInt64) {
        self.index = index
        self.digest = digest
    }
}

/// The members with which a cluster's log began, and its initial state if it wasn't empty.
///
/// If two nodes began with different members, their majorities might not overlap, and each could
/// elect its own leader. If they began with different states, they would never agree. So each
/// node's directory keeps both, and handshakes compare them. Only ids are kept, because addresses
/// may change. Later entries that change the members don't change this.
package struct BootstrapMembers: Hashable, Sendable, CustomStringConvertible {
    /// Sorted.
    package let ids: [NodeID]
    /// Nil if the log began with an empty inventory.
    package let state: BootstrapState?

    /// The bit in the encoded count of ids which says that a `state` follows.
    fileprivate static let stateFlag: UInt8 = 0x80

    /// For a node that joins a cluster, which accepts the log as it is.
    package static let none = BootstrapMembers()

    private init() {
        ids = []
        state = nil
    }

    /// Whether nodes with these two lists may belong to one cluster. A node that joins has none,
    /// and fits any.
    func agree(with other: BootstrapMembers) -> Bool {
        self == other || ids.isEmpty || other.ids.isEmpty
    }

    /// In any order. Nil if Raft would refuse them, because there are none, too many, or
    /// duplicates.
    package init?(_ ids: [NodeID], state: BootstrapState? = nil) {
        guard let voterSets = try? VoterSets(voters: ids) else { return nil }
        self.ids = voterSets.voters
        self.state = state
    }

    package var description: String {
        guard !ids.isEmpty else { return "none" }
        let backup = state.map { " with the backup of entry \($0.index.rawValue)" }
        return ids.map { "\($0)" }.joined(separator: ", ") + (backup ?? "")
    }
}

extension ByteWriter {
    /// Count u8, then each id u16. With a state, the count includes `stateFlag`, and the state's
    /// index u64 and digest u64 follow.
    mutating func bootstrap(_ members: BootstrapMembers) {
        u8(UInt8(members.ids.count) | (members.state == nil ? 0 : BootstrapMembers.stateFlag))
        for id in members.ids { u16(id.rawValue) }
        if let state = members.state {
            u64(state.index.rawValue)
            u64(state.digest)
        }
    }
}

extension ByteReader {
    /// Nil if they aren't in the only form that is written.
    mutating func bootstrap() throws(ByteReaderError) -> BootstrapMembers? {
        var ids: [NodeID] = []
        let count = try u8()
        for _ in 0..<(count & ~BootstrapMembers.stateFlag) {
            guard let id = NodeID(encoded: try u16()) else { return nil }
            ids.append(id)
        }
        let hasState = count & BootstrapMembers.stateFlag != 0
        if ids.isEmpty { return hasState ? nil : BootstrapMembers.none }
        let state = hasState ? BootstrapState(index: LogIndex(try u64()), digest: try u64()) : nil
        guard let members = BootstrapMembers(ids, state: state), members.ids == ids else {
            return nil
        }
        return members
    }
}
