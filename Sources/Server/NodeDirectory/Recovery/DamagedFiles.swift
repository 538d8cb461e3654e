import Inventory
import Primitives
import Raft
import SeatStore
import SystemIO
import Telemetry
import Wire
import WriteAheadLog

// Recovers from damaged files at startup. A node with damaged files may have forgotten its vote, or
// entries that it acknowledged. So it sets the files aside and starts over like a node that has
// lost its data, and doesn't vote until it has caught up from the others.
//
// The empty node is the *successor*. It has the same node id, but a new *incarnation*, the random
// number that identifies one life of a node's data. For example, if node 2 finds a damaged shard:
//
// 1. It writes the successor's identity to `identity.after.<old incarnation>`.
// 2. It moves the files in `wal` and `shards` to `damaged`, and creates empty ones.
// 3. It renames the successor's file to `identity`.
//
// After a crash between these steps, the next startup finds the successor's file, and finishes.
extension DataDirectory {
    /// The name of the file with the successor's identity. The name contains the old incarnation,
    /// so every startup of the damaged node resumes the replacement, and no other node's does.
    private static func successorName(after identity: DirectoryIdentity) -> String {
        "\(successorPrefix)\(Hex.encode(identity.node.incarnation.rawValue))"
    }
    private static let successorPrefix = "\(DirectoryLayout.identityName).after."
    /// Keeps the damaged files for inspection, until the next damage. If they may be the only copy,
    /// they are then renamed to `damaged.before.…`, with their successor's incarnation.
    private var damagedDirectory: String { "\(path)/damaged" }

    /// Recovers the node. If its files are damaged and it has peers to copy from, replaces it with
    /// a new node.
    func recoverOrReplace(
        _ found: DirectoryIdentity, _ logger: Logger
    ) throws(StartError) -> RecoveredNode<PosixDisk> {
        var disk = PosixDisk()
        // A missing folder counts as damage, like an empty one.
        try failing(as: StartError.disk) { () throws(DiskError) in
            for folder in [logDirectory, shardDirectory] { try disk.makeDirectory(folder) }
        }
        let identity = try finishReplacement(of: found)
        do throws(StartError) {
            return try openWithRetries(identity, logger)
        } catch {
            guard error.isDamage else { throw error }
            let othersMayHaveData = hadOtherVoters(than: identity.node.node) ?? identity.hasPeers
            guard othersMayHaveData else { throw .lost(error) }
            logger.error(
                "files are damaged; this node sets them aside and gets all data from the others",
                ["reason": "\(error)", "kept_in": "\(damagedDirectory)"])
            return try RecoveredNode(self, try replace(identity), on: PosixDisk())
        }
    }

    /// Opens the node's files, and reads them again if SQLite reports damage. SQLite also reports a
    /// file as damaged when the disk fails a read (sqlite.org/rescode.html,
    /// SQLITE_IOERR_CORRUPTFS). Trusting the first report would give up a healthy node over a
    /// transient fault, or the whole cluster if two nodes share a disk. Real damage is repeatable.
    private func openWithRetries(
        _ identity: DirectoryIdentity, _ logger: Logger
    ) throws(StartError) -> RecoveredNode<PosixDisk> {
        var reason = ""
        var repeats = 0
        for _ in 1..<Self.openAttemptsMax {
            do throws(StartError) {
                return try open(identity, logger)
            } catch {
                guard case .store(.sqlite) = error, error.isDamage else { throw error }
                repeats = "\(error)" == reason ? repeats + 1 : 0
                guard repeats < Self.repeatsForRealDamage else { throw error }
                reason = "\(error)"
                logger.warn("files look damaged; reading them again", ["reason": "\(error)"])
                SystemClock.sleep(until: SystemClock.monotonicNow() + .seconds(1))
            }
        }
        return try open(identity, logger)
    }
    private static let openAttemptsMax = 10
    /// Damage counts as real once the same error has been repeated this many times.
    private static let repeatsForRealDamage = 2

    private func open(
        _ identity: DirectoryIdentity, _ logger: Logger
    ) throws(StartError) -> RecoveredNode<PosixDisk> {
        let mark = "\(path)/\(DirectoryLayout.distrustedName)"
        if (try? readFile(mark)) != nil { throw .distrusted }
        if let installed = try SnapshotInstallation.finish(self, identity) {
            logger.info("snapshot installed", ["index": .integer(Int64(installed.index.rawValue))])
        }
        let disk = PosixDisk(for: .reading)
        if WriteAheadLog.hasLostVotes(in: logDirectory, of: identity.node, on: disk) {
            logger.warn("vote.1 and vote.2 are damaged, so they are written again; check the disk")
        }
        let node = try RecoveredNode(self, identity, on: PosixDisk())
        if let segment = node.removedSegment {
            logger.warn(
                "old log files were damaged, but no longer needed",
                ["removed_up_to": "\(segment.fileName)"])
        }
        return node
    }

    // MARK: replacing this node

    /// Replaces this node with an empty one that has a new incarnation.
    private func replace(_ identity: DirectoryIdentity) throws(StartError) -> DirectoryIdentity {
        var random = SecureRandom()
        var successor = identity
        successor.node.incarnation = Incarnation(random.nextUInt64())
        // The successor only joins. Otherwise, if all members' files were damaged, their successors
        // would found an empty cluster, and sell every seat again.
        successor.bootstrap = .none
        var disk = PosixDisk()
        try failing(as: StartError.disk) { () throws(DiskError) in
            try prepareDamagedDirectory(identity, &disk)
            try disk.writeFile(Self.successorName(after: identity), in: path, successor.text)
        }
        try installSuccessor(successor, of: identity, &disk)
        return successor
    }

