import CommandSupport
import HTTPProtocol
import Primitives

@testable import Organizer

/// A shop that only reports sells while its webhooks lag, loses its last entries, and is repaired
/// from Stripe's export. Then Stripe's notices arrive. The judge applies the rules of Restore.md to
/// what the test has played, and uses none of the repair's code.
struct ChargeRound {
    private typealias Sale = HostedShop.Sale

    private var shop: HostedShop
    private var random: PRNG
    private var open: [Sale] = []
    private var presale: [String] = []
    private var isLate = false
    private(set) var faults: [String] = []
    /// How many lost sales have come back from their charges alone.
    private(set) var bookedCount = 0
    private var theatre: Theatre { shop.theatre }
    var diary: [String] { theatre.diary }

    init(seed: UInt64) throws {
        shop = HostedShop(theatre: try Theatre(seed: seed))
        random = PRNG(seed: ~seed)
        try setUp()
        let first = theatre.node.lastIndex.rawValue
        let stepCount = random.next(in: 5...14)
        let readCount = chance(40) ? 0 : random.next(in: 0...stepCount)
        for number in 0..<stepCount {
            try step()
            if number < readCount { try theatre.readChanges() }
        }
        let span = Int(theatre.node.lastIndex.rawValue - first)
        try theatre.restore(through: LogIndex(first + UInt64(random.next(in: 0...span * 2 / 3))))
        theatre.node.settle()
        try repairAndJudge()
    }

    private mutating func chance(_ percent: UInt64) -> Bool { random.next(below: 100) < percent }

    private mutating func pick<Element>(_ elements: [Element]) -> Element {
        elements[random.next(in: 0...elements.count - 1)]
    }

    // MARK: the sale

