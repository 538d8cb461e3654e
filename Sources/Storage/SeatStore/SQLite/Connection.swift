import CSQLite
import Glibc
import Primitives

/// How a file is opened.
package enum StoreMode: Sendable {
    /// Used by `serve`. A missing shard is an error, never an empty one.
    case existing
    /// Used by `init`. Missing files are created, and existing ones must be this node's.
    case create
    /// Used by tools for a stopped node's files. Rows in the WAL are visible, but no file is
    /// changed, created or removed. A write is an error.
    case readOnly
}

/// One SQLite connection, opened with `SQLITE_OPEN_NOMUTEX`. Its owner must ensure that no two
/// threads use it at the same time (sqlite.org/threadsafe.html).
final class Connection {
    let path: String
    private let handle: OpaquePointer
    private var syncedFiles: [IncrementallySyncedFile] = []

    /// Turns off SQLite's memory statistics, once for the process. SQLite refuses that once it is
    /// in use, and is then only a little slower.
    private static let isMemoryStatisticsOff = holdfast_sqlite3_count_no_memory() == SQLITE_OK

    init(path: String, mode: StoreMode) throws(StoreError) {
        _ = Self.isMemoryStatisticsOff
        let access =
            switch mode {
            // For `.readOnly`, it is `ReadOnlyVFS` that opens the files without write access.
            case .existing, .readOnly: SQLITE_OPEN_READWRITE
            case .create: SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE
            }
        let flags = access | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE
        var opened: OpaquePointer?
        let code = sqlite3_open_v2(path, &opened, flags, mode == .readOnly ? ReadOnlyVFS.name : nil)
        guard let opened else { invariantFailure("out of memory opening \(path)") }
        guard code == SQLITE_OK else {
            // "Whether or not an error occurs when it is opened", it must be closed.
            let message = String(cString: sqlite3_errmsg(opened))
            let cause = sqlite3_system_errno(opened)
            sqlite3_close_v2(opened)
            if Glibc.access(path, F_OK) != 0, errno == ENOENT {
                throw .damaged(DamagedFile(file: path, reason: "there is no such file"))
            }
            throw .sqlite(
                SQLiteError(
                    file: path, extendedCode: code, cause: cause, message: message, sql: "open"))
        }
        // SQLite opens a file without write permission for reading, and reports success.
        if mode != .readOnly, sqlite3_db_readonly(opened, "main") == 1 {
            sqlite3_close_v2(opened)
            throw .sqlite(
                SQLiteError(
                    file: path, extendedCode: SQLITE_READONLY, message: "the file can't be written",
                    sql: "open"))
        }
        self.path = path
        handle = opened
        // If this is set before the first access, SQLite keeps the WAL's index in memory, not in a
        // file (sqlite.org/wal.html, "Use of WAL Without Shared-Memory").
        if mode == .readOnly { try execute("PRAGMA locking_mode = EXCLUSIVE") }
        // A container may have no writable folder for temporary files. SQLite would want one once a
        // statement's journal has 64 KiB, as in a migration (sqlite.org/tempfiles.html §2.5).
        try execute("PRAGMA temp_store = MEMORY")
    }

    /// Whether SQLite refuses to write. It knows only once it has read the file's header.
    var isReadOnly: Bool { sqlite3_db_readonly(handle, "main") == 1 }

    /// Keeps SQLite from checkpointing and removing the WAL when this connection closes, even if it
    /// is the last.
    func skipCheckpointOnClose() { holdfast_sqlite3_leave_wal(handle) }

    /// The last connection that closes checkpoints, syncs and removes the WAL.
    deinit { sqlite3_close_v2(handle) }

    /// From now on the database and its WAL are synced as they grow. Call this after the first
    /// read, at which SQLite opens the WAL.
    func syncIncrementally() throws(StoreError) {
        for which in [SQLITE_FCNTL_FILE_POINTER, SQLITE_FCNTL_JOURNAL_POINTER] {
            var file: UnsafeMutablePointer<sqlite3_file>?
            let code = sqlite3_file_control(handle, "main", which, &file)
            guard code == SQLITE_OK, let file, let methods = file.pointee.pMethods else {
                throw failure(code, "file_control \(which)")
            }
            syncedFiles.append(IncrementallySyncedFile(file, with: methods.pointee))
        }
    }

