package import API
import HTTPProtocol
package import HTTPConnections
import Inventory
package import NodeCore
package import Primitives
import Raft
import SystemIO
package import Telemetry
package import Wire
package import Storage

/// What a node is told by its configuration file, checked. The manual's `Settings.md` explains
/// every key; a setting that may be left out has its default where it is kept, here or in the
/// configuration of a part of the node.
package struct NodeConfiguration: Equatable, Sendable {
    /// Where it was read from, for errors to name.
    package var file: String
    package var clusterID: ClusterID
    /// Relative to the process when the configuration's own path is.
    package var dataDirectory: String
    /// `host:port`; port 0 takes any free one.
    package var httpListen: String
    package var raftListen: String
    /// Where clients reach this node: `http://host:port`, without a slash at the end.
    package var httpURL: String
    package var clusterSecret: ConfiguredSecret
    /// What peers may have instead, while the secret is being changed.
    package var otherClusterSecret: ConfiguredSecret?
    package var elections: ElectionTiming
    package var payments = PaymentSettings()
    package var log = WALOptions()
    /// Above it the log's oldest entries go as soon as the SQLite files have them.
    package var logBytesMax = 512 << 20
    /// With less free a node begins nothing new; 0: it doesn't look.
    package var diskFreeBytesMin = 128 << 20
    /// Nil: only the system's limits apply.
    package var memoryBytesMax: Int?
    /// At which speed a snapshot is made or taken.
    package var snapshotBytesPerSecondMax = 64 << 20
    /// Threads for clients alone; 0: the node's own thread serves them.
    /// Each renders its own seat maps. The leader's own thread decodes what followers forward, so
    /// threads help most when clients call the leader directly, as with `redirect`.
    package var httpLoops = 0
    /// For how long a node that was told to end goes on serving.
    package var shutdownDelay = Milliseconds.seconds(7)
    package var logLevel = LogLevel.info

    /// What the parts are told: the core, the HTTP contract, what judges callers, the HTTP server.
    package var core: NodeCoreConfiguration
    package var api: APIConfiguration
    package var callRules = CallRules()
    package var server = HTTPServerLimits()

    /// This node.
    package var nodeID: NodeID { api.node }
    /// The members at the cluster's birth, this node among them, in the order of the file.
    package var members: [MemberAddress] { api.members }
    /// Of the inventory, without the system shard.
    package var shardCount: Int { api.shardCount }

    /// What the node speaks with its peers: what the version that it plays would.
    package var peerVersions: ProtocolVersionRange {
        core.featureLevel == .released ? .released : .supported
    }

    /// The same members, for the identity file and the handshakes with peers.
    /// - Parameter state: with which their log begins, if they continue a backup.
    package func bootstrapMembers(with state: BootstrapState? = nil) -> BootstrapMembers {
        guard let bootstrap = BootstrapMembers(members.map(\.id), state: state) else {
            invariantFailure("INV-73: a checked configuration has the members \(members)")
        }
        return bootstrap
    }

    /// What works but is hardly meant so: for the log at start-up.
    package var warnings: [String] {
        var warnings: [String] = []
        if members.count.isMultiple(of: 2) {
            warnings.append(
                "\(members.count) members tolerate only as many failures as \(members.count - 1)"
            )
        }
        if !api.keys.contains(where: { $0.role == .organizer || $0.role == .admin }) {
            warnings.append("no key has role organizer or admin, so nobody can create an event")
        }
        if payments.provider == .nobody {
            warnings.append(
                "payment_provider.kind is none, so payments and refunds are impossible. Use this "
                    + "only to look at a backup")
        }
        for secret in secrets {
            if let surplus = secret.saved.surplus {
                warnings.append(
                    "\(secret.file) contains more than the secret (\(surplus)); nodes of "
                        + "version 0.1 use all of it as the secret, and need exactly the same file")
            }
        }
        if payments.provider == .simulated, let url = payments.url, !Self.isOnThisMachine(url) {
            warnings.append(
                "the payment provider at \(url) is simulated; any token pays, and no money moves")
        }
        return warnings
    }

    /// Every secret that the node knows, with the file that holds it.
    package var secrets: [ConfiguredSecret] {
        [clusterSecret, otherClusterSecret, payments.webhookSecret].compactMap(\.self)
    }

    /// By the URL alone: what a name leads to may change.
    private static func isOnThisMachine(_ url: String) -> Bool {
        guard let host = HTTPURL(url)?.host.lowercased() else { return false }
        let address = SocketAddress(host.contains(":") ? "[\(host)]:0" : "\(host):0")
        return host == "localhost" || address?.isLoopback == true
    }
}

/// What nobody else may know, at least 16 bytes, and the file that holds it.
package struct ConfiguredSecret: Hashable, Sendable {
    package var saved: SavedSecret
    package var file: String
    /// The secret as every version reads it.
    package var bytes: [UInt8] { saved.bytes }
}

/// Raft paper §5.2 and §5.6: heartbeats must be far more frequent than elections.
package struct ElectionTiming: Hashable, Sendable {
    package var heartbeat: Milliseconds
    package var timeoutMin: Milliseconds
    package var timeoutMax: Milliseconds
    package var disconnect: Milliseconds
}

/// The payment provider.
package struct PaymentSettings: Hashable, Sendable {
    package var provider = PaymentProviderKind.nobody
    /// The provider's address: `http://host:port`. Nil: no provider is ever called.
    package var url: String?
    /// Signs the provider's webhooks. Nil: none is taken.
    package var webhookSecret: ConfiguredSecret?
}

/// Who is behind the payment program that nodes speak to.
package enum PaymentProviderKind: String, CaseIterable, Sendable {
    case simulated
    case stripe
    case razorpay
    /// For a copy that somebody looks at: what its rows say was begun or is due is the business of
    /// the cluster that the copy was taken from.
    case nobody = "none"
}
