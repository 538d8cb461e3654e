import API
import Inventory
import NodeCore
import Primitives
import Raft
import Storage
import SystemIO
import Telemetry
import Wire

/// A running node: the core, the loop that it shares with its peers and clients, and
/// the threads of its log and its files. Made and run by one thread.
final class Node {
    enum Ending: Equatable {
        case stopped
        /// The node can no longer be trusted, or can't go on.
        case failed
        /// What its files say is not what it acknowledged, or not what the others have.
        case distrusted
        /// A failure that its metrics must be able to tell of.
        case oversold
        /// To begin again on a snapshot that has arrived.
        case restart
        /// The cluster that this node has bootstrapped, or was to, exists without it.
        case disowned
    }

    enum Phase {
        /// Would be the first and only member of a new cluster, and takes no part in anything until
        /// it is clear that there is none. → running, ended
        case listening(until: MonotonicTime)
        case running
        /// Told to stop: another one is to lead, but clients are served as before, until load
        /// balancers have noticed. → draining, ended
        case leaving
        /// Told to stop, or found unfit to go on: leadership is handed over and what is under way
        /// is finished until then. → ended
        case draining(until: MonotonicTime, Ending)
        /// No member any more: all that it answers is its metrics, and 503. → ended
        case quarantined(until: MonotonicTime)
        case ended(Ending)
    }

    let loop: EventLoop
    // Unchecked: values that can't call this class back.
    @exclusivity(unchecked) var core: NodeCore
    @exclusivity(unchecked) private var effects = Effects()
    let logger: Logger
    let metrics: NodeMetrics
    var phase = Phase.running
    /// Of connections that were refused.
    var refusalLines = LogThrottle(intervalMax: .seconds(3_600))

    let inbox: Mailbox<NodeMessage>
    private let requests: Mailbox<NodeRequest>
    let logInbox: Mailbox<LogTask>
    private let storageInbox: Mailbox<StorageTask>
    let snapshotInbox: Mailbox<SnapshotTask>
    /// From here on somebody who takes a snapshot needs the log.
    var oldestSnapshot: LogIndex?
    /// Whether a snapshot is being made. Whoever asks for one meanwhile is served by that, or says
    /// afterwards that he needs a newer one.
    var isMakingSnapshot = false
    var backups = GivenBackups()
    private var messages: [NodeMessage] = []
    private var arrivals: [NodeRequest] = []
    /// Answers that clients are still to be given.
    private var replies: [Reply] = []
    /// Whether the core was told something since its last turn: a request handler that sends
    /// answers may find the next requests behind them.
    private var hasNews = false
    private var backlogRows = 0
    private(set) var callsUnderWay = 0
    /// When the gauges of money were last set.
    var moneyCountedAt = MonotonicTime.zero
    @exclusivity(unchecked) var day: DayRecorder
    /// Identifies the keys that the request handlers have.
    var sharedKeysDigest: UInt64 = 0
    /// What can't be written for the time being, as the disk is full.
    var filesWithoutRoom: Set<StoredFile> = []
    /// Those who wait for all rows to be in the files.
    var flushes: [RequestID] = []

    private(set) var mesh: PeerMesh?
    let addresses: MemberAddresses
    /// Whom this node dials, and how many memberships there were before this one.
    var membership = ClusterMembership.unknown
    var membershipNumber = 0
    /// On this thread: it serves peers, and clients when there are no loops for them.
    private(set) var handler: RequestHandler?
    /// By number: first `handler`, then those of the loops.
    private(set) var handlers: [any HandlerInterface] = []
    /// How many were told to drain and still owe answers.
    private var handlersToDrain = 0
    /// Nil: payments stay as they are.
    let provider: ProviderLink?

    /// How long a stop waits for requests under way.
    private static let drainTimeout = Milliseconds.seconds(3)
    /// How long a node whose rows or state can't be trusted waits for another to lead.
    private static let handOverTimeout = Milliseconds.seconds(1)
    /// How long a node that has counted an oversell can still be scraped: the usual interval.
    private static let quarantine = Milliseconds.seconds(15)

    init(
        loop: EventLoop, core: NodeCore, logger: Logger, metrics: NodeMetrics,
        mailboxes: NodeMailboxes, addresses: MemberAddresses, provider: ProviderLink?
    ) {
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
        self.addresses = addresses
        self.provider = provider
    }

    /// Gives the node what needs it to be there: its peers, and those who serve its clients.
    func attach(_ mesh: PeerMesh, _ handler: RequestHandler, loops: [HandlerLink]) {
        self.mesh = mesh
        self.handler = handler
        handlers = [handler] + loops
        dial(core.raft.membership)
        findProvider()
        learnPaymentForm()
        learnBootstrapNode()
        listenBeforeBootstrap()
    }

    /// Turns until the node ends.
    func run() -> Ending {
        while true {
            if case .ended(let ending) = phase {
                abandonClients()
                return ending
            }
            turn()
        }
    }

