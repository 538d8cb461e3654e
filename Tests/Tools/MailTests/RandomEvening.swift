import CommandSupport
import HTTPProtocol
import Primitives
import Testing

@testable import Daemons

/// Random sales and corrections at a box office, with its own books of who has what.
struct RandomEvening {
    /// A name, and one of that person's two mailboxes.
    struct Guest: Equatable {
        let name, mailbox: String
    }

    struct Debt {
        let creditor: String
        let amount: Int64
        let payment: String
        let isRenewed: Bool
    }

    let theatre: Theatre
    private var random: PRNG
    /// Whether all sales have the till's user, so that only names tell people apart.
    private let sharesUser: Bool
    private var cursor = ""
    private var openShows: [String]
    private var lostDisputes: [JSONValue] = []

    /// Oldest first.
    private(set) var orders: [String] = []
    private(set) var guests: [String: Guest] = [:]
    /// By the refunds' ids.
    private(set) var debts: [String: Debt] = [:]
    /// The ids of payments.
    private(set) var disputed: Set<String> = []
    /// The orders whose address was overwritten, so the former address hears no more of them.
    private(set) var readdressed: Set<String> = []

    static let names = ["Ann", "Bob", "Cyd"]

    init(seed: UInt64) throws {
        theatre = try Theatre()
        random = PRNG(seed: seed)
        sharesUser = seed % 2 == 0
        openShows = theatre.shows
    }

    mutating func step() throws {
        let recent = try orders.suffix(5).map(theatre.order)
        let live = recent.filter { ["confirmed", "pending"].contains($0.string("status")) }
        var isWon = false
        switch random.next(below: 12) {
        case _ where live.count < 2: try sell()
        case 0: try payOut()
        case 1 where !lostDisputes.isEmpty:
            try theatre.endDispute(of: lostDisputes.removeFirst(), as: "won")
            isWon = true
        case 2: try loseDispute(among: recent)
        case 3: try handOver(pick(recent))
        default:
            let order = pick(live)
            if order.isPayLater { try changePayLaterOrder(order) } else { try correct(order) }
        }
        try recordDebts(areRenewed: isWon)
    }

    mutating func cancelShow() throws {
        try theatre.ask("PATCH /events/\(openShows.removeLast())", #""status":"cancelled""#)
        theatre.pass(seconds: 5)
        try recordDebts(areRenewed: false)
    }

    private mutating func sell() throws {
        let guest = anybody()
        let hold = try theatre.hold(3, at: pick(openShows), fields(guest))
        let way = pick(["cash", "cash", "tok_visa", "tok_visa", "tok_refund_fails", "reservation"])
        add(try theatre.commit(hold, by: way), for: guest)
    }

    private mutating func correct(_ order: JSONValue) throws {
        let id = order.string("order_id")
        let first = #""seat_ids":["\#(order.seatIDs[0])"]"#
        let guest = next(after: id)
        switch random.next(below: 8) {
        case 0, 1:
            let type = #""exchange":{"order_id":"\#(id)",\#(first)}"#
            let hold = try theatre.hold(1, at: pick(openShows), "\(fields(guest)),\(type)")
            add(try theatre.commit(hold, by: pick(["cash", "tok_visa"])), for: guest)
        case 2:
            let new = try theatre.ask("POST /orders/\(id)/reissue", fields(guest))
            add(new.string("order_id"), for: guest)
        case 3: try theatre.ask("POST /orders/\(id)/refunds", #""amount":\#(pick([100, 250]))"#)
        case 4, 5:
            let fee = pick(["", #","refund":700"#, #","refund":0"#])
            try theatre.ask("POST /orders/\(id)/cancel", first + fee)
        case 6: try theatre.ask("POST /orders/\(id)/cancel")
        default: break
        }
        // An order that changes hands with a fresh debt is the hardest case.
        try recordDebts(areRenewed: false)
        if random.next(below: 2) == 0 { try handOver(theatre.order(id)) }
    }

    private mutating func changePayLaterOrder(_ order: JSONValue) throws {
        let hold = "PATCH /reservations/\(order.string("hold_id"))"
        switch random.next(below: 6) {
        case 0, 1: try theatre.ask(hold, #""release_seat_ids":["\#(order.seatIDs[0])"]"#)
        case 2: try theatre.ask(hold, #""add_seat_ids":\#(theatre.newSeats(1))"#)
        case 3: try handOver(order)
        default: try theatre.report(pick(["succeeded", "failed"]), of: order.string("order_id"))
        }
    }

    /// Only a confirmed order can get another user.
    private mutating func handOver(_ order: JSONValue) throws {
        let id = order.string("order_id")
        let guest = next(after: id)
        let isPossible = sharesUser || guest.name == guests[id]?.name
        guard order.string("status") == "confirmed" || isPossible && order.isPayLater else {
            return
        }
        try theatre.handOver(id, fields(guest))
        if guests[id] != guest { readdressed.insert(id) }
        guests[id] = guest
    }

    private mutating func payOut() throws {
        let owed = try theatre.read("/ledger/owed")?.list("data") ?? []
        let payable = owed.filter { $0.string("waits_for") == "payout" }
        guard !payable.isEmpty else { return }
        let refund = pick(payable).string("refund_id")
        try theatre.ask("POST /payments/\(refund)/refunded", #""reference":"R""#)
    }

    private mutating func loseDispute(among orders: [JSONValue]) throws {
        let cards = orders.flatMap { $0.list("payments") }
            .filter { $0.string("provider") == "simulated" }
        guard
            let payment = cards.first(where: { disputed.insert($0.string("payment_id")).inserted })
        else { return }
        try theatre.endDispute(of: payment, as: "lost")
        lostDisputes.append(payment)
    }

    /// A refund belongs to the person who has its order at that moment. Only the nodes know which
    /// refund a won dispute renews.
    private mutating func recordDebts(areRenewed: Bool) throws {
        for change in try theatre.changes(after: &cursor) where change.type == "refund.due" {
            let document = change.document
            let refund = try #require(change.document["refund"])
            let order = document["refunded_order_id"] ?? document["order"]?["order_id"]
            let named = document["creditor"]?["holder"]?.string("name")
            debts[refund.string("refund_id")] = Debt(
                creditor: try #require(areRenewed ? named : guests[order?.text ?? ""]?.name),
                amount: refund.money("amount"), payment: refund.string("payment_id"),
                isRenewed: areRenewed)
        }
    }

    private mutating func add(_ order: String, for guest: Guest) {
        orders.append(order)
        guests[order] = guest
    }

    private func fields(_ guest: Guest) -> String {
        person(guest.name, user: sharesUser ? "till" : nil, address: guest.mailbox)
    }

    /// Often the order's holder, who may have corrected their address.
    private mutating func next(after order: String) -> Guest {
        anybody(named: pick([guests[order]?.name, nil]))
    }

    private mutating func anybody(named name: String? = nil) -> Guest {
        let name = name ?? pick(Self.names)
        return Guest(name: name, mailbox: name + pick(["", "", ".home"]))
    }

    private mutating func pick<Value>(_ values: [Value]) -> Value {
        values[Int(random.next(below: UInt64(values.count)))]
    }
}
