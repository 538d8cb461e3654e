import CommandSupport
import HTTPProtocol

/// Disputes and providers' refunds that the cluster doesn't know.
extension Comparison {
    /// A provider reports a dispute only once, and nodes never ask for it.
    mutating func judgeDispute(_ dispute: ShopRecords.Dispute) {
        guard let order = shop.orders[dispute.order] else { return }
        let sum = order.currency.text(dispute.amount)
        guard let payment = books.payment(dispute.payment) else {
            guard dispute.status != "won" else { return }
            let fate = dispute.status == "lost" ? "has returned" : "may return"
            return add(
                dispute.id,
                "note that the buyer's bank \(fate) \(sum) \(order.currency.code). Don't refund "
                    + "that, even if you honour the order and cancel it later", nil, order)
        }
        let course = [nil, "open", "lost", "won"]
        let stages = [payment.disputes[dispute.id], dispute.status].map(course.firstIndex)
        guard let known = stages[0], let last = stages[1], known < last else { return }
        let words = [payment.order, dispute.payment, dispute.id, dispute.status, sum]
        add(
            dispute.id,
            "record the dispute"
                + command("order dispute", words + ["--secret-file", "webhook-secret"]), nil, order)
    }

    /// Handles a refund for which neither the cluster nor the shop's records show a returned seat.
    mutating func judgeRefundedCharge(_ charge: Charge) throws(CommandFailure) {
        guard let payment = books.payment(of: charge), charge.refunded > payment.refunded else {
            return
        }
        // Another line repeats money that was given back without a seat.
        let lost = shop.refunds(of: charge).filter { payment.settledRefunds[$0.id] == nil }
        if lost.allSatisfy(\.isGoodwill),
            lost.reduce(0, { $0 &+ $1.amount }) >= charge.refunded - payment.refunded
        {
            return
        }
        let orders = try books.orders(from: payment.order)
        let holders = orders.filter { !$0.seats.isEmpty }
        guard let holder = holders.first, unsettled.isDisjoint(with: orders.map(\.id)) else {
            return
        }
        unsettled.formUnion(holders.map(\.id))
        if charge.refunded == charge.amount, holders.count == 1, holder.id == payment.order,
            holder.hasOnePayment, shop.orders[holder.id] == nil
        {
            return add(charge.id, "cancel \(holder.id); its money was refunded", charge)
        }
        let sum = charge.currency.text(charge.refunded - payment.refunded)
        add(
            charge.id,
            "unclear: \(sum) \(charge.currency.code) of \(holder.id) was refunded. For which "
                + "seats, if any? If Holdfast refunded them, cancel them with --refund \(sum)",
            charge)
    }

    /// Handles money whose order the cluster doesn't have.
    mutating func judgeUnknown(_ charge: Charge) {
        guard charge.amount > charge.refunded else { return }
        guard let order = shop.order(paidBy: charge) else {
            return add(
                charge.id,
                charge.isOurs
                    ? "unclear: no order is known. Ask the buyer for the seats"
                    : "unclear: is it for an order in this list, or another shop's?", charge)
        }
        let refunds = shop.refunds(of: charge)
        // A renewed refund repeats a part that a lost dispute has covered until it was won.
        let due = refunds.filter { !$0.isRenewed }.reduce(0) { min(charge.amount, $0 + $1.amount) }
        let paidOut = refunds.filter(shop.isPaidOut)
        let owed = paidOut.reduce(due - shop.chargedBack(of: charge)) { max(0, $0 - $1.amount) }
        if owed > charge.refunded {
            let sum = "\(charge.currency.text(owed - charge.refunded)) \(charge.currency.code)"
            let advice =
                shop.isDisputed(charge)
                ? "unclear: \(sum) is due only if you win the dispute"
                : "refund \(sum): it was still due"
            return add(charge.id, advice, charge, order)
        }
        // The seller may have kept all of the money as a fee.
        guard order.seats.isEmpty, refunds.isEmpty, order.hasFailed || order.refunded != 0,
            shop.chargedBack(of: charge) < charge.amount
        else { return }
        let advice =
            order.amount == charge.amount
            ? "refund: the order was cancelled"
            : "unclear: the order was cancelled. Should all of the money be refunded?"
        add(charge.id, advice, charge, order)
    }
}
