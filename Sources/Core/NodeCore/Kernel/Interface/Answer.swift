// The answers that the core gives to clients' requests. `API` turns them into HTTP responses.

package import Inventory
package import PaymentProtocol
package import Primitives
package import Raft

/// The core's answer to one request.
package struct Reply: Sendable {
    package var id: RequestID
    package var answer: Answer
    /// When this node last matched the leader's commit index. Nil if it never has. This is a time,
    /// not a duration, so that the server can add the time that passes until the client is told.
    package var freshAsOf: MonotonicTime?
    /// How long a purchase has waited for the payment provider.
    package var providerMilliseconds: UInt32 = 0

    package init(id: RequestID, answer: Answer, freshAsOf: MonotonicTime?) {
        self.id = id
        self.answer = answer
        self.freshAsOf = freshAsOf
    }
}

/// The core's answer to a request. Large cases are indirect, so that a hold's answer is cheap to
/// copy.
package enum Answer: Sendable {
    /// A write's outcome, or the result of a read of one thing, found or not.
    case outcome(Outcome)
    /// The payment is still in progress after the request's timeout: 202.
    indirect case paymentPending(OrderView)
    /// The payment is still in progress, and the buyer or the seller has to act first.
    indirect case paymentAwaits(OrderView, PaymentStep)
    /// The purchase has no card token, but the payment provider needs one.
    case tokenMissing
    indirect case events(EventPage)
    case layout(Layout)
    indirect case seatMap(SeatMapView)
    indirect case orders(OrderPage)
    indirect case eventOrders(EventOrderPage)
    indirect case changes(FeedPage)
    /// The read has stopped early, so that it doesn't block the node's thread. Send this operation
    /// to continue it.
    indirect case unfinished(ReadOperation)
    /// The feed no longer has some of the requested changes.
    case changesForgotten
    indirect case status(StatusView)
    /// Live holds for one event. `next` is where the next page begins, if there is one.
    case holds([HoldView], next: UInt64? = nil)
    indirect case feature(FeatureAnswer)
    /// Positions in one of the request's seat lists that name no seat in the event's layout.
    case unknownSeats([Int], SeatList = .main)
    /// A write reached a node that is not the leader. Nothing was appended.
    indirect case notLeader(LeaderHint)
    /// Nothing was appended to the log, so it is safe to retry immediately on another node.
    case unavailable(Unavailability)
    /// The leader can't hand over to that member now.
    case transferFailed(TransferError)
    /// The change failed, and the members stay as they are.
    case membershipChangeFailed(MembershipChangeError)
    /// The command is in a log, but this node doesn't know what will happen to it. Retry with the
    /// same idempotency key.
    case outcomeUnknown
}

/// The parts of a request that can name seats.
package enum SeatList: Sendable {
    /// The request's usual list of seats.
    case main
    /// The seats to add to a hold.
    case added
    /// The old order's seats in an exchange.
    case exchanged
    /// A key of one of the request's objects, such as `tickets.STALLS-A-1`.
    case key(String)
    /// A seat in the URL's path.
    case path
}

/// The node that this node considers the leader, and in which term.
package struct LeaderHint: Hashable, Sendable {
    package var leader: NodeID
    package var term: Term
    /// The leader's URL for clients, if the log has it. Otherwise use the node's own configuration.
    package var httpURL: String?
    package init(leader: NodeID, term: Term, httpURL: String? = nil) {
        self.leader = leader
        self.term = term
        self.httpURL = httpURL
    }
}

/// Why a node can't serve a request now.
package enum Unavailability: Hashable, Sendable {
    case noLeader
    /// For a local read: the time since this node last matched the leader's commit index exceeds
    /// the limit. Nil if it never has.
    case stale(Milliseconds?, max: Milliseconds)
    case overloaded
    case storageFull
    case memoryFull
    /// The node is shutting down and accepts no requests.
    case ending
    /// Not every member of the cluster supports this request yet.
    case membersAreOlder
}

/// The party that has to act before a payment can go on.
package enum PaymentStep: Sendable {
    /// The buyer has to act at the provider, and keeps their seats until then.
    case buyer(PaymentAction, until: WallTime)
    /// The seller collects the money. If `until` is nil, the seats are kept until the seller
    /// reports the result.
    case seller(PaymentID, until: WallTime?)
}

