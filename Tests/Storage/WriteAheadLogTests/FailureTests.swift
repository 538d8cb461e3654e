import Primitives
import Raft
import SimulatedDisks
import Testing

@testable import WriteAheadLog

/// A failed write or sync stops the log (Rebello et al., ATC 2020), without a retry or a second
/// report. If the disk is only full, the log waits.
struct FailureTests {
    typealias Fixture = LogFixture
    private let inputOutputError: Int32 = 5
    private let noSpace: Int32 = 28

    @Test(arguments: [1, 2])
    func afterAFailedWriteOrSyncEveryCallThrows(operation: Int) throws {
        var log = try Fixture.newLog()
        try log.commit(Fixture.write(1, [Fixture.entry(1)]))
        log.fail(after: operation, errno: inputOutputError)
        log.append(Fixture.write(2, [Fixture.entry(2)]))
        let error = #expect(throws: WALError.self) { try log.sync() }
        guard case .disk(let cause) = error else {
            Issue.record("\(String(describing: error))")
            return
        }
        #expect(cause.errno == inputOutputError)
        let operations = log.disk.operations
        // canonical/raft #320: the same index must not be written again by this process.
        log.append(Fixture.write(3, [Fixture.entry(3)]))
        #expect(throws: WALError.stopped(cause)) { try log.sync() }
        #expect(throws: WALError.stopped(cause)) { try log.appendIdleMarkAnyway() }
        #expect(throws: WALError.stopped(cause)) { try log.prepareSpare() }
        #expect(throws: WALError.stopped(cause)) { try log.compact(below: LogIndex(1)) }
        #expect(throws: WALError.stopped(cause)) { try log.read(from: LogIndex(1), bytesMax: 9) }
        #expect(log.disk.operations == operations, "nothing is tried again")
    }

    /// The kernel drops what it failed to write and reports the failure once. A later sync
    /// succeeds, although the data is not durable.
    @Test func entriesLostInAFailedSyncAreGoneAfterARestart() throws {
        for seed in UInt64(0)..<20 {
            var log = try Fixture.newLog()
            try log.commit(Fixture.write(1, [Fixture.entry(1)]))
            log.fail(after: 2, errno: inputOutputError)
            log.append(Fixture.write(2, [Fixture.entry(2)]))
            #expect(throws: WALError.self) { try log.sync() }
            var disk = log.disk
            var random = PRNG(seed: seed)
            disk.crash(random: &random)
            #expect(try Fixture.open(disk).restored.last.index == LogIndex(1))
        }
    }

    /// After a failed sync, the kernel marks the unwritten pages as clean, so the next process can
    /// still read them. That process acknowledges the entries that it reads, so it must first write
    /// them to the disk.
    @Test(arguments: [1, 5])
    func entriesReadableAfterAFailedSyncAreRewritten(entriesBefore: UInt64) throws {
        for seed in UInt64(0)..<20 {
            var log = try Fixture.newLog()
            for index in 1...entriesBefore {
                try log.commit(Fixture.write(index, [Fixture.entry(index)]))
            }
            log.fail(after: 2, errno: inputOutputError)
            log.append(
                Fixture.write(entriesBefore + 1, [Fixture.entry(entriesBefore + 1, bytes: 700)]))
            #expect(throws: WALError.self) { try log.sync() }
            var (next, found) = try Fixture.open(log.disk)
            #expect(found.last.index == LogIndex(entriesBefore + 1))
            try next.commit(Fixture.write(1, [Fixture.entry(entriesBefore + 2)]))
            var disk = next.disk
            var random = PRNG(seed: seed)
            disk.crash(random: &random)
            let restored = try Fixture.open(disk, committed: found.last.index).restored
            #expect(restored.last.index == LogIndex(entriesBefore + 2))
        }
    }

    /// A mark promises nothing, but what follows it can't be read without it.
    @Test func aMarkThatAFailedSyncLostIsWrittenAgain() throws {
        for seed in UInt64(0)..<20 {
            var log = try Fixture.newLog()
            try log.commit(Fixture.write(1, [Fixture.entry(1)]))
            try log.appendIdleMark()
            try log.commit(Fixture.write(2, [Fixture.entry(2)]))
            log.fail(after: 2, errno: inputOutputError)
            #expect(throws: WALError.self) { try log.appendIdleMark() }
            var (next, _) = try Fixture.open(log.disk, committed: LogIndex(2))
            try next.commit(Fixture.write(1, [Fixture.entry(3)]))
            var disk = next.disk
            var random = PRNG(seed: seed)
            disk.crash(random: &random, loss: .oldNewOrNoise)
            let restored = try Fixture.open(disk, committed: LogIndex(2)).restored
            #expect(restored.last.index == LogIndex(3))
        }
    }

