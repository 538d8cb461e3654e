import CSQLite
import Glibc
import Testing

@testable import SeatStore

@Suite struct IncrementalSyncTests {
    @Test func fileIsSyncedAfterEachChunk() {
        let file = CountingFile()
        let synced = IncrementallySyncedFile(file.sqlite, with: CountingFile.methods)
        withExtendedLifetime(synced) {
            let half = Int32(IncrementallySyncedFile.bytesAtOnce / 2)
            #expect(file.write(half) == SQLITE_OK)
            #expect(file.syncs == 0)
            #expect(file.write(half) == SQLITE_OK)
            #expect(file.syncs == 1)
            #expect(file.write(half) == SQLITE_OK)
            #expect(file.syncs == 1)
            #expect(file.writtenBytes == 3 * Int(half))
        }
    }

    @Test func writeAndSyncErrorsReachSQLite() {
        let file = CountingFile()
        let synced = IncrementallySyncedFile(file.sqlite, with: CountingFile.methods)
        withExtendedLifetime(synced) {
            let all = Int32(IncrementallySyncedFile.bytesAtOnce)
            file.writeCode = SQLITE_FULL
            #expect(file.write(all) == SQLITE_FULL)
            #expect(file.syncs == 0)
            file.writeCode = SQLITE_OK
            file.syncCode = SQLITE_IOERR
            #expect(file.write(all) == SQLITE_IOERR)
        }
    }

    /// An exhausted quota is a full disk.
    @Test(arguments: [(EDQUOT, SQLITE_FULL), (EIO, SQLITE_IOERR | 3 << 8)])
    func exhaustedQuotaIsReportedAsFullDisk(_ number: Int32, _ code: Int32) {
        let file = CountingFile()
        let synced = IncrementallySyncedFile(file.sqlite, with: CountingFile.methods)
        withExtendedLifetime(synced) {
            file.writeCode = SQLITE_IOERR | 3 << 8
            errno = number
            #expect(file.write(1) == code)
        }
    }
}

/// An open SQLite file that counts bytes instead of writing them.
private final class CountingFile {
    /// SQLite's part of an open file comes first, followed by the VFS's part.
    private struct Contents {
        var file = sqlite3_file(pMethods: nil)
        var writtenBytes = 0
        var syncs = 0
        var writeCode = SQLITE_OK
        var syncCode = SQLITE_OK
    }

    private let contents: UnsafeMutablePointer<Contents>

    init() {
        contents = .allocate(capacity: 1)
        contents.initialize(to: Contents())
    }

    deinit { contents.deallocate() }

    var sqlite: UnsafeMutablePointer<sqlite3_file> {
        UnsafeMutableRawPointer(contents).assumingMemoryBound(to: sqlite3_file.self)
    }
    var writtenBytes: Int { contents.pointee.writtenBytes }
    var syncs: Int { contents.pointee.syncs }
    var writeCode: Int32 {
        get { contents.pointee.writeCode }
        set { contents.pointee.writeCode = newValue }
    }
    var syncCode: Int32 {
        get { contents.pointee.syncCode }
        set { contents.pointee.syncCode = newValue }
    }

    func write(_ count: Int32) -> Int32 {
        sqlite.pointee.pMethods.pointee.xWrite(sqlite, nil, count, 0)
    }

    static var methods: sqlite3_io_methods {
        var methods = sqlite3_io_methods()
        methods.xWrite = { file, _, count, _ in
            CountingFile.contents(file) { contents in
                if contents.writeCode == SQLITE_OK { contents.writtenBytes += Int(count) }
                return contents.writeCode
            }
        }
        methods.xSync = { file, _ in
            CountingFile.contents(file) { contents in
                contents.syncs += 1
                return contents.syncCode
            }
        }
        return methods
    }

    private static func contents(
        _ file: UnsafeMutablePointer<sqlite3_file>?, _ use: (inout Contents) -> Int32
    ) -> Int32 {
        guard let file else { return SQLITE_MISUSE }
        return use(&UnsafeMutableRawPointer(file).assumingMemoryBound(to: Contents.self).pointee)
    }
}
