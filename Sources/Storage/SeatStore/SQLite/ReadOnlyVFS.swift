import CSQLite
import Primitives

/// A VFS (sqlite.org/vfs.html) for files that must not change. It opens a database and its WAL for
/// reading, makes no file, removes none, and takes no locks. So SQLite can't do what it normally
/// does: create an empty WAL at the first read, and checkpoint when the last connection closes.
/// SQLite's own `immutable` does not see what the WAL holds.
enum ReadOnlyVFS {
    /// For `sqlite3_open_v2`.
    static var name: String {
        invariant(isInstalled, "SQLite has no VFS without locks")
        return "holdfast-reading"
    }

    private static let isInstalled: Bool = {
        guard let base else { return false }
        let vfs = UnsafeMutablePointer<sqlite3_vfs>.allocate(capacity: 1)
        vfs.initialize(to: base.pointee)
        vfs.pointee.zName = characters(of: "holdfast-reading")
        vfs.pointee.pNext = nil
        vfs.pointee.xOpen = { _, path, file, flags, outFlags in
            ReadOnlyVFS.open(path, file, flags, outFlags)
        }
        // SQLite continues as if the file were removed.
        vfs.pointee.xDelete = { _, _, _ in SQLITE_OK }
        return sqlite3_vfs_register(vfs, 0) == SQLITE_OK
    }()

    /// The Unix VFS without locks, because a write lock needs a file that is open for writing.
    // Proof: SQLite sets up this VFS before the first use and never changes it.
    private nonisolated(unsafe) static let base = sqlite3_vfs_find("unix-none")

    private static func open(
        _ path: UnsafePointer<CChar>?, _ file: UnsafeMutablePointer<sqlite3_file>?, _ flags: Int32,
        _ outFlags: UnsafeMutablePointer<Int32>?
    ) -> Int32 {
        guard let base else { return SQLITE_CANTOPEN }
        let isDatabaseFile =
            flags & (SQLITE_OPEN_MAIN_DB | SQLITE_OPEN_MAIN_JOURNAL | SQLITE_OPEN_WAL) != 0
        // All others are temporary files, in another directory.
        guard isDatabaseFile else { return base.pointee.xOpen(base, path, file, flags, outFlags) }
        let reading = flags & ~(SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE) | SQLITE_OPEN_READONLY
        var exists: Int32 = 0
        let code = base.pointee.xAccess(base, path, SQLITE_ACCESS_EXISTS, &exists)
        // A node that was shut down cleanly leaves no WAL, so SQLite gets an empty one.
        let isMissingWAL = flags & SQLITE_OPEN_WAL != 0 && code == SQLITE_OK && exists == 0
        let opened = base.pointee.xOpen(
            base, isMissingWAL ? characters(of: "/dev/null") : path, file, reading, outFlags)
        // If SQLite knows that a database is read-only, it skips its CHECK constraints. A tool
        // would then miss damage in them that a node finds at startup. So SQLite is told that it
        // may write. The file descriptor still refuses writes.
        if flags & SQLITE_OPEN_MAIN_DB != 0 { outFlags?.pointee = flags }
        return opened
    }

    /// SQLite keeps the pointer, which is safe because a static string is never freed.
    private static func characters(of text: StaticString) -> UnsafePointer<CChar> {
        UnsafeRawPointer(text.utf8Start).assumingMemoryBound(to: CChar.self)
    }
}
