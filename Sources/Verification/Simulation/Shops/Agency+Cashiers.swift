import Inventory
import NodeCore
import Primitives

// The simulated agency's cashiers, who work at a theatre's tills and in its own checkout. They
// reserve seats to be paid later, set prices, hand orders over and pay refunds out. They act on the
// last answers that they have seen, so they often race each other.
//
// `inbox` has those answers: the latest holds, orders and open refunds (`owed`). An order's address
// is its holder's email address.
extension Agency {
    static let organization = "theatre"
    /// A free type for sellers only.
    static let guestType = "guest"
    static let addresses = ["ann@example.org", "anne@example.org", "an@example.org"]
    static let shop = Requester(
        name: "shop", organization: organization, maySell: true, mayOrganize: false)
    /// The API key of another organization, which must not reach the theatre's events.
    static let rival = Requester(
        name: "director", organization: "circus", maySell: true, mayOrganize: true)

    /// Varies the event with this number. Every fifth is the rival's, every seventh is sold in
    /// francs, and every third begins without ticket types.
    static func prepare(_ event: inout CreateEvent, number: Int) {
        event.owner = number % 5 == 4 ? rival.owner : shop.owner
        if number % 7 == 6 { event.currency = "CHF" }
        guard number % 3 != 2 else { return }
        event.ticketTypes = types.map { TicketType(id: $0, name: $0) } + [freeType]
        event.sellersTypes = [guestType]
    }

    static var freeType: TicketType {
        TicketType(id: guestType, name: guestType, prices: [SectionPrice(section: "*", amount: 0)])
    }

    /// Returns the requests of one random action of a cashier.
    mutating func workAtCashDesks(_ sales: ArraySlice<NodeSale>, _ log: CommittedSale)
        -> [Operation]
    {
        let sale = sales.suffix(Self.salesMax).pick(&random)
        let sold = any(of: inbox.orders.filter { $0.status == .confirmed }.suffix(3))
        let unpaid = any(of: inbox.unpaidOrders.suffix(3))
        let writes: [WriteOperation]
        switch (random.next(below: 40), inbox.holds.last, sold, unpaid) {
        case (0...1, let hold?, _, _): writes = [checkout(of: hold)]
        case (2...9, _, _, let order?): writes = [change(of: order.hold, with: order.seats)]
        case (10, let hold?, _, _): writes = [change(of: hold.id, with: hold.seats)]
        // Reports on an unpaid order once or twice. If it is an exchange, first changes the old
        // order's address.
        case (11...14, _, _, let order?):
            let former = inbox.orders.filter { $0.id == order.terms?.formerOrder }.suffix(1)
            writes =
                former.map { newAddress(for: $0) }
                + (0..<random.next(in: 1...2)).compactMap { _ in report(on: order) }
        case (15...16, _, let order?, _): writes = [repricing(of: order)]
        // Changes the old order's address just before its exchange is paid for.
        case (17...19, let hold?, _, _):
            guard let order = inbox.orders.last(where: { $0.id == hold.terms?.formerOrder })
            else { return [] }
            writes = [newAddress(for: order), payment(for: hold)]
        // Hands an order over, often one that is still owed a refund.
        case (20...22, _, let order?, _):
            let owing = any(of: inbox.owed[...])?.creditor?.order
            writes = [handover(of: [owing, nil].pick(&random) ?? order.id)]
        // Erases the names of an order that owes a former holder, or else changes an address.
        case (23, _, _, _):
            guard let order = any(of: inbox.orders[...]) else { return [] }
            let former = inbox.owed.compactMap(\.creditor).last(where: \.isFormerHolder)
            writes = [former.map { name(TicketHolder(), in: $0.order) } ?? newAddress(for: order)]
        // Refunds part of an order that came from an exchange between events.
        case (24...26, _, _, _):
            guard let order = inbox.orders.last(where: { $0.terms?.move != nil }) else { return [] }
            let rebate = OrderCorrection(order: order.id, key: "a\(step)", .refund(200))
            writes = [.correctOrder(rebate)]
        // Pays a refund out by hand, sometimes twice.
        case (27...29, _, _, _):
            var list = inbox.owed.filter { $0.wait == .payout }
            if hasVariedCashiers {
                list =
                    list.filter { $0.provider == PaymentRow.external }.suffix(4) + inbox.owedEarlier
            }
            // Bounced refunds are left to the leader, as `Books.bouncedRefunds` explains.
            guard let refund = any(of: list[...]),
                !log.bouncedRefunds.contains(refund.id)
            else { return [] }
            writes = (0..<random.next(in: 1...2)).map { _ in payout(of: refund) }
        case (30...33, _, _, _): return [read()]
        // Cancels the event before the newest one.
        case (34, _, _, _) where sales.count > 2 && random.next(below: 5) == 0:
            var change = AmendEvent(event: sales.dropFirst().dropLast().last?.event ?? sale.event)
            change.status = .cancelled
            return [.write(.amendEvent(change))]
        // Holds seats as a buyer, who may ask for the sellers' ticket type but must not get it.
        case (35, _, _, _):
            var hold = pricedHold(at: sale)
            hold.isBySeller = false
            hold.amounts = nil
            let buyer = Requester(name: "site", maySell: false, mayOrganize: false)
            return [.write(.by(buyer, .hold(hold)))]
        case (_, _, _, _): writes = [.hold(pricedHold(at: sale))]
        }
        return writes.map { .write(withAnyKey($0)) }
    }

