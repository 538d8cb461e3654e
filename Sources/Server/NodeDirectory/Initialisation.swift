import Primitives
import SeatStore
import SystemIO
import Wire
import WriteAheadLog

/// How a new node enters its cluster. This file implements `holdfast init`, which creates the
/// node's data directory.
package enum NodeOrigin: Sendable {
    /// Founds the cluster with the other configured members. If the cluster is known to have begun
    /// already, the node has lost its data, and joins instead.
    case bootstrapNode
    /// Founds the cluster on explicit request, even if the node is waiting for a cluster.
    case newCluster
    /// Joins an existing cluster, when an operator adds it. A member that has lost its data rejoins
    /// by itself.
    case joiner
}

/// The result of initialising a node's directory.
package enum Initialisation: Sendable {
    case created
    /// The cluster has already begun, so the node will get its data from the other members.
    case createdToRejoin
    /// The node already existed, and was waiting for a cluster. It founds one at its next startup,
    /// or at once if it is running.
    case foundingRequested
    /// The node already existed, so nothing was done. That isn't an error, so that a script can run
    /// `init` before every start. The text describes the node's origin.
    case alreadyExists(String)
}

extension DataDirectory {
    /// The identity file's name until the other files are complete. If a file with this name
    /// exists, everything in the directory is left over from an interrupted initialisation.
    static let initialisationDraftName = "\(DirectoryLayout.identityName).initialising"

    /// Creates a new node's directory: an empty log, empty shards, and finally the identity, which
    /// marks it as complete. Never overwrites data. If it fails or is interrupted, you can call it
    /// again.
    @discardableResult
    package func initialise(as origin: NodeOrigin) throws(StartError) -> Initialisation {
        if let identity = try presentIdentity() {
            // The node was made to join (it has no initial members), and no cluster has added it
            // yet (`hadOtherVoters` is nil until a node has learned the voters).
            let isWaitingForCluster =
                identity.bootstrap == .none && hadOtherVoters(than: identity.node.node) == nil
            guard origin == .newCluster, isWaitingForCluster else {
                return .alreadyExists(identity.originDescription)
            }
            try requireNewCluster()
            try writeMarker(DirectoryLayout.newClusterName)
            return .foundingRequested
        }
        if origin == .newCluster { try requireNewCluster() }
        let isRejoining = origin == .bootstrapNode && hasClusterBegun
        var disk = PosixDisk()
        try makeFolders(&disk)
        let lock = try lock()
        try removeInitialisation(&disk)
        try requireNoData(&disk)
        try removeFormerNodeFiles(&disk)
        let identity = newIdentity(
            origin == .joiner || isRejoining ? .none : configuration.bootstrapMembers())
        do throws(StartError) {
            try make(identity, &disk)
        } catch {
            // The first error is more useful than any from the cleanup.
            try? removeInitialisation(&disk)
            throw error
        }
        _ = consume lock
        return isRejoining ? .createdToRejoin : .created
    }

    /// An identity for the configured node, with a new incarnation.
    func newIdentity(_ bootstrap: BootstrapMembers) -> DirectoryIdentity {
        var random = SecureRandom()
        return DirectoryIdentity(
            node: NodeIdentity(
                cluster: configuration.clusterID, group: configuration.group,
                node: configuration.nodeID,
                incarnation: Incarnation(random.nextUInt64())),
            bootstrap: bootstrap, shardCount: configuration.shardCount)
    }

    /// The configured node's identity, if it is here. Another node's identity is an error.
    package func presentIdentity() throws(StartError) -> DirectoryIdentity? {
        FileSystem.exists(identityFile) ? try identity() : nil
    }

