import API
package import Primitives
package import SystemIO
import Wire
import Storage

/// The data directory of a configured node. Extensions implement its start-up, `holdfast init` and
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

    /// Until the log names the members, the configuration does, so it must match what `init` saw.
    func checkBootstrap(_ identity: DirectoryIdentity) throws(StartError) {
        let bootstrap = configuration.bootstrapMembers()
        guard identity.bootstrap != .none, identity.bootstrap.ids != bootstrap.ids else { return }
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

    // MARK: markers for the next start

    /// Marks the directory as having a different log than the cluster. No other node knows what was
    /// sold here, so the files are kept for inspection, but no node starts with them.
    /// - Parameter index: where the logs part. Nil if they have nothing in common.
    /// - Returns: the error that starts report from now on, or the error in writing the marker.
    package func disown(keepingEntriesFrom index: LogIndex? = nil) -> StartError {
        do throws(StartError) {
            try mark(DirectoryLayout.disownedName, index.map { "\($0.rawValue)" } ?? "")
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

    /// Makes the next start treat the node's files as damaged.
    package func distrust() throws(StartError) { try mark(DirectoryLayout.distrustedName) }

    /// The next start takes the files of the snapshot that has arrived, and keeps the log.
    package func requestRepair() throws(StartError) {
        var disk = PosixDisk()
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.writeFile(DirectoryLayout.repairName, in: incomingDirectory, [])
        }
    }

    func mark(_ name: String, _ text: String = "") throws(StartError) {
        var disk = PosixDisk()
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.writeFile(name, in: path, Array(text.utf8))
        }
    }

    /// Records the current voters, according to the log.
    package func note(voters: [NodeID]) throws(DiskError) {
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
