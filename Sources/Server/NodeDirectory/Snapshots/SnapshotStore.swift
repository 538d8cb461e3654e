import Inventory
package import Primitives
package import Raft
package import SeatStore
import SystemIO
package import Wire

// This file creates snapshots of a node's shards, and serves their pieces to other members.

/// An error in creating, sending or receiving a snapshot. The node continues without it.
package enum SnapshotError: Error, CustomStringConvertible {
    case store(StoreError)
    case disk(DiskError)
    /// A copy of this node's shards failed its check, so the node's files are damaged.
    case damaged(reason: String)
    /// Another version of holdfast made it.
    case otherFormat
    /// Less than `disk_free_bytes_min` would be left.
    case noSpace(needed: Int, free: Int, keeping: Int)
    /// This node would come too close to its memory limit.
    case noMemory(needed: Int)

    package init(_ error: StoreError) {
        self = error.isDamage ? .damaged(reason: "\(error)") : .store(error)
    }

    package var description: String {
        switch self {
        case .store(let error): "\(error)"
        case .disk(let error): "\(error)"
        case .damaged(let reason): "this node's files are damaged: \(reason)"
        case .otherFormat: "another version of holdfast made it in another format"
        case .noSpace(let needed, let free, let kept):
            "it needs \(needed) bytes, but only \(free) are free, of which \(kept) are reserved"
        case .noMemory(let needed): "it needs \(needed) bytes of memory, which aren't free"
        }
    }

    /// Whether the system or SQLite reported a full disk.
    package var isFullDisk: Bool {
        switch self {
        case .store(.sqlite(let error)): error.kind == .diskFull
        case .store, .damaged, .otherFormat, .noMemory: false
        case .disk(let error): error.isOutOfSpace
        case .noSpace: true
        }
    }
}

