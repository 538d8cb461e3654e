package import Primitives

/// An in-memory disk that simulates the effects of power loss. Writes stay in a volatile layer
/// until they are synced. A crash keeps any subset of the unsynced sectors and directory changes.
/// The disk is a value, so a copy is a snapshot.
///
/// A failed sync behaves as Linux does (Rebello et al., ATC 2020): the data stays readable, is
/// never written, and the next sync succeeds.
package struct SimulatedDisk: Disk, Sendable {
    package static let sectorBytes = 512

    /// Files by number, which names refer to. Nil for deleted files.
    var files: [SimulatedFile?] = []
    var names = SimulatedDirectory()
    package var faults: SimulatedFaults

    package init(faults: SimulatedFaults = SimulatedFaults()) { self.faults = faults }

    /// The number of operations so far that changed or synced something. Each is wrapped in
    /// `faults.step`, which may fail it before its effect, and `faults.finish`, which may fail it
    /// after.
    package var operations: Int { faults.operations }

    package mutating func list(directory: String) throws(DiskError) -> [String] {
        guard let listed = names.list(directory) else {
            throw DiskError(operation: "list", path: directory, errno: Errno.noEntry)
        }
        return listed
    }

    package mutating func makeDirectory(_ path: String) throws(DiskError) {
        try faults.step("mkdir", path)
        names.makeDirectory(path)
        try faults.finish("mkdir", path)
    }

    package mutating func open(
        _ path: String, mode: DiskOpenMode
    ) throws(DiskError) -> FileHandle {
        switch mode {
        case .existing:
            guard let file = names.files[path] else {
                throw DiskError(operation: "open", path: path, errno: Errno.noEntry)
            }
            return FileHandle(Int32(file))
        case .create:
            guard names.files[path] == nil else {
                throw DiskError(operation: "open", path: path, errno: Errno.exists)
            }
            guard names.hasDirectory(of: path) else {
                throw DiskError(operation: "open", path: path, errno: Errno.noEntry)
            }
            try faults.step("create", path)
            let file = files.count
            files.append(SimulatedFile(path: path))
            names.link(path, to: file)
            try faults.finish("create", path)
            return FileHandle(Int32(file))
        }
    }

    package mutating func close(_ file: FileHandle) {
        invariant(files[file.slot] != nil, "closing a file that is not open")
    }

    package mutating func size(_ file: FileHandle) throws(DiskError) -> Int {
        opened(file).content.count
    }

    package mutating func read(
        _ file: FileHandle, at offset: Int, count: Int
    ) throws(DiskError) -> [UInt8] {
        let content = opened(file).content
        if let (path, badOffset) = faults.unreadable, names.files[path] == file.slot,
            (offset..<offset + count).contains(badOffset)
        {
            throw DiskError(
                operation: "read", path: path, errno: Errno.inputOutput, offset: badOffset)
        }
        guard offset < content.count else { return [] }
        return Array(content[offset..<min(content.count, offset + count)])
    }

    package mutating func write(
        _ file: FileHandle, at offset: Int, _ bytes: [UInt8]
    ) throws(DiskError) {
        let path = opened(file).path
        let size = opened(file).content.count
        try faults.step("write", path)
        // On a full disk, writes the bytes that fit, and then fails.
        let growth = max(0, offset + bytes.count - size)
        let space = growth > 0 ? faults.space(for: growth, used: usedBytes) : 0
        // The file can grow to `size + space`, so the bytes up to that offset are written.
        let taken = space < growth ? max(0, size + space - offset) : bytes.count
        files[file.slot]?.overwrite(bytes[..<min(taken, bytes.count)], at: offset)
        guard taken >= bytes.count else {
            throw DiskError(operation: "write", path: path, errno: Errno.noSpace)
        }
        try faults.finish("write", path)
    }

    package mutating func sync(_ file: FileHandle) throws(DiskError) {
        let path = opened(file).path
        do {
            try faults.stepSync(path)
        } catch {
            if !faults.isPowerLost { files[file.slot]?.forgetUnsynced() }
            throw error
        }
        // If power fails during a sync, the crash decides what was saved.
        if !faults.losesPowerNow { files[file.slot]?.sync() }
        try faults.finish("sync", path)
    }

    package mutating func rename(_ from: String, to: String) throws(DiskError) {
        guard names.files[from] != nil else {
            throw DiskError(operation: "rename", path: from, errno: Errno.noEntry)
        }
        try faults.step("rename", from)
        names.rename(from, to: to)
        try faults.finish("rename", from)
    }

    package mutating func remove(_ path: String) throws(DiskError) {
        guard names.files[path] != nil else {
            throw DiskError(operation: "remove", path: path, errno: Errno.noEntry)
        }
        try faults.step("remove", path)
        names.unlink(path)
        try faults.finish("remove", path)
    }

    package mutating func sync(directory: String) throws(DiskError) {
        try faults.step("sync directory", directory)
        if !faults.losesPowerNow { names.sync(directory) }
        try faults.finish("sync directory", directory)
    }

    private func opened(_ file: FileHandle) -> SimulatedFile {
        guard let opened = files[file.slot] else {
            invariantFailure("file handle \(file.rawValue) was never opened")
        }
        return opened
    }
}

extension FileHandle {
    fileprivate var slot: Int { Int(rawValue) }
}
