// The host of `NodeCore` in a real process. It turns what happens on sockets and other threads into
// the core's inputs, and carries out the core's effects. It makes no decision about seats or
// consensus, because the simulator doesn't run this code.
//
// Each iteration of its loop (`Node.iterate`) does the following:
//
// 1. Wait for sockets and timers, for one tick at most. Their handlers feed the core.
// 2. Take the other threads' reports, and then their clients' requests.
// 3. Let the core act on everything that has gathered.
// 4. Carry out the effects, and flush the connections.
//
// This thread also sends the heartbeats, so a long pause would cause an election. It therefore
// leaves the log and the shards' files to other threads. And because clients can ask for any amount
// of work, it reads requests and writes answers in time slices of 20 ms.

import API
import Inventory
import NodeCore
import Primitives
import Raft
import SeatStore
import SystemIO
import Telemetry
import Wire

/// A running node: the core, the loop that it shares with its peers and clients, and the threads of
/// its log and its files. One thread creates and runs it.
final class Node {
    enum Ending: Equatable {
        case stopped
        /// The node can no longer be trusted, or can't continue.
        case failed
        /// Its files differ from what it acknowledged, or from the other nodes'.
        case distrusted
        /// Memory and files disagree about a seat. That must stay visible in the node's metrics.
        case oversold
        /// The node restarts from a downloaded snapshot.
        case restart
        /// The node restarts from a snapshot only to replace damaged files.
        case replaceShards
        /// The cluster that this node bootstrapped, or was about to, already exists without it.
        case disowned
        /// The cluster lacks this node's entries from this index on, and they may be sales.
        case onlyCopy(from: LogIndex)
    }

    enum Phase {
        /// The node would be a new cluster's only member, and stays passive until it is clear that
        /// no cluster exists. Next: `running` or `ended`.
        case listening(until: MonotonicTime)
        case running
        /// Told to stop. Hands over leadership, but serves clients as before until load balancers
        /// have noticed. Next: `draining` or `ended`.
        case leaving
        /// Told to stop, or unfit to continue. Hands over leadership, and finishes requests in
        /// progress until the deadline. Next: `quarantined` or `ended`.
        case draining(until: MonotonicTime, Ending)
        /// No longer a member. Serves its metrics, and answers all else with 503. Next: `ended`.
        case quarantined(until: MonotonicTime)
        case ended(Ending)
    }

    let cluster: ClusterID
    let loop: EventLoop
    // Exclusivity isn't checked, because these values can't call back into this class.
    @exclusivity(unchecked) var core: NodeCore
    @exclusivity(unchecked) private var effects = Effects()
    let logger: Logger
    let metrics: NodeMetrics
    var phase = Phase.running
    /// Throttles log lines about refused connections.
    var refusalLogThrottle = LogThrottle(intervalMax: .seconds(3_600))
    /// When each peer's gossip last arrived.
    var gossipArrivals: [NodeID: MonotonicTime] = [:]

    let inbox: Mailbox<NodeMessage>
    private let requests: Mailbox<NodeRequest>
    let logInbox: Mailbox<LogTask>
    private let storageInbox: Mailbox<StorageTask>
    let snapshotInbox: Mailbox<SnapshotTask>
    let coldOrderInbox: Mailbox<ColdOrderTask>
    /// The most orders that were in memory since freed memory was last returned to the system.
    var ordersAtLastTrim = 0
    var coldOrderLogThrottle = LogThrottle(intervalMax: .seconds(3_600))
    /// Downloaders of a snapshot need the log from this index on.
    var oldestSnapshotIndex: LogIndex?
    /// Everything up to here is durable in every shard's file.
    var checkpointedIndex = LogIndex.zero
    /// Whether a snapshot is being created. Meanwhile no other begins. If it is too old for a
    /// waiting backup, the snapshot thread asks again.
    var isMakingSnapshot = false
    var backups = ActiveBackups()
    var logReadRequests: [(query: LogQuery, backup: BackupRequest)] = []
    var backupLag = BackupLag()
    let health: SharedHealth
    var checks = HealthChecks()
    private var messages: [NodeMessage] = []
    private var arrivals: [NodeRequest] = []
    /// Answers that have yet to be delivered.
    private var replies: [Reply] = []
    /// Whether the core has had input since its last iteration. Sending an answer can cause that,
    /// by letting a connection's next request through.
    private var hasNewInput = false
    /// The changed rows that the storage thread has yet to write.
    private var backlogRows = 0
    /// The census in progress, and the result of the last one.
    var census = Census()
    var totals = InventoryTotals()
    @exclusivity(unchecked) var day: DayRecorder
    /// The digest of the issued API keys, as last sent to the request handlers.
    var sharedKeysDigest: UInt64 = 0
    var sharedKeyStanding = KeyStanding.current
    /// The view that the request handlers have, and when it was last brought up to date.
    var sharedView = ClusterView()
    var viewSharedAt = MonotonicTime.zero
    /// The files that can't be written for now, because the disk is full.
    var filesWithoutSpace: Set<StoredFile> = []
    /// Requests that wait until all rows are in the files.
    var flushes: [RequestID] = []

