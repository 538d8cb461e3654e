import CommandSupport
import HTTPProtocol
import SystemIO

/// The shop's copy of `GET /changes`. It has the orders that a restored cluster has lost, and the
/// later changes to the others.
struct ShopRecords {
    private(set) var orders: [String: Order] = [:]
    private(set) var eventChanges: [String: EventChanges] = [:]
    private(set) var disputes: [Dispute] = []
    /// When a dispute was last won, by payment.
    private var wins: [String: String] = [:]
    /// The last order that has booked or reserved a seat, by event and seat.
    private var takers: [[String]: String] = [:]
    /// Whom refunds became due to, by the order whose seats they are for, and the time.
    private var creditors: [String: [String: Holder]] = [:]
    /// The references of the payments that sellers took.
    private(set) var receipts: Set<String> = []
    /// By the order that the payment was made for.
    private var refundsByOrder: [String: [Refund]] = [:]
    /// By Holdfast's payment id, and by the provider's.
    private var payments: [String: (id: String, order: String)] = [:]
    /// For each order, the orders that its seats were exchanged for, oldest first.
    private var successors: [String: [String]] = [:]
    private var changeCount = 0

    init() {}

    /// Reads one change per line, a list of changes, or whole answers.
    /// - Parameter isWanted: gets the id of each change's event.
    init(_ path: String, keeping isWanted: (String) -> Bool) throws {
        let bytes = try readFile(path)
        let documents: [JSONValue]
        if let whole = try? JSONValue(parsing: bytes) {
            documents = [whole]
        } else {
            documents = try bytes.split(separator: UInt8(ascii: "\n")).enumerated().map {
                guard let document = try? JSONValue(parsing: Array($1)) else {
                    throw CommandFailure(
                        "\(path): line \($0 + 1) is not JSON. Put each document on its own line")
                }
                return document
            }
        }
        for document in documents {
            var changes = document["data"] == nil ? [document] : document.list("data")
            if case .array(let list) = document { changes = list }
            for change in changes
            where isWanted((change["order"] ?? change["event"])?["event_id"]?.text ?? "") {
                note(change)
            }
        }
    }

    private mutating func note(_ change: JSONValue) {
        changeCount += 1
        let at = change["at"]?.text ?? ""
        if let event = change["event"], let id = event["event_id"]?.text {
            eventChanges[id, default: EventChanges()].document = event
        }
        // A shop's own records may have no types, and a later version may have new ones.
        let type = ChangeType(of: change) ?? (change["refund"] == nil ? .orderChanged : .refundDue)
        switch type {
        case .orderConfirmed:
            guard let id = note(order: change["order"], isFinal: true, at: at) else { return }
            orders[id]?.booking = change["order"]
            noteTaker(id)
        case .orderCancelled, .orderChanged:
            note(order: change["order"], isFinal: true, at: at)
        case .orderReserved, .orderReleased:
            guard let document = change["order"], let order = Order(document) else { return }
            orders[order.id, default: order].note(unpaid: document, at: at)
            noteTaker(order.id)
        case .refundDue, .refundSucceeded, .refundFailed:
            guard let id = note(order: change["order"], isFinal: false, at: at) else { return }
            note(refundIn: change, of: id, at: at)
        case .paymentDisputed, .disputeClosed:
            guard let id = note(order: change["order"], isFinal: true, at: at) else { return }
            note(disputeIn: change, of: id, at: at)
        case .seatsBlocked, .allotmentChanged, .queueChanged:
            eventChanges[change["event"]?["event_id"]?.text ?? ""]?.note(type, change, at: at)
        case .eventCreated, .eventChanged:
            // The event's document says it all.
            break
        case .ticketsRequested:
            // It moves nothing, but a copy of the feed that begins late may have no other change.
            note(order: change["order"], isFinal: true, at: at)
        case .paymentOverdue, .wishOffered:
            // The restored cluster finds an overdue payment, and makes an offer, by itself.
            break
        }
    }

    private mutating func noteTaker(_ id: String) {
        guard let order = orders[id] else { return }
        for seat in order.seats {
            takers[[order.event, seat]] = id
            eventChanges[order.event]?.blocks[seat] = nil
        }
    }

