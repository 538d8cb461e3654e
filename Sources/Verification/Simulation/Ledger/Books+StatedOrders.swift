import Inventory
import Primitives
import SaleChecks

// Books the orders of `BookOrders`, and compares them with their facts. Their refunds are stated,
// so the books don't derive them from what the seats are worth.

extension Books {
    /// Applies the command to the inventory.
    mutating func apply(
        _ command: BookOrders, as logged: Command, to inventory: inout Inventory, in entry: LogIndex
    ) {
        let before = command.orders.map { inventory.order($0.id) }
        var earlier: [RefundID: RefundView] = [:]
        for refund in command.orders.flatMap(\.refunds) {
            earlier[refund.id] = inventory.refund(refund.id)
        }
        guard case .orders(let orders, .first) = inventory.apply(logged) else { return }
        for (position, order) in orders.enumerated() {
            let facts = command.orders[position]
            check(order, facts, after: before[position])
            open(order)
            _ = receivePayments(of: order, cashier: nil, after: nil, isPlain: false)
            _ = revalue(order)
            if let former = order.terms?.formerOrder.flatMap({ inventory.order($0) }) {
                _ = revalue(former)
            }
            for refund in facts.refunds {
                if earlier[refund.id] == nil { owe(refund.amount, for: order.id) }
                guard let paid = refund.paid, earlier[refund.id]?.status != .confirmed,
                    earlier[refund.id]?.hasPendingPayout != true,
                    earlier[refund.id]?.failedAt == nil
                else { continue }
                expect(
                    inventory.refund(refund.id)?.status == .confirmed, .paidOnce,
                    "\(refund) is due")
                let payout = Payout(
                    reference: paid.reference, cashier: nil, amount: refund.amount, entry: entry,
                    status: .succeeded, method: paid.method)
                if refunds[refund.id] != nil {
                    refunds[refund.id]?.payouts.append(payout)
                } else {
                    statedPayouts[refund.id] = (payout, isNew: earlier[refund.id] == nil)
                }
            }
        }
    }

    private mutating func check(_ order: OrderView, _ facts: StatedOrder, after before: OrderView?)
    {
        let stated = facts.isCancelled ? [] : facts.seats.map(\.seat)
        let isPaid = before?.confirmedAt != nil
        expect(
            order.confirmedAt != nil
                && order.validSeats.allSatisfy {
                    stated.contains($0) && (!isPaid || before?.validSeats.contains($0) == true)
                }, .bookedOnce, "\(facts) has \(order.validSeats)")
        guard let number = facts.codeNumber else { return }
        expect(
            order.tickets.allSatisfy {
                $0.code == TicketCode(order: facts.id, number: UInt64(number), seat: $0.seat)
            }, .bookedOnce, "\(facts) has other tickets")
    }
}