    private mutating func any<Thing>(of things: ArraySlice<Thing>) -> Thing? {
        things.isEmpty ? nil : things.pick(&random)
    }

    /// Returns a hold with the cashier's own prices, or with a ticket type that buyers can't have.
    private mutating func pricedHold(at sale: NodeSale) -> NewHold {
        let seats = seats(count: random.next(in: 1...3))
        var hold = hold(seats, at: sale, for: anyUser(), nil, guest())
        price(&hold)
        return hold
    }

    private mutating func price(_ hold: inout NewHold) {
        guard random.next(below: 2) == 0 else {
            hold.amounts = Dictionary(uniqueKeysWithValues: hold.seats.map { ($0, anyPrice()) })
            return
        }
        var options = hold.options ?? NewHoldOptions()
        options.tickets[hold.seats[0]] = Self.guestType
        hold.options = options
    }

    private mutating func anyPrice() -> Int64 { [0, 1_200, 3_100].pick(&random) }

    /// Exchanges a seat for itself at a new price. With a price of zero, that refunds the seat, so
    /// only the order's seller may do it (see `ShopCheck`).
    private mutating func repricing(of order: OrderView) -> WriteOperation {
        let seats = order.seats.prefix(1).map(NodeSale.name)
        var options = NewHoldOptions()
        options.exchange = (order.id, seats)
        var hold = hold(
            seats, at: NodeSale(order.event.content.event.event), for: order.user, options)
        price(&hold)
        return .hold(hold)
    }

    /// Returns a purchase as a pay-later order, through the shop's own checkout, or by card. The
    /// card terminal only takes euros, even for an event in francs.
    mutating func checkout(of hold: HoldView) -> WriteOperation {
        let forms: [PurchaseForm] = [
            .paying(seconds: 1, isPayLater: true), .paying(seconds: 9_000, isPayLater: true),
            .paying(seconds: 9_000, isPayLater: true), .paying(seconds: nil),
            .paid(method: "card", reference: "a", amount: hold.amount, currency: "EUR"),
        ]
        return .purchase(
            NewPayment(
                hold: hold.id, key: "a\(step)", forms.pick(&random), paymentBits: bits,
                orderBits: bits))
    }

