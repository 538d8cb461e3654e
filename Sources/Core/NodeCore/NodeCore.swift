// A whole node as one state machine. It joins Raft, which orders commands without understanding
// them, to the inventory, which applies them without knowing about the cluster. In between, it
// keeps the requests that wait for an answer.
//
// The core has no clock, thread, file or socket. Its host passes each input to `handle`, with the
// time, and carries out the effects. The server is one host and the simulator is another, so the
// simulator tests the very decisions that a real node makes.
//
// The host feeds in everything that has arrived, and then sends `.iteration` to complete one
// iteration of its loop. New commands and reads gather until then. So many commands share one
// entry, one write and one message, and many reads share one read index.
//
// To follow a write, read `NodeCore+Requests.swift` and then `NodeCore+Apply.swift`. Reads are in
// `NodeCore+Reads.swift`. This file fixes the order in which all parts get to act.

package import Inventory
package import Primitives
package import Raft
import Wire

/// The whole state of one node. Each part of it is changed in only one place, either by the part's
/// own type or by the file that declares that type. For example, only `NodeCore+Members.swift`
/// changes `MembersState`.
///
/// The struct has 2 KB, and Swift may copy it for calls that don't change it. Three things avoid
/// that. The field `inPlace` makes Swift pass it by address, frequent checks are inlined, and some
/// methods are `mutating` although they change nothing.
package struct NodeCore: Sendable {
    /// The host's settings, which don't change while the node runs.
    package let configuration: NodeCoreConfiguration
    /// How far a time zone is ahead of UTC at some time, if the host knows. Only a leader asks, and
    /// puts the answer into a command, so the nodes needn't agree.
    package var zoneOffsetSeconds: @Sendable (String, WallTime) -> Int64? = { _, _ in nil }
    package internal(set) var raft: Raft
    package internal(set) var inventory: Inventory
    /// The last entry whose commands are in `inventory`.
    package internal(set) var appliedIndex: LogIndex
    /// The entry that is being applied, and the offset of the command in it. The host reads this
    /// after a trap.
    package internal(set) var applying: (index: LogIndex, command: Int)?
    /// Raft's effects, until `emitRaftEffects` passes them on.
    var raftEffects = RaftEffects()
    private let inPlace = InPlace()

    // Waiting requests and work.
    var proposals = ProposalQueue()
    var reads = ReadBatches()
    var calls: RecentCalls
    var payments = PaymentDriver()
    var paymentWaiters = PaymentWaiters()
    var coldOrders = ColdOrderLoader()
    var coldOrderDamage = ColdOrderDamage()
    var idle = IdleWatch()

    // This node's relation to the others.
    var clocks: Clocks
    var health: HealthState
    var members: MembersState
    var seenRole: SeenRole
    var doubt = DoubtState()

    // The log and the files.
    var space: SpaceState
    var memory = MemoryState()
    var writeBehind: WriteBehindSchedule
    private var retention: LogRetention
    var expiry = ExpirySchedule()
    var retirement = RetirementSchedule()
    var features = FeatureSchedules()
    /// How each request that takes several commands continues (`Waiter.step`).
    var continuations: [RequestID: Continuation] = [:]

    /// The time of the current input.
    private(set) var now: Instant
    private(set) var lastTickAt: MonotonicTime
    /// Why this node must end. Once set, the node does nothing more.
    private(set) var halted: HaltReason?
    /// Impairments that only the host can detect.
    private(set) var hostImpairments: [Impairment] = []
    /// The log's last entry when the node started.
    let indexAtStart: LogIndex
    var buggify: Buggify

    /// - Parameters:
    ///   - inventory: every shard at `log.committed`, restored from the files and brought up to
    ///     date by `Inventory.replay`.
    ///   - log: its tail must have every entry above `log.committed`.
    ///   - calls: those of the last minute up to `log.committed` (`CallID.recent`).
    package init(
        _ configuration: NodeCoreConfiguration, inventory: Inventory, log: RestoredLog,
        calls: [CallID] = [], random: PRNG, at now: Instant
    ) {
        let areShardsAtCommit =
            inventory.smallestAppliedIndex == log.committed
            && inventory.largestAppliedIndex == log.committed
        invariant(
            areShardsAtCommit && log.last.index.distance(from: log.committed) <= log.tail.count,
            "INV-30: shards at \(inventory.smallestAppliedIndex)…\(inventory.largestAppliedIndex),"
                + " committed \(log.committed), \(log.tail.count) entries to \(log.last)")
        self.configuration = configuration
        buggify = configuration.buggify
        self.calls = RecentCalls(logged: calls, bytesMax: configuration.recentCallBytesMax)
        self.inventory = inventory
        var log = log
        // Take the members from the state, unless that state is still a restored backup, which ends
        // at `bootstrapIndex`. A backup names the members of the old cluster.
        if log.committed > configuration.bootstrapIndex { log.membership = inventory.membership }
        raft = Raft(configuration.raft, restored: log, random: random)
        appliedIndex = log.committed
        indexAtStart = log.last.index
        self.inventory.history = HistoryID(raft.membership) ?? .none
        clocks = Clocks(
            of: raft.id, among: raft.voterSets, configuration, logTime: inventory.clock, at: now)
        health = HealthState(peers: raft.otherVoters)
        health.digests.record(log.committed, digest: inventory.digest)
        members = MembersState(changes: raft.membershipChanges)
        seenRole = SeenRole(term: raft.term)
        space = SpaceState(freeBytesMin: configuration.freeBytesMin)
        writeBehind = WriteBehindSchedule(inventory, configuration, at: now.monotonic)
        retention = LogRetention(keepingFor: configuration.logRetention)
        self.now = now
        lastTickAt = now.monotonic
        agreeOnFeatureLevel(inLog: inventory.appliedLevel)
        // A node that has not heard any other clock doesn't lead, unless it is the only node of its
        // cluster.
        updateEligibility()
        raft.start(effects: &raftEffects)
    }

    /// The node's single entry point. An input changes one part of the node, usually Raft, and the
    /// consequences of Raft's decisions follow immediately.
    package mutating func handle(_ input: Input, at now: Instant, effects: inout Effects) {
        effects.halt = halted
        guard halted == nil else { return }
        // The process was paused, or its monotonic clock has jumped. The node must not campaign
        // until it has compared clocks with its peers again.
        if self.now.monotonic + Clocks.gapMax < now.monotonic {
            clocks.skipGap(from: self.now.monotonic, to: now.monotonic)
            raft.eligibility = .votesOnly
        }
        self.now = now
        switch input {
        case .message(let message, let peer, let clock):
            clocks.peers.record(clock, from: peer.node, at: now.monotonic)
            if case .heartbeatResponse(let response) = message {
                clocks.peers.received(response, with: clock, from: peer.node, at: now.monotonic)
            }
            if case .heartbeat(let heartbeat) = message { calls.record(heartbeat) }
            deliver(message, from: peer, &effects)
        case .gossip(let gossip, let peer, let clock):
            receiveGossip(gossip, from: peer, clock)
            deliverWithheldMessage(&effects)
        case .connected(let peer, let bootstrapNode):
            raft.recordHandshake(with: peer, bootstrapNode: bootstrapNode)
        case .linkOpened(let peer):
            raft.peerDidConnect(peer, effects: &raftEffects)
            gossipSoon()
        case .disconnected(let peer):
            raft.peerDidDisconnect(peer)
        case .request(let request):
            submit(request, &effects)
        case .durable(let report):
            health.log.synced(report)
            raft.durable(report, effects: &raftEffects)
        case .fetched(let fetch, let entries):
            raft.fetched(fetch, entries: entries, effects: &raftEffects)
        case .provider(let call, let result):
            receiveProviderResult(result, of: call, &effects)
        case .writeBehindBacklog(let rows):
            writeBehind.rowsBeingWritten = rows
        case .coldOrdersWritten(let shard):
            didWriteColdOrders(in: shard)
        case .coldOrdersLoaded(let answers, let failed):
            receiveColdOrders(answers, failed: failed)
        case .coldOrdersDamaged:
            coldOrderDamage.isDamaged = true
        case .freeSpace(let bytes):
            recordFreeSpace(bytes: bytes, &effects)
        case .memory(let use):
            recordMemoryUse(use, &effects)
        case .impaired(let impairments):
            hostImpairments = impairments
        case .flushed(let request):
            answer(request, .outcome(.done), &effects)
        case .checkpointed(let index, let snapshot):
            effects.logCompaction = retention.compaction(
                safeThrough: index, snapshot: snapshot, at: now.monotonic)
        case .logCompacted(let base):
            raft.compact(to: base)
        case .snapshotArrived(let position):
            haltToInstallSnapshot(position, &effects)
        case .iteration:
            beginIteration(&effects)
        }
        followRaft(&effects)
        if case .iteration = input { endIteration(&effects) }
    }

    /// Whether there is work that needs no further input. If so, send another `.iteration` without
    /// waiting.
    package var hasWorkLeft: Bool {
        ((appliedIndex < raft.commitIndex && !mustPauseApplying) || coldOrders.needsIteration)
            && halted == nil
    }

    /// Whether an `.iteration` would now do more than tick. If the host runs iterations often
    /// enough for ticks anyway, it may skip iterations that would do nothing else.
    package mutating func needsIteration(at now: MonotonicTime) -> Bool {
        if hasWorkLeft { return true }
        // These are separate statements, because as operands of `||` they would be closures, each
        // with a copy of the core. With `buggify`, a simulation may make a rare choice at any
        // iteration, so none is skipped.
        if buggify.isOn { return true }
        if !raftEffects.isEmpty { return true }
        if reads.isDue(at: now, every: configuration.freshnessInterval) { return true }
        if isLeading, payments.isDue(at: now) { return true }
        if mayPropose { return true }
        if writeBehind.mayHandOver(durableIndex: raft.durableIndex) { return true }
        return writeBehind.isDue(appliedIndex: appliedIndex, at: now)
    }

    /// Requests that have arrived and are not answered yet.
    package var requestsInFlight: Int { queueDepth + paymentWaiters.count }

    /// The requests that count as load. Purchases that wait for the payment provider don't, because
    /// they take nothing but memory.
    package var queueDepth: Int {
        proposals.count + reads.count + members.requestedChanges.count + coldOrders.count
    }

    /// How far a quorum's clocks were ahead of this node's at the last tick. Nil if too few were
    /// heard.
    package var clockOffset: Milliseconds? {
        switch clocks.agreement {
        case .agreed(let offset), .disagreed(let offset), .undecided(let offset, _): offset
        case .unknown: nil
        }
    }

    /// What to add to this machine's wall clock to get the cluster's time. Zero while they agree.
    package var clockCorrection: Milliseconds { clocks.correction }

    /// How far the log's clock was ahead of a quorum's at the last tick, or zero.
    package var logClockLead: Milliseconds { clocks.logLead }

    /// Whether this node leads its term.
    package var isLeading: Bool {
        if case .leader = raft.role { true } else { false }
    }

    mutating func answer(_ request: RequestID, _ answer: Answer, _ effects: inout Effects) {
        recordAnswer(answer, to: request)
        effects.replies.append(Reply(id: request, answer: answer, freshAsOf: reads.freshAsOf))
    }

    mutating func halt(_ reason: HaltReason, _ effects: inout Effects) {
        halted = reason
        effects.halt = reason
    }

    /// Halts the node, so that it can start again from the snapshot, which replaces its log. Does
    /// nothing if the missing entries have arrived in the meantime. This node may have acknowledged
    /// them, and must not lose them.
    private mutating func haltToInstallSnapshot(_ position: LogPosition, _ effects: inout Effects) {
        guard lastTrustedIndex < position.index, raft.term(at: position.index) != position.term
        else { return }
        halt(.snapshotArrived(position), &effects)
    }
}

