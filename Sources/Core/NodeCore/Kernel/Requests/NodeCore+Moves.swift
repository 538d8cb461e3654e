// Lets the leader carry out moves. A move is an exchange of an order's seats for seats of another
// event.
//
// The two events may be in different shards, and a command changes only one shard. So a move takes
// several commands, called steps. Suppose that a buyer exchanges Monday's A-1 for Friday's B-2:
//
// - First A-1 is pledged to the hold on B-2, so that nothing else can take or cancel it.
// - Then the hold is purchased, like any other.
// - Finally the pledge is settled: A-1 becomes free, or it stays in its order if the hold has ended
//   unpaid.
//
// Each step follows from the applied state, so a new leader continues where the last one stopped.
// `Core/README.md` lists all steps.

import Inventory
import Primitives
import Raft

extension NodeCore {
    /// Whether this node may propose steps. After a restart, shards may be at different entries,
    /// and their rows can't be compared until all have caught up.
    private var canMove: Bool {
        isLeading && raft.hasCommittedInTerm && appliedIndex >= inventory.largestAppliedIndex
    }

    /// The plan that must come before a purchase. A hold that replaces seats of another event can
    /// only be paid for once these are pledged to it. Nil if the purchase can be proposed.
    mutating func pledge(before purchase: Command, of hold: HoldID) -> Plan? {
        guard isOurs(hold), let pledge = inventory.pledge(for: hold) else { return nil }
        // A planted bug, which only the simulator can switch on.
        if Mutant.movedWithoutPledge.isPlanted { return nil }
        // A dry run returns nil if the command would change the state, and otherwise its outcome.
        let pledgeOutcome = dryRun(pledge.command)
        // The seats are pledged already.
        if case .done? = pledgeOutcome { return nil }
        // The purchase is refused or repeated, so it needs no pledge.
        if let answer = dryRun(purchase) { return .answer(.outcome(answer)) }
        return switch pledgeOutcome {
        case nil: .step(pledge.command)
        // An earlier pledge may be in the way. If its hold has ended, settle it and try again.
        case .refused(.optionRefused(let reason))?:
            settlement(of: pledge.order) ?? .refuse(.optionRefused(reason))
        // The old seats are gone, so nobody can buy the hold.
        case _?: .step(.shard(hold.shard, .releaseHold(hold)))
        }
    }

    /// The plan that must come before the report of a payment that has succeeded after its hold
    /// ended. The old seats were unlocked when the hold ended, so they are pledged again, this time
    /// to the payment. Settling that pledge then books the payment. Nil if the report can be
    /// proposed as it is.
    mutating func pledge(
        forLate payment: PaymentID, _ reference: String, method: String? = nil,
        arrival: (at: WallTime, refundsIfUnused: Bool)? = nil
    ) -> Plan? {
        guard isOurs(payment), let order = inventory.payment(payment)?.order,
            let source = inventory.order(order)?.terms?.move?.order
        else { return nil }
        if let step = settlement(of: source) { return step }
        guard
            let pledge = inventory.pledge(
                forLate: payment, reference: reference, method: method, arrival: arrival,
                by: members.featureLevel),
            dryRun(pledge.command) == nil
        else { return nil }
        return .step(pledge.command)
    }

    /// The step that settles a pledge of the order's seats whose hold has just ended, so that the
    /// pledge doesn't stand in a request's way. Nil if there is none.
    func settlement(of order: OrderID) -> Plan? {
        guard isOurs(order), let step = inventory.settlement(ofPledgeOf: order) else { return nil }
        return .step(step)
    }

    /// The next step of a move that must be applied before a request is answered with this order.
    /// Nil if there is none.
    mutating func moveStep(after order: OrderView) -> Command? {
        // Most orders have no terms, and so can't be part of a move.
        guard order.terms != nil, canMove, let step = inventory.moveStep(after: order) else {
            return nil
        }
        // A dry run returns nil if the step would change the state. It can't judge a step about
        // archived orders that must first be loaded from the files (`queries`).
        let mayHaveEffect = dryRun(step) == nil || !queries(forProposing: step).isEmpty
        return mayHaveEffect ? step : nil
    }

    /// Proposes the steps that no request waits for, such as those that a former leader has left.
    mutating func proposeMoveSteps(_ effects: inout Effects) {
        guard features.moves.beginCheck(at: now.monotonic, every: configuration.expiryInterval),
            canMove
        else { return }
        let steps = inventory.moveSteps(&features.moves.search, lookingAt: MoveSchedule.examinedMax)
        features.moves.stepsInFlight = steps.count
        // `follow` calls `didApplyStep` as each of them is applied.
        for step in steps { enqueue(step, &effects) }
    }
}

/// When the leader checks for steps of moves.
struct MoveSchedule: Sendable {
    /// Limits how much one search for steps examines.
    static let examinedMax = 100

    /// Nil if the leader should check immediately.
    private var checkedAt: MonotonicTime?
    var search = MoveSearch()
    /// How many of the last steps haven't been applied yet.
    var stepsInFlight = 0

    /// Records that a check begins now. Returns false instead if none is due.
    mutating func beginCheck(at now: MonotonicTime, every interval: Milliseconds) -> Bool {
        if let checkedAt, now.milliseconds(since: checkedAt) < interval { return false }
        // A step that fails or is refused is never reported as applied, so the wait ends after 5 s.
        if stepsInFlight > 0, let checkedAt, now.milliseconds(since: checkedAt) < .seconds(5) {
            return false
        }
        checkedAt = now
        return true
    }

    /// Called when a step has been applied.
    mutating func didApplyStep() { stepsInFlight = max(0, stepsInFlight - 1) }
}

extension NodeCore {
    /// The annotations that a move's new order inherits from the old one, including corrections
    /// that are proposed but not applied. Nil unless the command pays for a move.
    @inline(__always) mutating func inheritedAnnotations(of command: Command) -> Annotations? {
        // Two cheap checks rule out almost every command. The second ignores the proposed
        // corrections, and only shows whether the command pays for a move.
        if case .shard(_, .hold) = command { return nil }
        guard inventory.inheritedAnnotations(of: command, after: []) != nil else { return nil }
        return inheritanceAfterProposals(of: command)
    }

    /// Swift copies the inventory for this call, so payments for anything but a move must not get
    /// here.
    @inline(never) private mutating func inheritanceAfterProposals(of command: Command)
        -> Annotations?
    {
        inventory.inheritedAnnotations(of: command, after: proposals.annotationChanges)
    }

    /// The next command of an erasure of the user's personal data, if one is in progress. A move
    /// copies the holder's name from the old order into its command. If the erasure ended before
    /// that command was applied, the name would be back. So the move waits for the erasure's steps.
    func stepOfErasure(of user: String) -> Command? {
        // An erasure names its user by a digest. `continuations` has the requests between steps.
        let digest = ErasePersonalData(user: user).user
        return continuations.sorted { $0.key.rawValue < $1.key.rawValue }.lazy.compactMap {
            guard case .plan(let operation) = $0.value, let erasure = operation.erasure,
                erasure.user == digest
            else { return nil }
            return inventory.nextStep(of: erasure)
        }.first
    }
}

extension WriteOperation {
    fileprivate var erasure: ErasePersonalData? {
        if case .by(_, let operation) = self { return operation.erasure }
        if case .erasePersonalData(let erasure) = self { return erasure }
        return nil
    }
}
