import CommandSupport
import HTTPProtocol
import Primitives
import TestSupport

@testable import Organizer

/// The shop of OwnShop.md, which only reports, and its account at Stripe.
struct HostedShop {
    /// A checkout, and its charge once the buyer has paid.
    struct Sale {
        var id = ""
        let payment, order, hold: String
        var event, user: String
        var seats: [String]
        var amount: Int64
        var refunded: Int64 = 0
        var currency = "eur"
        var status = "Paid"
        var dispute = ""

        var hasArrived: Bool { status == "Paid" }
    }

    let theatre: Theatre
    var charges: [Sale] = []

    /// Holds and locks seats. Nil if the node refuses.
    func checkOut(
        _ seats: [String], at show: String, for user: String = "ann", seconds: Int = 900,
        _ fields: String = ""
    ) throws -> Sale? {
        let wanted = #"""
            "client_reservation_id":"h\#(theatre.next())","seat_ids":\#(seats),
            "user_id":"\#(user)"\#(fields)
            """#
        let key = MemoryNode.shop
        guard let hold = try theatre.attempt("POST /events/\(show)/reservations", wanted, as: key),
            let order = try theatre.attempt(
                "POST /reservations/\(hold.string("hold_id"))/commit",
                #""paying":{"seconds":\#(seconds)}"#, as: key)
        else { return nil }
        return Sale(
            payment: order.string("payment_id"), order: order.string("order_id"),
            hold: hold.string("hold_id"), event: show, user: user, seats: seats,
            amount: order.number("amount"))
    }

    /// The buyer pays at Stripe.
    @discardableResult
    mutating func charge(_ sale: Sale) -> Sale {
        charges.append(sale)
        charges[charges.count - 1].id = "pi_\(theatre.next())"
        theatre.diary.append("Stripe: \(charges[charges.count - 1])")
        return charges[charges.count - 1]
    }

    /// What the shop does with Stripe's notice, or when the buyer lands.
    func report(_ charge: Sale) throws {
        guard charge.hasArrived, charge.currency == "eur" else { return }
        let report = #"""
            "status":"succeeded","method":"stripe","reference":"\#(charge.id)",
            "expected_amount":\#(charge.amount),"refund_if_unused":true
            """#
        try theatre.attempt("POST /payments/\(charge.payment)", report, as: MemoryNode.shop)
    }

    /// Stripe's export, as the repair reads it.
    func export() throws -> [Charge] {
        let head = """
            id,Amount,Amount Refunded,Currency,Status,PaymentIntent ID,Dispute Status,\
            payment_id (metadata),event_id (metadata),seat_ids (metadata),user_id (metadata)
            """
        let rows = charges.map { one in
            let sums = [one.amount, one.refunded].map(Currency("EUR").text)
            let cells =
                ["ch_\(one.id)"] + sums + [one.currency, one.status, one.id, one.dispute]
                + [one.payment, one.event, one.seats.joined(separator: " "), one.user]
            return cells.joined(separator: ",")
        }
        let folder = try TemporaryDirectory()
        let path = try folder.write("payments.csv", ([head] + rows).joined(separator: "\n"))
        return try withExtendedLifetime(folder) { try ChargeFile(path).charges }
    }

    /// Runs `order compare --apply --unlock`.
    /// - Parameter isLate: whether both shows are past.
    func repair(
        scope: Comparison.Scope = .everything, isLate: Bool = false, over link: RepairLink? = nil,
        unlocks: Bool = true
    ) throws -> Comparison {
        let all = try export()
        let input = Comparison.Input(
            shop: try theatre.decodeRecords(), charges: all.filter(\.unknownStatuses.isEmpty),
            unreadFiles: [], allotment: OwnAllotment.usual,
            unclearCharges: all.filter { !$0.unknownStatuses.isEmpty },
            now: isLate ? WallTime(1_900_000_000_000) : .zero)
        var repair = try Repair(
            OrganizerClient(link ?? RepairLink(theatre)), input, scope: scope, events: [],
            secretFile: nil)
        repair.report = { _ in }
        let comparison = try repair.run()
        if unlocks { _ = try repair.finish(comparison, keepsPaused: [], unlocks: true) }
        return comparison
    }

    /// The ledger's payments that have got money.
    func payments() throws -> [JSONValue] {
        try theatre.shows.flatMap { try theatre.read("/events/\($0)/payments").list("data") }
            .filter { $0["refund_id"] == nil && $0.paymentStatus == .succeeded }
    }

    /// Whether a new buyer can hold the seat, also in the presale.
    func isOnSale(_ seat: String, at show: String) throws -> Bool {
        for pool in ["", #","allotment":"fans","code":"X""#] {
            let wanted = #"""
                "client_reservation_id":"h\#(theatre.next())","seat_ids":["\#(seat)"],
                "user_id":"stranger"\#(pool)
                """#
            guard let hold = try theatre.attempt("POST /events/\(show)/reservations", wanted)
            else { continue }
            try theatre.ask("DELETE /reservations/\(hold.string("hold_id"))")
            return true
        }
        return false
    }
}