    /// No restore loses these calls. The first sale shows the shop's key, which isn't `seller`.
    private mutating func setUp() throws {
        let event = "/events/\(theatre.shows[0])"
        if let sale = try shop.checkOut([Theatre.seats[5]], at: theatre.shows[1]) {
            try shop.report(shop.charge(sale))
        }
        if chance(20) {
            presale = Array(Theatre.seats[..<3])
            try theatre.ask("PUT \(event)/allotments/fans", #""code":"X""#)
            try theatre.ask("POST \(event)/blocks", #""seat_ids":\#(presale),"allotment":"fans""#)
        }
        if chance(20) { try theatre.ask("PATCH \(event)", #""max_seats_per_user":3"#) }
    }

    private mutating func step() throws {
        let show = pick(theatre.shows)
        switch random.next(below: 20) {
        case 0..<12: try checkOut(at: show)
        case 12..<15 where !open.isEmpty: try pay(open.removeFirst())
        case 15 where !open.isEmpty:
            let sale = open.removeFirst()
            let call = "POST /payments/\(sale.payment)"
            try theatre.attempt(call, #""status":"failed""#, as: MemoryNode.shop)
            try theatre.attempt("DELETE /reservations/\(sale.hold)")
            if chance(40) { try pay(sale) }
        case 16: try cancelAnOrder()
        case 17: try pay(pick(shop.charges))
        case 18: try theatre.attempt("PATCH /events/\(show)", #""prices":{"S":3333,"S-A-2":9000}"#)
        default:
            let status = pick(["paused", "paused", "cancelled"])
            try theatre.attempt("PATCH /events/\(show)", #""status":"\#(status)""#)
        }
    }

    private mutating func checkOut(at show: String) throws {
        let taken = try theatre.orders(of: show)
            .flatMap { [.confirmed, .pending].contains($0.orderStatus) ? $0.seatIDs : [] }
        var seats = Array(Theatre.seats.filter { !taken.contains($0) }.prefix(pick([1, 1, 2, 3])))
        guard let first = seats.first else { return }
        var fields = chance(25) ? #","tickets":{"\#(first)":"child"}"# : ""
        if show == theatre.shows[0], presale.contains(first) {
            seats.removeAll { !presale.contains($0) }
            fields += #","allotment":"fans","code":"X""#
        }
        // A restore takes a minute, so the short lock has ended by then.
        let sale = try shop.checkOut(
            seats, at: show, for: "guest\(theatre.next())", seconds: pick([30, 900]), fields)
        guard let sale else { return }
        if chance(65) { try pay(sale) } else { open.append(sale) }
    }

    private mutating func pay(_ checkout: Sale) throws {
        var sale = checkout
        (sale.refunded, sale.dispute, sale.status) = (0, "", "Paid")
        switch random.next(below: 40) {
        case 0, 8: sale.status = pick(["Pending", "Reversed"])
        case 1: sale.dispute = pick(["needs_response", "lost", "won"])
        case 2, 3: sale.refunded = pick([500, sale.amount])
        case 4: sale.currency = "usd"
        case 5: sale.seats.append("S-Z-99")
        case 6: sale.event = pick(["evt_1/..", "evt_" + String(repeating: "0", count: 29)])
        case 7: sale.user = ""
        default: break
        }
        let charge = shop.charge(sale)
        if chance(75) { try shop.report(charge) }
    }

    private mutating func cancelAnOrder() throws {
        let charge = pick(shop.charges)
        try theatre.attempt("POST /orders/\(charge.order)/cancel")
        for refund in try theatre.owed(by: MemoryNode.shop) {
            guard
                let index = shop.charges.firstIndex(where: {
                    $0.id == refund.string("payment_reference")
                }),
                shop.charges[index].refunded == 0
            else { continue }
            let id = refund.string("refund_id")
            let payout = #""status":"succeeded","reference":"\#(id)""#
            try theatre.attempt("POST /payments/\(id)/payout", payout, as: MemoryNode.shop)
            shop.charges[index].refunded = refund.number("amount")
        }
    }

    // MARK: the judge

    private var recordedPayments: Set<String> {
        let payments = theatre.records.flatMap { $0["order"]?.list("payments") ?? [] }
        return Set(payments.map { $0.string("payment_id") })
    }

    private mutating func repairAndJudge() throws {
        let restored = try theatre.shows.flatMap {
            try theatre.read("/events/\($0)/payments", as: theatre.repairKey).list("data")
        }
        let inCluster = Set(restored.map { $0.string("payment_id") })
        let inChanges = recordedPayments
        let statuses = try intendedStatuses()
        isLate = chance(15)
        let scope: Comparison.Scope = chance(20) ? .lostOrders : .everything
        let link = RepairLink(theatre)
        link.writesLeft = chance(40) ? random.next(in: 1...14) : .max
        _ = try? shop.repair(scope: scope, isLate: isLate, over: link, unlocks: false)
        let comparison = try shop.repair(scope: scope, isLate: isLate)
        theatre.diary += comparison.lines.map { "\($0.id): \($0.advice)" }
        let told = Set(comparison.lines.flatMap { [$0.id, $0.charge?.reference, $0.order?.id] })
        let payments = try shop.payments()
        for charge in shop.charges {
            let payment = payments.first { $0.string("reference") == charge.id }
            let hasLine = told.contains(charge.id) || told.contains(charge.order)
            if !inCluster.contains(charge.payment), !inChanges.contains(charge.payment) {
                try judgeLost(charge, payment, hasLine: hasLine, statuses[charge.event])
            } else if let payment {
                let isMoved = payment.string("order_id") != charge.order
                if isMoved, !inChanges.contains(charge.payment) { fault(charge, "has a new order") }
            } else if !hasLine, charge.hasArrived, charge.refunded < charge.amount {
                fault(charge, "is neither in the ledger nor in a line")
            }
        }
        try judgeSeatsOfUnbookedCharges(except: inCluster.union(inChanges), payments)
        for charge in shop.charges { try shop.report(charge) }
        let references = try shop.payments().map { $0.string("reference") }
        for charge in shop.charges where references.count(where: { $0 == charge.id }) > 1 {
            fault(charge, "is in the ledger twice after the shop's late report")
        }
    }

    /// Each show's status in the changes, or else in the restored cluster's log.
    private func intendedStatuses() throws -> [String: String] {
        var statuses: [String: String] = [:]
        for show in theatre.shows {
            let log = try theatre.read("/events/\(show)/log", as: theatre.repairKey).list("data")
            let logged = log.compactMap { $0["changes"]?["status"]?.text }
            let recorded = theatre.records.compactMap { $0["event"] }
                .filter { $0.string("event_id") == show }.map { $0.string("status") }
            let all = logged + recorded
            statuses[show] = ["cancelled", "paused"].first(where: all.contains) ?? "on_sale"
        }
        return statuses
    }

    /// Judges a charge whose payment nobody knows.
    private mutating func judgeLost(
        _ charge: Sale, _ payment: JSONValue?, hasLine: Bool, _ status: String?
    ) throws {
        // A charge that is in the ledger has its own order, so it is no rival.
        let booked = try shop.payments().map { $0.string("reference") }
        let rivals = shop.charges.filter {
            $0.id != charge.id && $0.event == charge.event && !booked.contains($0.id)
                && $0.seats.contains(where: charge.seats.contains)
        }
        let hasRival = rivals.contains { !recordedPayments.contains($0.payment) }
        let isClean =
            charge.hasArrived && charge.dispute.isEmpty && charge.refunded == 0
            && charge.currency == "eur" && !charge.user.isEmpty
            && charge.seats.allSatisfy(Theatre.seats.contains)
        let mayBook = isClean && !hasRival && (status == "paused" || status == "on_sale" && !isLate)
        if let payment {
            bookedCount += 1
            if !mayBook { fault(charge, "is booked against the rules") }
            let order = try theatre.read("/orders/\(payment.string("order_id"))")
            let movement = payment.list("movements")[0]
            let facts = [
                order.string("user_id"), movement.string("seller"), movement.string("method"),
            ]
            if order.seatIDs.sorted() != charge.seats || order.number("amount") != charge.amount
                || facts != [charge.user, MemoryNode.shop, "stripe"]
            {
                fault(charge, "has another order than it names: \(order)")
            }
            return
        }
        if !hasLine { fault(charge, "has neither an order nor a line") }
        guard status != nil else { return }
        let taken = try theatre.orders(of: charge.event)
            .flatMap { [.confirmed, .pending].contains($0.orderStatus) ? $0.seatIDs : [] }
        if mayBook, rivals.isEmpty, !charge.seats.contains(where: taken.contains) {
            fault(charge, "isn't booked")
        }
        for seat in charge.seats where try shop.isOnSale(seat, at: charge.event) {
            fault(charge, "has paid for \(seat), which is on sale")
        }
    }

    /// The shop gives up the checkouts that are still open, which must free no paid seat.
    private mutating func judgeSeatsOfUnbookedCharges(
        except known: Set<String>, _ payments: [JSONValue]
    ) throws {
        let booked = payments.map { $0.string("reference") }
        let orders = try theatre.shows.flatMap { try theatre.orders(of: $0) }
        for order in orders where order.orderStatus == .pending {
            let payment = order["payment"]?.string("payment_id") ?? ""
            try theatre.attempt(
                "POST /payments/\(payment)", #""status":"failed""#, as: MemoryNode.shop)
            try theatre.attempt("DELETE /reservations/\(order.string("hold_id"))")
        }
        for charge in shop.charges
        where !known.contains(charge.payment) && !booked.contains(charge.id) && charge.hasArrived
            && charge.refunded < charge.amount && theatre.shows.contains(charge.event)
        {
            for seat in charge.seats where try shop.isOnSale(seat, at: charge.event) {
                fault(charge, "has paid for \(seat), which a checkout has freed")
            }
        }
    }

    private mutating func fault(_ charge: Sale, _ text: String) {
        faults.append("\(charge.id) \(text)")
    }
}

extension RepairBug {
    /// The bugs that `ChargeRound` must find. `Round` has no charge that names its seats.
    static let inCharges: [RepairBug] = [
        .knownPaymentIgnored, .lapsedPaymentIgnored, .refundedChargeBooked, .pastShowBooked,
        .firstOfTwoChargesBooked, .unbookedSeatsOnSale, .contestedSaleResumed,
    ]
}
