import Glibc

/// File system operations that `Disk` doesn't cover.
package enum FileSystem {
    /// Makes this process's new files readable only by the owner and the group (umask(2)).
    package static func makeNewFilesGroupReadable() { _ = umask(0o027) }

    /// Makes new files readable only by the owner. Use it for keys.
    package static func makeNewFilesOwnerOnly() { _ = umask(0o077) }

    /// Whether there is a file or directory of this name.
    package static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// The errno that keeps this process from reading the file, or from changing the folder. Nil if
    /// it may, or if nothing has this name.
    package static func accessError(at path: String, isFolder: Bool) -> Int32? {
        guard access(path, isFolder ? R_OK | W_OK | X_OK : R_OK) != 0 else { return nil }
        let code = errno
        return code == ENOENT ? nil : code
    }

    package static func removeEmptyFolder(_ path: String) { _ = rmdir(path) }

    /// Removes a file, or a folder with its contents, as far as possible. Follows no links.
    package static func removeAll(_ path: String) {
        guard unlink(path) != 0, errno == EISDIR else { return }
        for name in names(in: path) { removeAll("\(path)/\(name)") }
        removeEmptyFolder(path)
    }

    package static var temporaryFolder: String {
        let path = getenv("TMPDIR").map { String(cString: $0) } ?? ""
        return path.isEmpty ? "/tmp" : path
    }

    /// Whether it is a directory of this process's user, and no link.
    package static func isOwnDirectory(_ path: String) -> Bool {
        var status = stat()
        return lstat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
            && status.st_uid == geteuid()
    }

    /// Creates a new folder in `temporaryFolder` that only this user can open.
    package static func makeTemporaryFolder(named prefix: String) throws(SystemError) -> String {
        let pattern = "\(temporaryFolder)/\(prefix).XXXXXX"
        var path = Array(pattern.utf8CString)
        guard mkdtemp(&path) != nil else { throw systemError("mkdtemp \(pattern)", errno) }
        return String(decoding: path.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    /// Whether it is a regular file, or a link to one.
    package static func isFile(_ path: String) -> Bool { kind(of: path) == S_IFREG }

    /// Whether it is a directory, or a link to one.
    package static func isDirectory(_ path: String) -> Bool { kind(of: path) == S_IFDIR }

    /// The names of all files and folders in a directory, sorted. Empty if it can't be read.
    package static func names(in path: String) -> [String] {
        guard let stream = opendir(path) else { return [] }
        defer { closedir(stream) }
        var names: [String] = []
        while let entry = readdir(stream) {
            names.append(
                withUnsafeBytes(of: &entry.pointee.d_name) {
                    String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
                })
        }
        return names.filter { $0 != "." && $0 != ".." }.sorted()
    }

    /// Nil if the path doesn't exist.
    private static func kind(of path: String) -> mode_t? {
        var status = stat()
        return stat(path, &status) == 0 ? status.st_mode & S_IFMT : nil
    }

    /// Whether this process's user may read and write the file, or use the directory.
    package static func isUsable(_ path: String) -> Bool {
        access(path, isDirectory(path) ? R_OK | W_OK | X_OK : R_OK | W_OK) == 0
    }

    /// Whether every user of this machine may read the file.
    package static func isWorldReadable(_ path: String) throws(SystemError) -> Bool {
        var status = stat()
        try checked("stat \(path)") { stat(path, &status) }
        return status.st_mode & S_IROTH != 0
    }

    /// The bytes that this process may still write on the file system of `path`, which must exist.
    /// Space reserved for root doesn't count. It may block for as long as the disk does.
    package static func freeBytes(at path: String) throws(SystemError) -> Int {
        let status = try usage(at: path)
        return Int(clamping: status.f_bavail) * Int(clamping: status.f_frsize)
    }

    /// The size of the file system of `path`, which must exist. It may block as `freeBytes` does.
    package static func sizeBytes(at path: String) throws(SystemError) -> Int {
        let status = try usage(at: path)
        return Int(clamping: status.f_blocks) * Int(clamping: status.f_frsize)
    }

    private static func usage(at path: String) throws(SystemError) -> statvfs {
        var status = statvfs()
        try checked("statvfs \(path)") { statvfs(path, &status) }
        return status
    }
}

/// Reads a whole file, opening it read-only. Use it for files that this program must not write.
/// - Parameter bytesMax: a larger file is refused before it is read, and a pipe when it gets there.
package func readFile(_ path: String, bytesMax: Int = 256 << 20) throws(SystemError) -> [UInt8] {
    let descriptor = Descriptor(
        owning: try checked("open \(path)") { open(path, O_RDONLY | O_CLOEXEC) })
    let number = descriptor.rawValue
    var tooLarge: SystemError {
        SystemError(operation: "read \(path), whose limit is \(bytesMax >> 20) MiB", errno: EFBIG)
    }
    var status = stat()
    try checked("stat \(path)") { fstat(number, &status) }
    guard status.st_size <= bytesMax else { throw tooLarge }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(status.st_size)
    // Not zeroed, because a node reads its memory's figures twenty times a second.
    let chunk = UnsafeMutableRawBufferPointer.allocate(byteCount: 64 * 1_024, alignment: 1)
    defer { chunk.deallocate() }
    while true {
        let count = uninterrupted { read(number, chunk.baseAddress, chunk.count) }
        guard count >= 0 else { throw systemError("read \(path)", errno) }
        guard count > 0 else { return bytes }
        guard count <= bytesMax - bytes.count else { throw tooLarge }
        bytes.append(contentsOf: chunk[..<count])
    }
}
