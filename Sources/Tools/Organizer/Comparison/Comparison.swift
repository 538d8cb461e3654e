import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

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
    }

    private let client: OrganizerClient
    private let shop: ShopRecords
    private var books: ClusterBooks
    private let charges: [Charge]
    /// The allotment in which seats are kept for the buyers who paid for them.
    private let allotment: String?
    /// The allotment's codes, by event.
    private var codes: [String: String] = [:]
    private var findings: [Finding] = []
    /// The cluster's orders that must lose seats, or may have to.
    private var unsettled: Set<String> = []

    init(
        _ client: OrganizerClient, _ shop: ShopRecords, _ books: ClusterBooks, _ charges: [Charge],
        keptFor allotment: String?
    ) {
        self.client = client
        self.shop = shop
        self.books = books
        self.charges = charges
        self.allotment = allotment
    }

    /// Reports the seats to free first, then the orders that should get them.
    mutating func run() throws(CommandFailure) -> [Finding] {
        let events = shop.events.sorted { $0.key < $1.key }
        for (event, orders) in events {
            if let sale = try books.sale(of: event) { repeatLosses(orders, in: sale) }
        }
        for charge in charges { try judgeReturned(charge) }
        let payers = Dictionary(
            charges.filter { books.payment(of: $0)?.isExternal ?? true }.compactMap { charge in
                shop.order(paidBy: charge).map { ($0.id, charge) }
            }
        ) { first, _ in first }
        for (event, orders) in events {
            let paid = orders.filter { $0.isConfirmed && !$0.seats.isEmpty }
            if try books.sale(of: event) != nil {
                for order in paid { try judgeLost(order, payers[order.id]) }
            } else if !paid.isEmpty {
                add(
                    event,
                    "create this event again with the same Idempotency-Key, then compare again; "
                        + "\(paid.count) orders were lost with it")
            }
        }
        for charge in charges where books.payment(of: charge) == nil { judgeUnknown(charge) }
        return findings
    }

    private mutating func add(
        _ id: String, _ advice: String, _ charge: Charge? = nil, _ order: ShopRecords.Order? = nil
    ) {
        let code = order.flatMap { codes[$0.event] }
        findings.append(Finding(id: id, charge: charge, order: order, advice: advice, code: code))
    }

    // MARK: orders that the cluster has

    /// Repeats the returns that buyers made after the backup. Seats that they got in exchange count
    /// as a lost order.
    private mutating func repeatLosses(_ orders: [ShopRecords.Order], in sale: ClusterBooks.Sale) {
        for order in orders {
            let seats = sale[order.id]?.seats ?? []
            let losses = shop.losses(of: order.id, having: seats)
            guard !losses.isEmpty else { continue }
            unsettled.insert(order.id)
            let steps = losses.filter { !shop.wereExchanged($0, of: order.id) }.map { lost in
                lost.count == seats.count
                    ? "cancel \(order.id) again"
                    : "cancel \(lost.joined(separator: " ")) of \(order.id) again"
            }
            guard !steps.isEmpty else { continue }
            add(order.id, steps.joined(separator: ", then "), nil, order)
        }
    }

    /// Handles a refund for which neither the cluster nor the shop's records show a returned seat.
    private mutating func judgeReturned(_ charge: Charge) throws(CommandFailure) {
        guard let payment = books.payment(of: charge), charge.refunded > payment.refunded,
            let sale = try books.sale(of: payment.event)
        else { return }
        let orders = sale.orders(from: payment.order)
        let holders = orders.filter { !$0.seats.isEmpty }
        guard let holder = holders.first, unsettled.isDisjoint(with: orders.map(\.id)) else {
            return
        }
        unsettled.formUnion(holders.map(\.id))
        if charge.refunded == charge.amount, holders.count == 1, holder.id == payment.order,
            holder.hasOnePayment, !shop.knows(holder.id)
        {
            return add(charge.id, "cancel \(holder.id); its money was refunded", charge)
        }
        let currency = charge.currency
        let sum = "\(currency.text(charge.refunded - payment.refunded)) \(currency.code)"
        add(
            charge.id, "unclear: \(sum) of \(holder.id) was refunded. For which seats, if any?",
            charge)
    }

    // MARK: orders that the cluster has lost

    /// - Parameter charge: the charge that paid for the order, if a provider's list has it.
    private mutating func judgeLost(
        _ order: ShopRecords.Order, _ charge: Charge?
    ) throws(CommandFailure) {
        guard let sale = try books.sale(of: order.event), sale[order.id] == nil else { return }
        let id = charge?.id ?? order.id
        let hasMoney = charge.map { $0.amount > $0.refunded } ?? true
        guard hasMoney, !books.hasPayment(id), !books.hasPayment(order.id) else { return }
        do throws(CommandFailure) {
            guard let advice = try advice(on: order, in: sale) else { return }
            add(id, advice, charge, order)
        } catch {
            var failure = error
            failure.reason +=
                "\n  This happened at \(id). Run the command again. Until it succeeds, you can't "
                + "know who gets seats. Seats that it has set aside stay that way"
            throw failure
        }
    }

    private mutating func advice(
        on order: ShopRecords.Order, in sale: ClusterBooks.Sale
    ) throws(CommandFailure) -> String? {
        switch claim(on: order, in: sale) {
        case .none: break
        case .honoured: return nil
        case .doubtful(let advice): return advice
        }
        guard let allotment else { return "honour or refund" }
        do throws(CommandFailure) {
            try keep(order, for: allotment)
        } catch {
            switch error.problem {
            case "event_archived": return "unclear: the event is archived"
            case "seats_unavailable": break
            default: throw error
            }
            // Somebody has bought the seats in the meantime, or is about to.
            books.forgetSale(of: order.event)
            if let sale = try books.sale(of: order.event),
                case .doubtful(let advice) = claim(on: order, in: sale)
            {
                return advice
            }
            return "unclear: somebody is buying the seats. Compare again later"
        }
        guard let exchange = order.exchange, sale[exchange.order] != nil else {
            return "honour: the seats are kept"
        }
        return "honour: the seats are kept, in exchange for "
            + "\(exchange.seats.joined(separator: " ")) of \(exchange.order)"
    }

    private enum Claim {
        case none
        /// The buyer has their seats.
        case honoured
        case doubtful(String)
    }

    /// Classifies the current owner of an order's seats.
    private func claim(on order: ShopRecords.Order, in sale: ClusterBooks.Sale) -> Claim {
        let wanted = Set(order.seats)
        let owners = sale.owners(of: order.seats)
        if let former = owners.first(where: { unsettled.contains($0.id) }) {
            return .doubtful("unclear: settle \(former.id) first, then compare again")
        }
        // Money that a seller took may be this order's, regardless of who has the seats now.
        guard let owner = owners.first(where: { $0.isExternal || $0.user == order.user }) else {
            return owners.isEmpty ? .none : .doubtful("refund: somebody else has the seats")
        }
        let isExchanged = owner.origin != nil && owner.origin == order.exchange?.order
        if owner.user == order.user, owner.isExternal || order.amount == 0 || isExchanged,
            wanted.isSubset(of: owner.seats)
        {
            return .honoured
        }
        let seats = owner.seats.filter(wanted.contains).joined(separator: " ")
        return .doubtful(
            "unclear: \(owner.user) has \(seats) from \(owner.id). Does that honour this order?")
    }

    /// Idempotent.
    private mutating func keep(
        _ order: ShopRecords.Order, for allotment: String
    ) throws(CommandFailure) {
        try lock(allotment, of: order.event)
        let body = jsonBody { object in
            object.array("seat_ids") { array in for seat in order.seats { array.element(seat) } }
            object.field("allotment", allotment)
        }
        _ = try client.sendWrite(.post, path("/events", order.event, "/blocks"), body)
    }

    /// Buyers may guess an allotment's name, so it needs a code.
    private mutating func lock(_ allotment: String, of event: String) throws(CommandFailure) {
        guard codes[event] == nil else { return }
        let known = try client.list(path("/events", event, "/allotments"))
        let present = known.first { $0["allotment"]?.text == allotment }?["code"]?.text
        let code = present ?? Hex.encode(SecureRandom.bytes(count: 8))
        if present == nil {
            let body = jsonBody { $0.field("code", code) }
            _ = try client.sendWrite(
                .put, path("/events", event, path("/allotments", allotment)), body)
        }
        codes[event] = code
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
        guard order.seats.isEmpty else { return }
        let advice =
            order.amount == charge.amount
            ? "refund: the order was cancelled"
            : "unclear: the order was cancelled. Should all of the money be refunded?"
        add(charge.id, advice, charge, order)
    }
}
