import HTTPProtocol
package import Inventory
package import Primitives

/// The settings that affect the HTTP API. The defaults are those that the API reference states.
package struct APIConfiguration: Equatable, Sendable {
    package var node: NodeID
    /// The cluster's id as operators see it.
    package var clusterID: String
    /// The version of the program that runs this node. Nil if it isn't known.
    package var program: ProgramVersion?
    /// The members that this node's configuration names, including itself.
    package var members: [MemberAddress]
    /// Several clusters, called groups, may share an address. These are this cluster's index among
    /// them, and their number.
    package var group = GroupID.first
    package var groupCount = 1
    /// The number of the inventory's shards, 1…64. It never changes in a cluster.
    package var shardCount: Int = 8
    package var leaderRouting: LeaderRouting = .forwardKeyed
    /// The longest body that can be forwarded to the leader.
    package var forwardedBytesMax: Int = 16 * 1_024 * 1_024
    package var keys: [APIKey] = []
    package var tokenSecrets: [TokenSecret] = []
    /// Whether `holdfast mail` runs, so that the pages may promise mail.
    package var sendsMail = false
    /// The daemons that must report regularly. `GET /health` fails if one of them stops.
    package var watched: [WatchedProgram] = []
    /// Whether buyers need no key.
    package var openSales = false
    /// Whether venues, events and seat maps can be read without a key (`Grants.openReads`).
    package var openReads = false
    /// Origins whose pages may make buyers' calls, besides this API's own.
    package var corsOrigins: [WebOrigin] = []
    /// Whether health, metrics and cluster status need no key. Otherwise they need an operator's.
    package var openMonitoring = true
    /// Whether operators may end this node as a crash would, for experiments.
    package var mayBeKilled = false
    /// Whether this is the node of `holdfast dev`. No setting can switch this on.
    package var isDev = false
    /// The size limit for an ordinary request's body.
    package var bodyBytesMax: Int = HTTPLimits().bodyBytesMax
    /// The size limit for the body of a venue, a drawing or a seating plan.
    package var venueBodyBytesMax: Int = 16 * 1_024 * 1_024
    /// The most seat ids in one request, at least 1.
    package var seatsPerRequestMax: Int = 10
    /// The most seat ids in a request from a seller, organizer or admin, if that differs.
    package var sellerSeatsPerRequestMax: Int?
    var seatsOfAnyRequestMax: Int { max(seatsPerRequestMax, sellerSeatsPerRequestMax ?? 0) }
    /// The TTL of events that don't set one. `minSeconds` and `maxSeconds` are also the widest
    /// limits that an event may set.
    package var holdTTL = HoldTTL(minSeconds: 1, defaultSeconds: 600, maxSeconds: 900)
    /// The most time since the node last knew that its data was current. After that it isn't ready.
    package var stalenessMax: Milliseconds
    /// How long caches may keep a seat map: 5…15.
    package var seatMapMaxAgeSeconds: Int = 5
    /// How much longer caches may serve a seat map while they fetch a newer one. It must exceed the
    /// time that a proxy waits for a silent node. Otherwise the cached map would expire during that
    /// wait, and all buyers' requests would reach the other nodes.
    package var seatMapStaleSeconds: Int = 3
    /// The shortest time between two renderings of an event's map.
    package var seatMapInterval: Milliseconds = Milliseconds(100)
    /// How many events' rendered maps are kept, and how many seats these may have together. A seat
    /// takes about 10 bytes.
    package var seatMapsCachedMax: Int = 256
    package var seatMapSeatsCachedMax: Int = 4_000_000
    /// Memory for rendered venues, layouts and lists. A single document may be larger.
    package var documentBytesCachedMax = 32 << 20
    /// Memory for the events that clients stream. It is enough for thirty thousand events of a
    /// theatre's size, or for thirty events with a million seats each.
    package var followedBytesMax = 192 << 20
    /// The setting `payment_provider.kind`.
    package var paymentProvider = "none"
    /// A provider may have several secrets. Each of its webhooks matches one.
    package var webhookSecrets: [WebhookSecret] = []

    package init(
        node: NodeID, clusterID: String, members: [MemberAddress], stalenessMax: Milliseconds
    ) {
        self.node = node
        self.clusterID = clusterID
        self.members = members
        self.stalenessMax = stalenessMax
    }

    /// The member with this id. Nil if there is none.
    package func member(_ id: NodeID) -> MemberAddress? { members.first { $0.id == id } }
}

/// The addresses of a member of the cluster.
package struct MemberAddress: Hashable, Sendable {
    package var id: NodeID
    /// Scheme, host and port, such as `http://127.0.0.1:8101`, without a slash at the end.
    package var httpURL: String
    /// Host and port of the member's Raft listener.
    package var raftAddress: String
    package init(id: NodeID, httpURL: String, raftAddress: String) {
        self.id = id
        self.httpURL = httpURL
        self.raftAddress = raftAddress
    }
}

/// How a node that isn't the leader handles a write.
package enum LeaderRouting: String, CaseIterable, Sendable {
    /// Answers 307 with the leader's URL.
    case redirect
    /// Forwards it over the peer connection, for clusters behind a load balancer.
    case forward
    /// Forwards requests with a key, because clients drop their key when they follow a redirect to
    /// another port. Redirects the others.
    case forwardKeyed = "forward_keyed"
}

/// The secret with which a payment provider signs its webhooks.
package struct WebhookSecret: Hashable, Sendable {
    /// The provider's name in the webhook's path.
    package var provider: String
    package var secret: [UInt8]
    package init(provider: String, secret: [UInt8]) {
        self.provider = provider
        self.secret = secret
    }
}

/// The program that a node runs, for operators who compare nodes.
package struct ProgramVersion: Hashable, Sendable {
    /// The release's version.
    package var version: String
    package var commit: String
    /// The versions of the protocol between nodes, such as `11` or `11 to 12`.
    package var peerProtocol: String
    /// The newest commands that it understands, as a `feature_level`.
    package var commands: Int
    /// The version of its files' format.
    package var files: Int

    package init(version: String, commit: String, peerProtocol: String, commands: Int, files: Int) {
        self.version = version
        self.commit = commit
        self.peerProtocol = peerProtocol
        self.commands = commands
        self.files = files
    }
}
