import Inventory
import NodeCore
package import Primitives
package import Raft
package import SeatStore
import SystemIO
package import WriteAheadLog

/// The result of replaying one node's log on its files, without a leader to say which entries are
/// committed. Restores use this, and so do backups of a node that has no leader.
///
/// For example, if the files are at entry 100 and the log ends at 105, the result is the state at
/// 105. Its `reach` warns that 101 to 105 may never have been committed.
package struct ReplayedState: Hashable, Sendable {
    package var reach: LogReach
    /// The position of every file.
    package var position: LogPosition
    /// The log's time at that position.
    package var clock: WallTime
    /// The state's digest at that position.
    package var digest: UInt64

    func manifest(of cluster: ClusterID) -> SnapshotManifest {
        SnapshotManifest(
            cluster: cluster, position: position, clock: clock, digest: digest, files: [])
    }
}

extension SeatStore {
    /// Changed rows are written to the files after this many bytes of entries, because rows in
    /// memory take many times the size of their entries.
    private static var replayedBytesMax: Int { 512 << 10 }
    /// The WALs are emptied less often, because that waits for the disk.
    private static var savesPerCheckpoint: Int { 32 }

    /// Applies every readable entry up to `end` to these files, committed or not. For a new
    /// cluster, it is better to have sold a seat that nobody paid for than to sell one twice. The
    /// files must therefore be a copy, because their node may yet learn that its last entries were
    /// never committed. The new cluster's first entry redefines the members.
    ///
    /// A damaged log is read up to the damage. Shards whose files were ahead keep what they have.
    /// Afterwards, everything is in the databases, and their WALs are empty.
    /// - Parameter node: the owner of the files and the log.
    package func replayUnconfirmed(
        _ log: inout some EntrySource, upTo end: LogPosition, of node: NodeID,
        _ replay: LogReplay = LogReplay()
    ) throws(StoreError) -> ReplayedState {
        var inventory = try restoredInventory()
        let committed = inventory.largestAppliedIndex
        // Each round applies up to `replayedBytesMax` of entries, and saves the rows. A round that
        // ends below that limit is the last.
        for round in 1... {
            var bytes = 0
            do throws(CatchUpError) {
                let files = ColdOrderStore(directory: directory)
                try inventory.catchUp(to: end.index, from: &log, files: files) { entry in
                    bytes += entry.bytes
                    return bytes <= Self.replayedBytesMax && replay.begin(entry, of: end.index)
                }
            } catch {
                // An error of the log isn't thrown. The replay ends there, and `reach` reports how
                // far it got.
                if case .store(let error) = error { throw error }
            }
            replay.pause()
            guard bytes > Self.replayedBytesMax else { break }
            try save(&inventory)
            if round % Self.savesPerCheckpoint == 0 { try emptyWALs() }
        }
        let complete = inventory.smallestAppliedIndex
        // Bring all shards to one index, even if the log broke off early. For example, if it is
        // readable up to 95 and one shard's file is at 100, the others skip 96 to 100.
        if complete < committed { inventory.passEntry(committed) }
        guard inventory.knowsAllVenues else {
            throw .damaged(
                DamagedFile(
                    file: "\(ShardID.system.name).sqlite",
                    reason: "an event's venue is missing, and the log doesn't have it"))
        }
        let last = inventory.largestAppliedIndex
        try save(&inventory)
        try emptyWALs()
        var reach = LogReach(complete: complete, committed: committed, last: last)
        if let voterSets = inventory.membership?.voterSets {
            reach.isCompleteLog =
                voterSets.voters == [node] && voterSets.outgoingVoters.isEmpty
        }
        return ReplayedState(
            reach: reach,
            position: LogPosition(term: end.term, index: last), clock: inventory.clock,
            digest: inventory.digest)
    }

    /// Writes the shards that are ahead of their files.
    private func save(_ inventory: inout Inventory) throws(StoreError) {
        for shard in inventory.shards
        where self[shard].appliedIndex < inventory.position(of: shard).appliedIndex {
            if let delta = inventory.takeDelta(of: shard, idle: .writePosition) {
                try write([delta])
            }
        }
    }

    private func emptyWALs() throws(StoreError) {
        for shard in shards where try shard.checkpoint().outcome != .complete {
            throw .interrupted
        }
    }

    /// Loads each shard at its own applied index.
    func restoredInventory() throws(StoreError) -> Inventory {
        // To need no more memory than a running node, return freed memory to the system first, and
        // read the rows in pieces (`bytesMax: 0`).
        trimMalloc()
        var restored = try loadShards(bytesMax: 0)
        var inventory = Inventory(shardCount: restored.count - 1)
        // The system shard is last in the list. Adopt it first, because events refer to its venues.
        while let shard = restored.popLast() {
            do throws(InventoryRestoreError) {
                inventory.adopt(try shard.get())
            } catch {
                let name = shards[restored.count].shard.name
                throw .damaged(DamagedFile(file: "\(name).sqlite", reason: "\(error)"))
            }
        }
        return inventory
    }
}

/// How far one node's state reaches when no leader can be asked, and what remains uncertain.
package struct LogReach: Hashable, Sendable {
    /// Every shard has all entries up to here.
    package var complete: LogIndex
    /// Entries up to here are known to be committed.
    package var committed: LogIndex
    /// The last entry whose changes are included.
    package var last: LogIndex
    /// Whether no other node can have had more, because this node alone decided what is committed.
    package var isCompleteLog = false

    /// Whether the log ends before some of the files do.
    var isDamaged: Bool { complete < committed }

    package init(complete: LogIndex, committed: LogIndex, last: LogIndex) {
        self.complete = complete
        self.committed = committed
        self.last = last
    }
}

extension LogReach: CustomStringConvertible {
    package var description: String {
        guard !isDamaged else {
            return "The log can't be read after entry \(complete.rawValue), so some data up to "
                + "entry \(committed.rawValue) is MISSING, and all later data."
        }
        var text = "This is all data from the node's files and log, up to entry \(last.rawValue)."
        if !isCompleteLog {
            text +=
                " No leader has confirmed it, so other members may have had later entries."
            if last > committed {
                text +=
                    " Entries \(committed.next.rawValue) to \(last.rawValue) may never have been "
                    + "committed. If so, there are extra holds or orders, but none are missing."
            }
        }
        return text
    }
}
