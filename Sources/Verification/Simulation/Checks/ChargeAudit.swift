import Inventory
import NodeCore
import PaymentProtocol
import Primitives
package import SaleChecks

/// Compares the provider's charges with the cluster's orders, once nothing is in progress. All
/// money that was captured and not refunded must be the price of exactly one confirmed order. A
/// charge in the wrong currency buys nothing, so it must have gone back in some way.
///
/// For example, the provider has charged 50 EUR for two seats, and has refunded 25 EUR. The order
/// must then be confirmed, with one seat at 25 EUR.
package struct ChargeAudit {
    package private(set) var violations: [Violation] = []

    /// - Parameter log: the replayed log, which knows each payment that the cluster began.
    package init(_ provider: NodeProvider, _ log: AnswerCheck) {
        for id in log.begun where provider.payments[id] == nil {
            guard let payment = log.account(of: id)?.payment, payment.status == .succeeded,
                payment.provider != PaymentRow.external
            else { continue }
            violate("\(id.text) succeeded, and the provider knows no such payment")
        }
        for id in provider.refundedAfterDashboard
        where log.amountPaidOut(of: id) < provider.dashboardRefunds[id] ?? 0 {
            violations.append(Violation(.paidOnce, "\(id.text) was refunded in the dashboard, too"))
        }
        var kept: [OrderID: Int64] = [:]
        var unchecked: Set<OrderID> = []
        var orders: [OrderID: OrderView] = [:]
        for id in provider.payments.keys.sorted() {
            guard let charge = provider.payments[id], let payment = log.account(of: id)?.payment
            else {
                violate("payment \(id.text) is the provider's alone")
                continue
            }
            let isCaptured = charge.status == .succeeded
            // An order is forgotten when its event is purged. If its payment succeeds after that,
            // the run may end before the money is refunded or reported to the operator.
            let isForgotten = log.inventory.order(payment.order) == nil
            if isForgotten, isCaptured, payment.status != .succeeded { continue }
            if isForgotten, charge.isReversed { unchecked.insert(payment.order) }
            // After a won dispute, a payout by hand may have covered only a part of its refund.
            // Only `Books` knows the amounts, so the order's sum can't be checked here.
            if charge.hasWonDispute, log.amountPaidOut(of: id) > 0 {
                unchecked.insert(payment.order)
            }
            orders[payment.order] = log.account(of: id)?.order
            if isCaptured {
                kept[payment.order, default: 0] +=
                    charge.amount - charge.refunded - log.amountPaidOut(of: id)
            }
            if charge.status == .processing, !payment.status.isOpen {
                violate("\(id.text) is \(payment.status) here, and can still take money")
            }
            guard charge.currency == payment.currency else {
                if charge.refunded == 0, !charge.isReversed, log.amountPaidOut(of: id) == 0 {
                    violations.append(Violation(.oneCurrency, "\(id.text) keeps \(charge)"))
                }
                continue
            }
            // A different amount is skipped, because the nodes stop polling such a payment, and it
            // may have ended since.
            if charge.amount == payment.amount, isCaptured != (payment.status == .succeeded) {
                violate("\(id.text) is \(charge.status) there, \(payment.status) here")
            }
        }
        for order in kept.keys.sorted() where !unchecked.contains(order) {
            if let view = orders[order] { check(view, keeps: kept[order] ?? 0, log) }
        }
    }

    /// Compares the money that the provider has kept for an order with its price.
    private mutating func check(_ view: OrderView, keeps kept: Int64, _ log: AnswerCheck) {
        // If a seller took the money directly, the provider has none.
        let isPaidToSeller = view.payments.contains {
            $0.provider == PaymentRow.external && $0.status == .succeeded && !$0.isSurplus
        }
        // `paidElsewhere` is money that an exchange has left in other orders' payments.
        let rebate = view.terms?.rebates.price(of: view.seats) ?? 0
        let price = view.status == .confirmed ? view.amount - rebate : 0
        let due = isPaidToSeller ? 0 : price - view.paidElsewhere
        // A lost dispute has already paid the buyer, so up to its amount may stay unrefunded.
        let lost = view.payments.flatMap(\.disputes).filter { $0.status == .lost }
        // The view of a purged order is from before the purge. Money that it had moved to
        // another event may have been refunded since.
        let refunds = view.payments.flatMap { log.inventory.refunds(ofPayment: $0.id) }
        let later = refunds.reduce(-view.refunded) { $0 + $1.amount }
        let moved = log.inventory.order(view.id) == nil ? min(later, -view.paidElsewhere) : 0
        let allowed = due - max(0, moved)...lost.reduce(due) { $0 + $1.amount }
        if !allowed.contains(kept) {
            violate(
                "order \(view.id.text) is \(view.status): \(kept) kept of \(due), "
                    + "with \(view.payments) and \(refunds)")
        }
    }

    private mutating func violate(_ what: String) {
        violations.append(Violation(.moneyBalances, what))
    }
}
