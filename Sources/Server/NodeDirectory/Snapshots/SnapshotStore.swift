import Inventory
package import Primitives
package import Raft
package import Storage
import SystemIO
package import Wire

/// Why a snapshot could not be made, given or taken. The node goes on without it.
package enum SnapshotError: Error, CustomStringConvertible {
    case store(StoreError)
    case disk(DiskError)
    /// A copy of this node's shards is not what they should be: its files are damaged.
    case damaged(reason: String)
    /// Another version of holdfast made it.
    case otherFormat
    /// `disk_free_bytes_min` would not be free any more.
    case noRoom(needed: Int, free: Int, keeping: Int)
    /// This node would come too near to its memory limit.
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
        case .noRoom(let needed, let free, let kept):
            "it needs \(needed) bytes, but only \(free) are free, of which \(kept) are reserved"
        case .noMemory(let needed): "it needs \(needed) bytes of memory, which aren't free"
        }
    }

    /// As the system has it, or SQLite.
    package var isFullDisk: Bool {
        switch self {
        case .store(.sqlite(let error)): error.kind == .diskFull
        case .store, .damaged, .otherFormat, .noMemory: false
        case .disk(let error): error.isOutOfSpace
        case .noRoom: true
        }
    }
}

/// The snapshots that a node has made and gives to others. They don't outlive the process: a new
/// one is made faster than an old one is checked.
package struct SnapshotStore {
    private struct Snapshot {
        var manifest: SnapshotManifest
        var place: Place
        var usedAt: MonotonicTime
    }

    /// There are two folders: who takes a snapshot can go on with it when the next one is made.
    private enum Place: String, CaseIterable {
        case even
        case odd
    }

    /// A snapshot that nobody has asked for during this time goes: the log is kept for it.
    private static let idleMax = Milliseconds.seconds(300)

    private var disk = PosixDisk()
    private let directory: String
    /// Of the shards.
    private let owner: StoreIdentity
    /// Oldest first.
    private var snapshots: [Snapshot] = []

    /// Makes the folders and empties them.
    package init(directory: String, owner: StoreIdentity) throws(DiskError) {
        self.directory = directory
        self.owner = owner
        for place in Place.allCases {
            try disk.makeDirectory(folder(place))
            try disk.empty(folder(place))
        }
    }

    private func folder(_ place: Place) -> String { "\(directory)/\(place.rawValue)" }

    /// From here on those who take a snapshot need the log; nil when there is none.
    package var oldest: LogIndex? { snapshots.first?.manifest.position.index }

    /// Copies every shard into a new snapshot. Where there are two already, the one goes that was
    /// asked for longest ago.
    /// - Returns: what it consists of, and where.
    package mutating func make(
        at position: LogPosition, _ copies: [ShardCopy], now: () -> MonotonicTime,
        betweenPieces: () -> CopyDecision
    ) throws(SnapshotError) -> (manifest: SnapshotManifest, folder: String) {
        if snapshots.count == Place.allCases.count,
            let idle = snapshots.indices.min(by: { snapshots[$0].usedAt < snapshots[$1].usedAt })
        {
            try remove(idle)
        }
        let taken = snapshots.last?.place
        let place = Place.allCases.first { $0 != taken } ?? .even
        var files: [SnapshotManifest.File] = []
        do throws(SnapshotError) {
            for copy in copies {
                files.append(try writeSnapshot(copy, into: folder(place), betweenPieces))
            }
        } catch {
            try? disk.empty(folder(place))
            throw error
        }
        // As `Inventory.digest` has it, whose shards stand in this order.
        var digest = StableHash()
        for copy in copies { digest.combine(copy.digest) }
        let manifest = SnapshotManifest(
            cluster: owner.cluster, position: position,
            clock: copies.map(\.clock).max() ?? .zero, digest: digest.value, files: files,
            fileFormat: copies.map(\.format).max() ?? FileFormat.released)
        snapshots.append(Snapshot(manifest: manifest, place: place, usedAt: now()))
        return (manifest, folder(place))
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

    /// Takes the newest snapshot down and adds what the log has beyond it, for a backup: a member
    /// must not get entries that may never be committed. Its files stay until `clear`.
    /// - Returns: what it consists of now, and how far it goes.
    package mutating func salvage(
        _ tail: [Entry], from folder: String
    ) throws(SnapshotError) -> (manifest: SnapshotManifest, reach: LogReach)? {
        guard var manifest = snapshots.popLast()?.manifest else { return nil }
        var tail = tail
        let salvage: Salvage
        do throws(StoreError) {
            salvage = try SeatStore(directory: folder, identity: owner, mode: .existing)
                .salvage(
                    &tail, upTo: tail.last?.position ?? manifest.position, of: owner.node)
        } catch {
            throw SnapshotError(error)
        }
        manifest.position = salvage.position
        manifest.clock = salvage.clock
        manifest.digest = salvage.digest
        for place in manifest.files.indices {
            manifest.files[place] = try describe(manifest.files[place].shard, in: folder)
        }
        return (manifest, salvage.reach)
    }

    /// Removes the files of a snapshot that was taken down. Who has them open can go on reading.
    package mutating func clear(_ folder: String) { try? disk.empty(folder) }

    /// Reads a copy as a start would. What has changed in a shard's file since it was written, this
    /// node doesn't notice, for it works from memory; others would take it for its state, and a
    /// backup would have it.
    private func check(_ path: String, _ shard: ShardID) throws(SnapshotError) {
        let damage = try failing(as: SnapshotError.init) { () throws(StoreError) in
            try ShardStore(path: path, shard: shard, identity: owner, mode: .readOnly).findDamage()
        }
        if let damage { throw .damaged(reason: "\(shard.name): \(damage)") }
    }

    /// Removes what nobody takes any more.
    package mutating func tidy(at now: MonotonicTime) throws(SnapshotError) {
        while let idle = snapshots.firstIndex(where: {
            now.milliseconds(since: $0.usedAt) > Self.idleMax
        }) {
            try remove(idle)
        }
    }

    private mutating func remove(_ slot: Int) throws(SnapshotError) {
        let snapshot = snapshots.remove(at: slot)
        try failing(as: SnapshotError.disk) { () throws(DiskError) in
            try disk.empty(folder(snapshot.place))
        }
    }

    /// What somebody is answered who asks for a part; `notReady` while there is no snapshot.
    package mutating func content(
        of part: SnapshotPart, at now: MonotonicTime
    ) throws(SnapshotError) -> SnapshotPiece.Content {
        switch part {
        case .manifest:
            // No use of it: a member without room for the rest asks for this again and again.
            guard let newest = snapshots.last else { return .notReady }
            return .bytes(newest.manifest.text)
        case .file(let shard, let index, let offset):
            guard let slot = snapshots.firstIndex(where: { $0.manifest.position.index == index }),
                let file = snapshots[slot].manifest.files.first(where: { $0.shard == shard })
            else { return .gone }
            snapshots[slot].usedAt = now
            return .bytes(
                try read("\(folder(snapshots[slot].place))/\(file.name)", at: offset))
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
