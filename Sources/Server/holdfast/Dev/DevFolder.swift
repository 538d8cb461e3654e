import CommandSupport
import HTTPProtocol
import NodeDirectory
import NodeRuntime
import Primitives
import SystemIO

/// The folder of `holdfast dev`: a node's data directory that also has the keys, under the names
/// that `new-cluster` gives them.
struct DevFolder {
    let path: String
    let keys: (admin: String, seller: String, buyer: String)
    /// How far the clock was ahead when the last run ended.
    let lead: Milliseconds

    // Both secrets follow from keys that can do at least as much, so a test needs no files.
    let webhookSecret: String
    var tokenSecret: String { keys.buyer }
    static let tokenKeyID = "dev"

    var clusterID: String { String(NewCluster.digest("cluster \(keys.admin)").prefix(32)) }

    private static let clockName = DirectoryLayout.devClockName
    /// The names that a node or a site has, or that would be overwritten.
    private static let reservedNames: Set = [
        "identity", "wal", "shards", "snapshots", "incoming", "provider", "admin-key", "seller-key",
        "shop-key", "hook-secret", "hook-cursor",
    ]

    /// Creates what is missing.
    init(_ path: String) throws {
        var disk = PosixDisk()
        if !FileSystem.exists("\(path)/\(Self.clockName)") {
            try Self.requireNoNode(in: path)
            try disk.makeDirectory(path)
            try disk.writeFile(Self.clockName, in: path, Array("0\n".utf8))
        }
        func text(_ name: String, else initial: String) throws -> String {
            if !FileSystem.exists("\(path)/\(name)") {
                try disk.writeFile(name, in: path, Array("\(initial)\n".utf8))
            }
            let saved = SavedSecret(file: try readFile("\(path)/\(name)"))
            return String(decoding: saved.bytes, as: UTF8.self)
        }
        let secondsMax = DevClock.leadMax.rawValue / 1_000
        guard let seconds = Int64(try text(Self.clockName, else: "0")), 0...secondsMax ~= seconds
        else { throw CommandFailure("\(path)/\(Self.clockName) is damaged; use another --dir") }
        self.path = path
        lead = .seconds(seconds)
        keys = (
            try text("admin-key", else: NewCluster.random(24)),
            try text("seller-key", else: NewCluster.random(24)),
            try text("shop-key", else: NewCluster.random(24))
        )
        webhookSecret = try text(
            "hook-secret", else: "whsec_" + Base64.encode(Array(keys.seller.utf8)))
    }

    private static func requireNoNode(in path: String) throws(CommandFailure) {
        let name = FileSystem.names(in: path).first { name in
            reservedNames.contains(name) || FileSystem.exists("\(path)/\(name)/identity")
        }
        guard let name else { return }
        throw CommandFailure(
            "\(path) may belong to a real node, because `holdfast dev` didn't make \(name) there. "
                + "Choose another --dir")
    }

    func save(lead: Milliseconds) throws(DiskError) {
        var disk = PosixDisk()
        try disk.writeFile(Self.clockName, in: path, Array("\(lead.rawValue / 1_000)\n".utf8))
    }
}