// The steps of an iteration, in order.
extension NodeCore {
    /// Ticks come first, because they may end this node's leadership, and then it must not call any
    /// provider. Calls to the payment provider wait in `reads`, because like linearizable reads
    /// they need a quorum to confirm the leadership. Calls for payments come before calls for
    /// refunds.
    private mutating func beginIteration(_ effects: inout Effects) {
        tick(&effects)
        if isLeading, payments.isDue(at: now.monotonic) {
            payments.resume(inventory, at: now.monotonic)
            let calls =
                payments.dueCalls(at: now.monotonic)
                + payments.dueRefundCalls(at: now.monotonic, in: inventory)
            for call in calls { reads.append(.providerCall(call)) }
        }
        if let read = reads.next(at: now.monotonic, every: configuration.freshnessInterval) {
            raft.requestRead(read, effects: &raftEffects)
        }
    }

    /// The most ticks that one iteration passes to Raft. If the process was paused, this must not
    /// look like a hundred ticks without a message from the others.
    private static let ticksPerIterationMax = 3
    /// The most ticks that one iteration counts towards waits that are measured in elapsed time.
    private static let countedTicksMax: Int64 = 200
    private static let timersDroppedPerTickMax = 1_024

    private mutating func tick(_ effects: inout Effects) {
        let elapsed = now.monotonic.milliseconds(since: lastTickAt).rawValue
        let ticks = elapsed / NodeCoreConfiguration.tick.rawValue
        guard ticks > 0 else { return }
        // After a pause, the missed ticks are dropped. Otherwise the fraction of a tick that is
        // left over counts toward the next one.
        lastTickAt =
            ticks > Self.ticksPerIterationMax
            ? now.monotonic
            : lastTickAt + Milliseconds(ticks * NodeCoreConfiguration.tick.rawValue)
        // Whether this node may lead must be known before Raft's timers make it campaign or keep
        // leading.
        clocks.compare(logTime: inventory.clock, at: now, &effects)
        clocks.watchLead(ofLog: inventory.clock, at: now, &effects)
        if isLeading { raft.skewedMembers = clocks.skewedMembers(at: now) }
        watchLog(&effects)
        watchCommits(&effects)
        watchState(&effects)
        watchSpace(&effects)
        watchMemory()
        replaceDamagedColdOrders(&effects)
        updateEligibility()
        for _ in 0..<min(Int(ticks), Self.ticksPerIterationMax) { raft.tick(effects: &raftEffects) }
        // Everything below depends on the node's role after the ticks.
        followRole(&effects)
        watchRemoval(&effects)
        // A longer gap may be a jump of the monotonic clock, which must not end any wait early.
        let counted = min(ticks, Self.countedTicksMax)
        watchDoubt(for: Int(counted), &effects)
        calls.pass(Milliseconds(counted * NodeCoreConfiguration.tick.rawValue))
        // Requests that have waited too long make space before the node proposes work of its own.
        expireReads(&effects)
        expirePurchases(&effects)
        expireProposals(&effects)
        watchColdOrders(&effects)
        indexOrdersIfIdle()
        inventory.dropOutdatedTimers(atMost: Self.timersDroppedPerTickMax)
        proposeExpiries(&effects)
        proposeRetirement(&effects)
        proposeWorkOfFeatures(&effects)
        handOverIfHeldBack()
        changeMembers(&effects)
        gossip(&effects)
        proposeLevel(&effects)
    }

