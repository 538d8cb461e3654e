import NodeCore
import SystemIO
import Testing

@testable import NodeRuntime

/// Two clients may read backups at once. A third must wait, unless one of the two hardly reads.
@Suite struct GivenBackupsTests {
    private let piece = [UInt8](repeating: 0x31, count: 1 << 20)

    private func pipes() throws -> [BytePipe] {
        let wakeup = try Wakeup()
        return try (0..<3).map { _ in try BytePipe(bytesMax: 1 << 30, receiver: wakeup) }
    }

    private func twoBackups(_ pipes: [BytePipe]) -> ActiveBackups {
        var backups = ActiveBackups()
        for number in 0..<2 {
            #expect(backups.hasSpace)
            backups.begin(RequestID(UInt64(number)), into: pipes[number])
        }
        #expect(!backups.hasSpace)
        return backups
    }

    /// Simulates one interval, in which each client reads `taken` pieces and leaves one more.
    private func pass(_ pipes: [BytePipe], _ backups: inout ActiveBackups, taken: [Int]) {
        for (pipe, count) in zip(pipes, taken) {
            for _ in 0...count { #expect(pipe.send(piece)) }
            for _ in 0..<count { _ = pipe.next() }
        }
        backups.checkProgress()
    }

    @Test func aSlowlyReadBackupGivesWayToANewOne() throws {
        let pipes = try pipes()
        var backups = twoBackups(pipes)
        pass(pipes, &backups, taken: [8, 1])
        #expect(!backups.hasSpace)
        pass(pipes, &backups, taken: [8, 1])
        #expect(backups.hasSpace)
        backups.begin(RequestID(2), into: pipes[2])
        #expect(!backups.hasSpace)
        #expect(pipes[0].send(piece) && !pipes[1].send(piece))
        #expect(backups.end(RequestID(1)) && !backups.end(RequestID(0)))
        #expect(backups.hasSpace && !backups.isEmpty)
    }

    /// A client cannot read until its snapshot is made, and must wait if that is paced slowly.
    @Test func aBackupKeepsItsSlotWhileThereIsNothingToRead() throws {
        let pipes = try pipes()
        var backups = twoBackups(pipes)
        for _ in 0..<4 { backups.checkProgress() }
        #expect(!backups.hasSpace)
    }
}
