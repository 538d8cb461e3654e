import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// Compares a provider's export with the cluster, after the webhooks' orders are restored. Only the
/// export shows a sale or a refund from the last moments, whose webhook never came.
struct ChargeRepair {
    private let repair: Repair
    /// The orders that have a payment of each charge.
    private let orders: [[OrderState]]
    private var seatsByEvent: [String: Set<String>?] = [:]
    private var events: [String: JSONValue?] = [:]
    private var layouts: [String: Layout] = [:]
    private(set) var findings: [Finding] = []
    /// The orders that this run has booked, whose buyers may have no tickets yet.
    private(set) var booked: [String] = []

    private var client: OrganizerClient { repair.client }

    init(_ repair: Repair) throws {
        self.repair = repair
        let (progress, total) = (Progress(), repair.charges.count)
        orders = try repair.client.inParallel(repair.charges) { charge, client in
            progress.add(1) { "looked up \($0) of \(total) charges" }
            return try Self.orders(of: charge, client)
        }
    }

    private static func orders(of charge: Charge, _ client: OrganizerClient) throws -> [OrderState]
    {
        var found: [String: OrderState] = [:]
        for name in Set(charge.names + [charge.reference])
        where !found.values.contains(where: { $0.payments.contains { $0.isNamed(name) } }) {
            for order in try client.listInAllGroups("/orders/search", [("q", name)]).map(
                OrderState.init)
            where order.exchange?.isReissue != true && order.payments.contains(where: charge.isOf) {
                found[order.id] = order
            }
        }
        // Only an order's history shows what was paid out.
        guard charge.refunded > 0 else { return found.values.sorted { $0.id < $1.id } }
        return try found.keys.sorted().compactMap { try KnownOrder($0, client)?.order }
    }

    mutating func run(seller: (_ event: String) throws -> Seller?) throws {
        var claims: [[String]: Int] = [:]
        for (charge, orders) in zip(repair.charges, orders) where isLost(charge, orders) {
            let event = charge.purchase?.event ?? ""
            for seat in try seats(of: charge) ?? [] { claims[[event, seat], default: 0] += 1 }
        }
        for (charge, orders) in zip(repair.charges, orders) {
            if let status = charge.unknownStatuses.first {
                let advice =
                    "The export's status \(status.word) isn't known. Say with --status whether its "
                    + "money has arrived or failed."
                add(
                    .notRestored, advice, charge, seats: orders.isEmpty ? try seats(of: charge) : []
                )
            } else if isLost(charge, orders) {
                try book(charge, seller: try charge.purchase?.event.flatMap(seller), claims)
            } else if orders.contains(where: { $0.payments.contains(where: charge.hasPaid) }) {
                compareMoney(of: charge, orders)
            } else if repair.shop.paymentNames.isDisjoint(with: charge.names + [charge.reference]) {
                try complete(orders, with: charge)
            }
        }
    }

    /// Whether neither the cluster nor a webhook knows the charge.
    private func isLost(_ charge: Charge, _ orders: [OrderState]) -> Bool {
        orders.isEmpty
            && repair.shop.paymentNames.isDisjoint(with: charge.names + [charge.reference])
    }

    private mutating func add(
        _ result: Finding.Result, _ advice: String, _ charge: Charge, seats: [String]? = []
    ) {
        findings.append(Finding(result, advice, charge, seats: seats))
    }

    private mutating func seats(of charge: Charge) throws -> [String]? {
        guard let event = charge.purchase?.event else { return nil }
        if seatsByEvent[event] == nil {
            seatsByEvent[event] = .some(try client.hall(of: event).map { Set($0.states.keys) })
        }
        return seatsByEvent[event]?.flatMap { charge.purchase?.seats(in: $0) }
    }

    private mutating func document(of event: String) throws -> JSONValue? {
        if events[event] == nil {
            events[event] = .some(try client.readIfKnown(path("/events", event)))
        }
        return events[event] ?? nil
    }

