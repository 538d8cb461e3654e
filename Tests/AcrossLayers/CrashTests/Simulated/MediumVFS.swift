import CSQLite
import Glibc
import Primitives
import SimulatedDisks
import Simulation

/// Gives SQLite access to a medium. This VFS (sqlite.org/vfs.html) replaces the Unix one as the
/// default. It behaves like the Unix VFS for paths on a medium, and passes all other paths on to
/// it. Only one connection at a time opens a file, so locks always succeed.
enum MediumVFS {
    /// Makes this VFS the default, on the first call.
    static func install() { _ = isInstalled }

    private static let isInstalled: Bool = {
        guard let unix = sqlite3_vfs_find(nil) else { return false }
        let vfs = UnsafeMutablePointer<sqlite3_vfs>.allocate(capacity: 1)
        vfs.initialize(to: unix.pointee)
        vfs.pointee.zName = UnsafePointer(strdup("medium"))
        vfs.pointee.pNext = nil
        vfs.pointee.szOsFile = max(
            unix.pointee.szOsFile, Int32(MemoryLayout<MediumFile.Slot>.size))
        vfs.pointee.xOpen = { _, path, file, flags, outFlags in
            MediumVFS.open(path, file, flags, outFlags)
        }
        vfs.pointee.xDelete = { _, path, syncDirectory in
            guard let path, let medium = Medium.of(String(cString: path)) else {
                return MediumVFS.unix.pointee.xDelete(MediumVFS.unix, path, syncDirectory)
            }
            return MediumVFS.remove(String(cString: path), from: medium, syncDirectory)
        }
        vfs.pointee.xAccess = { _, path, flags, result in
            guard let path, let medium = Medium.of(String(cString: path)) else {
                return MediumVFS.unix.pointee.xAccess(MediumVFS.unix, path, flags, result)
            }
            // As in the Unix VFS, an empty file counts as missing.
            let bytes = medium.disk.contents(of: String(cString: path))
            result?.pointee = (bytes?.isEmpty ?? true) ? 0 : 1
            return SQLITE_OK
        }
        vfs.pointee.xFullPathname = { _, path, capacity, full in
            guard let path, let full, Medium.of(String(cString: path)) != nil else {
                return MediumVFS.unix.pointee.xFullPathname(MediumVFS.unix, path, capacity, full)
            }
            strncpy(full, path, Int(capacity))
            return SQLITE_OK
        }
        return sqlite3_vfs_register(vfs, 1) == SQLITE_OK
    }()

    // Proof: SQLite's own, never changed.
    fileprivate nonisolated(unsafe) static let unix: UnsafeMutablePointer<sqlite3_vfs> = {
        guard let unix = sqlite3_vfs_find("unix") else { invariantFailure("no Unix VFS") }
        return unix
    }()

    private static func open(
        _ path: UnsafePointer<CChar>?, _ file: UnsafeMutablePointer<sqlite3_file>?, _ flags: Int32,
        _ outFlags: UnsafeMutablePointer<Int32>?
    ) -> Int32 {
        guard let name = path, let file, let medium = Medium.of(String(cString: name)) else {
            return unix.pointee.xOpen(unix, path, file, flags, outFlags)
        }
        file.pointee.pMethods = nil
        let path = String(cString: name)
        let exists = medium.disk.contents(of: path) != nil
        guard exists || flags & SQLITE_OPEN_CREATE != 0,
            let handle = try? medium.disk.open(path, mode: exists ? .existing : .create)
        else { return SQLITE_CANTOPEN }
        // The Unix VFS syncs the directory at the first sync of a journal or WAL that it has made.
        let isJournal = flags & (SQLITE_OPEN_MAIN_JOURNAL | SQLITE_OPEN_WAL) != 0
        let opened = MediumFile(
            medium, path, handle, directoryToSync: isJournal && !exists ? parent(of: path) : nil)
        MediumFile.put(opened, into: file)
        outFlags?.pointee = flags
        return SQLITE_OK
    }

    private static func remove(_ path: String, from medium: Medium, _ sync: Int32) -> Int32 {
        guard medium.disk.contents(of: path) != nil else { return FileError.deletingNothing }
        return MediumFile.code(FileError.deletion) { () throws(DiskError) in
            try medium.disk.remove(path)
            if sync != 0 { try medium.disk.sync(directory: parent(of: path)) }
        }
    }

    private static func parent(of path: String) -> String {
        path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
    }
}