    /// Handles everything that a call into Raft may have produced: new members, another role,
    /// messages and writes, committed entries, confirmed reads. Members come first, because they
    /// decide whose clocks and digests count. The role must be known before entries are applied,
    /// because it decides which requests wait for them. Messages and writes don't have to wait for
    /// that. Reads come last, because they may wait for the entries that are applied here.
    private mutating func followRaft(_ effects: inout Effects) {
        followMembership(&effects)
        followRole(&effects)
        emitRaftEffects(&effects)
        applyCommitted(&effects)
        while let ready = reads.popReady(appliedThrough: lastReadableIndex) {
            for work in ready { perform(work, &effects) }
        }
    }

    /// Commands are proposed last, so that commands that `followRaft` has just checked get into the
    /// same entry as those already waiting. Rows come after the entries, because no request waits
    /// for them.
    private mutating func endIteration(_ effects: inout Effects) {
        guard halted == nil else { return }
        if coldOrders.needsIteration { beginColdOrderRound(&effects) }
        // `buggify` makes rare but legal choices in simulations. In a server it never takes one.
        if !buggify.takes(.proposeLater) { propose() }
        emitRaftEffects(&effects)
        if buggify.takes(.takeRowsEarly) { writeBehind.scheduleImmediately() }
        writeBehind.take(from: &inventory, appliedIndex: appliedIndex, at: now.monotonic)
        if let index = writeBehind.handOver(durableIndex: raft.durableIndex, &effects) {
            effects.snapshot = raft.term(at: index).map { LogPosition(term: $0, index: index) }
        }
        retention.record(appliedIndex, at: now.monotonic)
    }