/// The snapshots that a node has created and serves to others. They don't outlive the process,
/// because creating a new one is faster than checking an old one.
package struct SnapshotStore {
    private struct Snapshot {
        var manifest: SnapshotManifest
        var slot: Slot
        var usedAt: MonotonicTime
    }

    /// There are two folders, so that a download can continue while the next snapshot is created.
    private enum Slot: String, CaseIterable {
        case even
        case odd
    }

    /// A snapshot that isn't requested for this long is removed, because it keeps the log from
    /// being compacted.
    private static let idleMax = Milliseconds.seconds(300)

    private var disk = PosixDisk()
    private let directory: String
    /// The identity of the shards.
    private let owner: StoreIdentity
    /// Oldest first.
    private var snapshots: [Snapshot] = []

    /// Creates the folders, or empties them.
    package init(directory: String, owner: StoreIdentity) throws(DiskError) {
        self.directory = directory
        self.owner = owner
        for slot in Slot.allCases {
            try disk.makeDirectory(folder(slot))
            try disk.empty(folder(slot))
        }
    }

    private func folder(_ slot: Slot) -> String { "\(directory)/\(slot.rawValue)" }

    /// Downloaders need the log from this index on. Nil if there is no snapshot.
    package var oldest: LogIndex? { snapshots.first?.manifest.position.index }

    /// Copies every shard into a new snapshot. If there are already two, replaces the one that was
    /// requested least recently.
    /// - Returns: its manifest and its folder.
    package mutating func make(
        at position: LogPosition, _ copies: [ShardCopy], now: () -> MonotonicTime,
        betweenPieces: () -> CopyDecision
    ) throws(SnapshotError) -> (manifest: SnapshotManifest, folder: String) {
        if snapshots.count == Slot.allCases.count,
            let idle = snapshots.indices.min(by: { snapshots[$0].usedAt < snapshots[$1].usedAt })
        {
            try remove(idle)
        }
        let taken = snapshots.last?.slot
        let slot = Slot.allCases.first { $0 != taken } ?? .even
        var files: [SnapshotManifest.File] = []
        do throws(SnapshotError) {
            for copy in copies {
                files.append(try writeSnapshot(copy, into: folder(slot), betweenPieces))
            }
        } catch {
            try? disk.empty(folder(slot))
            throw error
        }
        // Matches `Inventory.digest`, which has its shards in this order.
        var digest = StableHash()
        for copy in copies { digest.combine(copy.digest) }
        let manifest = SnapshotManifest(
            cluster: owner.cluster, position: position,
            clock: copies.map(\.clock).max() ?? .zero, digest: digest.value, files: files,
            fileFormat: copies.map(\.format).max() ?? FileFormat.released)
        snapshots.append(Snapshot(manifest: manifest, slot: slot, usedAt: now()))
        return (manifest, folder(slot))
    }

    private mutating func writeSnapshot(
        _ copy: ShardCopy, into folder: String, _ betweenPieces: () -> CopyDecision
    ) throws(SnapshotError) -> SnapshotManifest.File {
        let path = "\(folder)/\(copy.shard.name).sqlite"
        try failing(as: SnapshotError.init) { () throws(StoreError) in
            try copy.writeCopy(to: path, betweenPieces: betweenPieces)
        }
        try check(path, copy.shard)
        return try describe(copy.shard, in: folder)
    }

    private mutating func describe(
        _ shard: ShardID, in folder: String
    ) throws(SnapshotError) -> SnapshotManifest.File {
        let (bytes, checksum) = try failing(as: SnapshotError.disk) { () throws(DiskError) in
            try disk.checksum(of: "\(folder)/\(shard.name).sqlite")
        }
        return SnapshotManifest.File(shard: shard, bytes: bytes, checksum: checksum)
    }

    /// Turns the newest snapshot into a backup of a node without a leader, by applying `tail`, the
    /// log's entries after the snapshot. The snapshot is no longer offered to members, because they
    /// must not get entries that may never be committed. Its files stay until `clear`.
    /// - Returns: its new manifest, and how far it reaches.
    package mutating func applyUnconfirmed(
        _ tail: [Entry], from folder: String
    ) throws(SnapshotError) -> (manifest: SnapshotManifest, reach: LogReach)? {
        guard var manifest = snapshots.popLast()?.manifest else { return nil }
        var tail = tail
        let replayed: ReplayedState
        do throws(StoreError) {
            replayed = try SeatStore(directory: folder, identity: owner, mode: .existing)
                .replayUnconfirmed(
                    &tail, upTo: tail.last?.position ?? manifest.position, of: owner.node)
        } catch {
            throw SnapshotError(error)
        }
        manifest.position = replayed.position
        manifest.clock = replayed.clock
        manifest.digest = replayed.digest
        for index in manifest.files.indices {
            manifest.files[index] = try describe(manifest.files[index].shard, in: folder)
        }
        return (manifest, replayed.reach)
    }

    /// Stops offering the newest snapshot, so that it doesn't keep the log from being compacted.
    package mutating func withdrawNewest() { _ = snapshots.popLast() }

    /// Removes a withdrawn snapshot's files. Readers that have them open can continue.
    package mutating func clear(_ folder: String) { try? disk.empty(folder) }

    /// Reads a copy as a startup would. This node works from memory, so it doesn't notice if a
    /// shard's file is corrupted later. Other nodes would adopt the corruption, and backups would
    /// contain it.
    private func check(_ path: String, _ shard: ShardID) throws(SnapshotError) {
        let damage = try failing(as: SnapshotError.init) { () throws(StoreError) in
            try ShardStore(path: path, shard: shard, identity: owner, mode: .readOnly).findDamage()
        }
        if let damage { throw .damaged(reason: "\(shard.name): \(damage)") }
    }

    /// Removes idle snapshots.
    package mutating func removeIdle(at now: MonotonicTime) throws(SnapshotError) {
        while let idle = snapshots.firstIndex(where: {
            now.milliseconds(since: $0.usedAt) > Self.idleMax
        }) {
            try remove(idle)
        }
    }

    private mutating func remove(_ index: Int) throws(SnapshotError) {
        let snapshot = snapshots.remove(at: index)
        try failing(as: SnapshotError.disk) { () throws(DiskError) in
            try disk.empty(folder(snapshot.slot))
        }
    }

    /// Answers a request for a part. Returns `notReady` while there is no snapshot.
    package mutating func content(
        of part: SnapshotPart, at now: MonotonicTime
    ) throws(SnapshotError) -> SnapshotPiece.Content {
        switch part {
        case .manifest:
            // Don't update `usedAt`. A member without disk space asks for the manifest again and
            // again, and would keep the snapshot, and so the log, for ever.
            guard let newest = snapshots.last else { return .notReady }
            return .bytes(newest.manifest.text)
        case .file(let shard, let index, let offset):
            guard let found = snapshots.firstIndex(where: { $0.manifest.position.index == index }),
                let file = snapshots[found].manifest.files.first(where: { $0.shard == shard })
            else { return .gone }
            snapshots[found].usedAt = now
            return .bytes(
                try read("\(folder(snapshots[found].slot))/\(file.name)", at: offset))
        }
    }

    private mutating func read(
        _ path: String, at offset: Int
    ) throws(SnapshotError) -> [UInt8] {
        try failing(as: SnapshotError.disk) { () throws(DiskError) in
            let file = try disk.open(path, mode: .existing)
            defer { disk.close(file) }
            return try disk.read(file, at: offset, count: SnapshotPiece.bytesMax)
        }
    }
}