    private mutating func compareMoney(of charge: Charge, _ orders: [OrderState]) {
        let payments = orders.flatMap(\.payments).filter(charge.hasPaid)
        var advice: [String] = []
        if payments.allSatisfy({ $0.isExternal && charge.isOtherCharge(than: $0.reference) }) {
            if charge.net > 0 {
                advice.append("It is a second charge, and is left out. Refund it.")
            }
        } else if payments.allSatisfy(\.isExternal) {
            let lost = payments.flatMap(\.disputes).filter { $0.status == .lost }.sum(\.amount)
            // A shop's own list has the chargebacks among the refunds.
            let foreseen = Set(charge.names + [charge.reference])
                .sum { repair.foreseenPayouts[$0] ?? 0 }
            let more =
                charge.refunded &- orders.sum(\.paidOut) &- foreseen &- (charge.isOwn ? lost : 0)
            if more > 0 {
                let isDue = orders.contains { !$0.openRefunds.isEmpty }
                let remedy =
                    isDue
                    ? "Record the payout with `holdfast order payout`, or it may be paid again."
                    : "Ask what it was for, and cancel those seats or use "
                        + "`holdfast order refund --paid`."
                advice.append(
                    "The provider has refunded \(charge.money(more)) more than the ledger shows. "
                        + remedy)
            }
        }
        let isDisputed = charge.chargedBack > 0 || charge.purchase?.isDisputed == true
        if isDisputed, payments.allSatisfy(\.disputes.isEmpty) {
            advice.append("It has a dispute. Record it with `holdfast order dispute`.")
        }
        guard !advice.isEmpty else { return }
        var finding = Finding(.checkMoney, advice.joined(separator: " "), charge)
        (finding.order, finding.event) = (orders.first, orders.first?.event)
        findings.append(finding)
    }

    /// Pays the orders that were at the checkout at the time of the backup.
    private mutating func complete(_ orders: [OrderState], with charge: Charge) throws {
        guard charge.net > 0 || charge.purchase?.isDisputed == true else { return }
        var obstacle = charge.obstacle
        if orders.contains(where: { $0.payment?.isExternal != true }) {
            obstacle = "the cluster is still asking its provider. Run the repair again later"
        } else if orders.sum(\.amount) != charge.amount || orders.contains(where: \.isBooked)
            || orders.contains(where: { $0.currency.code != charge.currency.code })
        {
            obstacle = "its amount isn't what the backup's orders for it still cost"
        }
        for order in orders {
            let payment = order.payments.last(where: charge.isOf)
            let facts: JSONValue = .fields([
                "order_id": .string(order.id), "user_id": .string(order.user),
                "status": .string("confirmed"), "seats": .array(order.fares.map(\.json)),
                "payments": .array([charge.payment(payment?.id, amount: order.amount, seller: nil)]
                ),
            ])
            let seats = order.isBooked ? [] : order.listedSeats
            try send(facts, at: order.event, for: charge, seats: seats, unless: obstacle)
        }
    }

    private mutating func book(_ charge: Charge, seller: Seller?, _ claims: [[String]: Int]) throws
    {
        guard let purchase = charge.purchase, let event = purchase.event, let user = purchase.user,
            let seats = try seats(of: charge),
            let document = try document(of: event)
        else {
            let advice =
                "No order is known for it, and it names no seats that the cluster can sell. If "
                + "it is for tickets, ask the buyer which, and book those with POST "
                + "/events/{id}/orders and this reference. Or refund it."
            return add(.notRestored, advice, charge, seats: charge.net > 0 ? nil : [])
        }
        var obstacle = charge.obstacle
        if seller == nil {
            obstacle = obstacle ?? "you haven't named your shop's key with --seller"
        }
        if document.currency.code != charge.currency.code { obstacle = "it is in another currency" }
        if seats.contains(where: { claims[[event, $0]] != 1 }) {
            obstacle = obstacle ?? "another charge names one of its seats"
        }
        let shares = try shares(of: charge.amount, among: seats, at: document)
        let facts: JSONValue = .fields([
            "user_id": .string(user), "status": .string("confirmed"),
            "seats": .array(
                zip(seats, shares).map {
                    OrderState.Fare(seat: $0, amount: $1, ticketType: nil).json
                }),
            "payments": .array([
                charge.payment(purchase.payments.first, amount: charge.amount, seller: seller)
            ]),
        ])
        try send(facts, at: event, for: charge, seats: seats, unless: obstacle)
    }

