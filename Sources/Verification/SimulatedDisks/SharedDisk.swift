package import Primitives

/// A simulated disk that outlives the process that uses it, and can be corrupted between processes.
///
/// `SimulatedDisk` is a value, so a log that owned one would take it along when its process ends.
/// This wrapper forwards every operation to one shared instance instead.
package struct SharedDisk: Disk {
    /// The state that all copies of a `SharedDisk` share.
    package final class Medium {
        package var disk: SimulatedDisk
        init(_ disk: SimulatedDisk) { self.disk = disk }
    }

    package let medium: Medium

    package init(_ disk: SimulatedDisk = SimulatedDisk()) { medium = Medium(disk) }

    /// A copy of the medium as it is now, for another process.
    package var copy: SharedDisk { SharedDisk(medium.disk) }

    package mutating func list(directory: String) throws(DiskError) -> [String] {
        try medium.disk.list(directory: directory)
    }
    package mutating func makeDirectory(_ path: String) throws(DiskError) {
        try medium.disk.makeDirectory(path)
    }
    package mutating func open(_ path: String, mode: DiskOpenMode) throws(DiskError) -> FileHandle {
        try medium.disk.open(path, mode: mode)
    }
    package mutating func close(_ file: FileHandle) { medium.disk.close(file) }
    package mutating func size(_ file: FileHandle) throws(DiskError) -> Int {
        try medium.disk.size(file)
    }
    package mutating func read(
        _ file: FileHandle, at offset: Int, count: Int
    ) throws(DiskError) -> [UInt8] {
        try medium.disk.read(file, at: offset, count: count)
    }
    package mutating func write(
        _ file: FileHandle, at offset: Int, _ bytes: [UInt8]
    ) throws(DiskError) {
        try medium.disk.write(file, at: offset, bytes)
    }
    package mutating func sync(_ file: FileHandle) throws(DiskError) { try medium.disk.sync(file) }
    package mutating func rename(_ from: String, to: String) throws(DiskError) {
        try medium.disk.rename(from, to: to)
    }
    package mutating func remove(_ path: String) throws(DiskError) { try medium.disk.remove(path) }
    package mutating func sync(directory: String) throws(DiskError) {
        try medium.disk.sync(directory: directory)
    }
}
