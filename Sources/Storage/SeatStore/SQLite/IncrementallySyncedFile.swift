import CSQLite
import Glibc
import Primitives

/// One of SQLite's open files, synced each time that 256 KiB were written to it, not only when
/// SQLite does so. A transaction or a checkpoint writes megabytes. If the disk got them all at
/// once, the Raft log's syncs would wait behind them, and with them every hold.
///
/// This replaces the file's methods (sqlite.org/c3ref/io_methods.html), and must outlive the file.
final class IncrementallySyncedFile {
    /// The file's `pMethods` points to this. The methods in use (`present`) must come first,
    /// because SQLite reads the struct as a `sqlite3_io_methods`.
    private struct Methods {
        var present: sqlite3_io_methods
        let original: sqlite3_io_methods
        var unsyncedBytes = 0

        static func of(
            _ file: UnsafeMutablePointer<sqlite3_file>?
        ) -> UnsafeMutablePointer<Methods>? {
            UnsafeMutableRawPointer(mutating: file?.pointee.pMethods)?
                .assumingMemoryBound(to: Methods.self)
        }
    }

    private let methods: UnsafeMutablePointer<Methods>

    static let bytesAtOnce = 256 << 10

    init(_ file: UnsafeMutablePointer<sqlite3_file>, with original: sqlite3_io_methods) {
        methods = .allocate(capacity: 1)
        methods.initialize(to: Methods(present: original, original: original))
        methods.pointee.present.xWrite = { IncrementallySyncedFile.writePages($0, $1, $2, $3) }
        file.pointee.pMethods = UnsafeRawPointer(methods)
            .assumingMemoryBound(to: sqlite3_io_methods.self)
    }

    deinit { methods.deallocate() }

    private static func writePages(
        _ file: UnsafeMutablePointer<sqlite3_file>?, _ bytes: UnsafeRawPointer?, _ count: Int32,
        _ offset: Int64
    ) -> Int32 {
        guard let methods = Methods.of(file) else { return SQLITE_IOERR }
        let code = methods.pointee.original.xWrite(file, bytes, count, offset)
        // SQLite takes only ENOSPC for a full disk, but an exhausted quota means the same.
        guard code == SQLITE_OK else { return DiskError.isOutOfSpace(errno) ? SQLITE_FULL : code }
        methods.pointee.unsyncedBytes += Int(count)
        guard methods.pointee.unsyncedBytes >= bytesAtOnce else { return SQLITE_OK }
        methods.pointee.unsyncedBytes = 0
        return methods.pointee.original.xSync(file, SQLITE_SYNC_NORMAL | SQLITE_SYNC_DATAONLY)
    }
}
