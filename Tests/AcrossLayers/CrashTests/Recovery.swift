@testable import NodeDirectory
import Inventory
import Primitives
import Raft
import SeatStore
import SystemIO
import TestSupport
import Wire
import WriteAheadLog

/// The files of the node under test, and their owner.
enum NodeFiles {
    static let identity = DirectoryIdentity(
        node: NodeIdentity(
            cluster: ClusterID(0xC1), group: .first, node: NodeID(1),
            incarnation: Incarnation(77)),
        bootstrap: bootstrap, shardCount: Workload.shardCount)
    private static var bootstrap: BootstrapMembers {
        guard let alone = BootstrapMembers([NodeID(1)]) else { preconditionFailure("one member") }
        return alone
    }

    /// Small, so that a log has several.
    static let segmentBytes = 16_384

    /// The node's directory at a real or a simulated path.
    static func directory(_ path: String) throws -> DataDirectory {
        var configuration = try NodeConfiguration(file: "\(path)/config.json") {
            path throws(DiskError) in
            Array((path.hasSuffix("config.json") ? text : "a secret of the tests").utf8)
        }
        configuration.dataDirectory = path
        configuration.log.segmentBytes = segmentBytes
        return DataDirectory(of: configuration)
    }

    private static let text = """
        {"cluster_id": "000000000000000000000000000000c1", "node_id": 1, "data_dir": "data",
         "shards": \(Workload.shardCount), "http_listen": "127.0.0.1:0",
         "raft_listen": "127.0.0.1:0", "http_url": "http://127.0.0.1:1",
         "members": [{"node_id": 1, "raft_address": "127.0.0.1:2",
                      "http_url": "http://127.0.0.1:1"}],
         "cluster_secret_file": "cluster-secret",
         "api_keys": [],
         "payment_provider": {"kind": "simulated", "url": "http://127.0.0.1:3",
                              "webhook_secret_file": "webhook-secret"}}
        """

    /// Makes an empty log and empty shards.
    static func make<D: Disk>(_ path: String, on disk: inout D) throws {
        let directory = try directory(path)
        try directory.makeFolders(&disk)
        try directory.make(identity, &disk)
    }

    /// A real folder with an empty log and empty shards.
    static func makeFolder() throws -> TemporaryDirectory {
        let folder = try TemporaryDirectory()
        var disk = PosixDisk()
        try make(folder.path, on: &disk)
        return folder
    }

    /// Recovers the files as a starting node does.
    static func recover<D: Disk>(_ path: String, on disk: D) throws -> RecoveredNode<D> {
        try RecoveredNode(try directory(path), identity, on: disk)
    }
}

/// Which promises a crash leaves in force.
enum Crash {
    /// The process was killed. Everything that it gave to the kernel survives.
    case ofTheProcess
    /// The power failed. Everything that was synced survives.
    case ofTheMachine
    /// Something was damaged. The only promise is that what remains is correct.
    case ofTheMedium
}

extension History {
    /// Compares what a start recovered with the state that the seed's log gives.
    /// - Returns: the last entry in the log.
    @discardableResult
    mutating func check<D: Disk>(
        _ recovered: RecoveredNode<D>, _ store: SeatStore, after crash: Crash,
        _ promises: Promises
    ) throws -> LogIndex {
        try extend(to: recovered.log.last.index)
        var log = recovered.log
        let found = try log.read(from: log.base.index.next, bytesMax: .max)
        // A log that has lost its oldest segment looks as if it was cut there.
        let expected = entries.dropFirst(Int(log.base.index.rawValue))
        guard found.elementsEqual(expected.prefix(found.count)) else {
            throw CrashFailure("the log's entries are others")
        }
        let last = log.last.index
        let shardFloor: [LogIndex]
        switch crash {
        case .ofTheProcess: shardFloor = promises.written
        case .ofTheMachine: shardFloor = promises.durable
        case .ofTheMedium: shardFloor = []
        }
        if !shardFloor.isEmpty, last < promises.log {
            throw CrashFailure("the log ends at \(last), \(promises.log) was durable")
        }
        for (image, floor) in zip(try store.loadAll(), shardFloor) where image.appliedIndex < floor
        {
            throw CrashFailure("\(image.shard.name) is at \(image.appliedIndex), \(floor) was safe")
        }
        for image in try store.loadAll() { try check(ShardRows(image), of: image.shard, last) }
        let goal = recovered.inventory.largestAppliedIndex
        let positions = recovered.inventory.shards.map { recovered.inventory.position(of: $0) }
        guard positions == self.positions(at: goal) else {
            throw CrashFailure(
                "at \(goal) memory has \(positions), not \(self.positions(at: goal))")
        }
        return last
    }

    private func check(_ rows: ShardRows, of shard: ShardID, _ last: LogIndex) throws {
        guard rows.appliedIndex <= last, let expected = self.rows(of: shard, at: rows.appliedIndex)
        else {
            throw CrashFailure("\(shard.name) is at \(rows.appliedIndex), the log ends at \(last)")
        }
        let differences = rows.differences(from: expected)
        guard differences.isEmpty else {
            throw CrashFailure("\(shard.name) at \(rows.appliedIndex): other \(differences)")
        }
    }
}