    /// Startup writes nothing where an earlier process has synced and reported, until the copy is
    /// complete.
    @Test func powerMayFailAtAnyMomentOfStartup() throws {
        for operation in 1...8 {
            for seed in UInt64(0)..<20 {
                var log = try Fixture.newLog()
                for index in UInt64(1)...5 {
                    try log.commit(Fixture.write(index, [Fixture.entry(index)]))
                }
                var disk = log.disk
                disk.faults.losesPowerAt = disk.operations + operation
                _ = try? Fixture.Log.open(
                    disk: &disk, directory: Fixture.directory, identity: Fixture.identity,
                    options: Fixture.options, committed: LogIndex(5))
                var random = PRNG(seed: seed)
                disk.crash(random: &random, loss: .oldNewOrNoise)
                let restored = try Fixture.open(disk, committed: LogIndex(5)).restored
                #expect(restored.last.index == LogIndex(5))
            }
        }
    }

    /// Covers failures from the moment when the next file gets its name.
    @Test func failuresDuringARolloverStopTheLogWithoutDamage() throws {
        for operation in 4...7 {
            var log = try Fixture.newLog()
            try log.commit(Fixture.write(1, Fixture.entries(1...10, bytes: 100)))
            log.fail(after: operation, errno: inputOutputError)
            log.append(Fixture.write(2, Fixture.entries(11...14, bytes: 200)))
            #expect(throws: WALError.self) { try log.sync() }
            var disk = log.disk
            disk.faults = SimulatedFaults()
            let restored = try Fixture.open(disk, committed: LogIndex(10)).restored
            #expect(restored.last.index >= LogIndex(10))
        }
    }

    @Test func appendsSucceedWhenTheSpareDoesNotFit() throws {
        var log = try Fixture.newLog()
        #expect(try log.prepareSpare() == .more)
        log.fail(after: 1, errno: noSpace)
        guard case .refused(let error) = try log.prepareSpare() else {
            Issue.record("not refused")
            return
        }
        #expect(error.errno == noSpace)
        try log.commit(Fixture.write(1, [Fixture.entry(1)]))
        while try log.prepareSpare() != .ready {}
        #expect(try log.prepareSpare() == .ready)
    }

    /// The same bytes go to the same place once there is space.
    @Test func syncSucceedsOnceAFullDiskHasSpace() throws {
        var log = try Fixture.newLog()
        log.disk.faults.capacityBytes = log.disk.usedBytes + 980
        var last: UInt64 = 0
        #expect(throws: WALError.self) {
            while last < 100 {
                last += 1
                try log.commit(Fixture.write(last, [Fixture.entry(last, bytes: 60)]))
            }
        }
        #expect(last > 3)
        #expect(throws: WALError.self) { try log.sync() }
        log.disk.faults.capacityBytes = nil
        #expect(try log.sync().upTo == WriteID(last))
        try log.commit(Fixture.write(last + 1, [Fixture.entry(last + 1)]))
        try expectEntries(log, through: last + 1)
    }

    /// The log continues in its current file, and retries later.
    @Test(arguments: [1, 2, 3, 4])
    func failureToCreateTheNextSegmentDelaysNoWrite(operation: Int) throws {
        var log = try Fixture.newLog()
        try log.commit(Fixture.write(1, Fixture.entries(1...10, bytes: 100)))
        // The four operations create, write, sync and rename the file.
        log.fail(after: operation, errno: noSpace)
        try log.commit(Fixture.write(2, [Fixture.entry(11, bytes: 200)]))
        #expect(log.segmentCount == 1)
        #expect(log.spareRefusal?.errno == noSpace)
        try log.commit(Fixture.write(3, [Fixture.entry(12)]))
        #expect(log.segmentCount == 2)
        #expect(log.spareRefusal == nil)
        try expectEntries(log, through: 12)
    }

    private func expectEntries(_ log: Fixture.Log, through last: UInt64) throws {
        for seed in UInt64(0)..<5 {
            var disk = log.disk
            var random = PRNG(seed: seed)
            disk.crash(random: &random)
            #expect(try Fixture.open(disk).restored.last.index == LogIndex(last))
        }
    }

    /// The process was killed after a batch that no record states to be synced.
    @Test func startupNeedsSpaceForLittleMoreThanTheLastBatch() throws {
        var log = try Fixture.newLog(
            options: WALOptions(segmentBytes: 1 << 20, tailBytesMax: 500, preallocatedBytes: 0))
        for batch in UInt64(0)..<50 {
            let first = 20 * batch + 1
            try log.commit(Fixture.write(batch + 1, Fixture.entries(first...first + 19)))
        }
        var disk = log.disk
        disk.faults.capacityBytes = disk.usedBytes + 3_000
        #expect(disk.usedBytes > 60_000)
        let reopened = try Fixture.open(disk, committed: LogIndex(1_000))
        #expect(reopened.restored.last.index == LogIndex(1_000))
        try expectEntries(reopened.log, through: 1_000)
    }
}

extension WriteAheadLog {
    /// Throws although there is nothing to write.
    fileprivate mutating func appendIdleMarkAnyway() throws(WALError) {
        try requireRunning()
        try appendIdleMark()
    }
}
