import CommandSupport
import HTTPProtocol

/// Compares a restored cluster's records with those of the shop and the payment provider. Refunds
/// and freed seats can't be undone, so when in doubt, it reports the uncertainty.
struct Comparison {
    /// Something that the cluster lacks, and what to do about it.
    struct Finding {
        /// The reference that a manual payment should have.
        var id: String
        var charge: Charge?
        var order: ShopRecords.Order?
        var advice: String
        /// The code that unlocks the seats' allotment.
        var code: String?
        /// The order that honours a lost one.
        var newOrder: String?

        /// Whom to write to.
        var contact: String {
            [order?.contact, charge?.payer].compactMap(\.self).first { !$0.isEmpty } ?? ""
        }
    }

    private let shop: ShopRecords
    private var books: ClusterBooks
    private let charges: [Charge]
    /// Nil if the comparison only reads.
    private var keeper: SeatKeeper?
    /// Seats to free come first, then the orders that should get them.
    private(set) var findings: [Finding] = []
    /// The lost orders that have been sold again. Their buyers need the new tickets.
    private(set) var honoured: [Finding] = []
    /// Whether this run has booked seats, which may have freed others.
    private(set) var hasBooked = false
    /// The cluster's orders that must lose seats, or may have to.
    private var unsettled: Set<String> = []
    /// Those among them that must lose seats by a cancellation.
    private var uncancelled: Set<String> = []

    init(
        _ shop: ShopRecords, _ books: ClusterBooks, _ charges: [Charge], keeper: SeatKeeper?
    ) {
        self.shop = shop
        self.books = books
        self.charges = charges
        self.keeper = keeper
    }

    mutating func run() throws(CommandFailure) {
        let events = shop.events.sorted { $0.key < $1.key }
        for order in events.flatMap(\.value) { try repeatChanges(of: order) }
        for refund in shop.refunds where refund.isByHand { judgePayout(refund) }
        let lost = charges.filter { charge in
            books.payment(of: charge).map { $0.isExternal && shop.order(paidBy: charge) != nil }
                ?? true
        }
        let lostIDs = Set(lost.map(\.id))
        for charge in charges where !lostIDs.contains(charge.id) { try judgeRefundedCharge(charge) }
        let payers = Dictionary(
            lost.compactMap { charge in shop.order(paidBy: charge).map { ($0.id, charge) } }
        ) { first, _ in first }
        for (event, orders) in events {
            let paid = orders.filter { $0.isConfirmed && !$0.seats.isEmpty }
            guard !paid.isEmpty else { continue }
            let present = try presentID(of: event, with: paid.count)
            for var order in paid {
                order.event = present ?? event
                try judgeLost(order, payers[order.id])
            }
        }
        for charge in lost { judgeUnknown(charge) }
        for (id, event) in shop.eventDocuments.sorted(by: { $0.key < $1.key }) {
            try judgeEnd(of: id, event)
        }
    }

    /// A restore only pauses a show that was cancelled or ended later, so it would be sold again.
    /// This comes last, because cancelling the show refunds the fees that other lines keep.
    private mutating func judgeEnd(of id: String, _ event: JSONValue) throws(CommandFailure) {
        guard let was = event["status"]?.text,
            let verb = ["cancelled": "cancel", "ended": "end"][was],
            let status = try books.status(of: id), status != was, status != "cancelled"
        else { return }
        add(
            id,
            "this event was \(was) after the backup. Unless that was a mistake, settle its other "
                + "lines, then run: holdfast event \(verb) \(id)")
    }

    /// Nil if the event was lost, and nobody has created it again.
    private mutating func presentID(
        of event: String, with count: Int
    ) throws(CommandFailure) -> String? {
        if try books.sale(of: event) != nil { return event }
        guard let lost = shop.eventDocuments[event] else {
            add(event, "create this event again, and sell its \(count) lost orders there")
            return nil
        }
        if let id = try books.replacement(of: lost) { return id }
        let ids = lost.list("ticket_types").compactMap { $0["id"]?.text }
        let types = ids.isEmpty ? "" : " and the ticket types \(ids.joined(separator: " "))"
        add(
            event,
            "create this event again as a draft, with the name \"\(lost["name"]?.text ?? "")\" and "
                + "the start \(lost["starts_at"]?.text ?? "")\(types), then compare again; "
                + "\(count) orders were lost with it")
        return nil
    }

