import API
package import Primitives
package import SystemIO
import Wire
import WriteAheadLog

/// The data directory of a configured node. Extensions implement its startup, `holdfast init` and
/// `holdfast restore`.
package struct DataDirectory {
    package let configuration: NodeConfiguration
    private let layout: DirectoryLayout

    package init(of configuration: NodeConfiguration) {
        self.configuration = configuration
        layout = DirectoryLayout(configuration.dataDirectory)
    }

    /// As in `DirectoryLayout`.
    package var path: String { layout.path }
    package var snapshotDirectory: String { layout.snapshotDirectory }
    package var incomingDirectory: String { layout.incomingDirectory }
    var identityFile: String { layout.identityFile }
    var logDirectory: String { layout.logDirectory }
    var shardDirectory: String { layout.shardDirectory }

    /// Keeps other processes out for as long as the lock lives.
    package func lock() throws(StartError) -> DirectoryLock {
        do throws(DirectoryLockError) {
            return try DirectoryLock(directory: path)
        } catch {
            throw unusable("\(error)")
        }
    }

    /// Reads the directory's identity, which must match the configuration.
    package func identity() throws(StartError) -> DirectoryIdentity {
        if !configuration.api.isDev, FileSystem.exists("\(path)/\(DirectoryLayout.devClockName)") {
            throw unusable(
                "was made by `holdfast dev`, whose clock may be years ahead. Start it with "
                    + "`holdfast dev --dir \(path)`, and give this node a folder of its own")
        }
        let bytes: [UInt8]
        do throws(SystemError) {
            bytes = try readFile(identityFile)
        } catch {
            throw error.errno == DiskError.noSuchFile
                ? unusable(
                    "contains no node data; run `holdfast init --config \(configuration.file)` "
                        + "once for a new cluster, or with `--join` for an existing one, even if "
                        + "this node is a member that has lost its data. If the folder should have "
                        + "data, first check whether its disk is mounted")
                : unusable("\(error)")
        }
        guard let identity = DirectoryIdentity(bytes) else {
            throw .damagedIdentity(file: identityFile)
        }
        try check(identity)
        if let marker = try? readFile(disownedFile) {
            throw disowned(from: UInt64(String(decoding: marker, as: UTF8.self)).map(LogIndex.init))
        }
        return identity
    }

    private func check(_ identity: DirectoryIdentity) throws(StartError) {
        func otherNode(_ key: String, _ configured: String, _ found: String) -> StartError {
            configuration.unusable(
                key, configured,
                "the node in data_dir has \(found) (\(identityFile)); correct the "
                    + "configuration, or point data_dir at this node's own folder")
        }
        let node = identity.node
        if node.cluster != configuration.clusterID {
            throw otherNode("cluster_id", configuration.clusterID.hex, node.cluster.hex)
        }
        if node.group != configuration.group {
            throw otherNode("group", "\(configuration.group.rawValue)", "\(node.group.rawValue)")
        }
        if node.node != configuration.nodeID {
            throw otherNode("node_id", "\(configuration.nodeID)", "\(node.node)")
        }
        if identity.shardCount != configuration.shardCount {
            throw otherNode("shards", "\(configuration.shardCount)", "\(identity.shardCount)")
        }
    }

    /// Checks that the configuration still lists the members that `holdfast init` saw. Until the
    /// log names the members, the node takes them from the configuration, and a changed list could
    /// found a second cluster.
    func checkBootstrap(_ identity: DirectoryIdentity) throws(StartError) {
        let bootstrap = configuration.bootstrapMembers()
        let foundsCluster = identity.bootstrap != .none
        guard foundsCluster, identity.bootstrap.ids != bootstrap.ids else { return }
        throw configuration.unusable(
            "members", "\(bootstrap)",
            "the node in data_dir was initialised to found a cluster with the members "
                + "\(identity.bootstrap) (\(identityFile)); restore these node_ids, or move the "
                + "directory away and initialise the node again")
    }

    /// Wraps an error of the log.
    func logError(_ error: WALError) -> StartError { .log(directory: logDirectory, error) }

    /// An error that says why `data_dir` can't be used.
    func unusable(_ reason: String) -> StartError {
        configuration.unusable("data_dir", path, reason)
    }

    // MARK: markers for the next startup

    /// Marks the directory as *disowned*: its log differs from the cluster's. No other node knows
    /// what was sold here, so the files are kept for inspection, but no node starts with them.
    /// - Parameter index: the first entry at which the logs differ. Nil if they share nothing.
    /// - Returns: the error that each startup reports from now on, or the error in writing the
    ///   marker.
    package func disown(keepingEntriesFrom index: LogIndex? = nil) -> StartError {
        do throws(StartError) {
            try writeMarker(DirectoryLayout.disownedName, index.map { "\($0.rawValue)" } ?? "")
        } catch {
            return error
        }
        return disowned(from: index)
    }

    private var disownedFile: String { "\(path)/\(DirectoryLayout.disownedName)" }

    private func disowned(from index: LogIndex?) -> StartError {
        if let index = index?.rawValue {
            return unusable(
                "the cluster went on without this node's entries from \(index) on, because another "
                    + "node lost the end of its log. They may be confirmed sales, and only these "
                    + "files have them. List them with "
                    + "`holdfast log dump \(path) --from \(index)`, then follow \"Sales that the "
                    + "cluster lacks\" in the runbook")
        }
        return unusable(
            "the other members of this cluster have a different log, because this node lost its "
                + "data and was initialised without `--join`. Only this node knows its sales since "
                + "then. Check them with `holdfast log dump`, then delete identity, wal and shards "
                + "and run `holdfast init --join`. If the others are wrong, delete \(disownedFile)")
    }

    /// Makes the next startup treat the node's files as damaged.
    package func distrust() throws(StartError) { try writeMarker(DirectoryLayout.distrustedName) }

    /// Makes the next startup replace the shards' files with those of the downloaded snapshot, and
    /// keep the log.
    package func requestShardReplacement() throws(StartError) {
        var disk = PosixDisk()
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.writeFile(DirectoryLayout.replaceShardsName, in: incomingDirectory, [])
        }
    }

    /// Writes a marker file into the directory.
    func writeMarker(_ name: String, _ text: String = "") throws(StartError) {
        var disk = PosixDisk()
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.writeFile(name, in: path, Array(text.utf8))
        }
    }

    /// Records the current voters, according to the log.
    package func record(voters: [NodeID]) throws(DiskError) {
        var disk = PosixDisk()
        let ids = voters.map { "\($0)" }.joined(separator: " ")
        try disk.writeFile(DirectoryLayout.votersName, in: path, Array("\(ids)\n".utf8))
    }

    /// Whether there were other voters when `node` last ran. Nil if it never learned the voters.
    func hadOtherVoters(than node: NodeID) -> Bool? {
        var disk = PosixDisk()
        guard let bytes = try? disk.readFile("\(path)/\(DirectoryLayout.votersName)") else {
            return nil
        }
        let voters = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace)
        return voters.isEmpty ? nil : voters.contains { $0 != "\(node)" }
    }
}

