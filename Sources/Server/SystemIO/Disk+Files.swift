package import Primitives

extension DiskError {
    /// ENOENT (errno(3)).
    package static let noSuchFile: Int32 = 2
}

// Operations on whole files.
extension Disk {
    /// Returns a file's size and CRC-32C. Reads the file in small pieces.
    package mutating func checksum(of path: String) throws(DiskError) -> (
        bytes: Int, checksum: UInt32
    ) {
        let file = try open(path, mode: .existing)
        defer { close(file) }
        var checksum = CRC32C()
        var offset = 0
        while true {
            let piece = try read(file, at: offset, count: 1 << 20)
            guard !piece.isEmpty else { return (offset, checksum.value) }
            checksum.update(piece)
            offset += piece.count
        }
    }

    /// Creates a file atomically, and makes its contents and name durable.
    package mutating func writeFile(
        _ name: String, in directory: String, _ bytes: [UInt8]
    ) throws(DiskError) {
        let draft = "\(directory)/\(name).new"
        if try list(directory: directory).contains("\(name).new") { try remove(draft) }
        let file = try open(draft, mode: .create)
        defer { close(file) }
        try write(file, at: 0, bytes)
        try sync(file)
        try rename(draft, to: "\(directory)/\(name)")
        try sync(directory: directory)
    }

    /// Copies a file from `source` to a new file. Syncs its contents, but not its name.
    package mutating func copy(
        _ path: String, on source: inout some Disk, to copy: String
    ) throws(DiskError) {
        let from = try source.open(path, mode: .existing)
        defer { source.close(from) }
        let target = try open(copy, mode: .create)
        defer { close(target) }
        var offset = 0
        while case let piece = try source.read(from, at: offset, count: 1 << 20), !piece.isEmpty {
            try write(target, at: offset, piece)
            offset += piece.count
        }
        try sync(target)
    }

    /// A small file's bytes.
    package mutating func readFile(_ path: String) throws(DiskError) -> [UInt8] {
        let file = try open(path, mode: .existing)
        defer { close(file) }
        return try read(file, at: 0, count: try size(file))
    }

    /// Removes all files in the directory, starting with `first` in the given order.
    package mutating func empty(
        _ directory: String, first: [String] = []
    ) throws(DiskError) {
        let names = try list(directory: directory)
        for name in first where names.contains(name) {
            try remove("\(directory)/\(name)")
            try sync(directory: directory)
        }
        for name in names where !first.contains(name) { try remove("\(directory)/\(name)") }
        try sync(directory: directory)
    }
}
