import Glibc
package import Primitives

/// Why a data directory was not locked.
package enum DirectoryLockError: Error, Hashable, Sendable, CustomStringConvertible {
    /// Another process, or another part of this one, holds the lock file at this path. The process
    /// id is nil if the file doesn't contain one.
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

/// Locks a data directory for as long as the value exists, because two processes that wrote one log
/// would destroy it. The kernel drops the lock however the process ends (flock(2)). The file `lock`
/// stays, with the id of its last holder.
package struct DirectoryLock: ~Copyable, Sendable {
    private let descriptor: Descriptor

    /// Locks the directory, which must exist. Doesn't wait.
    package init(directory: String) throws(DirectoryLockError) {
        try self.init(file: "\(directory)/lock")
    }

    /// Locks a file of any name, for data that shares its directory with other files.
    package init(file path: String) throws(DirectoryLockError) {
        let number = uninterrupted { open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o644) }
        guard number >= 0 else {
            throw .disk(DiskError(operation: "open", path: path, errno: errno))
        }
        descriptor = try Self.locked(Descriptor(owning: number), LOCK_EX, path)
        Self.writeHolder(number)
    }

    /// Keeps nodes from starting in a directory while any number of processes read its files.
    /// Writes nothing. Returns nil if there is no lock file, as in a copy where no node has ever
    /// run.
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

    /// Closing the descriptor isn't enough. A child that another thread is starting has a copy of
    /// it until exec(2), and that copy would keep the lock.
    deinit { flock(descriptor.rawValue, LOCK_UN) }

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

    /// Writes this process's id. It is only for people, so a full disk isn't an error.
    private static func writeHolder(_ file: Int32) {
        let text = Array("\(getpid())\n".utf8)
        if ftruncate(file, 0) == 0 { _ = pwrite(file, text, text.count, 0) }
    }

    /// The process id in the lock file, or nil if there is none, or that process has ended.
    private static func holder(_ file: Int32) -> Int32? {
        var text = [UInt8](repeating: 0, count: 16)
        let count = pread(file, &text, text.count, 0)
        guard count > 0 else { return nil }
        let line = text[..<count].prefix { $0 != 0x0A }
        guard let process = Int32(String(decoding: line, as: UTF8.self)) else { return nil }
        // Readers write no id, so the file may name a process that has ended.
        return kill(process, 0) == 0 || errno == EPERM ? process : nil
    }
}