    /// Creates the directory, its missing parents and its two subfolders. Writing the log and the
    /// identity syncs the directory's contents, but its own entry needs a sync of the parent.
    func makeFolders(_ disk: inout some Disk) throws(StartError) {
        do throws(DiskError) {
            // Collect the folders that get a new entry: each missing parent, and the first that
            // exists.
            var parents = [Self.parent(of: path)]
            while let missing = parents.last, (try? disk.list(directory: missing)) == nil,
                missing != Self.parent(of: missing)
            {
                parents.append(Self.parent(of: missing))
            }
            for directory in [path, logDirectory, shardDirectory] {
                try disk.makeDirectory(directory)
            }
            for directory in parents { try disk.sync(directory: directory) }
        } catch {
            throw unusable("\(error)")
        }
    }

    static func parent(of path: String) -> String {
        var names = path.split(separator: "/", omittingEmptySubsequences: true)
        let isAbsolute = path.hasPrefix("/")
        guard names.popLast() != nil, !names.isEmpty else { return isAbsolute ? "/" : "." }
        return (isAbsolute ? "/" : "") + names.joined(separator: "/")
    }

    /// Throws unless the directory is free for a new node. A directory with data but no identity is
    /// refused too, because the identity file may have been lost.
    func requireNoData(_ disk: inout PosixDisk) throws(StartError) {
        let hasIdentity: Bool
        var hasData = false
        do throws(DiskError) {
            let names = try disk.list(directory: path)
            hasIdentity = names.contains(DirectoryLayout.identityName)
            hasData = names.contains(Self.restorationDraftName)
            for directory in [logDirectory, shardDirectory] {
                if try !disk.list(directory: directory).isEmpty { hasData = true }
            }
        } catch {
            throw unusable("\(error)")
        }
        if hasIdentity { throw alreadyHasNodeError }
        if hasData {
            throw unusable(
                "holds data but no identity file. Move everything in it to a new folder. If a "
                    + "`holdfast restore` was interrupted, run it again")
        }
    }

    /// The error for a directory that already has a node.
    var alreadyHasNodeError: StartError {
        unusable("already holds a node, and data is never overwritten")
    }

    /// Creates the files first, and the identity last.
    func make(_ identity: DirectoryIdentity, _ disk: inout some Disk) throws(StartError) {
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.writeFile(Self.initialisationDraftName, in: path, identity.text)
        }
        try makeFiles(identity, &disk)
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.rename("\(path)/\(Self.initialisationDraftName)", to: identityFile)
            try disk.sync(directory: path)
        }
    }

    /// Removes the remains of an interrupted initialisation.
    func removeInitialisation(_ disk: inout PosixDisk) throws(StartError) {
        try removeRemains(of: Self.initialisationDraftName, &disk)
    }

    /// Removes the log and shards of an interrupted initialisation or restore.
    /// - Parameter draft: the identity's temporary name, which marks the files as unfinished. That
    ///   file is removed last, because without it the rest would look like real data.
    func removeRemains(
        of draft: String, _ disk: inout PosixDisk
    ) throws(StartError) {
        try failing(as: StartError.disk) { () throws(DiskError) in
            let names = try disk.list(directory: path)
            guard names.contains(draft), !names.contains(DirectoryLayout.identityName) else {
                return
            }
            try disk.empty(logDirectory)
            try disk.empty(shardDirectory)
            try disk.remove("\(path)/\(draft)")
            try disk.sync(directory: path)
        }
    }

    /// Creates an empty log and empty shards.
    func makeFiles(
        _ identity: DirectoryIdentity, _ disk: inout some Disk
    ) throws(StartError) {
        try failing(as: StartError.store) { () throws(StoreError) in
            _ = try SeatStore(directory: shardDirectory, identity: identity.store, mode: .create)
        }
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.sync(directory: shardDirectory)
        }
        try failing(as: logError) { () throws(WALError) in
            try WriteAheadLog.create(
                disk: &disk, directory: logDirectory, identity: identity.node)
        }
    }
}

extension DirectoryIdentity {
    /// Completes the phrase "made …".
    fileprivate var originDescription: String {
        bootstrap == .none ? "to join a cluster" : "to found a cluster of the members \(bootstrap)"
    }
}
