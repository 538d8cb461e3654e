import CommandSupport
import HTTPProtocol
import NodeDirectory
import NodeRuntime
import Primitives
import Sites
import SystemIO

/// The folder of `holdfast dev`: a node's data directory that also has the keys, under the names
/// that `new-cluster` gives them.
final class DevFolder {
    let path: String
    /// The node locks the folder too, but only after the keys are written.
    private let lock: DirectoryLock
    let keys: (admin: String, seller: String, buyer: String)
    /// How far the node's clock was ahead of real time when the last run ended.
    let lead: Milliseconds

    // The secrets for webhooks and tokens are derived from the seller's and the buyer's key, so a
    // test that has the keys needn't read any files. That gives nothing away, because each key
    // allows at least as much as its secret.
    let webhookSecret: String
    var tokenSecret: String { keys.buyer }
    static let tokenKeyID = "dev"

    var clusterID: String { String(NewCluster.digest("cluster \(keys.admin)").prefix(32)) }

    private static let clockName = DirectoryLayout.devClockName
    private static let lockName = "dev-lock"
    private static let temporaryPrefix = "holdfast-dev"
    /// Marks a temporary folder. If its lock is free, its process was killed, and it may be
    /// removed.
    private static let temporaryName = "dev-temporary"
    /// The names that a node or a site has, or that would be overwritten.
    private static let reservedNames: Set = [
        "identity", "wal", "shards", "snapshots", "incoming", "provider", "admin-key", "seller-key",
        "shop-key", "hook-secret", "hook-cursor",
    ]

    /// Makes a new temporary folder, and removes those that killed processes have left next to it.
    static func makeTemporaryPath() throws(SystemError) -> String {
        let parent = FileSystem.temporaryFolder
        for name in FileSystem.names(in: parent) where name.hasPrefix("\(temporaryPrefix).") {
            let path = "\(parent)/\(name)"
            guard FileSystem.isOwnDirectory(path), FileSystem.exists("\(path)/\(temporaryName)"),
                let lock = try? DirectoryLock(file: "\(path)/\(lockName)")
            else { continue }
            FileSystem.removeAll(path)
            _ = consume lock
        }
        return try FileSystem.makeTemporaryFolder(named: temporaryPrefix)
    }

    /// Creates what is missing.
    init(_ path: String, isTemporary: Bool) throws {
        var disk = PosixDisk()
        try Self.requireNoNode(in: path)
        try disk.makeDirectory(path)
        lock = try DirectoryLock(file: "\(path)/\(Self.lockName)")
        if isTemporary {
            try disk.makeDirectory("\(path)/\(Self.temporaryName)")
        } else {
            FileSystem.removeEmptyFolder("\(path)/\(Self.temporaryName)")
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
        else { throw CommandError("\(path)/\(Self.clockName) is damaged; use another --dir") }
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

    /// Throws if the folder may belong to a real node, whose files `holdfast dev` would overwrite.
    private static func requireNoNode(in path: String) throws(CommandError) {
        let names = FileSystem.names(in: path)
        let wasMadeByDev = names.contains(clockName)
        if wasMadeByDev { return }
        let name = names.first { name in
            reservedNames.contains(name) || FileSystem.exists("\(path)/\(name)/identity")
        }
        guard let name else { return }
        throw CommandError(
            "\(path) may belong to a real node, because `holdfast dev` didn't make \(name) there. "
                + "Choose another --dir")
    }

    /// A JSON Web Token for the user `buyer`, which lasts a year.
    func signBuyerToken() -> String {
        func encode(_ bytes: some Sequence<UInt8>) -> String {
            let digits = Base64.encode(Array(bytes)).filter { $0 != "=" }
            return String(digits.map { $0 == "+" ? "-" : $0 == "/" ? "_" : $0 })
        }
        let expirySeconds = SystemClock.wallNow().rawValue / 1_000 + 365 * 86_400
        let header = #"{"alg":"HS256","kid":"\#(Self.tokenKeyID)"}"#
        let claims = #"{"sub":"buyer","exp":\#(expirySeconds)}"#
        let content = "\(encode(header.utf8)).\(encode(claims.utf8))"
        let signature = HMACSHA256.authenticate(Array(content.utf8), key: Array(tokenSecret.utf8))
        return "\(content).\(encode(signature))"
    }

    func save(lead: Milliseconds) throws(DiskError) {
        var disk = PosixDisk()
        try disk.writeFile(Self.clockName, in: path, Array("\(lead.rawValue / 1_000)\n".utf8))
    }
}
