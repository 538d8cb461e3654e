import CommandSupport
import HTTPProtocol

/// Later changes to the orders that the cluster has.
extension Comparison {
    /// Repeats the handovers and returns in their order, because a refund belongs to the person who
    /// has the order at that moment. Seats that buyers got in exchange count as a lost order, which
    /// repeats the exchange. If that order has lost seats too, the old seats are cancelled instead,
    /// for the money that has gone back since.
    /// - Parameter known: the cluster's order. It may be the one that has honoured `order`.
    mutating func repeatChanges(
        of order: ShopRecords.Order, at known: ClusterBooks.Order
    ) throws(CommandFailure) {
        let losses = shop.losses(of: order, since: known)
        var repair = OrderRepair(of: known, order.currency)
        var (isExchanging, isPostponed) = (false, false)
        for loss in losses {
            unsettled.insert(known.id)
            let next = shop.successor(of: loss.seats, in: order.id)
            var isExchange = next?.isIntact ?? false
            if let next, try books.sale(of: next.event)?[next.id] != nil { isExchange = true }
            if !loss.seats.isEmpty, !isExchange { uncancelled.insert(known.id) }
            let steps = isExchange ? [loss] : next.map { shop.steps(for: loss, $0) } ?? [loss]
            // A plain cancellation needn't wait for an exchange, and frees seats before the sale.
            if isExchanging, steps.contains(where: { !repair.isPlain($0) }) { isPostponed = true }
            if let next, isExchange {
                if !isPostponed { repair.give(to: loss.creditor) }
                if isPostponed || !repair.lines.isEmpty { postponed.insert(next.id) }
                isExchanging = true
            } else if !isPostponed {
                for step in steps { repair.add(step) }
            }
        }
        // Money that was given back can't be matched with a step if the steps were reordered.
        let rest = (order.refunded ?? 0) - known.refunded
        if losses.isEmpty, order.hasGoodwill, rest > 0 {
            unsettled.insert(known.id)
            repair.add(.init(refunded: rest, key: "\(known.refunded)"))
        }
        if !isExchanging, !order.seats.isEmpty, !known.seats.isEmpty {
            repair.give(to: ShopRecords.Holder(order.document))
        }
        // The lines after a handover depend on it, because they make refunds due to the holder.
        let doubt = repair.handsOver ? try doubt(about: known.id) : ""
        for line in repair.lines { add(order.id, doubt + line, nil, order) }
    }

    // MARK: pay-later orders

    /// Repeats what has happened to a pay-later order, or to another payment that a seller has
    /// open. The order keeps its link and its ticket codes.
    mutating func repeatSettlement(
        of order: ShopRecords.Order, at known: ClusterBooks.Order
    ) throws(CommandFailure) {
        guard let open = known.open else { return }
        let agreed = order.booking ?? order.document
        let seats = agreed.seatIDs
        let isSellers = agreed["payment"]?["provider"]?.text ?? "external" == "external"
        // No seat can be added while the sale is paused. So such an order counts as lost instead.
        guard !order.hasFailed, isSellers, Set(seats).isSubset(of: open.seats),
            open.isPayLater || seats.count == open.seats.count
        else {
            unsettled.insert(order.id)
            return add(order.id, try release(order.id), nil, order)
        }
        let dropped = open.seats.filter { !seats.contains($0) }
        if !dropped.isEmpty || order.seats.count < seats.count { unsettled.insert(order.id) }
        var change = Self.fares(of: agreed, differingFrom: known.document)
        if !dropped.isEmpty {
            change.append(.init("release_seat_ids", .array(dropped.map(JSONValue.string))))
        }
        if agreed["user_id"]?.text == known.user {
            change += agreed.members(
                ["holder", "reference", "metadata"], differingFrom: known.document)
        }
        if open.isPayLater, !change.isEmpty {
            let run = command("order change", [order.id, JSONValue.line(change)])
            add(order.id, try doubt(about: order.id) + "change the reservation" + run, nil, order)
        }
        guard let booking = order.booking else { return }
        var words = [order.id, order.currency.text(booking.money("amount") ?? 0)]
        for name in ["method", "reference"] {
            if let text = booking["payment"]?[name]?.text { words += ["--\(name)", text] }
        }
        add(order.id, "record that it was paid" + command("order paid", words), nil, order)
    }

    mutating func release(_ order: String) throws(CommandFailure) -> String {
        try doubt(about: order) + "release the unpaid order" + command("order release", [order])
    }

    /// The `tickets` and `amounts` that give the seats their later types and prices.
    private static func fares(
        of order: JSONValue, differingFrom known: JSONValue
    ) -> [JSONValue.Member] {
        let changed = order.list("seats").filter { seat in
            let former = known.list("seats").first { $0["seat_id"] == seat["seat_id"] }
            return !seat.members(["ticket_type", "amount"], differingFrom: former ?? .null).isEmpty
        }
        return [("tickets", "ticket_type"), ("amounts", "amount")].compactMap { name, field in
            let values = changed.compactMap { seat in
                seat[field].flatMap { value in
                    value == .null ? nil : JSONValue.Member(seat["seat_id"]?.text ?? "", value)
                }
            }
            return values.isEmpty ? nil : JSONValue.Member(name, .object(values))
        }
    }
}

/// The lines that repeat the changes of one order.
private struct OrderRepair {
    private let order: ClusterBooks.Order
    private let currency: Currency
    /// The order's holder after these lines.
    private var holder: ShopRecords.Holder
    private(set) var lines: [String] = []
    private(set) var handsOver = false

    init(of order: ClusterBooks.Order, _ currency: Currency) {
        (self.order, self.currency, holder) = (order, currency, order.holder)
    }

    /// Whether the step only cancels seats.
    func isPlain(_ step: ShopRecords.Loss) -> Bool {
        !step.seats.isEmpty && step.creditor?.differs(from: holder) != true
    }

    mutating func give(to new: ShopRecords.Holder?) {
        guard let new, new.differs(from: holder), !order.seats.isEmpty else { return }
        (holder, handsOver) = (new, true)
        let change = new.details.map {
            JSONValue.line([.init("user_id", .string(new.user)), .init("holder", $0)])
        }
        let run = change.map { command("order change", [order.id, $0]) } ?? ""
        lines.append("give \(order.id) to \(new.user) again" + run)
    }

    mutating func add(_ step: ShopRecords.Loss) {
        give(to: step.creditor)
        let sum = currency.text(max(0, step.refunded ?? 0))
        guard !step.seats.isEmpty else {
            let run = command("order refund", [order.id, sum, "--key", step.key])
            return lines.append("record again what was given back" + run)
        }
        let seats = step.seats == order.seats ? "" : step.seats.joined(separator: " ") + " of "
        let fee = step.refunded ?? step.worth < step.worth ? " with --refund \(sum)" : ""
        let line = "cancel \(seats)\(order.id) again\(fee)"
        if lines.last?.hasPrefix("cancel") == true {
            lines[lines.count - 1] += ", then " + line
        } else {
            lines.append(line)
        }
    }
}
