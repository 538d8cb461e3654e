import CommandSupport
import HTTPProtocol

@testable import Organizer

/// The differences that a repair's lines tell a person about. A line excuses only what it names:
/// a line about a refund of 5 EUR lets its payment's debts differ by 5 EUR, and nothing else.
struct Excuses {
    /// How far each subject's facts may differ.
    private var limits: [Standing.Subject: Int64] = [:]
    private let comparison: Comparison
    private let before: Standing
    /// The key of each payment before or after the loss, by its id.
    private let keys: [String: String]

    init(_ comparison: Comparison, before: Standing, after: Standing) {
        self.before = before
        keys = after.keys.merging(before.keys) { _, old in old }
        self.comparison = comparison
        for line in comparison.lines {
            if let step = line.step { add(step, of: line) }
            if let finding = line.finding { add(finding, of: line) }
        }
    }

    func cover(_ difference: Standing.Difference) -> Bool {
        difference.size <= limits[difference.subject] ?? 0
    }

    private mutating func allow(_ subjects: Standing.Subject..., by amount: Int64 = 1_000_000) {
        for subject in subjects { limits[subject, default: 0] += amount }
    }

    private mutating func add(_ step: Step, of line: Comparison.Line) {
        switch step {
        case .honour(let booking, _): allowLoss(of: booking.order)
        case .reissue: line.order.map { allowLoss(of: $0) }
        case .cancel(let order, let seats, _):
            allow(seats, of: order)
            allowRefunds(of: order)
        case .refund(let order, let amount, _, _):
            allow(order.seats, of: order)
            allowRefunds(of: order, by: amount)
        case .give(let order, _), .annotate(let order, _), .eraseHolder(let order),
            .changeReservation(let order, _), .release(let order):
            allow(order.seats, of: order)
        case .recordPayment(_, let paid, _): allowLoss(of: paid)
        case .confirmRefund(_, let payout): allow(payout, of: line)
        case .recordDispute(_, let payment, let dispute),
            .recordSellersDispute(let payment, let dispute):
            allow(dispute, of: key(ofPayment: payment))
        case .recordUnusedMoney(_, let unused, _):
            let payment = key(ofPayment: unused.id)
            allow(.net(payment), .debt(payment), by: unused.amount ?? 0)
        case .reportCharge(_, let charge, _): allow(.net(charge.id), .debt(charge.id))
        case .reportPayout(_, _, let reference, _):
            allow(.payout(reference))
            line.order.map { allowRefunds(of: $0) }
        case .changeEvent(let show, let fields):
            if fields.contains(where: { $0.key == "prices" }) { allow(.price(show: show)) }
        case .block(let show, let seats, _):
            for seat in seats { allow(.freeSeat(show: show, seat)) }
        case .changeVenue, .eraseUser, .withdrawWish, .revokeKey: break
        }
    }

