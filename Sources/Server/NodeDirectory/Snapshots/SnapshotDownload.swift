package import Primitives
package import Raft
import SystemIO
package import Wire

/// A snapshot that this node is downloading from another member, one piece at a time: first the
/// manifest, which lists the files, and then each shard's file. Progress survives the loss of the
/// connection, the source or this process.
package struct SnapshotDownload<D: Disk> {
    /// The marker file that is written once every file has arrived and been checked.
    static var completionMarkerName: String { "whole" }

    private enum Stage {
        /// The manifest hasn't arrived yet.
        case unknown
        /// `filesDone` files are complete, and the next has arrived up to `offset`.
        case fetching(SnapshotManifest, filesDone: Int, offset: Int)
        case whole(SnapshotManifest)
    }

    /// The result of storing a piece.
    package enum Progress: Equatable {
        /// Request the next part.
        case more
        /// The source has no snapshot yet. Ask again later.
        case later
        /// All of it is on this node's disk.
        case arrived(LogPosition)
        /// The piece doesn't match the request, or isn't from a snapshot of this cluster.
        case ignored
    }

    private(set) var disk: D
    private let folder: String
    private let cluster: ClusterID
    private let shardCount: Int
    private var stage = Stage.unknown

    /// Resumes where an earlier process stopped.
    package init(
        disk: D, folder: String, cluster: ClusterID, shardCount: Int
    ) throws(DiskError) {
        self.disk = disk
        self.folder = folder
        self.cluster = cluster
        self.shardCount = shardCount
        try self.disk.makeDirectory(folder)
        try resume()
    }

    /// The next part to fetch, or nil if the download is complete.
    package var nextPart: SnapshotPart? { next(1).first?.part }

    /// The next `count` parts and their sizes, or fewer if no more are known.
    package func next(_ count: Int) -> [(part: SnapshotPart, bytes: Int)] {
        switch stage {
        case .unknown: return [(.manifest, 0)]
        case .fetching(let manifest, var file, var offset):
            var parts: [(part: SnapshotPart, bytes: Int)] = []
            while parts.count < count, file < manifest.files.count {
                let shard = manifest.files[file].shard
                let size = manifest.files[file].bytes
                let bytes = min(SnapshotPiece.bytesMax, size - offset)
                parts.append(
                    (.file(shard, snapshot: manifest.position.index, offset: offset), bytes))
                offset += bytes
                if offset == size { (file, offset) = (file + 1, 0) }
            }
            return parts
        case .whole: return []
        }
    }

    /// The snapshot's position, once the download is complete.
    package var whole: LogPosition? {
        guard case .whole(let manifest) = stage else { return nil }
        return manifest.position
    }

    private mutating func resume() throws(DiskError) {
        let names = try disk.list(directory: folder)
        guard names.contains(SnapshotManifest.fileName),
            let manifest = SnapshotManifest(
                try disk.readFile("\(folder)/\(SnapshotManifest.fileName)"))
        else { return try disk.empty(folder) }
        if names.contains(Self.completionMarkerName) {
            stage = .whole(manifest)
            return
        }
        // Files arrive in order, so only the last one present may be partial. A file is checked
        // when its last piece arrives.
        let present = manifest.files.prefix { names.contains($0.name) }.count
        if present == 0 {
            stage = .fetching(manifest, filesDone: 0, offset: 0)
            return
        }
        let path = "\(folder)/\(manifest.files[present - 1].name)"
        let file = try disk.open(path, mode: .existing)
        let size = try disk.size(file)
        disk.close(file)
        let expected = manifest.files[present - 1].bytes
        // Even if the file has its full size, request its last byte again, because only the arrival
        // of a file's end triggers its check.
        stage = .fetching(
            manifest, filesDone: present - 1, offset: max(0, min(size, expected - 1)))
    }

    /// Stores a part that has arrived.
    package mutating func store(_ piece: SnapshotPiece) throws(DiskError) -> Progress {
        guard piece.part == nextPart else { return .ignored }
        switch (stage, piece.content) {
        case (_, .notReady): return .later
        // The source has removed this snapshot, so start over with its next one.
        case (_, .gone):
            try discard()
            return .more
        case (.unknown, .bytes(let bytes)):
            guard let manifest = SnapshotManifest(bytes), manifest.cluster == cluster,
                manifest.shardCount == shardCount
            else { return .ignored }
            try disk.empty(folder)
            try disk.writeFile(SnapshotManifest.fileName, in: folder, bytes)
            stage = .fetching(manifest, filesDone: 0, offset: 0)
            return .more
        case (.fetching(let manifest, let filesDone, let offset), .bytes(let bytes)):
            return try append(bytes, manifest, filesDone, offset)
        case (.whole, .bytes): return .ignored
        }
    }

    /// Discards the download, to start over with another snapshot.
    package mutating func discard() throws(DiskError) {
        stage = .unknown
        try disk.empty(folder, first: [Self.completionMarkerName])
    }

    private mutating func append(
        _ bytes: [UInt8], _ manifest: SnapshotManifest, _ filesDone: Int, _ offset: Int
    ) throws(DiskError) -> Progress {
        let expected = manifest.files[filesDone]
        let path = "\(folder)/\(expected.name)"
        guard !bytes.isEmpty, offset + bytes.count <= expected.bytes else {
            try discard()
            return .more
        }
        let isThere = try disk.list(directory: folder).contains(expected.name)
        let file = try disk.open(path, mode: isThere ? .existing : .create)
        defer { disk.close(file) }
        try disk.write(file, at: offset, bytes)
        let end = offset + bytes.count
        if end < expected.bytes {
            stage = .fetching(manifest, filesDone: filesDone, offset: end)
            return .more
        }
        do throws(DiskError) {
            try disk.sync(file)
        } catch {
            // After a failed sync, Linux keeps the data in its cache but never writes it. The next
            // sync would succeed, and the checksum would match, so start over.
            try? discard()
            throw error
        }
        guard try disk.checksum(of: path) == (expected.bytes, expected.checksum) else {
            // The pieces may come from two members, whose files for the same index differ. Start
            // over.
            try discard()
            return .more
        }
        let isLastFile = filesDone + 1 == manifest.files.count
        if !isLastFile {
            stage = .fetching(manifest, filesDone: filesDone + 1, offset: 0)
            return .more
        }
        try disk.sync(directory: folder)
        try disk.writeFile(Self.completionMarkerName, in: folder, [])
        stage = .whole(manifest)
        return .arrived(manifest.position)
    }
}