    private(set) var mesh: PeerMesh?
    let addresses: MemberAddresses
    /// The members that this node connects to.
    var membership = ClusterMembership.unknown
    /// Counts the changes of `membership`, so that a late lookup of addresses can be ignored.
    var membershipNumber = 0
    /// The handler on this thread. If there are HTTP loops, it gets only a few forwarded requests.
    private(set) var handler: RequestHandler?
    /// All request handlers by number: first `handler`, then those of the HTTP threads.
    private(set) var handlers: [any HandlerInterface] = []
    @exclusivity(unchecked) var forwards = ForwardRouter([])
    /// The number of draining handlers that still owe answers.
    var handlersToDrain = 0
    /// The payment program. If nil, no payment or refund is ever sent to a provider.
    let provider: ProviderLink?
    /// Nil unless this is the node of `holdfast dev`.
    var devClock: DevClock?

    init(
        of cluster: ClusterID, loop: EventLoop, core: NodeCore, logger: Logger,
        metrics: NodeMetrics,
        mailboxes: NodeMailboxes, addresses: MemberAddresses, provider: ProviderLink?
    ) {
        self.cluster = cluster
        self.loop = loop
        self.core = core
        self.logger = logger
        self.metrics = metrics
        day = DayRecorder(metrics, holdRoute: Endpoint.hold.rawValue)
        inbox = mailboxes.node
        requests = mailboxes.requests
        logInbox = mailboxes.log
        storageInbox = mailboxes.storage
        snapshotInbox = mailboxes.snapshots
        coldOrderInbox = mailboxes.coldOrders
        health = mailboxes.health
        self.addresses = addresses
        self.provider = provider
    }

    /// Attaches the parts that can only be created after the node: its mesh and request handlers.
    func attach(_ mesh: PeerMesh, _ handler: RequestHandler, loops: [HandlerLink]) {
        self.mesh = mesh
        self.handler = handler
        handlers = [handler] + loops
        forwards = ForwardRouter(loops)
        // Send the API keys first. After `holdfast restore --repair`, only one key may sell, and a
        // handler learns that from the keys. `HTTPLoop` takes them before it reads any request.
        shareKeys(&core)
        for loop in loops { loop.flush() }
        connect(core.raft.membership)
        resolveProviderAddress()
        takeFirstCensus()
        pollPaymentForm()
        checkHealth()
        learnBootstrapNode()
        listenBeforeBootstrap()
    }

    /// Runs the loop until the node ends.
    func run() -> Ending {
        while true {
            if case .ended(let ending) = phase {
                abandonClients()
                return ending
            }
            iterate()
        }
    }

    func iterate() {
        let hasWork =
            (isMember && (hasNewInput || Self.hasWorkLeft(&core)))
            || !arrivals.isEmpty || requests.count > 0 || !replies.isEmpty
        loop.iterate(waitingAtMost: hasWork ? .zero : NodeCoreConfiguration.tick)
        inbox.drain(into: &messages)
        for message in messages { take(message) }
        // Take the requests after the messages. An HTTP thread posts its last requests before it
        // reports `handlerDrained`, so in this order the node can't end without having seen them.
        if arrivals.isEmpty { requests.drain(into: &arrivals) }
        drain(&arrivals) { $0.take($1) }
        handle(.iteration)
        devClock?.drive(self)
        performEffects()
        for handler in handlers { handler.flush() }
        mesh?.flush()
        metrics.steps.observe(nanoseconds: loop.nanosecondsInIteration)
        switch phase {
        case .listening(let until) where loop.now >= until: phase = .running
        case .draining(let until, let ending): endIfDrained(until: until, ending)
        case .quarantined(let until) where loop.now >= until: end(.oversold)
        case .listening, .running, .leaving, .quarantined, .ended: break
        }
    }