    private mutating func send(
        _ facts: JSONValue, at event: String, for charge: Charge, seats: [String],
        unless obstacle: String?
    ) throws {
        var reason = obstacle
        if reason == nil, repair.options.applies {
            var orders: [JSONValue] = []
            let key = OrganizerClient.idempotencyKey(of: facts.bytes)
            reason = try refusal { orders = try client.book([facts], at: event, key: key) }?.reason
            booked += orders.compactMap { $0.id("order_id") }
            repair.progress.add(orders.count) { "booked \($0) orders" }
            if reason == nil { return }
        }
        let advice = reason.map {
            "Not booked: \($0.asSentence) Remove the cause and run the repair "
                + "again, or refund what is left of it and unblock its seats."
        }
        add(
            advice == nil ? .lost : .notRestored, advice ?? "--apply books it.", charge,
            seats: seats)
        findings[findings.count - 1].event = event
    }

    /// A charge doesn't say what each seat cost, so it is divided by their present prices.
    private mutating func shares(of amount: Int64, among seats: [String], at event: JSONValue)
        throws
        -> [Int64]
    {
        let venue = event.id("venue_id") ?? ""
        if layouts[venue] == nil, seats.count > 1 {
            layouts[venue] = repair.readVenue(try client.read(path("/venues", venue)).bytes)
        }
        let list = event["prices"]?.members.map {
            SectionPrice(section: $0.key, amount: $0.value.integer ?? 0)
        }
        var weights = layouts[venue]?.prices(of: seats, in: list ?? []) ?? []
        if weights.sum(\.self) == 0 { weights = seats.map { _ in 1 } }
        var (rest, restWeight) = (Int128(amount), Int128(weights.sum(\.self)))
        return weights.map { weight in
            let share = weight == 0 ? 0 : rest * Int128(weight) / restWeight
            (rest, restWeight) = (rest - share, restWeight - Int128(weight))
            return Int64(share)
        }
    }
}

extension OrderState.Payment {
    fileprivate func isNamed(_ name: String) -> Bool { id == name || reference == name }
}

extension Charge {
    fileprivate func isNamed(_ name: String) -> Bool { name == reference || names.contains(name) }

    fileprivate func isOf(_ payment: OrderState.Payment) -> Bool {
        isNamed(payment.id) || payment.reference.map(isNamed) == true
    }

    fileprivate func hasPaid(_ payment: OrderState.Payment) -> Bool {
        payment.hasSucceeded && isOf(payment)
    }

    /// Why the charge alone doesn't show that its buyer has the seats.
    fileprivate var obstacle: String? {
        if purchase?.isUnderWay == true { return "its money hasn't arrived yet" }
        if purchase?.isDisputed == true || chargedBack > 0 { return "it has a dispute" }
        return refunded > 0
            ? "\(money(refunded)) of it was refunded, and no file says for what" : nil
    }

    fileprivate func payment(_ id: String?, amount: Int64, seller: Seller?) -> JSONValue {
        .fields([
            "payment_id": id.map(JSONValue.string), "amount": .integer(amount),
            "method": .string(isOwn ? "card" : "stripe"), "reference": .string(reference),
            "seller": seller.map { .string($0.name) },
            "seller_organization": seller?.organization.map(JSONValue.string),
        ])
    }
}
