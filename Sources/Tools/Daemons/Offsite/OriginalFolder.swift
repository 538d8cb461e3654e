import CommandSupport
import Glibc
import Inventory
import NodeDirectory
import Primitives
import SystemIO

/// Reads the local backup folder for `holdfast offsite`. Its files are the *originals* of the
/// remote's copies. `holdfast backup` changes the folder meanwhile, so a file may disappear at any
/// moment.
struct OriginalFolder {
    let path: String

    /// Throws if the folder has no snapshot, because it was then emptied, or isn't mounted.
    func scan() throws -> Originals {
        let names = FileSystem.exists(path) ? try BackupFolder.names(in: path) : []
        let files = names.filter { $0.hasSuffix(".log") || Originals.isSnapshot($0) }
            .compactMap(file)
        for file in files.reversed() where Originals.isSnapshot(file.name) {
            guard let manifest = try? BackupFile("\(path)/\(file.name)").manifest,
                let source = BackupFolder.source(of: manifest, named: file.name)
            else { continue }
            let history = "\(source.cluster.hex)-\(Hex.encode(source.history.rawValue))"
            return Originals(files: files, snapshot: file, history: history)
        }
        throw CommandError("\(path) has no snapshot, so the copy stays as it is")
    }

    /// Nil if it is gone.
    func file(_ name: String) -> Originals.File? {
        var status = stat()
        guard stat("\(path)/\(name)", &status) == 0 else { return nil }
        let seconds = Int64(min(max(status.st_mtim.tv_sec, 0), 1 << 36))
        let time = WallTime(seconds * 1_000 + Int64(status.st_mtim.tv_nsec / 1_000_000))
        return .init(name: name, bytes: Int(status.st_size), time: time)
    }

    /// The first half of the file's SHA-256. A CRC wouldn't notice different contents, because each
    /// record ends in its own CRC, and such records all have the same effect on the file's CRC.
    func checksum(of name: String) throws -> String {
        var disk = PosixDisk(for: .reading)
        let file = try disk.open("\(path)/\(name)", mode: .existing)
        defer { disk.close(file) }
        var hash = SHA256()
        var offset = 0
        let size = try disk.size(file)
        while offset < size {
            let piece = try disk.read(file, at: offset, count: min(size - offset, 1 << 20))
            hash.update(piece)
            offset = piece.isEmpty ? size : offset + piece.count
        }
        return Hex.encode(hash.finish().high)
    }

    func isWhole(_ name: String) -> Bool {
        let file = "\(path)/\(name)"
        if Originals.isSnapshot(name) { return (try? BackupFile(file).check()) != nil }
        return (try? readFile(file, bytesMax: .max)).flatMap { LogFile($0) }?.ending == .closed
    }
}
