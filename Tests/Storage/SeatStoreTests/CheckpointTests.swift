import Foundation
import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

@Suite struct CheckpointTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    @Test func checkpointMakesCommittedWritesDurable() throws {
        let store = try openShard(directory)
        try store.write([delta(1) { $0.events = [event(1, seats: 100)] }])
        #expect(store.durableIndex == .zero)
        let report = try store.checkpoint()
        #expect(report.outcome == .complete)
        #expect(report.framesLeft == 0)
        #expect(report.walFrames.map { $0 > 0 } == true)
        #expect(store.durableIndex == LogIndex(1))
        try store.write([delta(2)])
        #expect(store.durableIndex == LogIndex(1))
        _ = try store.checkpoint()
        #expect(store.durableIndex == LogIndex(2))
    }

    @Test func checkpointWithoutNewWritesIsComplete() throws {
        do { try openShard(directory).write([delta(4)]) }
        let store = try openShard(directory, mode: .existing)
        #expect(try store.checkpoint().outcome == .complete)
        #expect(store.durableIndex == LogIndex(4))
        #expect(try store.checkpoint().outcome == .complete)
    }

    @Test func readerDelaysCheckpointButNotWrites() throws {
        let store = try openShard(directory)
        try store.write([delta(1) { $0.events = [event(1, seats: 1_000)] }])
        #expect(try store.checkpoint().outcome == .complete)
        try store.write([delta(2)])

        let shell = try SQLShell(directory.file("shard.sqlite"))
        shell.run("BEGIN")
        #expect(try shell.rows("SELECT applied_index FROM meta") == ["2"])
        try store.write([delta(3) { $0.events = [event(2, seats: 1_000)] }])
        let held = try store.checkpoint()
        #expect(held.outcome == .heldByReader)
        #expect(held.framesLeft.map { $0 > 0 } == true)
        #expect(held.walFrames.map { $0 > (held.framesLeft ?? 0) } == true)
        #expect(store.durableIndex == LogIndex(1))
        try store.write([delta(4)])
        // The reader still sees its own snapshot.
        #expect(try shell.rows("SELECT applied_index FROM meta") == ["2"])

        shell.run("COMMIT")
        #expect(try shell.rows("SELECT applied_index FROM meta") == ["4"])
        #expect(try store.checkpoint().outcome == .complete)
        #expect(store.durableIndex == LogIndex(4))
    }

    @Test func checkpointYieldsToAnotherProcess() throws {
        let store = try openShard(directory)
        try store.write([delta(1) { $0.events = [event(1, seats: 1_000)] }])
        let reader = try SQLShell(directory.file("shard.sqlite"))
        reader.run("BEGIN")
        #expect(try reader.rows("SELECT count(*) FROM events") == ["1"])
        try store.write([delta(2)])

        // A FULL checkpoint keeps its lock while it waits for the reader.
        let path = directory.file("shard.sqlite")
        let isDone = DispatchSemaphore(value: 0)
        Thread.detachNewThread {
            defer { isDone.signal() }
            guard let other = try? SQLShell(path) else {
                Issue.record("the file can't be opened")
                return
            }
            other.run("PRAGMA busy_timeout = 60000")
            // "1" means that it ran into the store's checkpoint and did nothing.
            while (try? other.rows("PRAGMA wal_checkpoint(FULL)").first?.first) == "1" {}
        }
        var report = try store.checkpoint()
        while report.outcome == .heldByReader { report = try store.checkpoint() }
        #expect(
            report
                == CheckpointReport(
                    outcome: .checkpointedByAnother, walFrames: nil, framesLeft: nil))
        #expect(store.durableIndex == .zero)
        reader.run("COMMIT")
        isDone.wait()
        #expect(try store.checkpoint().outcome == .complete)
        #expect(store.durableIndex == LogIndex(2))
    }

    @Test func walIsReusedAfterCheckpoint() throws {
        let store = try openShard(directory)
        try store.write([
            delta(1) {
                $0.events = [event(1, seats: 20_000)]
                $0.seats = blockAll(20_000)
            }
        ])
        _ = try store.checkpoint()
        let before = try directory.size("shard.sqlite-wal")
        for index in UInt64(2)...20 {
            try store.write([delta(index)])
            #expect(try store.checkpoint().walFrames == 1)
        }
        #expect(try directory.size("shard.sqlite-wal") == before)
    }

    @Test func writesNeverCheckpointAutomatically() throws {
        let store = try openShard(directory)
        for index in UInt64(1)...12 {
            try store.write([
                delta(index) {
                    $0.events = [event(UInt32(index), seats: 20_000)]
                    $0.seats = blockAll(20_000, event: UInt32(index))
                }
            ])
        }
        let report = try store.checkpoint()
        #expect(report.walFrames.map { $0 > 250 } == true)
        #expect(report.outcome == .complete)
    }
}
