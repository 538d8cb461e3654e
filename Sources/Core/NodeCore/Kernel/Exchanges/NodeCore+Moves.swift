import Inventory
import Primitives
import Raft

/// The leader carries out exchanges between events, one step at a time.
extension NodeCore {
    /// After a restart, shards may be at different entries, and can't be compared.
    private var canMove: Bool {
        isLeading && raft.hasCommittedInTerm && appliedIndex >= inventory.largestAppliedIndex
    }

    /// A hold that replaces seats of another event can only be paid for once they are pledged to
    /// it. Nil if the purchase can be proposed.
    mutating func pledge(before purchase: Command, of hold: HoldID) -> Plan? {
        guard isOurs(hold), let pledge = inventory.pledge(for: hold),
            !Mutant.movedWithoutPledge.isPlanted
        else { return nil }
        let outcome = judge(pledge.command)
        if case .done? = outcome { return nil }
        if let answer = judge(purchase) { return .answer(.outcome(answer)) }
        return switch outcome {
        case nil: .step(pledge.command)
        case .refused(.optionRefused(let fault))?:
            settlement(of: pledge.order) ?? .refuse(.optionRefused(fault))
        // The old seats are gone, so nobody can buy the hold.
        case _?: .step(.shard(hold.shard, .releaseHold(hold)))
        }
    }

    /// Such a hold loses its pledge when it ends. So a payment that succeeds afterwards needs a new
    /// one, whose settlement then books the payment. Nil if the report can be proposed.
    mutating func pledge(forLate payment: PaymentID, _ reference: String) -> Plan? {
        guard isOurs(payment), let order = inventory.payment(payment)?.order,
            let source = inventory.order(order)?.terms?.move?.order
        else { return nil }
        if let step = settlement(of: source) { return step }
        guard
            let pledge = inventory.pledge(
                forLate: payment, reference: reference, by: members.featureLevel),
            judge(pledge.command) == nil
        else { return nil }
        return .step(pledge.command)
    }

    /// A pledge whose hold has just ended must not stand in a request's way. Nil if there is none.
    func settlement(of order: OrderID) -> Plan? {
        guard isOurs(order), let step = inventory.settlement(ofPledgeOf: order) else { return nil }
        return .step(step)
    }

    /// The next step that the answer with this order waits for.
    mutating func moveStep(after order: OrderView) -> Command? {
        guard order.terms != nil, canMove, let step = inventory.moveStep(after: order),
            judge(step) == nil || !queries(forProposing: step).isEmpty
        else { return nil }
        return step
    }

    /// Proposes the steps that no request waits for, such as those that a former leader has left.
    mutating func proposeMoveSteps(_ effects: inout Effects) {
        guard members.featureLevel.hasMoves,
            features.moves.isDue(at: now.monotonic, every: configuration.expiryInterval), canMove
        else { return }
        let steps = inventory.moveSteps(&features.moves.search, lookingAt: MoveSchedule.looksMax)
        features.moves.underWay = steps.count
        for step in steps { enqueue(step, &effects) }
    }
}

/// When the leader looks for steps of moves.
struct MoveSchedule: Sendable {
    static let looksMax = 100

    /// Nil: look immediately.
    private var lookedAt: MonotonicTime?
    var search = MoveSearch()
    /// How many of the last steps haven't been applied yet.
    var underWay = 0

    mutating func isDue(at now: MonotonicTime, every interval: Milliseconds) -> Bool {
        if let lookedAt, now.milliseconds(since: lookedAt) < interval { return false }
        // A step that fails or is refused isn't counted, so the wait for the others has an end.
        if underWay > 0, let lookedAt, now.milliseconds(since: lookedAt) < .seconds(5) {
            return false
        }
        lookedAt = now
        return true
    }

    /// Called when a step has been applied.
    mutating func stepped() { underWay = max(0, underWay - 1) }
}
