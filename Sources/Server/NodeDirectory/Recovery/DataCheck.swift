import Inventory
import NodeCore
import Primitives
import Raft
import SeatStore
import SystemIO
import Wire
import WriteAheadLog

// Predicts what a startup would refuse in a node's data, for `holdfast check`. It changes nothing,
// and works while the node runs.
extension DataDirectory {
    /// Refuses the files of a node that has lost its identity. `holdfast init` refuses them, too.
    package func checkWithoutIdentity() throws(StartError) {
        var disk = PosixDisk(for: .reading)
        let drafts = [Self.initialisationDraftName, Self.restorationDraftName]
        guard !drafts.contains(where: { FileSystem.exists("\(path)/\($0)") }),
            FileSystem.exists(logDirectory), FileSystem.exists(shardDirectory)
        else { return }
        try requireNoData(&disk)
    }

    package func checkData(of identity: DirectoryIdentity) throws(StartError) {
        // A startup first finishes what was interrupted, and only then reads the files.
        guard !isReplacing(identity),
            !FileSystem.exists("\(incomingDirectory)/\(DirectoryLayout.installationPlanName)")
        else { return }
        let isStopped = (try? StoppedNode(directory: path)) != nil
        let isOnlyCopy =
            isStopped && !(hadOtherVoters(than: identity.node.node) ?? identity.hasPeers)
        do throws(StartError) {
            try readFiles(of: identity, whole: isOnlyCopy)
        } catch {
            switch error {
            case .configuration, .newerLevel, .store(.wrongFile), .log(_, .unsupportedFormat),
                .log(_, .wrongCluster), .log(_, .wrongGroup), .log(_, .wrongNode),
                .log(_, .wrongIncarnation):
                throw error
            // A running node changes its files, so they may only seem damaged. And a member with
            // damaged files starts, and gets the others' data.
            default:
                let isDamage = error.isDamage || !FileSystem.exists(logDirectory)
                if isOnlyCopy { throw isDamage ? .lost(error) : error }
            }
        }
    }

    /// Refuses a `feature_level_max` below the level that the cluster has reached, because the node
    /// would halt at the next entry.
    func checkLevel(_ reached: FeatureLevel) throws(StartError) {
        let allowed = configuration.core.featureLevel
        guard reached > allowed else { return }
        guard reached <= .current else { throw .newerLevel(reached) }
        throw configuration.unusable(
            "feature_level_max", "\(allowed.rawValue)",
            "the cluster is already at level \(reached.rawValue) and can't go back")
    }

    /// - Parameter whole: whether to read all rows, and look for damage.
    private func readFiles(of identity: DirectoryIdentity, whole: Bool) throws(StartError) {
        if FileSystem.exists("\(path)/\(DirectoryLayout.distrustedName)") { throw .distrusted }
        let (files, level, shards) = try failing(as: StartError.store) { () throws(StoreError) in
            let files = try SeatStore(
                directory: shardDirectory, identity: identity.store, mode: .readOnly)
            let shards = whole ? try files.loadShards(bytesMax: configuration.memoryLimit) : []
            return (files, try files.storedLevel(), shards)
        }
        try checkLevel(level ?? .v1)
        for case (let shard, .failure(let error)) in zip(identity.store.shards, shards) {
            throw .inventory(file: "\(shardDirectory)/\(shard.name).sqlite", error)
        }
        let saved = files.shards.map(\.appliedIndex).min() ?? .zero
        var levelInLog = FeatureLevel.v1
        let last = try failing(as: logError) { () throws(WALError) in
            var log = try logAtStartup(of: identity.node, saved: saved)
            try log.forEachEntry(in: saved..<LogIndex(.max)) { entry in
                guard entry.kind == .commands else { return }
                levelInLog = CommandBatch.head(of: entry.data)?.level ?? levelInLog
            }
            try log.requireReaching(files.shards.map(\.appliedIndex).max() ?? .zero)
            return log.last.index
        }
        try checkLevel(levelInLog)
        if last == identity.bootstrapIndex { try checkBootstrap(identity) }
    }

    /// A startup drops the files up to a damaged one, if the shards have all their entries.
    private func logAtStartup(of node: NodeIdentity, saved: LogIndex) throws(WALError)
        -> LogReader<PosixDisk>
    {
        func read(after old: SegmentNumber?) throws(WALError) -> LogReader<PosixDisk> {
            let log = try LogReader(
                disk: PosixDisk(for: .reading), directory: logDirectory, identity: node, after: old)
            if let damage = log.damage { throw damage }
            return log
        }
        do {
            return try read(after: nil)
        } catch {
            guard let damaged = error.segment, let rest = try? read(after: damaged),
                rest.base.index <= saved
            else { throw error }
            return rest
        }
    }
}
