import Primitives
import SeatStore
import SimulatedDisks
import SystemIO
import Testing

@testable import NodeDirectory

/// A sync of a shard's file fails once. The node exits, as it must, then restarts and continues.
@Suite struct FailedSyncTests {
    private static let seed: UInt64 = 3

    /// The storage of a node that has sold for a while, with every row in its database.
    private static func storage(on disk: SharedDisk) throws -> NodeStorage<SharedDisk> {
        var disk = disk
        try NodeFiles.make(disk.medium.name, on: &disk)
        let recovered = try NodeFiles.recover(disk.medium.name, on: disk)
        var storage = try NodeStorage(recovered, seed: seed, instance: 0)
        for _ in 0..<400 { try storage.step() }
        for shard in storage.store.shards { _ = try shard.checkpoint() }
        return storage
    }

    /// A backup or a person may have read the file a moment before.
    @Test(arguments: [true, false])
    func aFailedShardSyncLosesNothingAfterARestart(_ wasRead: Bool) throws {
        let medium = Medium(SimulatedDisk())
        try medium.mount {
            let disk = SharedDisk(medium: medium)
            do {
                var storage = try Self.storage(on: disk)
                for _ in 0..<100 { try storage.stepWithoutCheckpoint() }
                if wasRead {
                    let copies = try storage.store.shards.map { try $0.beginCopy() }
                    for _ in 0..<30 { try storage.stepWithoutCheckpoint() }
                    for shard in storage.store.shards {
                        #expect(try shard.checkpoint().outcome == .heldByReader)
                    }
                    withExtendedLifetime(copies) {}
                }
                for _ in 0..<30 { try storage.stepWithoutCheckpoint() }
                medium.failsNextSyncOf = "00.sqlite"
                #expect(throws: StoreError.self) { try storage.store.shards[0].checkpoint() }
                // The node exits and closes its files.
            }
            var promises = Promises.none
            do {
                let recovered = try NodeFiles.recover(medium.name, on: disk)
                let storage = try NodeStorage(recovered, seed: Self.seed, instance: 1)
                for shard in storage.store.shards {
                    #expect(try shard.checkpoint().outcome == .complete)
                }
                // From now on, the log may be cut up to the smallest of these.
                promises = Promises(
                    log: storage.promises.log, written: storage.promises.written,
                    durable: storage.store.shards.map(\.durableIndex))
            }
            // Hours later the machine is switched off.
            var random = PRNG(seed: 1)
            medium.disk.crash(random: &random)
            medium.shared = [:]
            var history = History(seed: Self.seed)
            #expect(throws: Never.self, "after the machine was switched off") {
                let recovered = try NodeFiles.recover(medium.name, on: disk)
                let store = try #require(recovered.store.take())
                try history.check(recovered, store, after: .ofTheMachine, promises)
            }
        }
    }

    /// The WAL's sync fails and the node restarts. Power then fails while it copies the WAL.
    @Test(arguments: [false, true])
    func aFailedWALSyncAndAPowerCutLoseNothing(_ fails: Bool) throws {
        let medium = Medium(SimulatedDisk())
        try medium.mount {
            let disk = SharedDisk(medium: medium)
            var moments: [SimulatedDisk] = []
            do {
                var storage = try Self.storage(on: disk)
                for _ in 0..<200 { try storage.stepWithoutCheckpoint() }
                if fails {
                    medium.failsNextSyncOf = "00.sqlite-wal"
                    #expect(throws: StoreError.self) { try storage.store.shards[0].checkpoint() }
                }
                // The process ends without closing anything, as after a second fault.
                medium.shared = [:]
                try withExtendedLifetime(storage) {
                    let recovered = try NodeFiles.recover(medium.name, on: disk)
                    let store = try #require(recovered.store.take())
                    var operations = medium.disk.operations
                    medium.watch = { [unowned medium] in
                        // Safe to skip: `moments` is checked below.
                        guard medium.disk.operations != operations else { return }
                        operations = medium.disk.operations
                        moments.append(medium.disk)
                    }
                    _ = try store.shards[0].checkpoint()
                    medium.watch = nil
                }
            }
            #expect(!moments.isEmpty)
            var random = PRNG(seed: 1)
            var failures = 0
            var last = ""
            for moment in moments {
                medium.disk = moment
                medium.disk.crash(random: &random)
                medium.shared = [:]
                do { _ = try NodeFiles.recover(medium.name, on: disk) } catch {
                    failures += 1
                    last = "\(error)"
                }
            }
            #expect(failures == 0, "of \(moments.count) power cuts; \(last)")
        }
    }

    /// The kernel may drop the pages that it failed to write. Closing must not copy what is left.
    @Test func aFailedSyncDuringAWriteLeavesTheWALForTheNextStart() throws {
        let medium = Medium(SimulatedDisk())
        try medium.mount {
            // A snapshot under way closes the file last.
            let copy: ShardCopy
            do {
                var storage = try Self.storage(on: SharedDisk(medium: medium))
                copy = try storage.store.shards[0].beginCopy()
                medium.failsNextSyncOf = "00.sqlite-wal"
                #expect(throws: StoreError.self) {
                    while medium.failsNextSyncOf != nil { try storage.stepWithoutCheckpoint() }
                }
            }
            withExtendedLifetime(consume copy) {}
            let left = medium.disk.contents(of: "\(medium.name)/shards/00.sqlite-wal")
            #expect(left?.isEmpty == false)
        }
    }
}
