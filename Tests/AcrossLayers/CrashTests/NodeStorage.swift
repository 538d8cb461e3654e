import Inventory
import NodeCore
import Primitives
import Raft
import SeatStore
import SystemIO
import Wire
import WriteAheadLog

@testable import NodeDirectory

/// A working node's storage, without its network. Entries go into the log, and then rows into the
/// shards' files, in the same order as in a node. The seed decides what is done when.
struct NodeStorage<D: Disk> {
    private(set) var log: WriteAheadLog<D>
    let store: SeatStore
    /// The data that this node knows the disk must keep.
    private(set) var promises: Promises
    private var inventory: Inventory
    private var workload: Workload
    private var random: PRNG
    private var lastWrite = WriteID.zero
    private var appended: LogIndex
    /// Rows that wait until their entries are safe.
    private var staged: [(index: LogIndex, deltas: [ShardDelta])] = []

    /// Continues from what a start recovered.
    /// - Parameter instance: distinguishes one run of the process from another.
    init(_ recovered: RecoveredNode<D>, seed: UInt64, instance: UInt64) throws {
        log = recovered.log
        inventory = recovered.inventory
        store = try Self.taken(recovered.store)
        appended = log.last.index
        random = PRNG(seed: mix64(seed) ^ instance)
        workload = Workload(seed: seed)
        promises = Promises(
            log: appended, written: store.shards.map(\.appliedIndex),
            durable: store.shards.map(\.durableIndex))
        // Entries beyond what the shards knew to be committed are applied as they arrive.
        for _ in 0..<appended.rawValue {
            let entry = workload.next()
            if entry.index > inventory.smallestAppliedIndex { try inventory.replay(entry) }
        }
    }

    private static func taken(_ store: HandOver<SeatStore>) throws -> SeatStore {
        guard let store = store.take() else { throw CrashFailure("the store is taken") }
        return store
    }

    /// Does one of the things that a node's threads do.
    mutating func step() throws { try step(random.next(below: 20)) }

    /// Like `step`, but moves nothing from a WAL into its database.
    mutating func stepWithoutCheckpoint() throws { try step(random.next(below: 17)) }

    private mutating func step(_ choice: UInt64) throws {
        switch choice {
        case 0...9: try append()
        case 10...12: try sync()
        case 13...16: try writeRows()
        case 17, 18:
            let slot = random.next(in: 0...store.shards.count - 1)
            _ = try store.shards[slot].checkpoint()
            promises.durable[slot] = store.shards[slot].durableIndex
        default: try useIdleTime()
        }
    }

    /// The leader's entries are applied once others have them, before this node's own disk does.
    private mutating func append() throws {
        let entry = workload.next()
        lastWrite = lastWrite.next
        log.append(
            LogWrite(
                id: lastWrite,
                hardState: lastWrite == WriteID(1) && appended == .zero
                    ? HardState(term: Term(1), vote: NodeID(1)) : nil,
                truncateFrom: nil, entries: [entry]))
        try inventory.replay(entry)
        appended = entry.index
        if random.next(below: 3) == 0 { try sync() }
    }

    private mutating func sync() throws {
        _ = try log.sync()
        promises.log = appended
    }

    private mutating func writeRows() throws {
        let idle: IdleShard = random.next(below: 3) == 0 ? .writePosition : .skip
        staged.append((appended, takeDeltas(idle)))
        let safe = promises.log
        let ready = staged.prefix { $0.index <= safe }
        staged.removeFirst(ready.count)
        try store.write(ready.flatMap(\.deltas))
        promises.written = store.shards.map(\.appliedIndex)
    }

    private mutating func takeDeltas(_ idle: IdleShard) -> [ShardDelta] {
        let reached = inventory.shards.map { shard in
            staged.flatMap(\.deltas).last { $0.shard == shard }?.appliedIndex
                ?? store[shard].appliedIndex
        }
        return zip(inventory.shards, reached).compactMap { shard, index in
            guard inventory.position(of: shard).appliedIndex > index else { return nil }
            return inventory.takeDelta(of: shard, idle: idle)
        }
    }

    /// Records in the log that all of it was synced, as a node does within 20 ms.
    mutating func rest() throws {
        try sync()
        try log.appendIdleMark()
    }

    private mutating func useIdleTime() throws {
        try rest()
        _ = try log.prepareSpare()
    }
}

/// The data that a disk must keep, as far as its node knows at one moment.
struct Promises {
    /// Entries up to here were acknowledged as durable.
    var log: LogIndex
    /// Each shard's position after its last transaction. It survives the process's death.
    var written: [LogIndex]
    /// Each shard's position at its last complete checkpoint. It survives a power cut.
    var durable: [LogIndex]

    /// The promises of a new node.
    static let none = Promises(
        log: .zero, written: [LogIndex](repeating: .zero, count: Workload.shardCount + 1),
        durable: [LogIndex](repeating: .zero, count: Workload.shardCount + 1))
}

/// Something that must not be found after a crash.
struct CrashFailure: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}
