import Primitives
import SimulatedDisks
import Synchronization

/// A simulated disk that the log uses through `SharedDisk`, and SQLite through `MediumVFS`. It
/// holds everything below the folder `name`.
// Proof: one test creates and uses it, and everything that it opens, on one thread.
final class Medium: @unchecked Sendable {
    let name: String
    var disk: SimulatedDisk {
        didSet { watch?() }
    }
    /// Called after every operation on the disk.
    var watch: (() -> Void)?
    /// The next sync of an SQLite file with this suffix fails.
    var failsNextSyncOf: String?
    /// The state that the connections to a database share.
    var shared: [String: MediumShare] = [:]

    private static let mounted = Mutex<(count: Int, media: [String: Medium])>((0, [:]))

    init(_ disk: SimulatedDisk) {
        self.disk = disk
        name = Self.mounted.withLock { mounted in
            mounted.count += 1
            return "medium-\(mounted.count)"
        }
        MediumVFS.install()
    }

    /// Runs `body` while SQLite finds this medium under its name.
    func mount<Result>(_ body: () throws -> Result) rethrows -> Result {
        Self.mounted.withLock { $0.media[name] = self }
        defer { Self.mounted.withLock { $0.media[name] = nil } }
        return try body()
    }

    /// The mounted medium that holds a path, or nil for a real path.
    static func of(_ path: String) -> Medium? {
        guard path.hasPrefix("medium-"), let name = path.split(separator: "/").first else {
            return nil
        }
        return mounted.withLock { $0.media[String(name)] }
    }
}

/// Gives the log access to a medium.
struct SharedDisk: Disk {
    let medium: Medium

    mutating func list(directory: String) throws(DiskError) -> [String] {
        try medium.disk.list(directory: directory)
    }
    mutating func makeDirectory(_ path: String) throws(DiskError) {
        try medium.disk.makeDirectory(path)
    }
    mutating func open(_ path: String, mode: DiskOpenMode) throws(DiskError) -> FileHandle {
        try medium.disk.open(path, mode: mode)
    }
    mutating func close(_ file: FileHandle) { medium.disk.close(file) }
    mutating func size(_ file: FileHandle) throws(DiskError) -> Int {
        try medium.disk.size(file)
    }
    mutating func read(
        _ file: FileHandle, at offset: Int, count: Int
    ) throws(DiskError) -> [UInt8] {
        try medium.disk.read(file, at: offset, count: count)
    }
    mutating func write(
        _ file: FileHandle, at offset: Int, _ bytes: [UInt8]
    ) throws(DiskError) {
        try medium.disk.write(file, at: offset, bytes)
    }
    mutating func sync(_ file: FileHandle) throws(DiskError) { try medium.disk.sync(file) }
    mutating func rename(_ from: String, to: String) throws(DiskError) {
        try medium.disk.rename(from, to: to)
    }
    mutating func remove(_ path: String) throws(DiskError) { try medium.disk.remove(path) }
    mutating func sync(directory: String) throws(DiskError) {
        try medium.disk.sync(directory: directory)
    }
}

/// The locks of a database's file and its WAL's index, as the Unix VFS has them for one process.
final class MediumShare {
    var regions: [UnsafeMutableRawPointer] = []
    var readers: Set<ObjectIdentifier> = []
    var sharedSlots: [Int: Set<ObjectIdentifier>] = [:]
    var exclusiveSlots: [Int: ObjectIdentifier] = [:]
    deinit { for region in regions { region.deallocate() } }
}
