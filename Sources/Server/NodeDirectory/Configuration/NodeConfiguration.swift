package import API
package import HTTPConnections
import HTTPProtocol
import Inventory
package import NodeCore
package import Primitives
import Raft
import SystemIO
package import Telemetry
package import Wire
package import WriteAheadLog

/// A node's validated configuration. The manual's `Settings.md` explains every key. An optional
/// setting has its default where it is stored, either here or in a component's configuration.
package struct NodeConfiguration: Equatable, Sendable {
    /// The path that it was read from, for error messages.
    package var file: String
    package var clusterID: ClusterID
    /// Relative to the working directory if the configuration's own path is.
    package var dataDirectory: String
    /// `host:port`. Port 0 takes any free port.
    package var httpListen: String
    package var raftListen: String
    /// Where clients reach this node: `http://host:port`, without a trailing slash.
    package var httpURL: String
    package var clusterSecret: ConfiguredSecret
    /// The other secret that peers may use during a rotation.
    package var otherClusterSecret: ConfiguredSecret?
    package var elections: ElectionTiming
    package var payments = PaymentSettings()
    package var log = WALOptions()
    /// Above this size, the oldest entries are removed as soon as the SQLite files have them.
    package var logBytesMax = 512 << 20
    /// With less free space, a node begins no new work. 0 disables the check.
    package var diskFreeBytesMin = 128 << 20
    /// If nil, only the system's limits apply.
    package var memoryBytesMax: Int?
    /// The rate limit for creating or downloading a snapshot.
    package var snapshotBytesPerSecondMax = 64 << 20
    /// Threads that parse and answer requests. With 0, the node's own thread does that.
    package var httpLoops = 0
    /// The budget that all streams of seats share.
    package var streamBytesPerSecondMax = 20_000_000
    /// How long a node keeps serving after it is told to stop.
    package var shutdownDelay = Milliseconds.seconds(7)
    package var logLevel = LogLevel.info
    package var requestLog = RequestLogMode.slow

    /// The components' settings: the core, the HTTP contract, the checks of callers, the HTTP
    /// server.
    package var core: NodeCoreConfiguration
    package var api: APIConfiguration
    package var callRules = CallRules()
    package var server = HTTPServerLimits()

    package var nodeID: NodeID { api.node }
    /// The cluster's initial members, including this node, in the file's order.
    package var members: [MemberAddress] { api.members }
    package var group: GroupID { api.group }
    /// The number of inventory shards, excluding the system shard.
    package var shardCount: Int { api.shardCount }

    /// The default number of HTTP threads. The node's thread needs one processor, and its log and
    /// files need another. Four HTTP threads already deliver more writes than the node's thread can
    /// handle. Each thread has its own seat maps, and malloc maps 64 MiB for it, so there is at
    /// most one thread for each GiB of memory.
    package static func httpLoops(processors: Int, memoryBytes: @autoclosure () -> Int) -> Int {
        processors <= 2 ? 0 : min(processors / 2, memoryBytes() >> 30, defaultHTTPLoopsMax)
    }

    static let defaultHTTPLoopsMax = 4

    /// The initial members, for the identity file and the handshakes with peers.
    /// - Parameter state: the state that their log begins with, if they continue a backup.
    package func bootstrapMembers(with state: BootstrapState? = nil) -> BootstrapMembers {
        guard let bootstrap = BootstrapMembers(members.map(\.id), state: state) else {
            invariantFailure("INV-73: a checked configuration has the members \(members)")
        }
        return bootstrap
    }

    /// Settings that work but are probably unintended. They are logged at startup.
    package var warnings: [String] {
        var warnings: [String] = []
        // Once the cluster has begun, its log has the members, and this list may be outdated.
        if members.count.isMultiple(of: 2), !DataDirectory(of: self).hasClusterBegun {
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
                    + "only to look at a backup. If your shop takes the money itself, use own")
        }
        for secret in secrets {
            if let surplus = secret.saved.surplus {
                warnings.append(
                    "\(secret.file) contains more than the secret (\(surplus)); nodes of "
                        + "version 0.1 use all of it as the secret, and need exactly the same file")
            }
        }
        if payments.provider == .simulated, let url = payments.url, !Self.isOnThisMachine(url) {
            warnings.append(PaymentProviderKind.simulationWarning)
        }
        return warnings
    }

    /// Every secret that the node knows, with the file that holds it.
    package var secrets: [ConfiguredSecret] {
        [clusterSecret, otherClusterSecret, payments.webhookSecret].compactMap(\.self)
    }

    /// Decides by the URL's text alone, because a name may later resolve differently.
    private static func isOnThisMachine(_ url: String) -> Bool {
        guard let host = HTTPURL(url)?.host.lowercased() else { return false }
        let address = SocketAddress(host.contains(":") ? "[\(host)]:0" : "\(host):0")
        return host == "localhost" || address?.isLoopback == true
    }
}

