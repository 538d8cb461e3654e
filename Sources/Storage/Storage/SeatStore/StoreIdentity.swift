package import Primitives

/// The owner of a node's files. Every shard file repeats it, so that a file of another cluster,
/// node or incarnation is noticed.
package struct StoreIdentity: Hashable, Sendable {
    package var cluster: ClusterID
    package var group: GroupID
    package var node: NodeID
    /// The random id that `holdfast init` gave the node's data directory.
    package var incarnation: UInt64
    /// The number of shards, 1…64, without the system shard. It is fixed at `init`.
    package var shardCount: Int

    package init(
        cluster: ClusterID, group: GroupID, node: NodeID, incarnation: UInt64, shardCount: Int
    ) {
        invariant((1...64).contains(shardCount), "\(shardCount) shards: 1...64 are possible")
        self.cluster = cluster
        self.group = group
        self.node = node
        self.incarnation = incarnation
        self.shardCount = shardCount
    }

    /// Reads the identity from a shard's file, for files without their node's directory.
    package init(statedBy path: String) throws(StoreError) {
        let connection = try Connection(path: path, mode: .readOnly)
        try ShardFile.checkFormat(connection)
        self = try MetaTable.owner(in: connection)
    }

    /// The inventory shards in order, then the system shard.
    package var shards: [ShardID] { (0..<UInt8(shardCount)).map { ShardID($0) } + [.system] }
}

extension ShardID {
    /// `system`, or two digits: the name of the shard's file.
    package var name: String {
        if isSystem { return "system" }
        return rawValue < 10 ? "0\(rawValue)" : "\(rawValue)"
    }
}
