/// Every metric of a node. The `help` texts in `init` say what each one means.
package struct NodeMetrics: Sendable {
    package let httpRequests: RequestDurations
    package let httpConnections: Gauge
    package let subscribers: Gauge
    package let holds: Labeled<HoldOutcome, Counter>
    package let purchases: Labeled<PurchaseOutcome, Counter>
    package let limitedCalls: Labeled<LimitedCalls, Counter>
    package let seatMaps: Labeled<SeatMapSource, Counter>
    package let joins: Labeled<JoinOutcome, Counter>
    package let waitingRooms: Labeled<WaitingRoomStage, Gauge>
    package let pendingDraws: Gauge
    package let waitingWishes: Gauge
    package let pendingBallots: Gauge
    package let activeHolds: Gauge
    package let memory: MemoryMetrics
    package let events: Labeled<EventStageName, Gauge>
    package let purgedRows: Counter
    package let oversells: Counter
    package let payments: Labeled<PaymentOutcome, Counter>
    package let paymentCalls: Labeled<PaymentCallOutcome, Counter>
    package let paymentMismatches: Counter
    package let attention: AttentionMetrics
    package let money: Labeled<MoneyKind, Gauge>
    package let unbalancedEvents: Gauge
    package let feedChanges: Gauge
    package let webhooksUnmatched: Counter
    package let raft: RaftMetrics
    /// In milliseconds: how far a quorum's clocks are ahead of this node's.
    package let clockOffset: Gauge
    /// In milliseconds.
    package let logClockLead: Gauge
    package let steps: Histogram
    package let queueDepth: Labeled<QueueName, Gauge>
    package let storage: StorageMetrics
    package let peers: PeerMetrics
    package let process: ProcessMetrics
    /// A summary of some series, for the operator's page. It isn't a series itself.
    package let lastDay = LastDay()

    private let registry: MetricsRegistry

    /// - Parameters:
    ///   - routes: the operations of the HTTP API, in the order of their numbers.
    ///   - shards: the shards' names, in the seat store's order.
    ///   - build: the labels of the series that identifies the running program.
    ///   - codes: those of `GET /health`.
    package init(
        routes: [RouteLabels], shards: [String], build: [MetricLabelPair],
        incidents codes: [String] = []
    ) {
        var registry = MetricsRegistry()
        registry.info("build_info", "Version of the running program.", labels: build)
        httpRequests = RequestDurations(routes: routes, in: &registry)
        httpConnections = registry.gauge("http_connections", "Open client connections.")
        subscribers = registry.gauge(
            "followers", "Clients that follow an event's seats as a stream.")
        holds = registry.counters(
            "holds_total", "Requests for holds, by outcome.", by: HoldOutcome.self)
        purchases = registry.counters(
            "commits_total", "Requests to commit a hold, by outcome.", by: PurchaseOutcome.self)
        limitedCalls = registry.counters(
            "limited_calls_total", "Calls rejected by a rate limit.",
            by: LimitedCalls.self)
        seatMaps = registry.counters(
            "seatmaps_total", "Seat maps sent, by where they were found.",
            by: SeatMapSource.self)
        joins = registry.counters(
            "waiting_room_joins_total", "Requests to join a waiting room, by outcome.",
            by: JoinOutcome.self)
        waitingRooms = registry.gauges(
            "waiting_room_people", "People waiting in waiting rooms, and people admitted.",
            by: WaitingRoomStage.self)
        pendingDraws = registry.gauge(
            "waiting_room_draws_pending", "Draws waiting for their public value.")
        waitingWishes = registry.gauge("wishes_waiting", "Wishes that wait for seats.")
        pendingBallots = registry.gauge("ballots_pending", "Ballots waiting for a public value.")
        steps = registry.histogram("step_duration_seconds", "Busy spells of the node's thread.")
        activeHolds = registry.gauge(
            "active_holds", "Holds that have seats now, including those with a pending payment.")
        memory = MemoryMetrics(in: &registry)
        events = registry.gauges(
            "events", "Events in memory, by whether their seats are in memory too.",
            by: EventStageName.self)
        purgedRows = registry.counter("purged_rows_total", "Rows deleted with purged events.")
        oversells = registry.counter(
            "oversell_total", "Rows of the store that disagreed with memory. Must stay 0.")
        payments = registry.counters(
            "payment_attempts_total", "Finished payment attempts.", by: PaymentOutcome.self)
        paymentCalls = registry.counters(
            "payment_calls_total", "Calls to the payment program.", by: PaymentCallOutcome.self)
        paymentMismatches = registry.counter(
            "payment_mismatches_total",
            "Payments whose amount or currency differs at the provider. Must stay 0.")
        attention = AttentionMetrics(codes, in: &registry)
        money = registry.gauges(
            "money", "Money of all events in memory, in the currencies' minor units.",
            by: MoneyKind.self)
        unbalancedEvents = registry.gauge(
            "unbalanced_events",
            "Events whose money doesn't match their orders and due refunds. Must stay 0.")
        feedChanges = registry.gauge("feed_changes", "Changes kept in the feed.")
        webhooksUnmatched = registry.counter(
            "webhooks_unmatched_total", "Authentic webhooks that match no known payment attempt.")
        raft = RaftMetrics(in: &registry)
        clockOffset = registry.milliseconds(
            "clock_offset_seconds", "How far a quorum's clocks are ahead of this node's.")
        logClockLead = registry.milliseconds(
            "log_clock_ahead_seconds", "How far the log's clock is ahead of a quorum's clocks.")
        queueDepth = registry.gauges(
            "queue_depth", "Work waiting for the node, its disk, or the payment provider.",
            by: QueueName.self)
        storage = StorageMetrics(shards: shards, in: &registry)
        peers = PeerMetrics(in: &registry)
        process = ProcessMetrics(in: &registry)
        self.registry = registry
    }

    /// The body of `GET /metrics`.
    package func prometheusText(showingMoney: Bool = true) -> [UInt8] {
        registry.prometheusText(without: showingMoney ? nil : "holdfast_money")
    }
}

