import Inventory
import NodeDirectory
import Primitives
import Raft
import SeatStore
import SystemIO
import WriteAheadLog

/// A stopped node's state, loaded as its next startup would load it, without changing its files.
/// Each shard (a part of the state with its own SQLite file) may be stored at another log index, so
/// the log is replayed in memory until all shards are at the same entry.
struct StoredState {
    let layout: DirectoryLayout
    private(set) var inventory: Inventory
    private(set) var log: LogReader<PosixDisk>
    /// Each shard's rows in memory, in the order of the inventory's shards.
    private var tables: [RowTables]

    /// The last applied entry, which is known to be committed.
    var index: LogIndex { inventory.largestAppliedIndex }

    /// The log's oldest entry.
    var firstIndex: LogIndex { log.base.index.next }

    init(of node: borrowing StoppedNode) throws(InspectionError) {
        layout = node.layout
        let identity = try node.owner()
        let images = try Self.images(of: node, identity)
        inventory = try Self.inventory(of: images, in: layout)
        tables = images.map { RowTables($0) }
        do throws(WALError) {
            log = try LogReader(
                disk: PosixDisk(for: .reading), directory: layout.logDirectory,
                identity: identity.node)
            if let damage = log.damage { throw damage }
            try log.requireReaching(inventory.largestAppliedIndex)
        } catch {
            throw .log(directory: layout.logDirectory, error)
        }
        let isAlone = try isAlone(identity.store.node)
        do {
            try inventory.catchUp(
                to: isAlone ? log.last.index : inventory.largestAppliedIndex, from: &log)
        } catch {
            throw Self.named(error, layout)
        }
        takeChanges()
    }

    /// Whether the node is the only voter at its log's end, in which case every entry is committed.
    private mutating func isAlone(_ node: NodeID) throws(InspectionError) -> Bool {
        var membership = inventory.members.flatMap { ClusterMembership(decoding: $0) }
        do {
            try log.forEachEntry(in: inventory.largestAppliedIndex.next..<LogIndex(.max)) {
                if $0.kind == .configuration { membership = ClusterMembership(decoding: $0.data) }
            }
        } catch {
            throw .log(directory: layout.logDirectory, error)
        }
        return membership?.voterSets.voters == [node]
            && membership?.voterSets.outgoingVoters.isEmpty == true
    }

    /// Every shard's rows as stored in the files, each at its own entry.
    static func images(
        of node: borrowing StoppedNode, _ identity: DirectoryIdentity
    ) throws(InspectionError) -> [ShardImage] {
        do {
            return try SeatStore(
                directory: node.layout.shardDirectory, identity: identity.store, mode: .readOnly
            ).loadAll()
        } catch {
            throw .store(error)
        }
    }

    /// The shards as they are, each at its own entry.
    private static func inventory(
        of images: [ShardImage], in layout: DirectoryLayout
    ) throws(InspectionError) -> Inventory {
        var inventory = Inventory(shardCount: images.count - 1)
        // The last image is the system shard's. Restore it first, because events refer to venues.
        for image in images.reversed() {
            do {
                try inventory.restore(image)
            } catch {
                throw .rows(file: "\(layout.shardDirectory)/\(image.shard.name).sqlite", error)
            }
        }
        return inventory
    }

    /// Names for the node's seats. Needs no log.
    static func names(in node: borrowing StoppedNode) throws(InspectionError) -> SeatNames {
        let images = try images(of: node, try node.owner())
        return SeatNames(try inventory(of: images, in: node.layout))
    }

    private static func named(_ error: CatchUpError, _ layout: DirectoryLayout) -> InspectionError {
        switch error {
        case .log(let error): .log(directory: layout.logDirectory, error)
        case .store(let error): .store(error)
        case .unreadableEntry(let index, _):
            .unreadableEntry(directory: layout.logDirectory, index)
        }
    }

    /// Copies the changes from replayed entries into `tables`.
    private mutating func takeChanges() {
        for (offset, shard) in inventory.shards.enumerated() {
            guard let delta = inventory.takeDelta(of: shard, idle: .writePosition) else { continue }
            tables[offset].applyDelta(delta)
        }
    }

    /// Every shard's rows, in the order of the inventory's shards.
    var images: [ShardImage] { tables.map { $0.image() } }

    /// The rows of an event's shard. Nil for an id from another cluster.
    func image(of shard: ShardID) -> ShardImage? {
        tables.first { $0.shard == shard }?.image()
    }

    /// Applies entries until this state reaches the other node's, which shows that they are
    /// committed. The entries come from the other node's log, or from this node's log if both logs
    /// have the same entry at the goal. The state stays behind if neither log has the entries in
    /// between.
    mutating func advance(to other: inout StoredState) throws(InspectionError) {
        let goal = other.index
        do throws(CatchUpError) {
            if other.log.base.index <= index {
                try inventory.catchUp(to: goal, from: &other.log)
            } else if let entry = entry(at: goal), entry == other.entry(at: goal) {
                try inventory.catchUp(to: goal, from: &log)
            }
        } catch {
            throw Self.named(error, other.layout)
        }
        takeChanges()
    }

    /// Every entry that the log has, in order.
    mutating func forEachEntry(_ body: (Entry) -> Void) throws(InspectionError) {
        do {
            try log.forEachEntry(body)
        } catch {
            throw .log(directory: layout.logDirectory, error)
        }
    }

    /// Nil if this node's log doesn't have the entry.
    private mutating func entry(at index: LogIndex) -> Entry? {
        try? log.read(from: index, bytesMax: 0).first
    }
}
