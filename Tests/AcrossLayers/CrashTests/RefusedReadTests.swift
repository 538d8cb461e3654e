import CSQLite
import Foundation
import Glibc
import Primitives
import SeatStore
import SimulatedDisks
import Synchronization
import Telemetry
import TestSupport
import Testing

@testable import NodeDirectory

/// The disk refuses one read of a shard's file, and then works again.
@Suite struct RefusedReadTests {
    @Test func aReadThatFailsOnceIsNotTakenForDamage() throws {
        let folder = try NodeFiles.makeFolder()
        let refused = try RefusedRead(of: "\(folder.path)/shards/00.sqlite")
        let logger = Logger(level: .error, node: nil, now: { .zero }, sink: { _ in })
        let node = try NodeFiles.directory(folder.path).recover(NodeFiles.identity, logger)
        #expect(node.identity == NodeFiles.identity)
        #expect(refused.hasHappened)
    }
}

/// One sector of the log can't be read any more.
@Suite struct UnreadableSectorTests {
    /// A node that has sold for a while, with every row in its databases, and its log's files.
    private func withStorage(
        _ body: (Medium, SharedDisk, [String]) throws -> Void
    ) throws {
        let medium = Medium(SimulatedDisk())
        try medium.mount {
            var disk = SharedDisk(medium: medium)
            try NodeFiles.make(medium.name, on: &disk)
            do {
                var storage = try NodeStorage(
                    try NodeFiles.recover(medium.name, on: disk), seed: 3, instance: 0)
                for _ in 0..<600 { try storage.stepWithoutCheckpoint() }
                for shard in storage.store.shards { _ = try shard.checkpoint() }
            }
            let names = try disk.list(directory: "\(medium.name)/wal")
            let files = names.filter { $0.hasSuffix(".wal") }.map { "\(medium.name)/wal/\($0)" }
            try #require(files.count > 2)
            try body(medium, disk, files)
        }
    }

    @Test(arguments: [100, 5_000])
    func anUnneededBadSectorDoesNotPreventStartup(_ offset: Int) throws {
        try withStorage { medium, disk, files in
            medium.disk.faults.unreadable = (files[0], offset)
            let recovered = try NodeFiles.recover(medium.name, on: disk)
            #expect(recovered.removedSegment != nil)
            #expect(medium.disk.contents(of: files[0]) == nil)
        }
    }

    @Test func aNeededBadSectorIsNamedInTheError() throws {
        try withStorage { medium, disk, files in
            let newest = files[files.count - 1]
            medium.disk.faults.unreadable = (newest, 600)
            let error = #expect(throws: StartError.self) {
                try NodeFiles.recover(medium.name, on: disk)
            }
            #expect("\(error as Any)".contains("\(newest) at byte 600"), "\(error as Any)")
        }
    }
}

/// Makes SQLite's next read of a file fail, from the third page on, because SQLite reads the first
/// two before it looks for damage. SQLite reads through this value for as long as it lives
/// (sqlite.org/c3ref/vfs.html, `xSetSystemCall`).
private final class RefusedRead {
    /// The file whose next read fails.
    private static let path = Mutex<String?>(nil)
    private let vfs: UnsafeMutablePointer<sqlite3_vfs>
    private static let call = "pread64"

    init(of path: String) throws {
        guard let unix = sqlite3_vfs_find("unix") else { throw CrashFailure("no Unix VFS") }
        vfs = unix
        Self.path.withLock { $0 = path }
        let read: @convention(c) (Int32, UnsafeMutableRawPointer?, Int, off_t) -> Int = {
            file, bytes, count, offset in
            guard offset >= 8_192, RefusedRead.isNext(file) else {
                return pread(file, bytes, count, offset)
            }
            errno = EIO
            return -1
        }
        let code = vfs.pointee.xSetSystemCall(
            vfs, Self.call, unsafeBitCast(read, to: sqlite3_syscall_ptr.self))
        guard code == SQLITE_OK else { throw CrashFailure("SQLite reads another way") }
    }

    deinit { _ = vfs.pointee.xSetSystemCall(vfs, Self.call, nil) }

    var hasHappened: Bool { Self.path.withLock { $0 == nil } }

    private static func isNext(_ file: Int32) -> Bool {
        path.withLock { path in
            guard let wanted = path else { return false }
            let name = try? FileManager.default.destinationOfSymbolicLink(
                atPath: "/proc/self/fd/\(file)")
            guard name == wanted else { return false }
            path = nil
            return true
        }
    }
}