/// How a request for a hold was answered. `seatsUnavailable` is the usual answer when an event
/// sells out, so it isn't a failure, and alerts on failures exclude it.
package enum HoldOutcome: Int, MetricLabel {
    case accepted, replayed, seatsUnavailable, refused, redirected, unavailable, unknown

    package static var name: String { "outcome" }
}

/// How a request for a place in a waiting room was answered.
package enum JoinOutcome: Int, MetricLabel {
    case accepted, replayed, refused, redirected, unavailable, unknown

    package static var name: String { "outcome" }
}

/// Whether a buyer in a waiting room still waits, or has been admitted to choose seats.
package enum WaitingRoomStage: Int, MetricLabel {
    case waiting, admitted

    package static var name: String { "stage" }
}

/// How a request to commit a hold was answered. `pending` is a 202: the payment is still in flight.
package enum PurchaseOutcome: Int, MetricLabel {
    case confirmed, replayed, pending, declined, gone, refused, redirected, unavailable, unknown
    /// A guest will pay at the box office.
    case reserved
    /// A seller has begun to take the money.
    case paying

    package static var name: String { "outcome" }
}

/// The classes of calls that each share a rate limit.
package enum LimitedCalls: Int, MetricLabel {
    case holds, commits, reads, queue, backOffice, joins, wishes, payments, door, unpaidSeats
    case orders, resends

    package static var name: String { "calls" }
}

/// Whether a seat map came from the cache, or was rendered from the node's state.
package enum SeatMapSource: Int, MetricLabel {
    case cache, state

    package static var name: String { "source" }
}

/// How a payment ended at the provider.
package enum PaymentOutcome: Int, MetricLabel {
    case succeeded, declined, cancelled

    package static var name: String { "outcome" }
}

/// Whether the payment program answered a call. The periodic call for the payment form counts only
/// if it is unanswered.
package enum PaymentCallOutcome: Int, MetricLabel {
    case answered, unanswered

    package static var name: String { "outcome" }
}

/// `sold` is `captured` minus `refunded` and `refundDue`.
package enum MoneyKind: Int, MetricLabel {
    case captured, refunded, refundDue, sold

    package static var name: String { "kind" }
}

/// Whether an event's seats are in memory.
package enum EventStageName: Int, MetricLabel {
    case live, archived

    package static var name: String { "stage" }
}

/// The bounded queues of a node.
package enum QueueName: Int, MetricLabel {
    /// Clients' requests without an answer.
    case nodeMailbox
    /// Writes and reads that the log's thread has not begun.
    case logWriter
    /// Rows that are not in SQLite yet.
    case writeBehind
    /// Calls that the payment provider has not answered.
    case payments

    package static var name: String { "queue" }
}

/// A node's Raft state.
package struct RaftMetrics: Sendable {
    package let term: Gauge
    package let commitIndex: Gauge
    package let appliedIndex: Gauge
    package let leaderChanges: Counter
    /// 1 on the leader, 0 elsewhere.
    package let isLeader: Gauge

    init(in registry: inout MetricsRegistry) {
        term = registry.gauge("raft_term", "The current Raft term.")
        commitIndex = registry.gauge(
            "raft_commit_index", "The last entry known to be committed.")
        appliedIndex = registry.gauge("raft_applied_index", "The last entry applied.")
        leaderChanges = registry.counter(
            "raft_leader_changes_total", "Leader changes that this node has seen.")
        isLeader = registry.gauge("raft_is_leader", "1 on the leader, 0 elsewhere.")
    }
}

