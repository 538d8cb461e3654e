import CommandSupport
import HTTPProtocol
import Primitives

/// What buyers, sellers, staff and banks do at a theatre, by chance. Many calls are refused.
///
/// Each user belongs to a *customer*, such as `ann-7` to `ann`, and orders change hands only within
/// a customer. So a seat can be followed through its handovers.
struct RandomSale {
    private static let customers = ["ann", "bob", "cy", "dee"]

    var theatre: Theatre
    var random: PRNG
    /// The seats of the first show's presale.
    private var presale: [String] = []

    init(theatre: Theatre, random: PRNG) {
        self.theatre = theatre
        self.random = random
    }

    mutating func chance(_ percent: UInt64) -> Bool { random.next(below: 100) < percent }

    mutating func pick<Element>(_ elements: [Element]) -> Element {
        elements[random.next(in: 0...elements.count - 1)]
    }

    /// Sometimes gives the first show a presale, or sells it out and opens its waiting list. No
    /// restore may lose these calls, because the changes lack allotments' codes and new wishes.
    mutating func setUp() throws {
        let show = theatre.shows[0]
        let event = "/events/\(show)"
        if chance(15) {
            theatre.hasPresale = true
            presale = Array(Theatre.seats[1...2])
            try theatre.ask("PUT \(event)/allotments/fans", #""code":"X""#)
            try theatre.ask("POST \(event)/blocks", #""seat_ids":\#(presale),"allotment":"fans""#)
        } else if chance(15) {
            theatre.hasWaitingList = true
            for seats in [Theatre.seats[..<2], Theatre.seats[2...]] {
                try theatre.sell(Array(seats), at: show, by: pick([.card, .cash]), person(buyer()))
            }
            try theatre.ask("PUT \(event)/wishes", #""state":"open","order":"arrival""#)
            for user in Self.customers.prefix(3) {
                try theatre.ask("POST \(event)/wishes", person(user) + #","pick":{"quantity":1}"#)
            }
        }
    }

    /// A regular's orders look alike, which tests how the repair matches them. A guest has only one
    /// order.
    private mutating func buyer() -> String {
        chance(50) ? newGuest() : pick(Self.customers)
    }

    private func newGuest() -> String { "guest\(theatre.next())" }

    /// - Returns: false if the waiting list has made no offer.
    private mutating func takeOffer() throws -> Bool {
        let holds = try theatre.read("/events/\(theatre.shows[0])/reservations").list("data")
        guard let offer = holds.first(where: { $0.holdStatus == .held }) else { return false }
        // An order of the cluster's provider isn't sold again once it is cancelled, so its offer
        // would stay open until it runs out.
        try theatre.commit(offer, by: pick([.shopsCard, .cash]))
        return true
    }

    mutating func step() throws {
        if theatre.hasWaitingList, chance(40), try takeOffer() { return }
        let show = pick([theatre.shows[0]] + theatre.shows)
        let orders = try theatre.orders(of: show)
        let live = orders.filter { $0.orderStatus == .confirmed || $0.orderStatus == .pending }
        let roll = random.next(below: 100)
        if roll < 25, try moveMoney(of: orders) { return }
        if roll >= 95 { return try change(show) }
        guard !live.isEmpty, roll < 80 else { return try sell(at: show, besides: live) }
        let order = pick(live)
        if order.orderStatus == .confirmed {
            try correct(order)
        } else if order.isPayLater {
            try change(reservation: order)
        } else {
            try finishCheckout(of: order)
        }
    }

    /// A purchase, an abandoned checkout, a cancellation, a goodwill refund or a payout.
    mutating func plainStep() throws {
        let show = pick(theatre.shows)
        let orders = try theatre.orders(of: show).filter { $0.orderStatus != .failed }
        let paid = orders.filter { $0.orderStatus == .confirmed }
        let owed = try theatre.owed().filter(\.isExternal)
        if !owed.isEmpty, chance(50) {
            let call = "POST /payments/\(pick(owed).string("refund_id"))/refunded"
            try theatre.attempt(call, #""reference":"out_\#(theatre.next())""#)
        } else if !paid.isEmpty, chance(45) {
            let order = pick(paid)
            let seat = #""seat_ids":\#([pick(order.seatIDs)])"#
            let (verb, fields) = pick([
                ("cancel", ""), ("cancel", seat), ("cancel", seat + #","refund":700"#),
                ("refunds", #""amount":500"#),
            ])
            try theatre.attempt("POST /orders/\(order.string("order_id"))/\(verb)", fields)
        } else {
            let seats = freeSeats(pick([1, 2, 3]), besides: orders)
            let way: Theatre.Way = pick([.card, .shopsCard, .checkout, .cash])
            guard !seats.isEmpty,
                let order = try theatre.sell(seats, at: show, by: way, person(buyer())),
                way == .checkout
            else { return }
            guard chance(40) else { return try reportCharge(for: order) }
            let payment = order["payment"]?.string("payment_id") ?? ""
            try theatre.ask("POST /payments/\(payment)", #""status":"failed""#, as: MemoryNode.shop)
            try theatre.ask("DELETE /reservations/\(order.string("hold_id"))", as: MemoryNode.shop)
        }
    }

    /// Prefers the first seats, so that returned ones are sold again.
    private mutating func freeSeats(_ count: Int, besides orders: [JSONValue]) -> [String] {
        let taken = orders.flatMap { $0.orderStatus == .cancelled ? [] : $0.seatIDs }
        let free = Theatre.seats.filter { !taken.contains($0) }
        return Array(free.dropFirst(chance(30) ? 1 : 0).prefix(count))
    }

    private mutating func sell(at show: String, besides live: [JSONValue]) throws {
        var seats = freeSeats(pick([1, 2, 2, 3]), besides: live)
        var fields = person(buyer())
        var ways = Theatre.Way.allCases
        if show == theatre.shows[0], let first = seats.first {
            // The repair would move the public seats of a mixed order into the presale.
            seats.removeAll { presale.contains($0) != presale.contains(first) }
            if presale.contains(first) {
                fields += #","allotment":"fans","code":"X""#
                // A lost checkout would leave its seats in the presale, and no change reports it.
                ways.removeAll { $0 == .checkout }
            }
        }
        if chance(6) {
            fields += #","amounts":{\#(seats.map { "\"\($0)\":0" }.joined(separator: ","))}"#
        }
        try theatre.sell(seats, at: show, by: pick(ways), fields)
    }

    private mutating func correct(_ order: JSONValue) throws {
        let path = "/orders/\(order.string("order_id"))"
        let seat = pick(order.seatIDs)
        let friend = person("\(customer(of: order))-\(theatre.next())")
        switch random.next(below: 13) {
        case 0: try theatre.attempt("POST \(path)/cancel")
        case 1, 2: try theatre.attempt("POST \(path)/cancel", #""seat_ids":["\#(seat)"]"#)
        case 3:
            let refund = pick([0, 500, 700])
            try theatre.attempt(
                "POST \(path)/cancel", #""seat_ids":["\#(seat)"],"refund":\#(refund)"#)
        case 4, 5:
            let amount = pick([500, 500, 700, order.number("amount")])
            var fields = #""amount":\#(amount)"#
            if let former = order["exchange"]?["order_id"]?.text, chance(60),
                let payment = try theatre.read("/orders/\(former)")["payment"]?["payment_id"]?.text
            {
                fields += #","payment_id":"\#(payment)""#
            }
            try theatre.attempt("POST \(path)/refunds", fields)
        case 6: try theatre.attempt("PATCH \(path)", friend)
        case 7:
            let number = theatre.next()
            let changes = [#""holder":{"name":"N\#(number)"}"#, #""reference":"ref-\#(number)""#]
            try theatre.attempt("PATCH \(path)", pick(changes))
        case 8: try theatre.attempt("POST \(path)/reissue", pick(["", friend]))
        default:
            let show = pick(theatre.shows)
            guard let new = freeSeats(1, besides: try theatre.orders(of: show)).first else {
                return
            }
            let fields = [
                #""user_id":"\#(order.string("user_id"))""#, exchange(seat, of: order),
                #""tickets":{"\#(new)":"\#(pick(["adult", "child"]))"}"#,
            ]
            let way: Theatre.Way = pick([.card, .shopsCard, .cash])
            try theatre.sell([new], at: show, by: way, fields.joined(separator: ","))
        }
    }

    private mutating func change(reservation order: JSONValue) throws {
        let hold = "/reservations/\(order.string("hold_id"))"
        let payment = "POST /payments/\(order["payment"]?.string("payment_id") ?? "")"
        let seat = pick(order.seatIDs)
        switch random.next(below: 8) {
        case 0:
            try theatre.attempt(payment, #""status":"failed""#)
            try theatre.attempt("DELETE \(hold)")
        case 1: try theatre.attempt("PATCH \(hold)", #""release_seat_ids":["\#(seat)"]"#)
        case 2: try theatre.attempt("PATCH \(hold)", #""add_seat_ids":["\#(pick(Theatre.seats))"]"#)
        case 3: try theatre.attempt("PATCH \(hold)", #""tickets":{"\#(seat)":"child"}"#)
        case 4: try theatre.attempt("PATCH \(hold)", #""holder":{"name":"N\#(theatre.next())"}"#)
        default:
            let paid = #""status":"succeeded","method":"cash","reference":"R\#(theatre.next())""#
            try theatre.attempt(payment, paid, as: MemoryNode.desk)
        }
    }

    private mutating func finishCheckout(of order: JSONValue) throws {
        guard chance(30) else { return try reportCharge(for: order) }
        let payment = order["payment"]?.string("payment_id") ?? ""
        try theatre.attempt("POST /payments/\(payment)", #""status":"failed""#, as: MemoryNode.shop)
        try theatre.attempt("DELETE /reservations/\(order.string("hold_id"))")
    }

    /// The money may come in time, too late, or for the second time.
    private func reportCharge(for order: JSONValue) throws {
        let report = #"""
            "status":"succeeded","method":"card","reference":"ch_\#(theatre.next())",
            "refund_if_unused":true
            """#
        let payment = order["payment"]?.string("payment_id") ?? ""
        try theatre.attempt("POST /payments/\(payment)", report, as: MemoryNode.shop)
    }

    /// Pays a refund out, or passes on news from the shop's provider.
    /// - Returns: false if there is nothing to do.
    private mutating func moveMoney(of orders: [JSONValue]) throws -> Bool {
        let charged = orders.filter {
            $0["payment"]?.isExternal == true && $0["payment"]?["method"]?.text != "cash"
                && $0["payment"]?["reservation"] == nil
        }
        if !charged.isEmpty, chance(30) {
            let order = pick(charged)
            let payment = order["payment"] ?? .null
            guard payment.paymentStatus == .succeeded, chance(70) else {
                try reportCharge(for: order)
                return true
            }
            let dispute = #"""
                "reference":"dp_\#(payment.string("reference"))","amount":1500,
                "status":"\#(pick(["open", "lost", "lost", "won"]))"
                """#
            let call = "POST /payments/\(payment.string("payment_id"))/disputes"
            try theatre.attempt(call, dispute, as: MemoryNode.shop)
            return true
        }
        let owed = try theatre.owed().filter(\.isExternal)
        guard !owed.isEmpty else { return false }
        try payOut(pick(owed))
        return true
    }

    private mutating func payOut(_ refund: JSONValue) throws {
        let path = "POST /payments/\(refund.string("refund_id"))"
        let seller = refund["seller"]?.text ?? MemoryNode.organizer
        let reference = #""reference":"out_\#(theatre.next())""#
        if refund.string("method") == "cash" {
            let fields = chance(70) ? reference : pick(["", #""reference":"box office: cash""#])
            try theatre.attempt("\(path)/refunded", fields, as: seller)
            return
        }
        for status in pick([["succeeded"], ["pending", "succeeded"], ["succeeded", "failed"]]) {
            try theatre.attempt(
                "\(path)/payout", #""status":"\#(status)",\#(reference)"#, as: seller)
        }
    }

    private mutating func change(_ show: String) throws {
        let event = "/events/\(show)"
        switch random.next(below: 6) {
        case 0: try theatre.attempt("PATCH \(event)", #""prices":{"*":\#(pick([2_500, 5_000]))}"#)
        case 1, 2:
            let block = #""seat_ids":["\#(pick(Theatre.seats))"],"blocked":\#(chance(70))"#
            try theatre.attempt("POST \(event)/blocks", block)
        case 3:
            let status = pick(["paused", "ended"])
            try theatre.attempt("PATCH \(event)", #""status":"\#(status)""#)
        default: try theatre.attempt("PATCH \(event)", #""status":"cancelled""#)
        }
    }
}

func customer(of document: JSONValue) -> String { customer(of: document.string("user_id")) }

func customer(of user: String) -> String { String(user.prefix { $0 != "-" }) }
