import CSQLite
import Primitives
import SimulatedDisks
import Simulation

/// An SQLite file on a medium. A WAL's index (`-shm`) is in memory here, and a start rebuilds it.
final class MediumFile {
    /// The structure that SQLite keeps: its table of methods, and the file.
    struct Slot {
        var base: sqlite3_file
        var file: Unmanaged<MediumFile>
    }

    private let medium: Medium
    private let handle: FileHandle
    private var directoryToSync: String?
    private let path: String
    private let share: MediumShare

    init(_ medium: Medium, _ path: String, _ handle: FileHandle, directoryToSync: String?) {
        self.medium = medium
        self.path = path
        share = medium.shared[path] ?? MediumShare()
        medium.shared[path] = share
        self.handle = handle
        self.directoryToSync = directoryToSync
    }

    deinit {
        let id = ObjectIdentifier(self)
        share.readers.remove(id)
        if share.readers.isEmpty, medium.shared[path] === share { medium.shared[path] = nil }
    }

    private func lock(_ level: Int32) -> Int32 {
        let id = ObjectIdentifier(self)
        if level >= SQLITE_LOCK_EXCLUSIVE, !share.readers.subtracting([id]).isEmpty {
            return SQLITE_BUSY
        }
        share.readers.insert(id)
        return SQLITE_OK
    }

    private func unlock(_ level: Int32) -> Int32 {
        if level == SQLITE_LOCK_NONE { share.readers.remove(ObjectIdentifier(self)) }
        return SQLITE_OK
    }

    private func lockIndex(_ offset: Int, _ count: Int, _ flags: Int32) -> Int32 {
        let id = ObjectIdentifier(self)
        let slots = offset..<offset + count
        switch (flags & SQLITE_SHM_LOCK != 0, flags & SQLITE_SHM_EXCLUSIVE != 0) {
        case (true, false):
            guard slots.allSatisfy({ share.exclusiveSlots[$0] ?? id == id }) else {
                return SQLITE_BUSY
            }
            for slot in slots { share.sharedSlots[slot, default: []].insert(id) }
        case (true, true):
            guard
                slots.allSatisfy({
                    (share.exclusiveSlots[$0] ?? id) == id
                        && (share.sharedSlots[$0] ?? []).subtracting([id]).isEmpty
                })
            else { return SQLITE_BUSY }
            for slot in slots { share.exclusiveSlots[slot] = id }
        case (false, false): for slot in slots { share.sharedSlots[slot]?.remove(id) }
        case (false, true): for slot in slots { share.exclusiveSlots[slot] = nil }
        }
        return SQLITE_OK
    }

    static func put(_ file: MediumFile, into slot: UnsafeMutablePointer<sqlite3_file>) {
        UnsafeMutableRawPointer(slot).assumingMemoryBound(to: Slot.self).initialize(
            to: Slot(base: sqlite3_file(pMethods: methods), file: .passRetained(file)))
    }

    private static func of(_ slot: UnsafeMutablePointer<sqlite3_file>?) -> MediumFile {
        guard let slot else { invariantFailure("SQLite passed no file") }
        return UnsafeMutableRawPointer(slot).assumingMemoryBound(to: Slot.self)
            .pointee.file.takeUnretainedValue()
    }

    /// Translates a disk error into SQLite's result code.
    static func code(_ failure: Int32, _ body: () throws(DiskError) -> Void) -> Int32 {
        do throws(DiskError) {
            try body()
            return SQLITE_OK
        } catch {
            return failure
        }
    }

    private func read(_ buffer: UnsafeMutableRawBufferPointer, at offset: Int) -> Int32 {
        guard let bytes = try? medium.disk.read(handle, at: offset, count: buffer.count) else {
            return FileError.read
        }
        buffer.copyBytes(from: bytes)
        for position in bytes.count..<buffer.count { buffer[position] = 0 }
        return bytes.count == buffer.count ? SQLITE_OK : FileError.shortRead
    }