/// The layout of a node's data directory.
///
/// | | |
/// |---|---|
/// | `identity` | the directory's node; written last, so it implies the rest |
/// | `wal/`, `shards/` | the log's segments, and a SQLite file for each shard |
/// | `snapshots/`, `incoming/` | snapshots for other nodes, and from another node |
/// | `lock` | held by the process that uses the directory |
/// | `voters` | the voters when the node last ran |
/// | `distrusted`, `disowned` | markers that the files must not be used: see below |
/// | `new-cluster` | a node that waits for a cluster was told to found one |
/// | `restored` | which backup the node began with, and whether its events were paused |
/// | `trapped` | the entry at which the node trapped |
/// | `dev-clock` | `holdfast dev` made the directory; the seconds that its clock is ahead |
/// | `damaged/` | the damaged files that a startup has set aside |
/// | `identity.initialising`, `identity.restoring` | the node is being created, or restored |
/// | `identity.after.…` | its damaged files are being set aside |
package struct DirectoryLayout: Hashable, Sendable {
    package let path: String

    package init(_ path: String) { self.path = path }

    /// Present if the node has found that its files can't be trusted. The next startup treats them
    /// as damaged.
    package static let distrustedName = "distrusted"
    /// Present if the cluster has a different log. No startup uses the files.
    package static let disownedName = "disowned"
    /// Present if `holdfast dev` made the directory. No other node starts in it.
    package static let devClockName = "dev-clock"
    static let newClusterName = "new-cluster"
    static let identityName = NodeConfiguration.identityFileName
    static let votersName = "voters"
    static let restoredName = "restored"
    static let trappedName = "trapped"
    /// While this file is in `incomingDirectory`, log and shards are being replaced.
    static let installationPlanName = "plan"
    static let replaceShardsName = "repair"

    package var identityFile: String { "\(path)/\(Self.identityName)" }
    package var logDirectory: String { "\(path)/wal" }
    package var shardDirectory: String { "\(path)/shards" }
    package var snapshotDirectory: String { "\(path)/snapshots" }
    package var incomingDirectory: String { "\(path)/incoming" }
}