    /// Runs statements without results, separated by semicolons.
    func execute(_ sql: String) throws(StoreError) {
        let code = sqlite3_exec(handle, sql, nil, nil, nil)
        guard code == SQLITE_OK else { throw failure(code, sql) }
    }

    /// Prepares a statement. `SQLITE_PREPARE_PERSISTENT` tells SQLite that it is kept for many
    /// runs.
    func prepare(_ sql: String) throws(StoreError) -> Statement {
        var prepared: OpaquePointer?
        let code = sqlite3_prepare_v3(
            handle, sql, -1, UInt32(SQLITE_PREPARE_PERSISTENT), &prepared, nil)
        guard code == SQLITE_OK, let prepared else { throw failure(code, sql) }
        return Statement(prepared, of: self)
    }

    /// The first column of the first row, as text; nil when there is no row.
    func value(_ sql: String) throws(StoreError) -> String? {
        let statement = try prepare(sql)
        guard try statement.step() else { return nil }
        return statement.text()
    }

    /// The number of rows that the last INSERT, UPDATE or DELETE touched.
    var changes: Int { Int(sqlite3_changes(handle)) }

    /// Undoes an open transaction. Some errors have undone it already (sqlite.org/lang_transaction
    /// §3). If the ROLLBACK itself fails, the next BEGIN fails too and reports it.
    func rollBack() {
        guard sqlite3_get_autocommit(handle) == 0 else { return }
        sqlite3_exec(handle, "ROLLBACK", nil, nil, nil)
    }

    /// Copies WAL frames into the database as far as readers allow, without waiting.
    func checkpoint() throws(StoreError) -> WALState {
        var frames: Int32 = -1
        var backfilled: Int32 = -1
        let code = sqlite3_wal_checkpoint_v2(
            handle, nil, SQLITE_CHECKPOINT_PASSIVE, &frames, &backfilled)
        switch code {
        case SQLITE_OK where frames >= 0:
            return .frames(total: Int(frames), backfilled: Int(backfilled))
        case SQLITE_BUSY:
            return .checkpointedByAnother
        default:
            throw failure(code, "PASSIVE checkpoint")
        }
    }

    enum WALState {
        case frames(total: Int, backfilled: Int)
        /// Another process holds the checkpoint lock, so nothing was done.
        case checkpointedByAnother
    }

    /// Copies every page into an empty database, some pages at a time
    /// (sqlite.org/c3ref/backup_finish.html). Inside a read transaction of this connection the copy
    /// shows what that transaction sees, whatever others write meanwhile.
    func copyPages(
        into target: Connection, atOnce pages: Int32, betweenPieces: () -> CopyDecision
    ) throws(StoreError) {
        guard let backup = sqlite3_backup_init(target.handle, "main", handle, "main") else {
            throw target.failure(sqlite3_errcode(target.handle), "backup")
        }
        var code = sqlite3_backup_step(backup, pages)
        while code == SQLITE_OK, betweenPieces() == .proceed {
            code = sqlite3_backup_step(backup, pages)
        }
        let isWhole = code == SQLITE_DONE
        code = sqlite3_backup_finish(backup)
        guard code == SQLITE_OK else { throw target.failure(code, "backup") }
        guard isWhole else { throw .interrupted }
    }

    /// The connection's latest error, which `code` announced.
    func failure(_ code: Int32, _ sql: String) -> StoreError {
        // After a failed sync, the operating system may still show pages that never reached the
        // disk. Closing the last connection would trust them and remove the WAL, which the next
        // startup needs.
        skipCheckpointOnClose()
        return .sqlite(
            SQLiteError(
                file: path, extendedCode: code, cause: sqlite3_system_errno(handle),
                message: String(cString: sqlite3_errmsg(handle)), sql: sql))
    }

    func damaged(_ reason: String) -> StoreError {
        .damaged(DamagedFile(file: path, reason: reason))
    }
}