    func handle(_ input: Input) {
        guard isMember else { return }
        if case .iteration = input { hasNewInput = false } else { hasNewInput = true }
        core.handle(input, at: loop.instant, effects: &effects)
    }

    /// For `DevClock`: proposes the commands that are due by `time`. Returns true once none is
    /// left.
    func catchUp(to time: WallTime) -> Bool {
        defer { handle(.iteration) }
        return core.catchUp(to: time, &effects)
    }

    // MARK: inputs

    func take(_ message: NodeMessage) {
        switch message {
        case .durable(let report):
            handle(.durable(report))
        case .fetched(let fetch, let entries):
            handle(.fetched(fetch, entries: entries))
        case .backupMatched(let saved):
            recordBackup(upTo: saved)
        case .logCompacted(let base):
            handle(.logCompacted(base))
        case .stored(let rows):
            backlogRows -= rows
            metrics.queueDepth[.writeBehind].set(Int64(backlogRows))
            handle(.writeBehindBacklog(rows: backlogRows))
        case .coldOrdersWritten(let shard):
            handle(.coldOrdersWritten(shard))
        case .coldOrdersRead(let answers, let failed):
            handle(.coldOrdersLoaded(answers, failed: failed))
        case .coldOrdersUnreadable(let error):
            coldOrdersDidFail(error)
        case .freeSpace(let bytes):
            recordFreeSpace(bytes)
        case .diskFull(let file, let reason, let isOutOfSpace):
            diskDidRejectWrites(for: file, reason, isOutOfSpace: isOutOfSpace)
        case .diskHasSpace(let file):
            diskDidAcceptWrites(for: file)
        case .flushed(let request):
            flushes.removeAll { $0 == request }
            handle(.flushed(request))
        case .checkpointed(let index):
            checkpointedIndex = index
            offerCompaction()
        case .snapshot(let report):
            take(report)
        case .logFailed(let error):
            logger.error("log failed", ["reason": "\(error)"])
            end(.failed)
        case .logUnreadable(let error):
            logger.error(
                "a part of the log can't be read; members that need it get a snapshot",
                ["reason": "\(error)"])
        case .filesLost(let loss):
            checks.fileLoss = loss
            if let loss { logger.error(loss.summary, ["advice": "\(loss.advice)"]) }
        case .storeFailed(let error):
            refuseFlushes(.ending)
            storeFailed(error)
        case .foundingRequested:
            foundCluster()
        case .resolved(let endpoints, let number):
            take(endpoints, of: number)
        case .providerFound(let address):
            callProvider(at: address)
        case .providerAnswered(let call, let result):
            receive(result, of: call)
        case .paymentForm(let form, let incident):
            receive(form, incident: incident)
        case .answer(let response, let peer):
            answer(response, to: peer)
        case .handlerDrained:
            handlerDrained()
        }
    }

    private func take(_ request: NodeRequest) {
        switch request {
        case .submit(let request): submit(request)
        case .forward(let request, let leader): forward(request, to: leader)
        case .backUp(let backup): backUp(backup)
        }
    }

    /// Ends the node after an error of the shards' files. If their rows contradict the state in
    /// memory, a seat may have been sold twice, so that counts as an oversell.
    private func storeFailed(_ error: StoreError) {
        switch error {
        case .disagreement(let disagreement):
            metrics.oversells.add()
            logger.error(
                "oversell",
                [
                    "reason": "\(disagreement)",
                    "event_id": disagreement.event.map { .string($0.text) },
                    "seat_no": disagreement.fact.seat.map { .integer(Int64($0.rawValue)) },
                    "oversell_total": .integer(Int64(metrics.oversells.value)),
                ])
            leave(.oversold, within: Self.handOverTimeout)
        case .sqlite, .wrongFile, .damaged, .interrupted:
            logger.error("seat store failed", ["reason": "\(error)"])
            leave(.failed, within: Self.handOverTimeout)
        }
    }

    // MARK: effects

