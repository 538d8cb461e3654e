import Glibc
import Inventory
import Primitives
import SeatStore
import Simulation
import SystemIO

/// A simulated node's shard in a real SQLite file, for `holdfast-sim run --files`. It has value
/// semantics, because the simulator copies files for snapshots: a copy gets its own file when it is
/// written to.
struct SQLiteRows: ShardRows {
    // Proof: only the thread that runs a seed creates and uses its files.
    private final class File: @unchecked Sendable {
        let path: String
        let identity: StoreIdentity
        let shard: ShardID
        private var store: ShardStore?
        private(set) var faults: [String] = []

        init(_ shard: ShardID, _ identity: StoreIdentity, copyOf other: File?) {
            path = ScratchFolder.newPath()
            self.shard = shard
            self.identity = identity
            faults = other?.faults ?? []
            attempt { () throws(StoreError) in
                try other?.store?.beginCopy().writeCopy(to: path) { .proceed }
                store = try open(other == nil ? .create : .existing)
            }
        }

        deinit {
            // The last connection checkpoints when it closes.
            store = nil
            for suffix in ["", "-wal", "-shm"] { unlink(path + suffix) }
        }

        private func open(_ mode: StoreMode) throws(StoreError) -> ShardStore {
            try ShardStore(path: path, shard: shard, identity: identity, mode: mode)
        }

        private func attempt(_ body: () throws(StoreError) -> Void) {
            do throws(StoreError) { try body() } catch { faults.append("\(error)") }
        }

        var appliedIndex: LogIndex { store?.appliedIndex ?? .zero }

        func storeDeltas(_ deltas: [ShardDelta]) {
            attempt { () throws(StoreError) in try store?.write(deltas) }
        }

        /// Opens the file as a start does.
        func image() throws(StoreError) -> ShardImage {
            let store = try open(.existing)
            try store.checkColdOrders()
            return try store.loadForStartup()
        }

        func answer(_ query: ColdOrderQuery) throws(StoreError) -> ColdOrderAnswer {
            guard let store else { throw .interrupted }
            return try store.answer(query)
        }
    }

    private var file: File

    /// Creates the files of every shard and node.
    static let maker = ShardRowsMaker { shard, shardCount in
        let identity = StoreIdentity(
            cluster: ClusterID(1), group: .first, node: NodeID(1), incarnation: 1,
            shardCount: shardCount)
        return SQLiteRows(file: File(shard, identity, copyOf: nil))
    }

    private init(file: File) { self.file = file }

    var shard: ShardID { file.shard }
    var appliedIndex: LogIndex { file.appliedIndex }
    var faults: [String] { file.faults }

    mutating func storeDeltas(_ deltas: [ShardDelta]) {
        if !isKnownUniquelyReferenced(&file) {
            file = File(file.shard, file.identity, copyOf: file)
        }
        file.storeDeltas(deltas)
    }

    func imageAtStart() throws -> ShardImage { try file.image() }
    func answer(_ query: ColdOrderQuery) throws -> ColdOrderAnswer { try file.answer(query) }
}

/// The folder for a worker's files. If the worker dies in the middle of a seed, its parent removes
/// them.
enum ScratchFolder {
    private static func path(of process: pid_t) -> String {
        // Nothing in it has to outlive a power cut, and SQLite syncs a lot.
        let parent = FileSystem.isDirectory("/dev/shm") ? "/dev/shm" : "/tmp"
        return "\(parent)/holdfast-sim-\(process)"
    }

    static func newPath() -> String {
        let folder = path(of: getpid())
        mkdir(folder, 0o700)
        var name = Array("\(folder)/XXXXXX".utf8CString)
        let file = mkstemp(&name)
        invariant(file >= 0, "no file can be made in \(folder)")
        close(file)
        return String(decoding: name.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    static func remove(of process: pid_t) {
        var disk = PosixDisk()
        let folder = path(of: process)
        guard let names = try? disk.list(directory: folder) else { return }
        for name in names { try? disk.remove("\(folder)/\(name)") }
        try? disk.remove(folder)
    }
}
