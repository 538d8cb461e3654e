import CAllocations
import Inventory
import NodeCore
import Primitives
import Raft

/// A node without clients, whose work is measured in allocations. Unoptimised code allocates for
/// each row that it visits, so they show a loop over stored rows without a clock.
struct IdleNode {
    private(set) var core: NodeCore
    private(set) var now = Instant(monotonic: MonotonicTime.zero, wall: StoredSales.start)
    private var reports: [DurabilityReport] = []

    /// - Parameter leads: if false, the node has a peer that never answers.
    init(_ inventory: Inventory, leads: Bool = true) throws {
        let voters = try VoterSets(voters: leads ? [NodeID(1)] : [NodeID(1), NodeID(2)])
        var settings = NodeCoreConfiguration(
            raft: RaftConfiguration(id: NodeID(1), voterSets: voters))
        settings.paymentProvider = PaymentRow.own
        settings.hasPaymentProgram = false
        let end = LogPosition(term: Term(1), index: inventory.largestAppliedIndex)
        settings.bootstrapIndex = end.index
        let log = RestoredLog(
            hardState: HardState(term: end.term, vote: nil), terms: LogTerms(base: end), tail: [],
            committed: end.index)
        core = NodeCore(settings, inventory: inventory, log: log, random: PRNG(seed: 1), at: now)
    }

    /// The allocations of the most expensive among the next ticks.
    mutating func costliestTick(of count: Int) -> UInt64 {
        (0..<count).map { _ in allocations { tick() } }.max() ?? 0
    }

    private mutating func tick() {
        now = now + NodeCoreConfiguration.tick
        var effects = Effects()
        for report in reports { core.handle(.durable(report), at: now, effects: &effects) }
        core.handle(.iteration, at: now, effects: &effects)
        reports = effects.writes.map { DurabilityReport(syncedUpTo: $0.id) }
    }
}

func allocations(of work: () -> Void) -> UInt64 {
    let before = holdfast_allocation_count()
    work()
    return holdfast_allocation_count() - before
}