    private mutating func note(disputeIn change: JSONValue, of order: String, at: String) {
        let id = change["payment_id"]?.text ?? ""
        if change["outcome"]?.text == "won" { wins[id] = at }
        let payment = change["order"]?.list("payments").first { $0["payment_id"]?.text == id }
        disputes.removeAll { $0.payment == id }
        disputes += (payment?.list("disputes") ?? []).map {
            Dispute(
                id: $0["reference"]?.text ?? "", payment: id, order: order,
                status: $0["status"]?.text ?? "", amount: $0.money("amount") ?? 0)
        }
    }

    /// - Returns: the order's id.
    @discardableResult
    private mutating func note(order document: JSONValue?, isFinal: Bool, at: String) -> String? {
        guard let document, let new = Order(document) else { return nil }
        let id = new.id
        orders[id, default: new].note(document, isFinal: isFinal, at: at)
        if let order = orders[id], order.isConfirmed, let former = order.exchange?.order,
            successors[former]?.contains(id) != true
        {
            successors[former, default: []].append(id)
        }
        for payment in document.list("payments") + [document["payment"]].compactMap(\.self) {
            guard payment["provider"]?.text != "external" else {
                if let reference = payment["reference"]?.text { receipts.insert(reference) }
                continue
            }
            for name in ["payment_id", "reference"].compactMap({ payment[$0]?.text }) {
                payments[name] = (payment["payment_id"]?.text ?? "", id)
            }
        }
        return id
    }

    private mutating func note(refundIn change: JSONValue, of order: String, at: String) {
        guard let refund = change["refund"], let id = refund["refund_id"]?.text,
            let status = refund["status"]?.text
        else { return }
        let former = refundsByOrder[order]?.first { $0.id == id }
        let (payment, creditor) = (refund["payment_id"]?.text ?? "", change["creditor"])
        let isSellers = refund["provider"]?.text == "external"
        let dueAt = refund["created_at"]?.text ?? at
        let beneficiary = change["refunded_order_id"]?.text ?? order
        if refund["reason"]?.text == "goodwill" { orders[beneficiary]?.hasGoodwill = true }
        creditors[beneficiary, default: [:]][dueAt] = creditor.map(Holder.init)
        refundsByOrder[order]?.removeAll { $0.id == id }
        refundsByOrder[order, default: []].append(
            Refund(
                id: id, payment: payment, order: order,
                amount: refund.money("amount") ?? 0, status: status,
                reference: refund["reference"]?.text ?? "", method: refund["method"]?.text,
                isForSeats: ["order_cancelled", "goodwill"].contains(refund["reason"]?.text),
                isGoodwill: refund["reason"]?.text == "goodwill",
                isByHand: former?.isByHand == true || status == "failed" || isSellers,
                isSellers: isSellers, isRenewed: former?.isRenewed ?? (wins[payment] == dueAt),
                creditor: creditor.map(Holder.init), beneficiary: beneficiary,
                place: former?.place ?? changeCount))
    }

    /// Every event that the records name, with its orders in the order of their ids.
    var events: [String: [Order]] {
        Dictionary(grouping: orders.values.sorted { $0.id < $1.id }, by: \.event)
            .merging(eventChanges.mapValues { _ in [] }) { orders, _ in orders }
    }

    /// Whether this is a pay-later order that still has its seats. The repair after an earlier
    /// restore may have replaced it.
    func isReserved(_ order: Order) -> Bool {
        order.isPayLater && order.seats.allSatisfy { takers[[order.event, $0]] == order.id }
    }

    /// What the buyer has got back through lost disputes.
    func chargedBack(of charge: Charge) -> Int64 {
        let id = payment(of: charge)?.id
        return disputes.filter { $0.payment == id && $0.status == "lost" }
            .reduce(0) { min(charge.amount, $0 + $1.amount) }
    }

    func isDisputed(_ charge: Charge) -> Bool {
        let id = payment(of: charge)?.id
        return disputes.contains { $0.payment == id && $0.status == "open" }
    }

    /// Whether a person has paid it. A lost dispute also settles a refund, with its own id.
    func isPaidOut(_ refund: Refund) -> Bool {
        refund.isByHand && refund.status == "succeeded"
            && !disputes.contains { $0.id == refund.reference }
    }

    func refunds(of order: String) -> [Refund] { refundsByOrder[order] ?? [] }

    func refunds(of charge: Charge) -> [Refund] {
        guard let payment = payment(of: charge) else { return [] }
        return refundsByOrder[payment.order]?.filter { $0.payment == payment.id } ?? []
    }

    private func payment(of charge: Charge) -> (id: String, order: String)? {
        charge.names.lazy.compactMap { payments[$0] }.first
    }

