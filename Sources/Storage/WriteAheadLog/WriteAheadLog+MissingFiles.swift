// Restores files of the Raft log that somebody has deleted while the node was running. The node
// still has them open, so it can copy their contents into new files.

import Primitives

extension WriteAheadLog {
    private static var copiedBytesMax: Int { 1 << 20 }

    /// Whether a file of this log was deleted or renamed while it was open. The log then works as
    /// before, because an open file needs no name, but the next startup would lack it.
    package mutating func lacksFiles() -> Bool {
        guard let names = try? presentNames() else { return false }
        return !names.isSuperset(of: segments.map(\.number.fileName) + HardStateCopies.fileNames)
    }

    /// Writes such files again from their open handles. After an error, it can be called again.
    package mutating func rewriteMissingFiles() throws(WALError) {
        try onDisk { () throws(DiskError) in try rewriteMissingSegments() }
        try copies.open(metadata, in: newestSegment, of: identity, in: directory, on: &disk)
    }

    private mutating func rewriteMissingSegments() throws(DiskError) {
        dropSpare()
        if (try? disk.list(directory: directory)) == nil {
            try disk.makeDirectory(directory)
            try disk.sync(directory: directory + "/..")
        }
        // The newest first, in case of a crash in between. Startup would mistake the older files
        // alone for the whole log, and silently lose the newest entries.
        let names = try presentNames()
        for index in segments.indices.reversed()
        where !names.contains(segments[index].number.fileName) {
            // The copy is written under the spare segment's name, and renamed once it is synced.
            let copy = try Self.openSpare(in: directory, &disk)
            do throws(DiskError) {
                try rewrite(segments[index], as: copy)
            } catch {
                disk.close(copy)
                try? disk.remove(path(SpareSegment.fileName))
                throw error
            }
            disk.close(segments[index].file)
            segments[index].file = copy
            try disk.sync(directory: directory)
        }
    }

    private mutating func presentNames() throws(DiskError) -> Set<String> {
        do {
            return Set(try disk.list(directory: directory))
        } catch {
            // ENOENT: the whole folder is gone.
            guard error.errno == 2 else { throw error }
            return []
        }
    }

    private mutating func rewrite(_ segment: Segment, as copy: FileHandle) throws(DiskError) {
        for offset in stride(from: 0, to: try disk.size(segment.file), by: Self.copiedBytesMax) {
            let bytes = try disk.read(segment.file, at: offset, count: Self.copiedBytesMax)
            try disk.write(copy, at: offset, bytes)
        }
        try disk.sync(copy)
        try disk.rename(path(SpareSegment.fileName), to: path(segment.number.fileName))
    }
}