    private mutating func add(
        _ id: String, _ advice: String, _ charge: Charge? = nil, _ order: ShopRecords.Order? = nil
    ) {
        let code = order.flatMap { keeper?.codes[$0.event] }
        findings.append(Finding(id: id, charge: charge, order: order, advice: advice, code: code))
    }

    // MARK: orders that the cluster has

    /// Repeats the handovers and returns that came after the backup. Seats that buyers got in
    /// exchange count as a lost order, which repeats the exchange. If that order has lost seats
    /// too, the old seats are cancelled instead, for the money that has gone back since.
    private mutating func repeatChanges(of order: ShopRecords.Order) throws(CommandFailure) {
        guard let known = try books.sale(of: order.event)?[order.id] else { return }
        if !order.seats.isEmpty, !known.seats.isEmpty, order.user != known.user {
            add(order.id, "give \(order.id) to \(order.user) again", nil, order)
        }
        let losses = shop.losses(of: known)
        if losses.isEmpty { repeatGoodwill(of: order, at: known) }
        var steps: [String] = []
        for var loss in losses {
            unsettled.insert(order.id)
            if let next = shop.successor(of: loss.seats, in: order.id) {
                guard !next.isIntact, try books.sale(of: next.event)?[next.id] == nil else {
                    continue
                }
                loss.refunded = (loss.refunded ?? 0) &+ shop.creditRefunded(since: next)
            }
            let seats = loss.seats.joined(separator: " ")
            var step = "cancel \(loss.seats == known.seats ? "" : "\(seats) of ")\(order.id) again"
            if let refunded = loss.refunded, refunded < loss.worth {
                step += " with --refund \(order.currency.text(max(0, refunded)))"
            }
            steps.append(step)
        }
        guard !steps.isEmpty else { return }
        uncancelled.insert(order.id)
        add(order.id, steps.joined(separator: ", then "), nil, order)
    }

    /// Cancellations come first, because they may cover a part of it.
    private mutating func repeatGoodwill(of order: ShopRecords.Order, at known: ClusterBooks.Order)
    {
        let lost = (order.refunded ?? 0) - known.refunded
        guard order.hasGoodwill, lost > 0 else { return }
        unsettled.insert(known.id)
        add(
            order.id,
            "record again what was given back; run: holdfast order refund \(known.id) "
                + "\(order.currency.text(lost)) --key \(known.refunded)", nil, order)
    }

    /// No provider remembers the refunds that a person pays out.
    private mutating func judgePayout(_ refund: ShopRecords.Refund) {
        guard let settled = books.payment(refund.payment)?.settledRefunds,
            let order = shop.orders[refund.order]
        else { return }
        // A repeated cancellation may give the refund another id, or merge it with others.
        let paidOut = shop.refunds(of: order.id).filter {
            $0.payment == refund.payment && $0.isByHand && $0.status == "succeeded"
        }
        let repeats = settled.filter { id, known in
            !shop.refunds(of: order.id).contains { $0.id == id }
                && paidOut.contains { $0.reference == known.reference }
        }
        let lost = paidOut.filter { settled[$0.id] == nil }.reduce(0) { $0 &+ $1.amount }
        let isRepeated =
            repeats.values.contains { $0.reference == refund.reference }
            || repeats.values.reduce(0) { $0 &+ $1.amount } >= lost
        let sum = "\(order.currency.text(refund.amount)) \(order.currency.code)"
        if refund.status == "failed", settled[refund.id] != nil {
            add(refund.id, "unclear: this refund of \(sum) failed. Was it paid out?", nil, order)
        } else if refund.status == "succeeded", settled[refund.id] == nil, !isRepeated {
            add(
                refund.id,
                "confirm the refund of \(sum) for \(order.id) with the reference "
                    + "\"\(refund.reference)\" once it is due. It was paid out, so don't pay again",
                nil, order)
        }
    }

