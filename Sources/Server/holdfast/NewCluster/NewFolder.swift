import CommandSupport
import Primitives
import SystemIO

/// A folder for configurations and secrets, which only its owner can read.
struct NewFolder {
    static let defaultPath = "holdfast-cluster"

    let path: String

    /// Creates the folder. An existing one may hold the only copy of some keys.
    init(_ path: String) throws {
        guard !FileSystem.exists(path) else {
            throw CommandFailure(
                "\(path) already exists, and its keys are never overwritten; choose another "
                    + "folder with --dir, or delete this one if nothing needs it")
        }
        FileSystem.hideNewFiles()
        var disk = PosixDisk()
        try disk.makeDirectory(path)
        self.path = path
    }

    func write(_ files: [NewCluster.File]) throws {
        for file in files { try write(Array(file.text.utf8), to: file.path) }
    }

    func write(_ bytes: [UInt8], to file: String) throws {
        let parts = "\(path)/\(file)".split(separator: "/", omittingEmptySubsequences: false)
        let folder = parts.dropLast().joined(separator: "/")
        var disk = PosixDisk()
        try disk.makeDirectory(folder)
        try disk.writeFile(String(parts.last ?? ""), in: folder, bytes)
    }
}