    /// Whether a startup was interrupted while it replaced this node.
    func isReplacing(_ identity: DirectoryIdentity) -> Bool {
        FileSystem.exists("\(path)/\(Self.successorName(after: identity))")
    }

    /// Resumes a replacement that an earlier start began.
    /// - Returns: the directory's identity.
    private func finishReplacement(
        of identity: DirectoryIdentity
    ) throws(StartError) -> DirectoryIdentity {
        var disk = PosixDisk()
        let name = Self.successorName(after: identity)
        let file = "\(path)/\(name)"
        let bytes = try failing(as: StartError.disk) { () throws(DiskError) -> [UInt8]? in
            try disk.list(directory: path).contains(name) ? try disk.readFile(file) : nil
        }
        guard let bytes else { return identity }
        guard let successor = DirectoryIdentity(bytes) else { throw .damagedIdentity(file: file) }
        try installSuccessor(successor, of: identity, &disk)
        return successor
    }

    /// Empties the folder `damaged`. Files from earlier damage may be removed if the node has
    /// rejoined its peers since, because the peers have everything that it had. Otherwise, the
    /// files may be the only copy, so their folder is renamed.
    private func prepareDamagedDirectory(
        _ identity: DirectoryIdentity, _ disk: inout PosixDisk
    ) throws(DiskError) {
        let hasEarlier =
            (try? disk.list(directory: damagedDirectory))?
            .contains(DirectoryLayout.identityName) ?? false
        // `hadOtherVoters` is nil if the node hasn't learned the voters since the earlier damage,
        // so it has never rejoined.
        if hasEarlier, hadOtherVoters(than: identity.node.node) == nil {
            let incarnation = Hex.encode(identity.node.incarnation.rawValue)
            try disk.rename(damagedDirectory, to: "\(damagedDirectory).before.\(incarnation)")
        }
        try disk.makeDirectory(damagedDirectory)
        try disk.empty(damagedDirectory)
        for name in ["wal", "shards"] {
            try disk.makeDirectory("\(damagedDirectory)/\(name)")
            try disk.empty("\(damagedDirectory)/\(name)")
        }
    }

    private func installSuccessor(
        _ successor: DirectoryIdentity, of identity: DirectoryIdentity, _ disk: inout PosixDisk
    ) throws(StartError) {
        try failing(as: StartError.disk) { () throws(DiskError) in try setAside(identity, &disk) }
        let name = Self.successorName(after: identity)
        try removeFormerNodeFiles(&disk, but: name)
        try makeFiles(successor, &disk)
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.rename("\(path)/\(name)", to: identityFile)
            try disk.sync(directory: path)
        }
    }

    /// Removes a former node's files other than its log, shards and identity, so that the next node
    /// doesn't mistake them for its own. Files that were set aside stay.
    func removeFormerNodeFiles(_ disk: inout PosixDisk, but kept: String = "") throws(StartError) {
        let marks = [
            DirectoryLayout.votersName, DirectoryLayout.disownedName,
            DirectoryLayout.distrustedName, DirectoryLayout.newClusterName,
            DirectoryLayout.restoredName, DirectoryLayout.trappedName,
        ]
        try failing(as: StartError.disk) { () throws(DiskError) in
            let names = try disk.list(directory: path)
            for folder in [incomingDirectory, snapshotDirectory]
            where (try? disk.list(directory: folder)) != nil {
                // Remove the plan of an unfinished installation first, so that it can't install a
                // later snapshot.
                try disk.empty(folder, first: [DirectoryLayout.installationPlanName])
            }
            for name in names
            where marks.contains(name) || name.hasPrefix(Self.successorPrefix) && name != kept {
                try disk.remove("\(path)/\(name)")
            }
        }
    }

    /// Moves the damaged log and shards to the folder `damaged`, and then writes the old identity
    /// there. If that identity is there already, the move was finished before. Any files in `wal`
    /// and `shards` then belong to an interrupted successor, and are deleted.
    private func setAside(
        _ identity: DirectoryIdentity, _ disk: inout PosixDisk
    ) throws(DiskError) {
        let folders = [(logDirectory, "wal"), (shardDirectory, "shards")]
        // An operator may have removed them since, to make space.
        for (_, name) in folders { try disk.makeDirectory("\(damagedDirectory)/\(name)") }
        if try disk.list(directory: damagedDirectory).contains(DirectoryLayout.identityName) {
            for (folder, _) in folders { try disk.empty(folder) }
            return
        }
        for (folder, name) in folders {
            let aside = "\(damagedDirectory)/\(name)"
            for file in try disk.list(directory: folder) {
                try disk.rename("\(folder)/\(file)", to: "\(aside)/\(file)")
            }
            try disk.sync(directory: aside)
            try disk.sync(directory: folder)
        }
        try disk.writeFile(DirectoryLayout.identityName, in: damagedDirectory, identity.text)
    }
}

extension DirectoryIdentity {
    /// Whether the node joined a cluster (`.none`), or founded it with others. Those members may
    /// have the data that is lost here.
    var hasPeers: Bool { bootstrap == .none || bootstrap.ids.count > 1 }
}

extension StartError {
    /// Whether synced data has been lost. A disk error, another node's files and a newer version's
    /// files don't count.
    var isDamage: Bool {
        switch self {
        case .log(_, .missing), .log(_, .damaged), .inventory, .distrusted: true
        // A shard needs entries that the log has dropped, so its disk has lost synced data.
        case .log(_, .compacted): true
        case .store(let error): error.isDamage
        case .log, .configuration, .damagedIdentity, .damagedSnapshot, .backup, .source,
            .newerLevel,
            .disk, .unreadableEntry, .system, .lost:
            false
        }
    }
}
