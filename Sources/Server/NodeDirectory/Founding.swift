import Primitives
import SystemIO
import Wire

// Founding a cluster means beginning its log, empty. That happens once, on explicit request,
// because a second founding would sell every seat again.
//
// A node that starts in an empty `data_dir` can't tell whether it is new or its disk isn't mounted.
// So the founding is recorded beside the node's configuration, such as in `node.json.began`.
extension DataDirectory {
    /// Exists once the configured cluster has begun with this node, and stops `init` from founding
    /// it again.
    package var foundingRecordPath: String { "\(configuration.file).began" }

    /// The text of that file.
    package var foundingRecord: String {
        """
        The cluster \(configuration.clusterID.hex) has begun.
        This file tells `holdfast init` not to found the cluster again, even if data_dir is
        empty.

        """
    }

    /// Whether this machine has a record that the cluster with this id has begun.
    var hasClusterBegun: Bool {
        guard FileSystem.exists(foundingRecordPath) else { return false }
        // An unreadable record counts too, because founding twice is the greater danger.
        guard let bytes = try? readFile(foundingRecordPath) else { return true }
        return String(decoding: bytes, as: UTF8.self).contains(configuration.clusterID.hex)
    }

    /// Records that the cluster has begun, if this user may write the file. Under systemd, it may
    /// only overwrite an existing one, which the package creates. A missing record does no harm
    /// there, because the unit's own `holdfast init` only ever joins a cluster.
    package func recordFounding() {
        guard !hasClusterBegun else { return }
        var disk = PosixDisk()
        let name = foundingRecordPath.split(separator: "/").last.map(String.init) ?? ""
        let text = foundingRecord
        do throws(DiskError) {
            try disk.writeFile(name, in: Self.parent(of: foundingRecordPath), Array(text.utf8))
        } catch {
            // If no new file can be created, overwrite the existing one. That isn't atomic, but a
            // truncated record names no cluster, so it would be written again.
            guard let file = try? disk.open(foundingRecordPath, mode: .existing) else { return }
            defer { disk.close(file) }
            try? disk.write(file, at: 0, Array(text.utf8))
            try? disk.sync(file)
        }
    }

    // MARK: a node that waits for a cluster

    private var newClusterMark: String { "\(path)/\(DirectoryLayout.newClusterName)" }

    /// Whether this node, which waits for a cluster, has been told to found one.
    package var isFoundingRequested: Bool { FileSystem.exists(newClusterMark) }

    /// Refuses to found a cluster that has begun before.
    func requireNewCluster() throws(StartError) {
        guard hasClusterBegun else { return }
        throw configuration.unusable(
            "cluster_id", configuration.clusterID.hex,
            "this cluster already exists (\(foundingRecordPath)). If the disk of data_dir isn't "
                + "mounted, mount it. If its data is lost, run `holdfast init --join`. A new "
                + "cluster needs a new cluster_id")
    }

    /// Founds a cluster if the node was told to while it waited. If a cluster has added the node
    /// meanwhile, that takes precedence.
    func foundClusterIfRequested(
        _ waiting: RecoveredNode<PosixDisk>
    ) throws(StartError) -> RecoveredNode<PosixDisk> {
        guard isFoundingRequested else { return waiting }
        var node = waiting
        var disk = PosixDisk()
        let isStillWaiting = node.identity.bootstrap == .none && node.isEmpty
        if isStillWaiting {
            node.foundCluster(of: configuration.bootstrapMembers())
            let text = node.identity.text
            try failing(as: StartError.disk) { () throws(DiskError) in
                try disk.writeFile(DirectoryLayout.identityName, in: path, text)
            }
        }
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.remove(newClusterMark)
            try disk.sync(directory: path)
        }
        return node
    }
}
