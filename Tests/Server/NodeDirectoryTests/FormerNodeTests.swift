import API
@testable import NodeDirectory
import Foundation
import Primitives
import SystemIO
import Telemetry
import TestSupport
import Testing
import Wire

/// The files that remain in a data directory after `identity`, `wal` and `shards` were moved away.
@Suite struct FormerNodeTests {
    private func configuration(in folder: String) throws -> NodeConfiguration {
        let text = """
            {"cluster_id": "00112233445566778899aabbccddeeff", "node_id": 1,
             "data_dir": "\(folder)", "http_listen": "127.0.0.1:0", "raft_listen": "127.0.0.1:0",
             "http_url": "http://127.0.0.1:1", "members": [
                {"node_id": 1, "raft_address": "127.0.0.1:2", "http_url": "http://127.0.0.1:1"}],
             "cluster_secret": "sixteen bytes ok", "payment_provider": {"kind": "none"}}
            """
        return try NodeConfiguration(file: "node.json") { _ in Array(text.utf8) }
    }

    /// A service's user may write one file beside its configuration, but may not create any.
    @Test func theClustersBeginningIsRecordedInAnExistingFile() throws {
        let scratch = try TemporaryDirectory()
        let folder = scratch.file("node")
        var disk = PosixDisk()
        try disk.makeDirectory(folder)
        // A folder at the draft's path blocks the draft even for root.
        try disk.makeDirectory("\(folder)/node.json.began.new")
        var configuration = try configuration(in: "\(folder)/data")
        configuration.file = "\(folder)/node.json"
        let directory = DataDirectory(of: configuration)
        directory.recordFounding()
        #expect(!directory.hasClusterBegun)
        try Data().write(to: URL(filePath: directory.foundingRecordPath))
        #expect(!directory.hasClusterBegun)
        directory.recordFounding()
        #expect(directory.hasClusterBegun)
    }

    @Test func aNewNodeAdoptsNothingOfAFormerOne() throws {
        let scratch = try TemporaryDirectory()
        let folder = scratch.file("node")
        let directory = DataDirectory(of: try configuration(in: folder))
        try directory.initialise(as: .bootstrapNode)
        let former = try directory.identity()
        for name in ["identity", "wal", "shards"] {
            try FileManager.default.removeItem(atPath: "\(folder)/\(name)")
        }
        var disk = PosixDisk()
        for name in ["voters", "disowned"] { try disk.writeFile(name, in: folder, [0x31]) }
        let successor = "identity.after.\(Hex.encode(former.node.incarnation.rawValue))"
        try disk.writeFile(successor, in: folder, former.text)
        for name in ["incoming", "snapshots"] {
            try disk.makeDirectory("\(folder)/\(name)")
            for file in ["whole", "plan"] {
                try disk.writeFile(file, in: "\(folder)/\(name)", [0x31])
            }
        }

        guard case .created = try directory.initialise(as: .joiner) else {
            throw StartError.distrusted
        }
        let identity = try directory.identity()
        #expect(identity.node.incarnation != former.node.incarnation)
        #expect(
            try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
                == ["identity", "incoming", "lock", "shards", "snapshots", "wal"])
        #expect(try disk.list(directory: "\(folder)/incoming").isEmpty)
        let logger = Logger(level: .error, node: nil, now: { .zero }, sink: { _ in })
        #expect(try directory.recover(identity, logger).identity == identity)
        // The operator need not know whether this is the first start.
        guard
            case .alreadyExists("to join a cluster") = try directory.initialise(as: .bootstrapNode)
        else {
            throw StartError.distrusted
        }
        #expect(try directory.identity() == identity)
        var other = directory.configuration
        other.api.node = NodeID(9)
        #expect(throws: StartError.self) {
            try DataDirectory(of: other).initialise(as: .bootstrapNode)
        }
    }
}
