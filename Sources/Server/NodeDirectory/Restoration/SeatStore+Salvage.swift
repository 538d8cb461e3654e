import Inventory
import NodeCore
package import Primitives
package import Raft
package import Storage
import SystemIO

/// What the files of one node and its log come to together, without a leader's word.
package struct Salvage: Hashable, Sendable {
    package var reach: LogReach
    /// Where every file is.
    package var position: LogPosition
    /// The log's time there.
    package var clock: WallTime
    /// The state's digest there.
    package var digest: UInt64
}

extension SeatStore {
    /// Takes into these files every entry up to `end` that `log` can give, committed or not: for a
    /// new cluster it is better to have sold a seat that nobody paid for than to sell one again.
    /// So they must be a copy: the node that they are from may yet learn that its log's last
    /// entries never were. Who the members are, the new cluster's first entry says again.
    ///
    /// A log that is damaged ends there. Shards whose files were further on keep what they have.
    /// Afterwards all is in the databases, nothing in their WALs.
    /// - Parameter node: whose files and log they are.
    package func salvage(
        _ log: inout some EntrySource, upTo end: LogPosition, of node: NodeID
    ) throws(StoreError) -> Salvage {
        var inventory = try restoredInventory()
        let committed = inventory.largestAppliedIndex
        // What stops it shows in how far it has come.
        try? inventory.catchUp(to: end.index, from: &log)
        let complete = inventory.smallestAppliedIndex
        if complete < committed { inventory.passEntry(committed) }
        guard inventory.knowsAllVenues else {
            throw .damaged(
                DamagedFile(
                    file: "\(ShardID.system.name).sqlite",
                    reason: "an event's venue is missing, and the log doesn't have it"))
        }
        let last = inventory.largestAppliedIndex
        for shard in inventory.shards where inventory.restoredIndex(of: shard) < last {
            if let delta = inventory.takeDelta(of: shard, idle: .writePosition) {
                try write([delta])
            }
        }
        for shard in shards where try shard.checkpoint().outcome != .complete {
            throw .interrupted
        }
        var reach = LogReach(complete: complete, committed: committed, last: last)
        if let voterSets = inventory.membership?.voterSets {
            reach.isAllThereWas =
                voterSets.voters == [node] && voterSets.outgoingVoters.isEmpty
        }
        return Salvage(
            reach: reach,
            position: LogPosition(term: end.term, index: last), clock: inventory.clock,
            digest: inventory.digest)
    }

    /// Each shard at its own entry.
    func restoredInventory() throws(StoreError) -> Inventory {
        var restored = try loadShards(bytesMax: MemoryLimits(configured: nil).lowest)
        var inventory = Inventory(shardCount: restored.count - 1)
        // The system shard first: events name venues.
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

/// How far the state of one node goes when no leader can be asked, and what that leaves open.
package struct LogReach: Hashable, Sendable {
    /// Every shard has all that came up to here.
    package var complete: LogIndex
    /// Entries up to here are known to be committed.
    package var committed: LogIndex
    /// The last entry whose changes are there.
    package var last: LogIndex
    /// Whether nobody else can have had more: the node alone decided what is committed.
    package var isAllThereWas = false

    package init(complete: LogIndex, committed: LogIndex, last: LogIndex) {
        self.complete = complete
        self.committed = committed
        self.last = last
    }
}

extension LogReach: CustomStringConvertible {
    /// For people, in sentences.
    package var description: String {
        var text = "This is all data from the node's files and log, up to entry \(last.rawValue)."
        if !isAllThereWas {
            text +=
                " No leader has confirmed it, so other members may have had later entries."
            if last > committed {
                text +=
                    " Entries \(committed.next.rawValue) to \(last.rawValue) may never have been "
                    + "committed. If so, there are extra holds or orders, but none are missing."
            }
        }
        if complete < committed {
            text +=
                " The log can't be read after entry \(complete.rawValue), so some data up to "
                + "entry \(committed.rawValue) is MISSING."
        }
        return text
    }
}