    func turn() {
        let mustGoOn =
            isMember && (hasNews || Self.hasWorkLeft(&core))
            || !arrivals.isEmpty || requests.count > 0 || !replies.isEmpty
        loop.turn(waitingAtMost: mustGoOn ? .zero : NodeCoreConfiguration.tick)
        inbox.drain(into: &messages)
        for message in messages { take(message) }
        // After the messages: what a loop gave before it said that it has drained is here by then.
        if arrivals.isEmpty { requests.drain(into: &arrivals) }
        work(off: &arrivals) { $0.take($1) }
        handle(.turn)
        carryOut()
        for handler in handlers { handler.flush() }
        mesh?.flush()
        metrics.steps.observe(nanoseconds: loop.nanosecondsInTurn)
        switch phase {
        case .listening(let until) where loop.now >= until: phase = .running
        case .draining(let until, let ending): drain(until: until, ending)
        case .quarantined(let until) where loop.now >= until: end(.oversold)
        case .listening, .running, .leaving, .quarantined, .ended: break
        }
    }

    func handle(_ input: Input) {
        guard isMember else { return }
        if case .turn = input { hasNews = false } else { hasNews = true }
        core.handle(input, at: loop.instant, effects: &effects)
    }

    // MARK: ending

    /// Hands leadership on, finishes what is under way, then ends. Called again it waits no longer.
    /// - Parameter delay: for how long clients are still served.
    func stop(after delay: Milliseconds) {
        switch phase {
        case .running where delay > .zero:
            logger.info("stopping", ["delay_ms": .integer(delay.rawValue)])
            phase = .leaving
            for handler in handlers { handler.announceEnd(in: delay) }
            administer(.transferLeadership(to: nil))
            loop.schedule(after: delay) { [weak self] in
                if let self, case .leaving = phase { stop(after: .zero) }
            }
        case .running, .leaving:
            if case .running = phase { logger.info("stopping") }
            handlersToDrain = handlers.count
            for handler in handlers { handler.drain() }
            leave(.stopped, within: Self.drainTimeout)
        case .listening: end(.stopped)
        case .quarantined: end(.oversold)
        case .draining, .ended: break
        }
    }

    private func leave(_ ending: Ending, within span: Milliseconds) {
        if case .listening = phase { return end(ending) }
        guard isRunning else { return }
        administer(.transferLeadership(to: nil))
        phase = .draining(until: loop.now + span, ending)
    }

    /// The core's requests by the node itself: no request handler has this number.
    private static let ownRequest = RequestID(.max)

    /// Asks the core for something whose answer nobody needs.
    func administer(_ operation: AdministrativeOperation) {
        handle(.request(ClientRequest(id: Self.ownRequest, operation: .administer(operation))))
    }

    private func drain(until: MonotonicTime, _ ending: Ending) {
        let isAlone = core.raft.voterSets.members.count == 1
        let isDone =
            handlersToDrain == 0 && core.requestsUnderWay == 0 && (isAlone || !core.isLeading)
        guard isDone || loop.now >= until else { return }
        switch ending {
        case .stopped, .failed, .distrusted, .restart, .disowned: end(ending)
        case .oversold:
            phase = .quarantined(until: loop.now + Self.quarantine)
            mesh?.close()
            abandonClients()
        }
    }

    func end(_ ending: Ending) {
        if case .ended = phase { return }
        phase = .ended(ending)
        mesh?.close()
    }

    // MARK: inputs

    private func take(_ message: NodeMessage) {
        switch message {
        case .durable(let report):
            handle(.durable(report))
        case .fetched(let fetch, let entries):
            handle(.fetched(fetch, entries: entries))
        case .logCut(let base):
            handle(.logCut(base))
        case .stored(let rows):
            backlogRows -= rows
            metrics.queueDepth[.writeBehind].set(Int64(backlogRows))
            handle(.writeBehindBacklog(rows: backlogRows))
        case .freeSpace(let bytes):
            noteFreeSpace(bytes)
        case .diskFull(let file, let reason, let isOutOfRoom):
            noteFullDisk(for: file, reason, isOutOfRoom: isOutOfRoom)
        case .diskHasRoom(let file):
            noteRoom(for: file)
        case .flushed(let request):
            flushes.removeAll { $0 == request }
            handle(.flushed(request))
        case .checkpointed(let index):
            handle(.checkpointed(index, snapshot: oldestSnapshot))
        case .snapshot(let report):
            take(report)
        case .logFailed(let error):
            logger.error("log failed", ["reason": "\(error)"])
            end(.failed)
        case .logUnreadable(let error):
            logger.error(
                "a part of the log can't be read; members that need it get a snapshot",
                ["reason": "\(error)"])
        case .storeFailed(let error):
            refuseFlushes(.ending)
            storeFailed(error)
        case .toldToFound:
            foundCluster()
        case .resolved(let endpoints, let number):
            take(endpoints, of: number)
        case .providerFound(let address):
            callProvider(at: address)
        case .handlerDrained:
            handlerDrained()
        }
    }