/// A secret of at least 16 bytes, and the file that holds it.
package struct ConfiguredSecret: Hashable, Sendable {
    package var saved: SavedSecret
    package var file: String
    /// The secret's bytes as version 0.1 also reads them, with any invisible characters.
    package var bytes: [UInt8] { saved.bytes }
}

/// Raft paper §5.2 and §5.6: heartbeats must be far more frequent than elections.
package struct ElectionTiming: Hashable, Sendable {
    package var heartbeat: Milliseconds
    package var timeoutMin: Milliseconds
    package var timeoutMax: Milliseconds
    package var disconnect: Milliseconds
}

package struct PaymentSettings: Hashable, Sendable {
    package var provider = PaymentProviderKind.nobody
    /// The provider's address: `http://host:port`. If nil, no provider is ever called.
    package var url: String?
    /// Signs the provider's webhooks. If nil, no webhook is accepted.
    package var webhookSecret: ConfiguredSecret?
    /// The limit on calls to the payment program that are in flight.
    package var callsMax = 4_096
}

/// The provider behind the payment program that nodes talk to.
package enum PaymentProviderKind: String, CaseIterable, Sendable {
    case simulated
    case stripe
    case razorpay
    /// The shop takes all money itself. A payment program only finishes a former provider's work.
    case own
    /// For inspecting a copy. Its open payments and due refunds belong to the cluster that the copy
    /// was taken from.
    case nobody = "none"

    package static let simulationWarning =
        "payments are simulated, so anybody who may buy gets tickets for free"
}

extension NodeConfiguration {
    /// The lowest of `memory_bytes_max` and the system's current memory limits.
    package var memoryLimit: Int { MemoryLimits(configured: memoryBytesMax).lowest }

    /// Shrinks each queue, buffer and cache to a fraction of `bytesMax`, the memory limit. On a
    /// small machine they would otherwise fill the memory faster than a leader can refuse new
    /// holds, and followers can't refuse at all.
    package mutating func fitBuffers(into bytesMax: Int) {
        let rowBytes = 256
        core.writeBehindRowsMax = min(core.writeBehindRowsMax, bytesMax / 8 / rowBytes)
        core.writeBehindRowsEarly = min(core.writeBehindRowsEarly, core.writeBehindRowsMax / 2)
        core.raft.tailBytesMax = min(core.raft.tailBytesMax, max(1 << 20, bytesMax / 128))
        core.coldOrders.cachedBytesMax = min(core.coldOrders.cachedBytesMax, bytesMax / 32)
        let bytesPerThread = bytesMax / 32 / max(1, httpLoops)
        server.outputBytesTotalMax = min(server.outputBytesTotalMax, 2 * bytesPerThread)
        server.inputBytesTotalMax = max(
            bytesPerThread, min(bytesMax / 32, 2 * api.venueBodyBytesMax))
        // `followedBytesMax` limits each HTTP thread's copy of the seats of streamed events. All
        // threads need copies of the same events, so dividing this limit among them would allow
        // fewer events. It shrinks only with more threads than the default.
        let followedShare = min(bytesMax / 32, bytesPerThread * Self.defaultHTTPLoopsMax)
        api.followedBytesMax = min(api.followedBytesMax, followedShare)
        api.documentBytesCachedMax = min(api.documentBytesCachedMax, bytesPerThread)
        api.seatMapSeatsCachedMax = min(api.seatMapSeatsCachedMax, bytesPerThread / 16)
    }
}