/// One page of an event's orders.
package struct EventOrderPage: Sendable {
    package var orders: [OrderMoney]
    /// How many orders the next page skips; nil at the end.
    package var next: Int?
    package init(orders: [OrderMoney], next: Int?) {
        self.orders = orders
        self.next = next
    }
}

/// One page of the feed.
package struct FeedPage: Sendable {
    package var changes: [FeedChange]
    /// Where the next page begins. A reader that saves this misses nothing.
    package var next: FeedReaderPosition
    package init(changes: [FeedChange], next: FeedReaderPosition) {
        self.changes = changes
        self.next = next
    }
}

/// One page of `GET /events`.
package struct EventPage: Sendable {
    package var events: [EventView]
    /// Where the next page begins; nil at the end.
    package var next: EventPosition?
    package init(events: [EventView], next: EventPosition?) {
        self.events = events
        self.next = next
    }
}

/// One page of a user's orders.
package struct OrderPage: Sendable {
    package var orders: [OrderView]
    /// Where the next page begins; nil at the end.
    package var next: OrderPosition?
    package init(orders: [OrderView], next: OrderPosition?) {
        self.orders = orders
        self.next = next
    }
}

/// A member's role in consensus, as shown to users.
package enum RoleName: UInt8, Sendable {
    case leader
    case follower
    case candidate
    case learner
}

/// A node's knowledge of a member.
package struct MemberStatus: Hashable, Sendable {
    package var id: NodeID
    package var role: RoleName
    /// Known only on the leader, and for the node itself.
    package var matchIndex: LogIndex?
    /// On the leader: the member answered within an election timeout. On other nodes: the member
    /// was heard from recently.
    package var isHealthy: Bool
    /// The member's addresses, if the log has them.
    package var contact: Contact?
    /// The highest level that the member accepts. Nil if this node has never heard from it.
    package var featureLevel: FeatureLevel?
    package init(
        id: NodeID, role: RoleName, matchIndex: LogIndex?, isHealthy: Bool,
        contact: Contact? = nil, featureLevel: FeatureLevel? = nil
    ) {
        self.id = id
        self.role = role
        self.matchIndex = matchIndex
        self.isHealthy = isHealthy
        self.contact = contact
        self.featureLevel = featureLevel
    }
}

/// The content of `GET /cluster/status`, except for what comes from the configuration.
package struct StatusView: Sendable {
    package var id: NodeID
    package var role: RoleName
    package var term: Term
    package var leader: NodeID?
    package var commitIndex: LogIndex
    package var appliedIndex: LogIndex
    package var members: [MemberStatus]
    package var digest: UInt64
    /// The incarnation of the node that answers.
    package var incarnation: Incarnation
    /// `ClusterMembership.bootstrapNode`. The same on all nodes of a cluster, and different in
    /// every other cluster.
    package var bootstrapNode: NodeInstance?
    /// The level of the entries that a leader would write, as far as this node knows.
    package var featureLevel: FeatureLevel
    /// Whether the node used to be a member and no longer is.
    package var isRemoved: Bool
    package var impairments: [Impairment]
    /// The members for which this node waits, because it is in doubt.
    package var awaited: [NodeID]
    package init(
        id: NodeID, role: RoleName, term: Term, leader: NodeID?, commitIndex: LogIndex,
        appliedIndex: LogIndex, members: [MemberStatus], digest: UInt64,
        incarnation: Incarnation, bootstrapNode: NodeInstance?, featureLevel: FeatureLevel,
        isRemoved: Bool = false, impairments: [Impairment] = [], awaited: [NodeID] = []
    ) {
        self.id = id
        self.role = role
        self.term = term
        self.leader = leader
        self.commitIndex = commitIndex
        self.appliedIndex = appliedIndex
        self.members = members
        self.digest = digest
        self.incarnation = incarnation
        self.bootstrapNode = bootstrapNode
        self.featureLevel = featureLevel
        self.isRemoved = isRemoved
        self.impairments = impairments
        self.awaited = awaited
    }
}
