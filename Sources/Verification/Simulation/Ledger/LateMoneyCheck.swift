import Inventory
import Primitives
import SaleChecks

/// Checks what becomes of money that arrives after its show, or after staff have marked its payment
/// as paid without a reference. It compares what clients can read before and after each command,
/// and keeps its own list of postponed shows.
struct LateMoneyCheck {
    /// What clients could read about a payment just before a command.
    struct Before {
        let payment: PaymentDetails
        let order: OrderView
        /// Whether nothing but the show's end could keep the payment from its seats.
        let wereSeatsFree: Bool
    }

    /// The time and the level of the current entry.
    var now = WallTime.zero
    var level = FeatureLevel.current
    /// The payments whose lock has a time limit, and began at level 16 or later.
    private var timedLocks: Set<PaymentID> = []
    /// The shows whose start was moved, and whether each was paused before that start. The others
    /// aren't judged, because their new date may count as mistyped.
    private var isPostponed: [EventID: Bool] = [:]

    /// Nil unless the command reports money, or settles a review as the same money.
    func look(before command: ShardCommand, _ inventory: Inventory) -> Before? {
        var id: PaymentID?
        if case .settlePayment(let report) = command, report.isPaid { id = report.payment }
        // A pledged report of a seller's money doesn't say whether it had `refundsIfUnused`.
        if case .observePayment(let report) = command, report.status == .succeeded,
            inventory.payment(report.payment)?.provider != PaymentRow.external
        {
            id = report.payment
        }
        if case .observeRefund(let report) = command, report.method == ObserveRefund.sameMoney {
            id = inventory.refund(report.refund)?.payment
        }
        guard let payment = id.flatMap({ inventory.payment($0) }),
            let order = inventory.order(payment.order)
        else { return nil }
        let event = order.event.content.event
        let states = inventory.seatMap(event.event)?.states
        let seats = inventory.hold(order.hold)?.seats ?? []
        let wereSeatsFree =
            event.maxSeatsPerUser == nil && order.terms?.formerOrder == nil
            && seats.allSatisfy { states?[Int($0.rawValue)] == .available }
        return Before(payment: payment, order: order, wereSeatsFree: wereSeatsFree)
    }

    /// - Returns: the rules that the command has broken.
    mutating func flaws(
        of command: ShardCommand, _ outcome: Outcome, after before: Before?, _ inventory: Inventory
    ) -> [Violation] {
        if case .amendEvent(let change) = command, case .event(_, .first) = outcome,
            let start = change.startsAt
        {
            isPostponed[change.event] = change.status == .paused && now < start
        }
        if case .beginPayment(let lock) = command, case .payment(_, .first) = outcome,
            lock.deadlineRule == .free, level >= .v16
        {
            timedLocks.insert(lock.payment)
        }
        guard let before, let order = inventory.order(before.order.id) else { return [] }
        if case .observeRefund = command {
            guard case .paidOut(_, .first) = outcome else { return [] }
            let isNamed = order.payments.contains {
                !$0.isSurplus && $0.reference == before.payment.reference
            }
            return isNamed ? [] : [Violation(.chargeIsNamed, "\(command) leaves \(order.payments)")]
        }
        guard case .settlePayment(let report) = command else {
            return flaws(ofLateMoney: before, order, isRefundable: true, inventory)
        }
        let isRefundable = report.refundsIfUnused == true && before.payment.amount > 0
        guard case .order = outcome else { return [] }
        return flaws(ofLateMoney: before, order, isRefundable: isRefundable, inventory)
            + flaws(ofCharge: report, after: before, order)
    }

    private func flaws(
        ofLateMoney before: Before, _ order: OrderView, isRefundable: Bool, _ inventory: Inventory
    ) -> [Violation] {
        let (payment, show) = (before.payment, before.order.event.content)
        let isPostponed = isPostponed[show.event.event]
        guard payment.status != .succeeded, isPostponed != false else { return [] }
        let isLocked =
            payment.status.isOpen && (payment.deadlineRule != .free || now < payment.deadline)
        let hasEnded = isPostponed == nil && show.event.endsAt.map { $0 <= now } == true
        let isCancelled = show.status == .cancelled
        let isSellers = payment.provider == PaymentRow.external
        let isTooLate =
            if isRefundable {
                (!isLocked || isSellers && level >= .v16) && hasEnded || !isLocked && isCancelled
            } else {
                timedLocks.contains(payment.id) && !isLocked && hasEnded && !isCancelled
            }
        let isWrong =
            if isTooLate {
                before.order.confirmedAt == nil && order.confirmedAt != nil
            } else {
                // In a show that has an end, all other money must still get seats that are free.
                show.event.endsAt != nil && !isCancelled && before.wereSeatsFree
                    && inventory.refunds(ofPayment: payment.id).contains {
                        $0.reason == RefundReason.seatsTaken.rawValue
                    }
            }
        let what = "\(payment) leaves its order \(order.status) at \(now)"
        return isWrong ? [Violation(.pastShowsUnsold, what)] : []
    }

    /// Checks which payment gets a new charge, if the reported one had its money already. `Books`
    /// checks what the refund of a second charge waits for.
    private func flaws(ofCharge report: SettlePayment, after before: Before, _ order: OrderView)
        -> [Violation]
    {
        let paid = before.order.payments.filter { $0.status == .succeeded }
        guard let first = paid.first(where: { $0.id == report.payment }), first.amount > 0,
            report.refundsIfUnused == true || level >= .v16, !report.reference.isEmpty,
            !paid.contains(where: { $0.reference == report.reference })
        else { return [] }
        let isSameMoney =
            first.reference.isEmpty && first.method != "cash" && first.method == report.method
        let named = order.payments.filter {
            $0.status == .succeeded && $0.reference == report.reference
        }
        let isRight =
            named.count == 1 && (named[0].id == first.id) == isSameMoney
            && order.payments.count == before.order.payments.count + (isSameMoney ? 0 : 1)
        return isRight ? [] : [Violation(.chargedOnce, "\(report) leaves \(order.payments)")]
    }
}