/// How full a node's memory is.
package struct MemoryMetrics: Sendable {
    package let neededBytes: Gauge
    package let bytesMax: Gauge
    package let isFull: Gauge
    package let endedHoldsBytes: Gauge
    package let orders: Gauge

    init(in registry: inout MetricsRegistry) {
        neededBytes = registry.gauge(
            "memory_needed_bytes", "Memory in use, or kept for open holds' orders and for a start.")
        bytesMax = registry.gauge(
            "memory_max_bytes", "The memory limit that this node is nearest to.")
        isFull = registry.gauge(
            "memory_full", "1 while new holds are refused because a member is low on memory.")
        endedHoldsBytes = registry.gauge(
            "ended_holds_bytes", "Memory used by remembered holds that ended without an order.")
        orders = registry.gauge("orders_in_memory", "Orders that this node has in memory.")
    }
}

/// Metrics of the things that may need an operator's attention.
package struct AttentionMetrics: Sendable {
    /// One gauge for each code of `GET /health`, in the order of the codes.
    package let incidents: [Gauge]
    package let refundsDue: Gauge
    package let refundsDueByHand: Gauge
    package let payoutsOverdue: Gauge
    package let paymentsOverdue: Gauge

    init(_ codes: [String], in registry: inout MetricsRegistry) {
        incidents = registry.gauges(
            "problems", "Problems that GET /health lists, by code.",
            labels: codes.map { [MetricLabelPair("code", $0)] })
        refundsDue = registry.gauge("refunds_due", "Refunds not confirmed yet.")
        refundsDueByHand = registry.gauge(
            "refunds_due_by_hand", "Due refunds that a person pays out, such as cash.")
        payoutsOverdue = registry.gauge(
            "payouts_overdue", "Refunds that a seller has owed for over a day, except in cash.")
        paymentsOverdue = registry.gauge(
            "payments_overdue", "Payments that have been open for too long.")
    }
}

/// Metrics of a node's connections with its peers.
package struct PeerMetrics: Sendable {
    /// Peers that frames can be sent to now.
    package let connected: Gauge
    package let framesSent: Counter
    package let framesReceived: Counter
    package let framesDropped: Labeled<FrameDrop, Counter>
    package let framesMalformed: Counter
    package let bytesSent: Counter
    package let bytesReceived: Counter
    package let connectionsLost: Counter
    package let dialsFailed: Counter
    package let peersRejected: Counter

    init(in registry: inout MetricsRegistry) {
        connected = registry.gauge(
            "peers_connected", "Peers with an open connection from this node.")
        framesSent = registry.counter(
            "peer_frames_sent_total", "Frames accepted for sending to peers.")
        framesReceived = registry.counter(
            "peer_frames_received_total", "Complete frames received from peers.")
        framesDropped = registry.counters(
            "peer_frames_dropped_total", "Frames that were not sent.", by: FrameDrop.self)
        framesMalformed = registry.counter(
            "peer_frames_malformed_total",
            "Frames from peers that could not be read. Must stay 0.")
        bytesSent = registry.counter("peer_sent_bytes_total", "Bytes of frames sent to peers.")
        bytesReceived = registry.counter(
            "peer_received_bytes_total", "Bytes of frames received from peers.")
        connectionsLost = registry.counter(
            "peer_connections_lost_total",
            "Authenticated connections that ended, in either direction.")
        dialsFailed = registry.counter(
            "peer_dials_failed_total", "Failed attempts to connect to peers.")
        peersRejected = registry.counter(
            "peer_connections_refused_total",
            "Accepted connections that failed to authenticate as a peer.")
    }
}

/// Why a frame for a peer was not sent.
package enum FrameDrop: Int, MetricLabel {
    case notConnected, queueFull, tooLong

    package static var name: String { "reason" }
}

/// The process's resource use, under the names of Prometheus's client libraries.
package struct ProcessMetrics: Sendable {
    package let residentBytes: Gauge
    package let virtualBytes: Gauge
    package let openDescriptors: Gauge
    package let descriptorsMax: Gauge
    /// In milliseconds since 1970.
    package let startedAt: Gauge
    /// In nanoseconds.
    package let processorTime: Counter

    init(in registry: inout MetricsRegistry) {
        residentBytes = registry.gauge(
            "resident_memory_bytes", "Resident memory size in bytes.", in: .process)
        virtualBytes = registry.gauge(
            "virtual_memory_bytes", "Virtual memory size in bytes.", in: .process)
        openDescriptors = registry.gauge("open_fds", "Open file descriptors.", in: .process)
        descriptorsMax = registry.gauge(
            "max_fds", "Maximum number of open file descriptors.", in: .process)
        startedAt = registry.milliseconds(
            "start_time_seconds", "Start time of the process since unix epoch in seconds.",
            in: .process)
        processorTime = registry.nanoseconds(
            "cpu_seconds_total", "Total user and system CPU time spent in seconds.", in: .process)
    }
}
