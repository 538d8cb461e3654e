import CommandSupport
import HTTPProtocol

/// Disputes, payouts and refunds that the cluster doesn't know.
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

    /// No provider remembers the refunds that a person pays out.
    mutating func judgePayouts(of order: ShopRecords.Order) {
        let all = shop.refunds(of: order.id)
        for id in Set(all.map(\.payment)).sorted() {
            let refunds = all.filter { $0.payment == id }
            guard let payment = books.payment(id), !payment.hasFailed else {
                for refund in refunds where refund.isSellers && refund.status != "succeeded" {
                    let creditor = refund.creditor.map { " to \($0.text)" } ?? ""
                    add(
                        refund.id,
                        "pay out \(order.text(refund.amount))\(creditor): it was still due", nil,
                        order)
                }
                continue
            }
            for refund in refunds
            where refund.status == "failed" && payment.settledRefunds[refund.id] != nil {
                let sum = order.text(refund.amount)
                add(
                    refund.id, "unclear: this refund of \(sum) failed. Was it paid out?", nil, order
                )
            }
            for refund in lostPayouts(among: refunds, payment) {
                add(
                    refund.id,
                    "confirm the refund of \(order.text(refund.amount)) for \(order.id) with the "
                        + "reference \"\(refund.reference)\" once it is due. It was paid out, so "
                        + "don't pay again", nil, order)
            }
        }
    }

    /// A repeated cancellation may give a refund another id, or merge it with others.
    private func lostPayouts(
        among refunds: [ShopRecords.Refund], _ payment: ClusterBooks.Payment
    ) -> [ShopRecords.Refund] {
        let paidOut = refunds.filter { refund in
            refund.isByHand && refund.status == "succeeded"
                && !shop.disputes.contains { $0.id == refund.reference }
        }
        let repeats = payment.settledRefunds.sorted { $0.key < $1.key }.filter { id, known in
            !refunds.contains { $0.id == id }
                && paidOut.contains { $0.reference == known.reference }
        }.map(\.value)
        var lost = paidOut.filter { payment.settledRefunds[$0.id] == nil }
        if repeats.reduce(0, { $0 &+ $1.amount }) >= lost.reduce(0, { $0 &+ $1.amount }) {
            return []
        }
        for known in repeats {
            let alike = lost.indices.filter { lost[$0].reference == known.reference }
            if let place = alike.first(where: { lost[$0].amount == known.amount }) ?? alike.first {
                lost.remove(at: place)
            }
        }
        return lost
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
        let paidOut = refunds.filter { $0.isByHand && $0.status == "succeeded" }
            .filter { refund in !shop.disputes.contains { $0.id == refund.reference } }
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
