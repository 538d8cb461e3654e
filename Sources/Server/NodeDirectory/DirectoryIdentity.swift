import HTTPProtocol
package import Primitives
package import SeatStore
package import Wire

/// The file `identity`, which permanently records the directory's node and its log's initial
/// members. A node that joined an existing cluster has no initial members.
package struct DirectoryIdentity: Hashable {
    package var node: NodeIdentity
    package var bootstrap: BootstrapMembers
    /// Inventory shards, 1…64.
    package var shardCount: Int

    /// Format 1 had no members.
    private static let format: Int64 = 2

    package init(node: NodeIdentity, bootstrap: BootstrapMembers, shardCount: Int) {
        self.node = node
        self.bootstrap = bootstrap
        self.shardCount = shardCount
    }

    /// Returns nil unless the bytes were written by `text`.
    package init?(_ bytes: [UInt8]) {
        guard let value = try? JSONValue(parsing: bytes),
            value["format"]?.integer == Self.format,
            let cluster = value["cluster_id"]?.text.flatMap({ UInt128($0, radix: 16) }),
            let group = value["group"]?.integer.flatMap({ UInt8(exactly: $0) }),
            let id = value["node_id"]?.integer.flatMap({ UInt16(exactly: $0) }),
            let incarnation = value["incarnation"]?.text.flatMap({ UInt64($0, radix: 16) }),
            let bootstrap = value["members"].flatMap(Self.bootstrap),
            let shards = value["shards"]?.integer, (1...64).contains(shards)
        else { return nil }
        node = NodeIdentity(
            cluster: ClusterID(cluster), group: GroupID(group), node: NodeID(id),
            incarnation: Incarnation(incarnation))
        self.bootstrap = bootstrap
        if let state = Self.restoredState(value) {
            guard let restored = BootstrapMembers(bootstrap.ids, state: state) else { return nil }
            self.bootstrap = restored
        }
        shardCount = Int(shards)
        // Encoding the value again must give the same bytes, which rejects anything else in the
        // file.
        guard text == bytes else { return nil }
    }

    private static func restoredState(_ value: JSONValue) -> BootstrapState? {
        guard let index = value["restored_index"]?.integer.flatMap({ UInt64(exactly: $0) }),
            let digest = value["restored_digest"]?.text.flatMap({ UInt64($0, radix: 16) })
        else { return nil }
        return BootstrapState(index: LogIndex(index), digest: digest)
    }

    private static func bootstrap(_ value: JSONValue) -> BootstrapMembers? {
        guard case .array(let elements) = value else { return nil }
        let ids = elements.compactMap { $0.integer.flatMap { UInt16(exactly: $0) } }
        guard !ids.isEmpty else { return elements.isEmpty ? BootstrapMembers.none : nil }
        return BootstrapMembers(ids.map { NodeID($0) })
    }

    /// The file's bytes.
    package var text: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { object in
            object.field("format", Self.format)
            object.field("cluster_id", node.cluster.hex)
            object.field("group", Int(node.group.rawValue))
            object.field("node_id", Int(node.node.rawValue))
            object.field("incarnation", String(node.incarnation.rawValue, radix: 16))
            object.array("members") { list in
                for id in bootstrap.ids { list.element(Int(id.rawValue)) }
            }
            if let state = bootstrap.state {
                object.field("restored_index", Int64(state.index.rawValue))
                object.field("restored_digest", Hex.encode(state.digest))
            }
            object.field("shards", shardCount)
        }
        return bytes + [UInt8(ascii: "\n")]
    }

    /// For a restored cluster, the backup's last index, and otherwise zero. Membership rows up to
    /// this index come from the cluster that the backup was taken from. The next entry founds this
    /// cluster.
    package var bootstrapIndex: LogIndex { bootstrap.state?.index ?? .zero }

    /// The identity that the shards' files carry.
    package var store: StoreIdentity {
        StoreIdentity(
            cluster: node.cluster, group: node.group, node: node.node,
            incarnation: node.incarnation.rawValue, shardCount: shardCount)
    }
}
