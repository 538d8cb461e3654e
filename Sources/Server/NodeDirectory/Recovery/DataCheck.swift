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
            var log = try LogReader(
                disk: PosixDisk(for: .reading), directory: logDirectory, identity: identity.node)
            // A startup drops damaged files whose entries the shards have.
            if let damage = log.damage, log.last.index >= saved { throw damage }
            try log.forEachEntry(in: saved..<LogIndex(.max)) { entry in
                guard entry.kind == .commands else { return }
                levelInLog = CommandBatch.head(of: entry.data)?.level ?? levelInLog
            }
            return log.damage == nil ? log.last.index : nil
        }
        try checkLevel(levelInLog)
        if last == identity.bootstrapIndex { try checkBootstrap(identity) }
    }
}
