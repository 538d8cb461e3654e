// The interface between storage and the file system. The server implements it with system calls,
// and the simulator with a disk in memory that can fail.

/// An open file's handle, numbered by the disk that opened it.
package struct FileHandle: Hashable, Sendable {
    package var rawValue: Int32
    package init(_ rawValue: Int32) { self.rawValue = rawValue }
}

/// A file operation that failed: the operation, the path, and the system's error number.
package struct DiskError: Error, Hashable, Sendable, CustomStringConvertible {
    package var operation: String
    package var path: String
    package var errno: Int32
    /// For a failed read, the offset of the first byte that could not be read.
    package var offset: Int?
    /// For a failed write, the number of bytes that should have been written.
    package var bytes: Int?
    package init(
        operation: String, path: String, errno: Int32, offset: Int? = nil, bytes: Int? = nil
    ) {
        self.operation = operation
        self.path = path
        self.errno = errno
        self.offset = offset
        self.bytes = bytes
    }
    package var description: String {
        let location = offset.map { " at byte \($0)" } ?? ""
        return "\(operation) \(path)\(location): \(reason) (errno \(errno))"
    }

    /// Whether the disk or this user's quota has too little space left for the write.
    package var isOutOfSpace: Bool { Self.isOutOfSpace(errno) }

    /// Whether the errno(3) is ENOSPC or EDQUOT.
    package static func isOutOfSpace(_ errno: Int32) -> Bool { errno == 28 || errno == 122 }

    /// Whether the same call may succeed later without any action by this node. A failed sync must
    /// never be retried, whatever this value is, because the next sync would succeed without
    /// writing what the first one could not.
    package var isTransient: Bool {
        // ENOMEM, ENFILE, EMFILE.
        isOutOfSpace || [12, 23, 24].contains(errno)
    }

    /// Texts for the values of Linux's errno(3) that a person can do something about. This layer
    /// can't call strerror(3).
    private var reason: String {
        switch errno {
        case 2: "No such file or directory"
        case 5: "Input/output error; the disk is failing"
        case 12: "Cannot allocate memory"
        case 13: "Permission denied; give the node's user access"
        case 17: "File exists"
        case 20: "Not a directory"
        case 21: "Is a directory"
        case 24: "Too many open files; raise the limit"
        case 28: "No space left on device; free some space"
        case 30: "Read-only file system"
        case 40: "Too many levels of symbolic links"
        case 122: "Disk quota exceeded; free some space"
        default: "refused"
        }
    }
}

/// The few file operations that storage needs, so that a simulated disk can run the same code.
/// Paths are absolute or relative to the process's working directory. Calls block.
///
/// After an error from `write` or `sync`, the caller must treat the file's contents as unknown and
/// end the process, because the kernel may have marked the pages clean (Rebello et al., ATC 2020).
/// There is one exception: if a `write` fails with an error that `isTransient`, the same bytes may
/// be written again.
package protocol Disk {
    /// File names (not paths) in the directory, sorted.
    mutating func list(directory: String) throws(DiskError) -> [String]
    /// Creates the directory and its missing parents.
    mutating func makeDirectory(_ path: String) throws(DiskError)
    /// Opens the file for reading and writing. With `.create`, it must not exist yet.
    mutating func open(_ path: String, mode: DiskOpenMode) throws(DiskError) -> FileHandle
    mutating func close(_ file: FileHandle)
    /// The file's size in bytes.
    mutating func size(_ file: FileHandle) throws(DiskError) -> Int
    /// Reads `count` bytes at `offset`, or fewer at the end of the file.
    mutating func read(_ file: FileHandle, at offset: Int, count: Int) throws(DiskError) -> [UInt8]
    /// Writes all the bytes at `offset`.
    mutating func write(
        _ file: FileHandle, at offset: Int, _ bytes: [UInt8]
    ) throws(DiskError)
    /// Makes everything written so far durable (`fdatasync`).
    mutating func sync(_ file: FileHandle) throws(DiskError)
    mutating func rename(_ from: String, to: String) throws(DiskError)
    mutating func remove(_ path: String) throws(DiskError)
    /// Makes the directory's entries durable (`fsync` on the directory).
    mutating func sync(directory: String) throws(DiskError)
}

/// Whether a file must exist, or must not.
package enum DiskOpenMode: Sendable {
    case existing
    case create
}