    private mutating func emitRaftEffects(_ effects: inout Effects) {
        guard !raftEffects.isEmpty else { return }
        announceForcedElection(&effects)
        // `resolve` returns only the work of reads that failed. Confirmed work waits in `reads`.
        for outcome in raftEffects.reads { giveUp(reads.resolve(outcome), &effects) }
        for write in raftEffects.writes { health.log.issued(write.id, at: now.monotonic) }
        for outbound in raftEffects.messages {
            guard case .heartbeat(let heartbeat) = outbound.message else { continue }
            clocks.peers.sent(heartbeat, to: outbound.to, at: now.monotonic)
        }
        Self.move(&raftEffects.messages, to: &effects.messages)
        Self.move(&raftEffects.writes, to: &effects.writes)
        Self.move(&raftEffects.fetches, to: &effects.fetches)
        effects.snapshotSource = raftEffects.snapshotSource ?? effects.snapshotSource
        if let index = raftEffects.lostEntry { halt(.entryLost(index), &effects) }
        if let index = raftEffects.entryMissingAtLeader {
            halt(.entriesMissingInCluster(from: index), &effects)
        }
        raftEffects.removeAll()
    }

    /// The target is usually still empty, so the arrays can simply be swapped.
    private static func move<Effect>(_ new: inout [Effect], to all: inout [Effect]) {
        if all.isEmpty { swap(&new, &all) } else { all += new }
    }
}

extension RaftEffects {
    fileprivate var isEmpty: Bool {
        messages.isEmpty && writes.isEmpty && reads.isEmpty && fetches.isEmpty
            && snapshotSource == nil && lostEntry == nil && entryMissingAtLeader == nil
    }
}