    private func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) -> Int32 {
        Self.code(FileError.write) { () throws(DiskError) in
            try medium.disk.write(handle, at: offset, Array(bytes))
        }
    }

    private func sync() -> Int32 {
        if let ending = medium.failsNextSyncOf, path.hasSuffix(ending) {
            medium.failsNextSyncOf = nil
            medium.disk.faults.nextSyncFails = 5
        }
        return Self.code(FileError.sync) { () throws(DiskError) in
            try medium.disk.sync(handle)
            guard let directory = directoryToSync.take() else { return }
            try medium.disk.sync(directory: directory)
        }
    }

    private var size: Int { (try? medium.disk.size(handle)) ?? 0 }

    private func mapIndex(_ region: Int, _ bytes: Int, _ extend: Bool) -> UnsafeMutableRawPointer? {
        while extend && share.regions.count <= region {
            let memory = UnsafeMutableRawPointer.allocate(byteCount: bytes, alignment: 16)
            memory.initializeMemory(as: UInt8.self, repeating: 0, count: bytes)
            share.regions.append(memory)
        }
        return region < share.regions.count ? share.regions[region] : nil
    }

    // Proof: made once, then only read.
    private nonisolated(unsafe) static let methods: UnsafePointer<sqlite3_io_methods> = {
        var table = sqlite3_io_methods()
        table.iVersion = 2
        table.xClose = { slot in
            UnsafeMutableRawPointer(slot)?.assumingMemoryBound(to: Slot.self).pointee.file.release()
            return SQLITE_OK
        }
        table.xRead = { slot, buffer, count, offset in
            let buffer = UnsafeMutableRawBufferPointer(start: buffer, count: Int(count))
            return MediumFile.of(slot).read(buffer, at: Int(offset))
        }
        table.xWrite = { slot, bytes, count, offset in
            let bytes = UnsafeRawBufferPointer(start: bytes, count: Int(count))
            return MediumFile.of(slot).write(bytes, at: Int(offset))
        }
        // A checkpoint truncates to the file's current size, so none of our files ever shrinks.
        table.xTruncate = { slot, size in
            MediumFile.of(slot).size == Int(size) ? SQLITE_OK : FileError.truncation
        }
        table.xSync = { slot, _ in MediumFile.of(slot).sync() }
        table.xFileSize = { slot, size in
            size?.pointee = Int64(MediumFile.of(slot).size)
            return SQLITE_OK
        }
        table.xLock = { MediumFile.of($0).lock($1) }
        table.xUnlock = { MediumFile.of($0).unlock($1) }
        table.xCheckReservedLock = { _, result in
            result?.pointee = 0
            return SQLITE_OK
        }
        table.xFileControl = { _, _, _ in SQLITE_NOTFOUND }
        // The same values as in the Unix VFS.
        table.xSectorSize = { _ in 4_096 }
        table.xDeviceCharacteristics = { _ in SQLITE_IOCAP_POWERSAFE_OVERWRITE }
        table.xShmMap = { slot, region, bytes, extend, memory in
            memory?.pointee = MediumFile.of(slot).mapIndex(Int(region), Int(bytes), extend != 0)
            return SQLITE_OK
        }
        table.xShmLock = { MediumFile.of($0).lockIndex(Int($1), Int($2), $3) }
        table.xShmBarrier = { _ in }
        table.xShmUnmap = { _, _ in SQLITE_OK }
        let methods = UnsafeMutablePointer<sqlite3_io_methods>.allocate(capacity: 1)
        methods.initialize(to: table)
        return UnsafePointer(methods)
    }()
}

/// Extended result codes (sqlite.org/rescode.html), macros that Swift does not import.
enum FileError {
    static let read = SQLITE_IOERR | 1 << 8
    static let shortRead = SQLITE_IOERR | 2 << 8
    static let write = SQLITE_IOERR | 3 << 8
    static let sync = SQLITE_IOERR | 4 << 8
    static let truncation = SQLITE_IOERR | 6 << 8
    static let deletion = SQLITE_IOERR | 10 << 8
    static let deletingNothing = SQLITE_IOERR | 23 << 8
}