    private func take(_ request: NodeRequest) {
        switch request {
        case .submit(let request): submit(request)
        case .forward(let request, let leader): forward(request, to: leader)
        case .backUp(let order): backUp(order)
        }
    }

    /// A disagreement between rows and memory is an oversell until somebody has shown otherwise.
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

    private func carryOut() {
        countRows()
        sendMessages()
        // Afterwards: the messages were written for the members before.
        if let membership = effects.membership { dial(membership) }
        learnBootstrapNode()
        for write in effects.writes { post(.write(write)) }
        for fetch in effects.fetches { post(.fetch(fetch)) }
        if let cut = effects.logCut { post(.cut(cut)) }
        handOverRows()
        if let position = effects.snapshot, !isMakingSnapshot {
            isMakingSnapshot = true
            post(.copy(position))
        }
        if let leader = effects.snapshotSource {
            _ = snapshotInbox.offer(.need(core.raft.commitIndex, from: leader))
        }
        if let provider {
            for call in effects.providerCalls {
                callsUnderWay += 1
                provider.client.perform(call) { [unowned self] id, result in
                    callsUnderWay -= 1
                    metrics.paymentCalls[result.isUsable ? .answered : .unanswered].add()
                    handle(.provider(id, result))
                }
            }
        }
        note(effects.events)
        if let halt = effects.halt { self.halt(halt) }
        if replies.isEmpty {
            swap(&replies, &effects.replies)
        } else {
            replies += effects.replies
        }
        effects.removeAll()
        shareKeys(&core)
        work(off: &replies) { $0.handler(of: $1.id)?.receiveReply($1) }
        updateGauges(&core)
    }

    /// Does as much as may be done in one go; the rest comes first in the next turn. Clients may
    /// want thousands of large answers at once, and peers must hear of this node all the same.
    private func work<Item>(off items: inout [Item], _ body: (Node, Item) -> Void) {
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
            if let instance = mesh?.instance(of: outbound.to),
                !membership.allows(outbound.message, to: instance)
            {
                continue
            }
            mesh?.send(.raft(outbound.message), to: outbound.to)
        }
        if let gossip = effects.gossip { mesh?.sendToAll(.gossip(gossip)) }
    }

    /// What finds no room is lost; whoever needs it says it again.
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

    /// Whether the core has ended: the end of this turn says why.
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

    /// Before anything is carried out: whatever the core makes of it is among the effects.
    private func countRows() {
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
        for mark in effects.flushMarks { post(.mark(mark)) }
    }

    // To read from a property of a class Swift copies all of it first, unless it is passed `inout`.

    private static func hasWorkLeft(_ core: inout NodeCore) -> Bool { core.hasWorkLeft }

    private func halt(_ reason: HaltReason) {
        switch reason {
        case .unreadableEntry(let index, let reason):
            logger.error(
                "entry can't be read because a newer version wrote it",
                ["index": .integer(Int64(index.rawValue)), "reason": "\(reason)"])
        case .stateDiverged(let index, let own, let others):
            logger.error(
                "this node's data differs from the majority's",
                [
                    "index": .integer(Int64(index.rawValue)),
                    "own_digest": "\(Hex.encode(own))",
                    "others_digest": "\(Hex.encode(others))",
                ])
            return end(.distrusted)
        case .entryLost(let index):
            logger.error(
                "this node's disk has lost an entry that the node had acknowledged",
                ["index": .integer(Int64(index.rawValue))])
            return end(.distrusted)
        case .snapshotArrived(let position):
            // The next start finds it.
            if case .draining(_, let ending) = phase { return end(ending) }
            if case .leaving = phase { return end(.stopped) }
            logger.info(
                "restarting from a snapshot", ["index": .integer(Int64(position.index.rawValue))])
            return end(.restart)
        }
        end(.failed)
    }
}

extension Node: NodeInterface {
    /// A node that can't trust its rows, or may not be who it thinks, answers no client.
    func submit(_ request: ClientRequest) {
        switch phase {
        case .running, .leaving, .draining(_, .stopped):
            handle(.request(request))
            if case .administer(.flush) = request.operation { awaitFlush(request.id) }
        case .listening: refuse(request.id, .noLeader)
        case .draining, .quarantined, .ended:
            // Others know a leader; of this node nobody else can tell.
            if case .administer = request.operation { return refuse(request.id, .ending) }
            refuse(request.id, .noLeader)
        }
    }

    func forward(_ request: ForwardRequest, to leader: NodeID) {
        if case .queued? = mesh?.send(.forwardRequest(request), to: leader) { return }
        let id = RequestID(request.id)
        handler(of: id)?.notForwarded(id)
    }

    func handlerDrained() { handlersToDrain -= 1 }

    /// Nil for the node's own requests, and for numbers that a peer made up.
    func handler(of request: RequestID) -> (any HandlerInterface)? {
        request.handler < handlers.count ? handlers[request.handler] : nil
    }
}