    private mutating func add(_ finding: Finding, of line: Comparison.Line) {
        let charge = line.charge?.id ?? ""
        switch finding {
        case .lostOrder:
            line.order.map { allowLoss(of: $0) }
        case .order(.openPayment), .order(.providerIsBeingAsked):
            if line.charge != nil { allowPurchase(by: charge) }
            // An open checkout isn't among the facts, but its seats can't be blocked again.
            guard let order = line.order else { return }
            for seat in order.seats { allow(.freeSeat(show: order.event, seat)) }
        case .order(.unclearExchange(let seats, _)): line.order.map { allow(seats, of: $0) }
        case .order(.exchangeImpossible):
            guard let order = line.order else { return }
            allow(order.seats, of: order)
            allowRefunds(of: order)
            for payment in family(of: order).flatMap(keys(ofPaymentsOf:)) {
                for row in comparison.charges[payment]?.refunds ?? [] {
                    allow(.payout(row.reference))
                }
            }
        case .order(.unexplainedRefund(let amount)), .charge(.refundedForUnknownSeats(let amount)):
            guard let order = line.order else { return }
            allow(order.seats, of: order)
            allowRefunds(of: order, by: amount)
        case .order(.feeRefunded(let refunds, let recorded)):
            guard let order = line.order else { return }
            allowRefunds(of: order, by: refunds - recorded)
            for payment in keys(ofPaymentsOf: order) {
                allow(.providersRefunds(payment), by: refunds - recorded)
            }
        case .charge(.refundedForUnknownRefund(let amount)):
            allow(.net(charge), .debt(charge), by: amount)
            for row in line.charge?.refunds ?? [] { allow(.payout(row.reference), by: amount) }
        case .money(.disputeOfLostPayment(let dispute)), .money(.disputeOfCash(let dispute)):
            allow(.dispute(dispute.id))
        case .money(.payoutNotDueYet(let payout)): allow(payout, of: line)
        case .money(.payoutWasPending(let amount, _)):
            line.order.map { allowRefunds(of: $0, by: amount) }
        case .money(.surplusPayout(let refund, _)):
            allow(
                .payout(refund.reference), .net(key(ofPayment: refund.payment)), by: refund.amount)
        case .money(.otherCreditor(let refund, _, _)), .money(.payoutDue(let refund)):
            allow(.debt(key(ofPayment: refund.payment)), by: refund.amount)
        case .money(.refundFailed(let refund)), .money(.unusedMoneyDue(let refund, _)),
            .money(.providersRefundUnknown(let refund)):
            let payment = key(ofPayment: refund.payment)
            allow(.net(payment), .debt(payment), by: refund.amount)
        case .charge(.refundDue(let amount, _)): allow(.debt(charge), by: amount)
        case .charge(.chargeWithoutOrder), .charge(.chargeNotBooked): allowPurchase(by: charge)
        case .charge(.partWithoutOrder(let amount)), .charge(.refundedTooMuch(let amount)):
            allow(.net(charge), by: amount)
        case .charge(.cancelledWithoutRefund): allow(.net(charge), .debt(charge))
        case .event(.eventClosed): allow(.status(show: line.id))
        case .unreadFile, .unknownStatus, .order(.soldAgain), .order(.paidTwice),
            .order(.bookedForOtherAmount),
            .order(.bookedWithoutSeller), .order(.refundedButKeepsSeats), .event(.eventFailed),
            .event(.lostEvent),
            .event(.cancellationWasScheduled), .event(.venueRenamed),
            .event(.settingChanged):
            break
        }
    }

    private mutating func allow(_ seats: [String], of order: OrderState) {
        for seat in seats {
            allow(.ticket(customer: customer(of: order.user), show: order.event, seat))
            allow(.freeSeat(show: order.event, seat))
        }
    }

    /// A line that knows only a charge stands for the money and the tickets that it has bought.
    private mutating func allowPurchase(by charge: String) {
        allow(.net(charge))
        for (ticket, payment) in before.purchases where keys[payment] == charge { allow(ticket) }
    }

    private mutating func allow(_ payout: Payout, of line: Comparison.Line) {
        allow(.payout(payout.reference))
        line.order.map { allowRefunds(of: $0) }
    }

    private mutating func allow(_ dispute: Dispute, of payment: String) {
        allow(.dispute(dispute.id))
        allow(.net(payment), .debt(payment), by: dispute.amount)
    }

    /// A refund may come from any payment of the orders that exchanges link.
    private mutating func allowRefunds(of order: OrderState, by amount: Int64 = 1_000_000) {
        for payment in Set(family(of: order).flatMap(keys(ofPaymentsOf:))) {
            allow(.net(payment), .debt(payment), by: amount)
        }
    }

    /// An order that isn't sold again lacks its seats, its payments and what has happened to them.
    /// If it was an exchange, the old order keeps the seats that it has replaced.
    private mutating func allowLoss(of order: OrderState) {
        allow(order.listedSeats, of: order)
        if let exchange = order.exchange, let former = comparison.current(of: exchange.order) {
            allow(exchange.seats, of: former)
            allowRefunds(of: former)
        }
        guard let history = comparison.histories[comparison.origin(of: order.id)] else { return }
        for payment in Set(history.record.snapshots.map(\.order).flatMap(keys(ofPaymentsOf:))) {
            allow(.net(payment), .debt(payment))
        }
        for refund in history.record.refunds { allow(.payout(refund.reference)) }
        for (_, dispute) in comparison.disputes(of: history) { allow(.dispute(dispute.id)) }
    }

    private var allOrders: [OrderState] {
        comparison.books.ordersByAge
            + comparison.histories.values.flatMap { $0.record.snapshots.map(\.order) }
    }

    private func family(of order: OrderState) -> [OrderState] {
        allOrders.filter { comparison.family(of: $0.id) == comparison.family(of: order.id) }
    }

    private func keys(ofPaymentsOf order: OrderState) -> [String] {
        order.payments.compactMap { keys[$0.id] }
    }

    private func key(ofPayment id: String) -> String { keys[id] ?? "" }
}
