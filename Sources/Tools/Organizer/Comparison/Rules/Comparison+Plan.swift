import CommandSupport
import HTTPProtocol

/// Chooses which of a comparison's steps a repair takes, and how the repair ends.
extension Comparison {
    /// Which steps the command may take.
    enum Scope {
        /// No steps. The only change is that `--keep-for` sets seats aside.
        case none
        /// `--honour`: the lost orders are sold again, and their later changes are repeated. Under
        /// the lock, money that has moved is recorded too. Other lost changes aren't repeated,
        /// because they may be the mistake that the restore was meant to undo.
        case lostOrders
        /// `--apply`
        case everything
    }

    /// Identifies a line's step from one comparison to the next. The same request at a later stage
    /// of its order is a new step.
    struct StepID: Hashable {
        let line: String
        let stage: OrderStage?
        let request: Step.Request
    }

    typealias PlannedStep = (id: StepID, step: Step, event: String)

    /// The steps to take before the next comparison.
    /// - Parameter tried: the steps that were taken or refused.
    func nextSteps(in scope: Scope, except tried: Set<StepID>) -> [PlannedStep] {
        let ready = lines.compactMap { line -> PlannedStep? in
            guard line.isReady, includes(line, scope), let id = line.stepID, let step = line.step,
                !tried.contains(id)
            else { return nil }
            return (id, step, line.event)
        }
        let early = ready.filter { !$0.step.comesLast }
        return [ready.filter(\.step.comesFirst), early].first { !$0.isEmpty } ?? ready
    }

    private func includes(_ line: Line, _ scope: Scope) -> Bool {
        switch scope {
        case .none: return false
        case .everything: return true
        case .lostOrders:
            if case .honour? = line.step { return true }
            if line.step?.comesFirst == true { return true }
            if books.lock.isHeld, line.step?.recordsExternalFact == true { return true }
            // Other steps are wanted only for an order that was sold again, under a new id.
            guard let id = line.order?.id else { return false }
            return origin(of: id) != id
        }
    }

    /// The step that removes an event's seat limit, and adds its refused orders' ticket types.
    /// A lost order may need a ticket type or a higher limit that its event had only for a while.
    /// The event then differs from the shop's last record, so a later step sets it back.
    func relaxation(ofEvent id: String, for refused: [OrderState]) -> Step? {
        guard books.lock.covers(id), let event = books.events[id], lostRecord(of: id) != nil else {
            return nil
        }
        let records = refused.compactMap { input.shop.orders[origin(of: $0.id)] }
        let states = refused + records.flatMap(\.snapshots).map(\.order)
        let missing = Set(states.flatMap(\.fares).compactMap(\.ticketType))
            .subtracting(event.ticketTypes).sorted()
        let types: [JSONValue] =
            JSONValue.object(event.settings).list("ticket_types")
            + missing.map { JSONValue.fields(["id": .string($0), "name": .string($0)]) }
        return .changeEvent(
            id, [.init("max_seats_per_user", .null), .init("ticket_types", .array(types))])
    }

    /// The key that a lost order or report belongs to. If a person repeats it without naming that
    /// key, the key can't change it later, and never sees its refunds.
    func seller(toName line: Line) -> Seller? {
        switch line.step {
        // The key that reports a pay-later order's money becomes its seller.
        case .recordPayment(let order, _, let seller): return order.isPayLater ? seller : nil
        // A reissued order keeps its seller, whichever key makes the request.
        case .reissue: return nil
        case let step?: return step.request.seller
        case nil:
            guard let order = line.order, let history = histories[order.id], isLost(history) else {
                return nil
            }
            return history.record.seller
        }
    }

    /// Whether the event goes on sale when the repair ends. `--honour` doesn't repeat that a sale
    /// was opened, which may have been the mistake.
    func resumes(_ event: EventState, in scope: Scope) -> Bool {
        wasOnSale(event) && (scope == .everything || wasOnSale(event, withLostChanges: false))
    }
}

extension Comparison.Line {
    var stepID: Comparison.StepID? {
        guard let step else { return nil }
        let stage = order.map {
            OrderStage(order: $0.id, refunded: $0.refunded ?? 0, seatCount: $0.seats.count)
        }
        return Comparison.StepID(line: id, stage: stage, request: step.request)
    }
}
