import API
import Inventory
import NodeCore
import NodeRuntime
import Primitives
import Raft
import Simulation
import SystemIO
import Wire

/// The core of a single-node cluster, on the thread of its request handler. Its writes are on disk
/// by the next iteration, and its payment provider answers at once.
final class SoleNode: NodeInterface {
    /// Everything that a copy of the node needs to continue from here.
    struct State: Sendable {
        var core: NodeCore
        var provider = NodeProvider(confirmsAtOnce: true)
        /// The rows that the core has handed over.
        var deltas: [ShardDelta] = []
        /// Only what shelving has written.
        fileprivate var coldTables: [RowTables]
        /// The results of an iteration's effects, which the next iteration takes.
        fileprivate var inputs: [Input] = []

        /// As after a restore: the log begins with this inventory.
        init(_ configuration: NodeCoreConfiguration, _ inventory: Inventory, at now: Instant) {
            var configuration = configuration
            let index = inventory.largestAppliedIndex
            configuration.bootstrapIndex = index
            configuration.coldOrders.cachedBytesMax = 0
            coldTables = inventory.shards.map { RowTables($0, emptyDigest: 0) }
            let end = LogPosition(term: index > .zero ? Term(1) : .zero, index: index)
            core = NodeCore(
                configuration, inventory: inventory,
                log: RestoredLog(
                    hardState: HardState(term: end.term, vote: nil), terms: LogTerms(base: end),
                    tail: [], committed: end.index),
                random: PRNG(seed: 1), at: now)
        }
    }

    private let loop: EventLoop
    // Exclusivity checks aren't needed, because these values never call back into this class.
    @exclusivity(unchecked) private(set) var state: State
    @exclusivity(unchecked) private var effects = Effects()
    private var replies: [Reply] = []

    init(_ state: consuming State, _ loop: EventLoop) {
        self.loop = loop
        self.state = state
    }

    /// Whether the node leads, and has nothing left to do until time passes.
    var isSettled: Bool {
        state.inputs.isEmpty && state.core.isLeading && state.core.raft.hasCommittedInTerm
    }

    /// Does the work of `Node.iterate`. Call it after the loop's iteration.
    func iterate(with handler: RequestHandler) {
        let arrived = state.inputs
        state.inputs = []
        for input in arrived { handle(input) }
        handle(.iteration)
        if !arrived.isEmpty || !replies.isEmpty { handler.learn(state.core.inventory.keyring) }
        let answered = replies
        replies = []
        for reply in answered { handler.receiveReply(reply) }
        handler.flush()
    }

    private func handle(_ input: Input) {
        state.core.handle(input, at: loop.instant, effects: &effects)
        invariant(effects.halt == nil, "a call has ended the node: \(effects)")
        replies += effects.replies
        state.deltas += effects.deltas
        state.inputs += effects.writes.map { .durable(DurabilityReport(syncedUpTo: $0.id)) }
        state.inputs += effects.flushMarks.map { .flushed($0) }
        for delta in effects.deltas where delta.changes.coldOrders.count > 0 {
            state.coldTables[Int(delta.shard.rawValue)].applyDelta(delta)
            if delta.changes.coldOrders.addsColdOrders {
                state.inputs.append(.coldOrdersWritten(delta.shard))
            }
        }
        if !effects.coldOrderQueries.isEmpty {
            let answers = effects.coldOrderQueries.map {
                state.coldTables[Int($0.shard.rawValue)].answer($0)
            }
            state.inputs.append(.coldOrdersLoaded(answers, failed: []))
        }
        for call in effects.providerCalls {
            let result = state.provider.perform(call, at: loop.now.nanoseconds)
            state.inputs.append(.provider(call.id, result))
        }
        effects.removeAll()
    }

    // MARK: NodeInterface

    func submit(_ request: ClientRequest) { handle(.request(request)) }

    func forward(_ request: ForwardRequest, to leader: NodeID) {
        invariantFailure("a node alone sends a request on to \(leader)")
    }

    func backUp(_ order: BackupRequest) { order.refuse(.unavailable) }

    func handlerDrained() {}
}