    /// Handles a refund for which neither the cluster nor the shop's records show a returned seat.
    private mutating func judgeRefundedCharge(_ charge: Charge) throws(CommandFailure) {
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

    // MARK: orders that the cluster has lost

    /// - Parameter charge: the charge that paid for the order, if a provider's list has it.
    private mutating func judgeLost(
        _ order: ShopRecords.Order, _ charge: Charge?
    ) throws(CommandFailure) {
        let sale = try books.sale(of: order.event)
        let id = charge?.id ?? order.id
        let hasMoney = order.exchange != nil || charge.map { $0.amount > $0.refunded } ?? true
        guard sale?[order.id] == nil, hasMoney else { return }
        var finding = Finding(id: id, charge: charge, order: order, advice: "")
        let receipt = [id, order.id].compactMap(books.payment).first(where: \.isExternal)
        // The repair after an earlier restore has replaced this order, so its replacement counts.
        guard receipt != nil || shop.receipts.isDisjoint(with: [id, order.id]) else { return }
        do throws(CommandFailure) {
            let verdict: Verdict =
                if let receipt { .honoured(receipt.order) } else { try judge(order, id, in: sale) }
            switch verdict {
            case .open(let advice): add(id, advice, charge, order)
            case .honoured(let new):
                if order.exchange?.isReissue == true, let known = sale?[new] {
                    repeatGoodwill(of: order, at: known)
                }
                finding.newOrder = new
                finding.advice = "tell the buyer: only /#order/\(new) and its ticket codes work"
                honoured.append(finding)
            }
        } catch {
            var failure = error
            failure.reason +=
                "\n  This happened at \(id). Run the command again. Until it succeeds, you can't "
                + "know who gets seats. Seats that it has set aside stay that way"
            throw failure
        }
    }

    private enum Verdict {
        case open(advice: String)
        /// The buyer has their seats in this order.
        case honoured(String)
    }

    /// - Parameter sale: nil if the event was lost.
    private mutating func judge(
        _ order: ShopRecords.Order, _ id: String, in sale: ClusterBooks.Sale?
    ) throws(CommandFailure) -> Verdict {
        let former = try formerOrder(of: order)
        let exchange = order.isIntact && order.exchange?.order == former?.id ? order.exchange : nil
        if let exchange, exchange.isReissue, Set(exchange.seats) == Set(former?.seats ?? []) {
            let user = order.user == former?.user ? "" : " \(order.user)"
            return .open(
                advice: "reissue again; run: holdfast order reissue \(exchange.order)\(user)")
        }
        // Seats on both sides of an exchange stay with the old order until it is repeated.
        var order = order
        if exchange?.isReissue == false, let former, sale?[former.id] != nil {
            order.kept = order.seats.filter {
                former.seats.contains($0) && exchange?.seats.contains($0) == true
            }
        }
        if let verdict = sale.flatMap({ claim(on: order, in: $0) }) { return verdict }
        let waits = exchange == nil && former.map { uncancelled.contains($0.id) } ?? false
        var terms = waits ? ", after the cancellation of \(former?.id ?? "")" : ""
        if let exchange {
            let seats = "\(exchange.seats.joined(separator: " ")) of \(exchange.order)"
            guard Set(exchange.seats).isSubset(of: former?.seats ?? []) else {
                return .open(advice: "unclear: these seats replace \(seats), which are gone")
            }
            terms = ", in exchange for \(seats)"
        }
        guard sale != nil else { return .open(advice: "honour once the event exists\(terms)") }
        guard keeper != nil else { return .open(advice: "honour or refund\(terms)") }
        if let verdict = try keep(order) { return verdict }
        let advice = "honour: the seats are kept\(terms)"
        guard let keeper, keeper.books, !waits else { return .open(advice: advice) }
        do throws(CommandFailure) {
            let new = try keeper.book(order, for: exchange, reference: id)
            hasBooked = true
            return .honoured(new)
        } catch {
            guard error.problem != nil else { throw error }
            return .open(advice: "\(advice). They can't be booked now: \(error.reason)")
        }
    }

    /// The cluster's order whose seats became this order's, by one exchange or by several.
    private mutating func formerOrder(
        of order: ShopRecords.Order
    ) throws(CommandFailure) -> ClusterBooks.Order? {
        var (next, seen) = (order.exchange?.order, Set<String>())
        while let id = next, seen.insert(id).inserted {
            let former = shop.orders[id]
            if let known = try books.sale(of: former?.event ?? order.event)?[id] { return known }
            next = former?.exchange?.order
        }
        return nil
    }

    /// - Returns: nil if the seats are kept.
    private mutating func keep(_ order: ShopRecords.Order) throws(CommandFailure) -> Verdict? {
        do throws(CommandFailure) {
            try keeper?.keep(order)
            return nil
        } catch {
            switch error.problem {
            case "event_archived": return .open(advice: "unclear: the event is archived")
            case "seats_unavailable": break
            default: throw error
            }
        }
        // Somebody has bought the seats in the meantime, or is about to.
        books.forgetSale(of: order.event)
        let sale = try books.sale(of: order.event)
        return sale.flatMap { claim(on: order, in: $0) }
            ?? .open(advice: "unclear: somebody is buying the seats. Compare again later")
    }

    /// Classifies the current owner of an order's seats. Nil if they have none.
    private func claim(on order: ShopRecords.Order, in sale: ClusterBooks.Sale) -> Verdict? {
        let wanted = Set(order.seats)
        let owners = sale.owners(of: order.seatsToKeep)
        if let former = owners.first(where: { unsettled.contains($0.id) }) {
            return .open(advice: "unclear: settle \(former.id) first, then compare again")
        }
        // Money that a seller took may be this order's, regardless of who has the seats now.
        guard let owner = owners.first(where: { $0.isExternal || $0.user == order.user }) else {
            return owners.isEmpty ? nil : .open(advice: "refund: somebody else has the seats")
        }
        let isExchanged = owner.origin != nil && owner.origin == order.exchange?.order
        if owner.user == order.user, owner.isExternal || order.amount == 0 || isExchanged,
            wanted.isSubset(of: owner.seats)
        {
            return .honoured(owner.id)
        }
        let seats = owner.seats.filter(wanted.contains).joined(separator: " ")
        return .open(
            advice: "unclear: \(owner.user) has \(seats) from \(owner.id). Does that honour this "
                + "order?")
    }

    // MARK: money without an order

    private mutating func judgeUnknown(_ charge: Charge) {
        guard charge.amount > charge.refunded else { return }
        guard let order = shop.order(paidBy: charge) else {
            return add(
                charge.id,
                charge.isOurs
                    ? "unclear: no order is known. Ask the buyer for the seats"
                    : "unclear: is it for an order in this list, or another shop's?", charge)
        }
        let refunds = shop.refunds(of: charge)
        let owed = refunds.filter { !$0.isByHand || $0.status != "succeeded" }
            .reduce(0) { min(charge.amount, $0 + $1.amount) }
        if owed > charge.refunded {
            let sum = "\(charge.currency.text(owed - charge.refunded)) \(charge.currency.code)"
            return add(charge.id, "refund \(sum): it was still due", charge, order)
        }
        // The seller may have kept all of the money as a fee.
        guard order.seats.isEmpty, refunds.isEmpty, order.hasFailed || order.refunded != 0 else {
            return
        }
        let advice =
            order.amount == charge.amount
            ? "refund: the order was cancelled"
            : "unclear: the order was cancelled. Should all of the money be refunded?"
        add(charge.id, advice, charge, order)
    }
}
