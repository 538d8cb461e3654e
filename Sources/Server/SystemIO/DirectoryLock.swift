import Glibc
package import Primitives

/// Why a data directory was not locked.
package enum DirectoryLockError: Error, Hashable, Sendable, CustomStringConvertible {
    /// Another process, or another part of this one, holds the lock file at this path. The process
    /// id is nil when the file does not say which.
    case held(path: String, by: Int32?)
    case disk(DiskError)

    package var description: String {
        switch self {
        case .held(let path, let holder):
            "\(path) is locked: \(holder.map { "process \($0)" } ?? "another process") uses this "
                + "directory"
        case .disk(let error): error.description
        }
    }
}

/// Keeps a data directory to this process for as long as the value exists: two processes that wrote
/// one log would destroy it. The kernel drops the lock when the process ends in any way (flock(2));
/// the file `lock` stays, with the id of its last holder.
package struct DirectoryLock: ~Copyable, Sendable {
    private let descriptor: Descriptor

    /// Locks the directory, which must exist; does not wait.
    package init(directory: String) throws(DirectoryLockError) {
        try self.init(file: "\(directory)/lock")
    }

    /// The same with a lock file of any name, for files that share their directory with others.
    package init(file path: String) throws(DirectoryLockError) {
        let number = uninterrupted { open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o644) }
        guard number >= 0 else {
            throw .disk(DiskError(operation: "open", path: path, errno: errno))
        }
        descriptor = try Self.locked(Descriptor(owning: number), LOCK_EX, path)
        Self.writeHolder(number)
    }

    /// Keeps nodes from starting in a directory while any number of processes read its files.
    /// Writes nothing. Nil where there is no lock file, as in a copy: no node has ever run there.
    package static func shared(directory: String) throws(DirectoryLockError) -> DirectoryLock? {
        let path = "\(directory)/lock"
        let number = uninterrupted { open(path, O_RDONLY | O_CLOEXEC) }
        guard number >= 0 else {
            if errno == ENOENT { return nil }
            throw .disk(DiskError(operation: "open", path: path, errno: errno))
        }
        return DirectoryLock(try locked(Descriptor(owning: number), LOCK_SH, path))
    }

    private init(_ descriptor: consuming Descriptor) { self.descriptor = descriptor }

    private static func locked(
        _ descriptor: consuming Descriptor, _ kind: Int32, _ path: String
    ) throws(DirectoryLockError) -> Descriptor {
        let number = descriptor.rawValue
        guard uninterrupted({ flock(number, kind | LOCK_NB) }) == 0 else {
            let code = errno
            throw code == EWOULDBLOCK
                ? .held(path: path, by: holder(number))
                : .disk(DiskError(operation: "flock", path: path, errno: code))
        }
        return descriptor
    }

    /// Writes this process's id, for people only, so a full disk is no reason to fail.
    private static func writeHolder(_ file: Int32) {
        let text = Array("\(getpid())\n".utf8)
        if ftruncate(file, 0) == 0 { _ = pwrite(file, text, text.count, 0) }
    }

    private static func holder(_ file: Int32) -> Int32? {
        var text = [UInt8](repeating: 0, count: 16)
        let count = pread(file, &text, text.count, 0)
        guard count > 0 else { return nil }
        let line = text[..<count].prefix { $0 != 0x0A }
        guard let process = Int32(String(decoding: line, as: UTF8.self)) else { return nil }
        // Readers leave no id: the file may name a process that has ended.
        return kill(process, 0) == 0 || errno == EPERM ? process : nil
    }
}