    /// The order that this charge paid for. If the buyer exchanged all its seats, the last
    /// successor.
    func order(paidBy charge: Charge) -> Order? {
        guard var id = payment(of: charge)?.order else { return nil }
        var former: Set = [id]
        while let order = orders[id], order.seats.isEmpty, let next = successors[id],
            next.count == 1, let only = next.first, former.insert(only).inserted
        {
            id = only
        }
        return orders[id]
    }

    /// The seats and the money that have gone back and the cluster's order still has, step by step.
    /// The same steps give refunds the same ids, which even an older payment program recognizes.
    func losses(of record: Order, since order: ClusterBooks.Order) -> [Loss] {
        let now = Holding(seats: Set(order.seats), amount: order.amount)
        var (left, previous, total) = (order.seats, now, order.refunded)
        var losses: [Loss] = []
        for held in record.holdings {
            var totals = held.totals[...]
            let lost = left.filter { !held.seats.contains($0) }
            if !lost.isEmpty {
                left.removeAll { !held.seats.contains($0) }
                let isOneStep = previous.seats.subtracting(held.seats) == Set(lost)
                let last = isOneStep ? previous.totals.last?.refunded : nil
                let (before, after) = (last ?? order.refunded, totals.popFirst())
                losses.append(
                    Loss(
                        seats: lost, worth: (last == nil ? now : previous).amount - held.amount,
                        isLast: left.isEmpty, refunded: after.map { $0.refunded - before },
                        creditor: after.flatMap {
                            $0.refunded > before ? creditor(of: record.id, at: $0.at) : nil
                        }))
                total = after?.refunded ?? total
            }
            previous = held
            guard record.hasGoodwill, held.seats == Set(left) else { continue }
            for (refunded, at) in totals where refunded > total {
                losses.append(
                    Loss(
                        refunded: refunded - total, key: "\(total)",
                        creditor: creditor(of: record.id, at: at)))
                total = refunded
            }
        }
        return losses
    }

    /// If another event's payment has the money, the refund becomes due there a moment later.
    private func creditor(of order: String, at: String) -> Holder? {
        creditors[order]?.filter { $0.key >= at }.min { $0.key < $1.key }?.value
    }

    /// The order that these seats were exchanged for. If a repair has repeated the exchange, its
    /// order counts.
    func successor(of seats: [String], in order: String) -> Order? {
        (successors[order] ?? []).reversed().lazy.compactMap { orders[$0] }
            .first { $0.exchange.map { Set($0.seats) } == Set(seats) }
    }

    /// The steps that replace an exchange which can't be repeated: the old seats are cancelled, and
    /// the money that they brought to `next` goes back as far as it has since. If a seller pays
    /// some of it out, each refund is a step, because it has its own creditor and its own payment.
    func steps(for loss: Loss, _ next: Order) -> [Loss] {
        let heirs = withSuccessors(next.id)
        var total = loss.refunded ?? 0
        for id in heirs {
            let own = refunds(of: id).filter { $0.isForSeats && !$0.isRenewed }
            total &+= own.reduce(orders[id]?.refunded ?? 0) { $0 &- $1.amount }
        }
        var later = refundsByOrder.filter { !heirs.contains($0.key) }.flatMap(\.value)
            .filter { heirs.contains($0.beneficiary) && !$0.isRenewed }
            .sorted { $0.place < $1.place }
        if !later.contains(where: \.isSellers) { later = [] }
        var steps = later.map { Loss(refunded: $0.amount, key: $0.id, creditor: $0.creditor) }
        let rest = later.reduce(total) { $0 &- $1.amount }
        if rest < 0 { steps = [] }
        if rest > 0 || steps.isEmpty {
            let amount = steps.isEmpty ? total : rest
            steps.insert(Loss(refunded: amount, key: next.id, creditor: loss.creditor), at: 0)
        }
        // Money comes from a cancellation's fee first, so other seats keep their value. But an
        // order without seats can't be handed over.
        let place = loss.isLast ? steps.count - 1 : 0
        (steps[place].seats, steps[place].worth) = (loss.seats, loss.worth)
        return steps
    }

    private func withSuccessors(_ first: String) -> Set<String> {
        var (open, seen) = ([first], Set([first]))
        while let id = open.popLast() {
            open += (successors[id] ?? []).filter { seen.insert($0).inserted }
        }
        return seen
    }
}