    private func performEffects() {
        reportRowBacklog()
        sendMessages()
        // Change the connections only after sending, because the messages were addressed to the
        // previous members.
        if let membership = effects.membership { connect(membership) }
        learnBootstrapNode()
        for write in effects.writes { post(.write(write)) }
        for fetch in effects.fetches { post(.fetch(fetch)) }
        if effects.hasErased {
            post(LogTask.erased(core.appliedIndex))
            post(StorageTask.erased(core.appliedIndex))
        }
        if let compaction = effects.logCompaction { post(.compact(compaction)) }
        while let (query, backup) = logReadRequests.popLast() { readLog(query, for: backup) }
        handOverRows()
        if !effects.coldOrderQueries.isEmpty {
            _ = coldOrderInbox.offer(.read(effects.coldOrderQueries))
        }
        if let position = effects.snapshot, !isMakingSnapshot {
            isMakingSnapshot = true
            post(.copy(position))
        }
        // This node needs a snapshot, and the core has chosen the member to download it from.
        if let leader = effects.snapshotSource, isRunning {
            _ = snapshotInbox.offer(.download(core.lastTrustedIndex, from: leader))
        }
        if !effects.providerCalls.isEmpty { callProvider(effects.providerCalls) }
        log(effects.events)
        if let halt = effects.halt { self.halt(halt) }
        // Swapping the arrays saves a copy. Replies are left over only if a time slice ran out.
        if replies.isEmpty {
            swap(&replies, &effects.replies)
        } else {
            replies += effects.replies
        }
        effects.removeAll()
        shareKeys(&core)
        shareView(&core)
        drain(&replies) { $0.handler(of: $1.id)?.receiveReply($1) }
        updateGauges(&core)
    }

    /// Processes items until the time slice ends, and leaves the rest for the next iteration.
    private func drain<Item>(_ items: inout [Item], _ body: (Node, Item) -> Void) {
        guard !items.isEmpty else { return }
        let end = isRunning ? loop.timeSliceEnd : MonotonicTime(nanoseconds: .max)
        var count = 0
        repeat {
            body(self, items[count])
            count += 1
        } while count < items.count && !loop.isOver(end)
        if count == items.count {
            items.removeAll(keepingCapacity: true)
        } else {
            items.removeFirst(count)
        }
    }

    private func sendMessages() {
        for outbound in effects.messages {
            // Drop a message that was meant for another incarnation of the peer, as when the peer
            // was wiped and has reconnected. The message may assume entries that the peer no longer
            // has.
            if let instance = mesh?.instance(of: outbound.to),
                !membership.allows(outbound.message, to: instance)
            {
                continue
            }
            mesh?.send(.raft(outbound.message), to: outbound.to)
        }
        if let gossip = effects.gossip { mesh?.sendToAll(.gossip(gossip)) }
    }

    /// A frame that doesn't fit is dropped. The sender repeats it if necessary.
    func send(_ frame: PeerFrame, to peer: NodeID) { mesh?.send(frame, to: peer) }

    private func post(_ task: LogTask) {
        let taken = logInbox.offer(task)
        invariant(taken || isEnded, "INV-72: the log's mailbox is full: \(logInbox.capacity)")
    }

    func post(_ task: StorageTask) {
        let taken = storageInbox.offer(task)
        invariant(
            taken || !isRunning, "INV-74: the storage mailbox is full: \(storageInbox.capacity)")
    }

    /// Whether it serves clients and peers.
    var isRunning: Bool {
        switch phase {
        case .running, .leaving: true
        case .listening, .draining, .quarantined, .ended: false
        }
    }

    /// Whether the core has halted. The reason is reported at the end of this iteration.
    var hasHalted: Bool { effects.halt != nil }

    /// Whether the node still takes part in the cluster.
    var isMember: Bool {
        switch phase {
        case .running, .leaving, .draining: true
        case .listening, .quarantined, .ended: false
        }
    }

    private var isEnded: Bool {
        if case .ended = phase { return true }
        return false
    }

    /// Tells the core how many changed rows wait for the storage thread. Runs before effects are
    /// carried out, so that the core's reaction is among them.
    private func reportRowBacklog() {
        guard !effects.deltas.isEmpty else { return }
        backlogRows += effects.deltas.reduce(0) { $0 + $1.changes.count }
        metrics.queueDepth[.writeBehind].set(Int64(backlogRows))
        core.handle(.writeBehindBacklog(rows: backlogRows), at: loop.instant, effects: &effects)
    }

    private func handOverRows() {
        for delta in effects.deltas {
            metrics.purgedRows.add(UInt64(delta.changes.purgedCount))
            post(.write(delta))
        }
        for mark in effects.flushMarks { post(.flush(mark)) }
    }

    // Swift copies a class's whole property before reading from it, unless it is passed `inout`.

    private static func hasWorkLeft(_ core: inout NodeCore) -> Bool { core.hasWorkLeft }
}
