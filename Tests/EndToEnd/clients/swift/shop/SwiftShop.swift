import Foundation
import HoldfastClient

/// Makes each call of the client: `shop URL KEY TOKEN_SECRET EVENT EVENT_OF_ANOTHER_GROUP`.
@main
struct SwiftShop {
    let node: URL
    let office: HoldfastClient

    static func main() async throws {
        let arguments = CommandLine.arguments
        guard arguments.count == 6, let node = URL(string: arguments[1]) else { exit(2) }
        let office = HoldfastClient(node: node, key: arguments[2], strict: true)
        let shop = SwiftShop(node: node, office: office)
        let start = try await office.changes(after: "latest").next
        let order = try await shop.buyWithToken(arguments[5], secret: arguments[3])
        try await shop.takeOwnPayment(arguments[4])
        try await shop.passDoor(arguments[5], order)
        try await shop.waitInLine(arguments[5])

        let changes = try await office.changes(after: start).changes
        expect(Set(changes.compactMap(\.order?.eventID)), [arguments[4], arguments[5]])
        expect(
            try await office.changes(after: changes[0].cursor).changes.map(\.cursor),
            changes.dropFirst().map(\.cursor))
        let rows = try await office.ledger().filter { arguments.contains($0.eventID) }
        expect(rows.map(\.amount), [9_000, 4_500, -500])
        expect(try await office.ledger(from: rows[1].at, to: rows[2].at), [rows[1]])
        let paged: [LedgerEntry] = try await office.readAll(["ledger"], query: ["limit": "1"])
        expect(Set(paged).isSuperset(of: rows), true)
        expect(
            try await office.userOrders("zoë").prefix(2).map(\.eventID),
            [arguments[5], arguments[5]])
        expect(try await office.erase("zoë"), [0, 1])
        try await shop.reportSecondCharge(arguments[4])
    }

    func reportSecondCharge(_ event: String) async throws {
        let hold = try await office.hold(["S-A-2"], of: event, for: "ben", key: "k")
        var order = try await office.pay(for: hold.id, fields: .init(paying: .init()), key: "k")
        let payment = order.paymentID ?? ""
        for charge in ["ch_1", "ch_2"] {
            order = try await office.reportPayment(
                payment, succeeded: true, reference: charge, refundIfUnused: true)
        }
        let refund = order.openRefunds?.first?.id ?? ""
        for status in ["pending", "succeeded", "failed"] {
            let payout = try await office.reportPayout(refund, status: status, reference: "re_1")
            expect(payout.status, status)
        }
        // A dispute above its payment gets a warning.
        try await office.reportDispute(
            payment, status: "open", reference: "dp_1", amount: 4_600, paymentReference: "ch_2")
        expect(try await office.order(order.id).openRefunds?.first?.waitsFor, "dispute")
    }

    func buyWithToken(_ event: String, secret: String) async throws -> Order {
        let token = try HoldfastClient.signToken(secret: secret, kid: "shop-1", user: "zoë")
        let buyer = HoldfastClient(node: node, key: token)
        let fields = HoldFields(
            pick: .init(quantity: 1), reference: "R", holder: Holder(email: "a@example.org"))
        let hold = try await buyer.hold(fields: fields, of: event, key: "k")
        expect(try await buyer.liveHolds(of: event), [hold])
        let change = ChangeFields(
            extendSeconds: 9, addSeats: ["S-A-6"], reference: .remove,
            holder: .set(Holder(name: "Zoë", language: "de")))
        for _ in 1...2 {
            expect(try await buyer.change(hold.id, fields: change, key: "länger").reference, nil)
        }
        expect(try await buyer.readHold(hold.id).holder?.language, "de")
        let map = try await buyer.seatMap(of: event)
        expect(map.availability.counts["held"], 2)
        expect(map.layout?.sections[0].rows?[0].seats[0]?.id, "1")
        expect(try await buyer.seatMap(of: event, withLayout: false).layout, nil)
        expect(try await buyer.paymentForm(of: event).provider, "simulated")
        let card = PaymentFields(token: "tok_visa", expectedAmount: 9_000)
        while true {
            let order = try await buyer.pay(for: hold.id, fields: card, key: "pay")
            if order.status != "pending" { return order }
        }
    }

    func takeOwnPayment(_ event: String) async throws {
        let hold = try await office.hold(["S-A-1"], of: event, for: "zoë", key: "k")
        for succeeded in [false, true] {
            let pending = try await office.pay(
                for: hold.id, fields: PaymentFields(paying: .init()), key: "\(succeeded)")
            let order = try await office.reportPayment(
                pending.paymentID ?? "", succeeded: succeeded)
            expect(order.status, succeeded ? "confirmed" : "failed")
        }
        let order = try await office.eventOrders(event, status: "confirmed", matching: "S-A-1")[0]
        for _ in 1...2 {
            expect(try await office.refund(order.id, amount: 500, key: "r").refundOwed, 500)
        }
        let owed = try await office.owedRefunds().first { $0.orderID == order.id }
        try await office.reportRefund(owed?.id ?? "")
    }

    func passDoor(_ event: String, _ old: Order) async throws {
        expect(
            try await office.changeOrder(old.id, fields: .init(reference: .set("S"))).reference, "S"
        )
        let code = try await office.reissue(old.id, key: "k").tickets?.first?.code ?? ""
        expect(try await office.findTickets(of: event, matching: "zoe").first?.code, code)
        let guest = try await office.admit(code, to: event, key: "1")
        expect(try await office.admit(code, to: event, key: "1"), guest)
        do {
            _ = try await office.admit(code, to: event, gate: "North", key: "2")
            preconditionFailure("a ticket is admitted twice")
        } catch let problem as Problem {
            expect(problem.admittedAt, guest.admittedAt)
        }
        try await office.checkOut(code, of: event)
        expect(try await office.attendance(of: event).checkedOut, 1)
    }

    func waitInLine(_ event: String) async throws {
        _ = try await office.call(
            "PUT", ["events", event, "queue"], body: Data(#"{"state": "paused"}"#.utf8))
        let session = try await HoldfastClient(node: node).beginSession()
        let buyer = HoldfastClient(node: node, key: session.token)
        let details = try await buyer.event(event)
        expect(details.waitingRoom, true)
        expect(details.group, HoldfastClient.group(of: event))
        let ticket = try await buyer.joinQueue(of: event)
        expect(try await buyer.queueTicket(ticket.id, of: event).state, "waiting")
        expect(try await office.joinQueue(of: event, for: "ben").number, 2)
        expect(try await buyer.waitingRoom(of: event).joined, 2)
    }
}

private func expect<Value: Equatable>(_ got: Value, _ wanted: Value, line: UInt = #line) {
    precondition(got == wanted, "got \(got) instead of \(wanted)", line: line)
}