    private mutating func change(of hold: HoldID, with seats: [SeatIndex]) -> WriteOperation {
        let seat = any(of: seats[...]).map(NodeSale.name) ?? NodeSale.seat(0)
        var change = HoldAmendment(
            hold: hold, extendSeconds: nil, releaseSeats: [], seatsMax: 6, key: nil)
        change.isBySeller = true
        switch random.next(below: 6) {
        case 0: change.releaseSeats = [seat]
        case 1: change.addSeats = self.seats(count: 1)
        case 2:
            change.releaseSeats = [seat]
            change.addSeats = self.seats(count: 2)
        case 3: change.amounts[seat] = anyPrice()
        default: change.tickets[seat] = (Self.types + [Self.guestType]).pick(&random)
        }
        return .amendHold(change)
    }

    private mutating func report(on order: OrderView) -> WriteOperation? {
        guard let payment = order.payments.last else { return nil }
        var report = SettlePayment(
            payment: payment.id, isPaid: random.next(below: 4) > 0,
            reference: "receipt \(random.next(below: 2))", method: ["cash", "card"].pick(&random))
        report.expectedAmount = [nil, payment.amount].pick(&random)
        return .settlePayment(report)
    }

    private mutating func newAddress(for order: OrderView) -> WriteOperation {
        let holder = TicketHolder(
            name: order.terms?.annotations.holder?.name ?? "Guest \(step)",
            email: Self.addresses.pick(&random))
        return name(holder, in: order.id)
    }

    private func name(_ holder: TicketHolder, in order: OrderID) -> WriteOperation {
        .giveOrder(GiveOrder(order: order, user: nil, annotations: Annotations(holder: holder)))
    }

    /// Hands the order to another name, and often to another user. One in three gets new tickets.
    private mutating func handover(of order: OrderID) -> WriteOperation {
        let user = random.next(below: 3) == 0 ? nil : anyUser()
        guard random.next(below: 3) == 0 else {
            return .giveOrder(GiveOrder(order: order, user: user, annotations: guest()))
        }
        let reissue = Reissue(
            order: OrderID(beside: order, bits: bits), hold: HoldID(beside: order, bits: bits),
            user: user, annotations: guest())
        return .correctOrder(OrderCorrection(order: order, key: "a\(step)", .reissue(reissue)))
    }

    private mutating func payout(of refund: OpenRefund) -> WriteOperation {
        .payOutRefund(
            refund.id, reference: ["", "slip 1", "slip 2"].pick(&random),
            method: [nil, "cash", "transfer"].pick(&random),
            expectedAmount: hasVariedCashiers && random.next(below: 3) > 0 ? refund.amount : nil)
    }

    /// Pays out a failed refund that a won dispute has since made due again under a new id. A list
    /// from before the dispute still has the old id, but random cashiers hardly ever choose it.
    /// The new refund must wait for staff, because `NodeProvider` sends no webhook about a refund
    /// that it makes while the nodes settle it otherwise.
    mutating func outdatedPayout(_ log: CommittedSale) -> WriteOperation? {
        for renewal in log.inventory.dueRefunds() where renewal.isByHand {
            guard let old = log.books?.refunds[renewal.id]?.original, old != renewal.id,
                log.books?.refunds[old]?.hasFailed == true,
                paidFromOutdatedLists.insert(old).inserted
            else { continue }
            return .payOutRefund(old, reference: "slip 1")
        }
        return nil
    }

    /// Reads the list of open refunds, or an order in that list.
    private mutating func read() -> Operation {
        let key = anyKey()
        if random.next(below: 3) == 0, let order = any(of: inbox.owed[...])?.creditor?.order {
            return .read(.by(key, .order(order)), .linearizable)
        }
        let query = OpenRefundQuery(
            after: nil, limit: OpenRefundPage.countMax, seller: key.mayOrganize ? nil : key.owner)
        return .read(.by(key, .feature(.openRefunds(query))), .linearizable)
    }
}
