package import Primitives
package import SystemIO

/// Read-only access to the data directory of a stopped node, for restores and inspection. It holds
/// the directory's lock, so the node can't be started while this value lives.
package struct StoppedNode: ~Copyable, Sendable {
    package let layout: DirectoryLayout
    private let lock: DirectoryLock?

    /// Throws if a node is running there, or if the directory has no node.
    package init(directory: String) throws(StoppedNodeError) {
        let layout = DirectoryLayout(directory)
        var disk = PosixDisk(for: .reading)
        do throws(DiskError) {
            let names = try disk.list(directory: directory)
            let hasShards = (try? disk.list(directory: layout.shardDirectory)) != nil
            guard names.contains(DirectoryLayout.identityName) || hasShards else {
                throw DiskError(
                    operation: "open", path: layout.identityFile, errno: DiskError.noSuchFile)
            }
        } catch {
            throw error.errno == DiskError.noSuchFile
                ? .noNode(directory: directory) : .disk(error)
        }
        let lock = try Self.lock(directory)
        let incoming = (try? disk.list(directory: layout.incomingDirectory)) ?? []
        guard !incoming.contains(DirectoryLayout.installationPlanName) else {
            throw .halfInstalled(directory: directory)
        }
        self.layout = layout
        self.lock = lock
    }

    private static func lock(_ directory: String) throws(StoppedNodeError) -> DirectoryLock? {
        do {
            return try DirectoryLock.shared(directory: directory)
        } catch {
            throw .lock(error)
        }
    }

    /// The marker files with which the node has declared its directory unusable.
    package var markers: [String] {
        var disk = PosixDisk(for: .reading)
        let names = (try? disk.list(directory: layout.path)) ?? []
        return [DirectoryLayout.disownedName, DirectoryLayout.distrustedName]
            .filter(names.contains)
    }

    /// Refuses a directory that its own node would not use.
    func requireNoMarkers() throws(StoppedNodeError) {
        if let mark = markers.first { throw .marked(file: "\(layout.path)/\(mark)") }
    }

    package func identity() throws(StoppedNodeError) -> DirectoryIdentity {
        let file = layout.identityFile
        let bytes: [UInt8]
        do {
            bytes = try readFile(file)
        } catch {
            throw error.errno == DiskError.noSuchFile
                ? .missingIdentity(file: file)
                : .disk(DiskError(operation: "read", path: file, errno: error.errno))
        }
        guard let identity = DirectoryIdentity(bytes) else { throw .damagedIdentity(file: file) }
        return identity
    }
}

/// Why a stopped node's directory can't be read. Each message says what to do.
package enum StoppedNodeError: Error, Hashable, Sendable {
    case lock(DirectoryLockError)
    case disk(DiskError)
    case noNode(directory: String)
    /// The node's last start was interrupted while it installed a snapshot.
    case halfInstalled(directory: String)
    /// The node has found that others have a different log, or that its files can't be trusted.
    case marked(file: String)
    case missingIdentity(file: String)
    case damagedIdentity(file: String)
}

extension StoppedNodeError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .lock(.held(let path, let holder)):
            "\(DirectoryLockError.held(path: path, by: holder)); stop the node first, or use "
                + "a copy"
        case .lock(.disk(let error)), .disk(let error): "\(error)"
        case .noNode(let directory):
            "\(directory) contains no node data; use the `data_dir` of the node's configuration"
        case .halfInstalled(let directory):
            "\(directory): the node stopped while it was installing a snapshot. Start it to finish "
                + "the installation, then stop it again"
        case .marked(let file):
            "\(file) marks these files as untrusted, so the node would not start with them. If "
                + "nothing better is left, copy the directory without this file, and use the copy"
        case .missingIdentity(let file):
            "\(file) is missing; restore it from a copy, or initialise this node as one that has "
                + "lost its data"
        case .damagedIdentity(let file):
            "\(file) is damaged, or was written by another version of holdfast. Use that version, "
                + "or initialise this node as one that has lost its data"
        }
    }
}
