import CommandSupport
import HTTPProtocol

// Turns a record into facts for `POST /events/{id}/orders`, and says what the cluster still lacks
// afterwards.

extension OrderRecord {
    /// - Parameters:
    ///   - replaced: seats that later orders of the same request take over.
    ///   - hasNames: false for a user who was erased.
    func facts(_ order: OrderState, seller: Seller?, replaced: [String], hasNames: Bool)
        -> JSONValue
    {
        let gone = replaced.filter { !order.listedSeats.contains($0) }
            .compactMap { seat in fares.last { $0.seat == seat } }
        let exchange = order.exchange.map {
            JSONValue.fields([
                "order_id": .string($0.order), "seat_ids": .texts($0.seats),
                "reissued": .boolean($0.isReissue),
            ])
        }
        // An order without money has a payment of nothing, which names its seller.
        let payments = order.payment == nil && seller == nil ? [] : [order.payment]
        return .fields([
            "order_id": .string(id), "hold_id": order.hold.nonEmpty.map(JSONValue.string),
            "user_id": .string(order.user), "status": .string(order.status.rawValue),
            "seats": .array((order.fares + gone).map(\.json)), "tickets": .array(tickets),
            "exchange": exchange, "reference": order.reference,
            "holder": hasNames ? order.holder.details?.json : nil,
            "metadata": hasNames ? order.metadata : nil,
            "payments": .array(payments.map { Self.json($0, seller) }),
            "refunds": .array(refunds.map(Self.json)),
        ])
    }

    static func json(_ payment: OrderState.Payment?, _ seller: Seller?) -> JSONValue {
        .fields([
            "payment_id": payment?.id.nonEmpty.map(JSONValue.string),
            "provider": payment?.provider.nonEmpty.map(JSONValue.string),
            "method": payment?.method.map { .string($0.description) },
            "reference": payment?.reference.map(JSONValue.string),
            "amount": payment == nil ? .integer(0) : payment?.amount.map(JSONValue.integer),
            "seller": seller.map { .string($0.name) },
            "seller_organization": seller?.organization.map(JSONValue.string),
            "reservation": payment?.isPayLater == true ? .boolean(true) : nil,
        ])
    }

    private static func json(_ refund: Refund) -> JSONValue {
        let isPaid = refund.status == .succeeded
        return .fields([
            "refund_id": .string(refund.id), "payment_id": .string(refund.payment),
            "amount": .integer(refund.amount), "reason": refund.reason.map(JSONValue.string),
            "status": .string(isPaid ? "succeeded" : "due"),
            "reference": isPaid ? refund.reference.map(JSONValue.string) : nil,
            "method": isPaid ? refund.method.map(JSONValue.string) : nil,
        ])
    }

    /// Whether the cluster's paid order has more seats or value than `order`, or fewer refunds.
    func isAhead(_ order: OrderState, of known: KnownOrder) -> Bool {
        let stored = known.order
        return !stored.seats.allSatisfy(order.seats.contains)
            || stored.fares.contains { fare in
                stored.status == .confirmed
                    && order.fares.contains { $0.seat == fare.seat && $0.refunded > fare.refunded }
            } || refunds.contains { !known.refunds.contains($0.id) }
    }

    /// What the order has become, for a line about a change that isn't restored.
    var summary: String {
        let seats = newest.seats.isEmpty ? "no seats" : newest.seats.joined(separator: ", ")
        let all = refunds + leftOutRefunds
        let paid = all.filter { $0.status == .succeeded }.sum(\.amount)
        let money = "\(newest.money(paid)) of \(newest.money(all.sum(\.amount))) in refunds is paid"
        return "In the end it had \(seats)" + (all.isEmpty ? "" : ", and \(money)")
    }

    /// The money that a person must look at, once the order is as restored as it can be.
    /// - Parameter known: nil if the cluster doesn't have the order.
    func moneyAdvice(_ known: KnownOrder?) -> [String] {
        var advice: [String] = []
        for payment in newest.payments where newest.exchange?.isReissue != true {
            let stored = known?.order.payments.first { $0.id == payment.id }
            for dispute in payment.disputes
            where dispute.status.isLater(
                than: stored?.disputes.first { $0.id == dispute.id }?.status)
            {
                advice.append(
                    "The dispute \(dispute.id) over \(newest.money(dispute.amount)) of "
                        + "\(payment.id) is \(dispute.status.rawValue). Record it with "
                        + "`holdfast order dispute`.")
            }
            let isSecond = !newest.isBooked || payment.id != newest.payment?.id
            if payment.hasSucceeded, isSecond, stored?.hasSucceeded != true {
                advice.append(
                    "The charge \(payment.reference ?? payment.id) has bought nothing, and is left "
                        + "out. Refund it at the provider, unless somebody has.")
            }
        }
        advice += (refunds + leftOutRefunds).compactMap { self.advice(on: $0, known) }
        let missing = (state?.refunded ?? 0) - (known?.order.refunded ?? 0)
        if missing > 0, leftOutRefunds.isEmpty, known?.order.isBooked == true {
            advice.append(
                "The files lack refunds of \(newest.money(missing)), so that money counts as kept. "
                    + "Look it up at the provider, and use `holdfast order refund`, with --paid if "
                    + "the buyer has it.")
        }
        return advice
    }

    private func advice(on refund: Refund, _ known: KnownOrder?) -> String? {
        let name = "The refund \(refund.id) of \(newest.money(refund.amount))"
        guard let known, known.refunds.contains(refund.id) else {
            return refund.status == .succeeded
                ? "\(name) was paid, and is left out of the ledger. Don't pay it again."
                : "\(name) is left out. Look it up at the provider, and pay what is still owed."
        }
        let open = known.order.openRefunds.first { $0.id == refund.id }
        switch (refund.status, open) {
        case (.succeeded, nil), (.due, nil): return nil
        // The cluster asks its own provider about a refund before it makes one.
        case (.succeeded, _?) where !refund.isExternal && refund.method == nil: return nil
        case (.succeeded, _?):
            return "\(name) was paid, but is still due. Record it with `holdfast order payout`."
        case (.failed, nil):
            return "\(name) had failed, but counts as paid. Find out whether the buyer has it."
        case (.failed, _?):
            return "\(name) had failed, and is due again. Find out why before anybody pays it."
        case (.due, let open?):
            if let creditor = refund.formerHolder {
                return "\(name) is due. Pay it to \(creditor.text), who had the order then."
            }
            let wasOnItsWay = newest.openRefunds.contains { $0.id == refund.id && $0.isOnItsWay }
            return wasOnItsWay && !open.isOnItsWay
                ? "\(name) was on its way, and is due again. Look it up at the provider." : nil
        }
    }
}

/// An order as the cluster has it.
struct KnownOrder {
    let order: OrderState
    /// The ids of the refunds for its seats, whether paid or not.
    let refunds: Set<String>

    /// Nil if the cluster doesn't have it.
    init?(_ id: String, _ client: OrganizerClient) throws {
        guard let document = try client.readIfKnown(path("/orders", id, "?expand=history")) else {
            return nil
        }
        order = try OrderState(document)
        refunds = Set(document.list("refunds").compactMap { $0.id("refund_id") })
    }
}
