import CommandSupport
import HTTPProtocol
import Primitives
import Testing

@testable import Organizer

struct RepairCaseTests {
    private let theatre: Theatre
    private var show: String { theatre.shows[0] }

    init() throws { theatre = try Theatre() }

    @discardableResult
    private func sell(_ seats: [String], by way: Theatre.Way = .shopsCard) throws -> JSONValue {
        try #require(try theatre.sell(seats, at: show, by: way))
    }

    private func path(_ order: JSONValue) -> String { "/orders/\(order.string("order_id"))" }

    private func payOut(_ reference: String = "out_1") throws {
        theatre.node.settle()
        let refund = try #require(try theatre.owed().first).string("refund_id")
        try theatre.ask("POST /payments/\(refund)/refunded", #""reference":"\#(reference)""#)
    }

    /// Restores to before `play`. The shop has all changes.
    private func lose(_ play: () throws -> Void) throws {
        theatre.node.settle()
        let kept = theatre.node.lastIndex
        try play()
        theatre.node.settle()
        try theatre.readChanges()
        try theatre.restore(through: kept)
    }

    /// Repairs, ends the lock, and returns the lines that were left.
    private func repair(_ begun: Repair? = nil) throws -> [String] {
        var repair = try begun ?? theatre.beginRepair()
        let comparison = try repair.run()
        _ = try repair.finish(comparison, keepsPaused: [], unlocks: true)
        return comparison.lines.map(\.advice)
    }

    private func blank(_ field: String) throws {
        func blanked(_ value: JSONValue) -> JSONValue {
            switch value {
            case .array(let elements): .array(elements.map(blanked))
            case .object(let members):
                .object(
                    members.map { .init($0.key, $0.key == field ? .string("") : blanked($0.value)) }
                )
            default: value
            }
        }
        theatre.records = theatre.records.map(blanked)
    }

    // MARK: a repair that version 0.5.0 has begun

    /// The requests of 0.5.0 arrive only after today's program has read the books.
    @Test func lateRequestsOfVersion5TakeEffectOnce() throws {
        let (refunded, reissued) = (try sell(["S-A-1"]), try sell(["S-A-2"]))
        try lose {
            try theatre.ask("POST \(path(refunded))/refunds", #""amount":500"#)
            try theatre.ask("POST \(path(reissued))/reissue", person("ann"))
        }
        var begun = try theatre.beginRepair()
        try begun.readBooks()
        let requests = [
            (refunded, "refunds", #""amount":500"#, "repair-\(refunded.string("order_id"))-0-1"),
            (reissued, "reissue", person("ann"), reissued.string("order_id")),
        ]
        for (order, verb, fields, key) in requests {
            try theatre.ask(
                "POST \(path(order))/\(verb)", fields, as: theatre.repairKey,
                headers: "Idempotency-Key: \(key)\r\nHoldfast-Seller: shop\r\n")
        }
        #expect(try repair(begun) == [])
        #expect(try theatre.owed().map { $0.number("amount") } == [500])
        #expect(try theatre.orders(of: show).count == 3)
        #expect(
            theatre.diary.count { $0.contains("repair: POST /orders") && $0.hasSuffix("200") } == 2)
    }

    @Test func holdAndOpenSaleThatVersion5HasLeftAreCleanedUp() throws {
        try lose { try sell(["S-A-1"]) }
        let event = "/events/\(show)"
        let hold = #"""
            "client_reservation_id":"repair_1","user_id":"ann","seat_ids":["S-A-1"],
            "allotment":"repair","code":"X"
            """#
        let calls = [
            ("PUT \(event)/allotments/repair", #""code":"X""#),
            ("POST \(event)/blocks", #""seat_ids":["S-A-1"],"allotment":"repair""#),
            ("PATCH \(event)", #""status":"on_sale""#), ("POST \(event)/reservations", hold),
        ]
        for (call, fields) in calls {
            try theatre.ask(
                call, fields, as: theatre.repairKey, headers: "Holdfast-Seller: repair-holds\r\n")
        }
        #expect(try repair() == [])
        #expect(try theatre.orders(of: show).map(\.seatIDs) == [["S-A-1"]])
    }

    // MARK: reading

    @Test func repairReadsNoMoreForSixLostOrdersThanForOne() throws {
        let counts = try [1, 6].map { count in
            let test = try Self()
            try test.lose { for seat in Theatre.seats.prefix(count) { try test.sell([seat]) } }
            let link = RepairLink(test.theatre)
            #expect(try test.repair(test.theatre.beginRepair(over: link)) == [])
            return link.readCount
        }
        #expect(counts[0] == counts[1])
    }

    // MARK: empty ids in the shop's records

    @Test(arguments: ["order_id", "event_id", "refund_id"])
    func recordWithAnEmptyIDIsRefused(field: String) throws {
        try lose { try theatre.ask("POST \(path(try sell(["S-A-1"])))/cancel") }
        theatre.records.removeAll { $0["order"] == nil }
        try blank(field)
        #expect(throws: CommandError.self) { try theatre.beginRepair() }
    }

    @Test(arguments: [("key.revoked", "key_id"), ("user.erased", "user_id")])
    func leftOutChangeWithAnEmptyIDIsRefused(type: String, field: String) {
        let change = JSONValue.object([.init("type", .string(type)), .init(field, .string(""))])
        #expect(throws: CommandError.self) { try Change(change) }
    }

    @Test(arguments: ["reference", "seller", "payment_id"])
    func emptyTextCountsAsMissing(field: String) throws {
        try lose {
            try theatre.ask("POST \(path(try sell(["S-A-1"])))/cancel")
            try sell(["S-A-1"])
        }
        try blank(field)
        #expect(try repair() == [])
        #expect(try theatre.orders(of: show).map(\.orderStatus).count { $0 == .confirmed } == 1)
        #expect(try theatre.orders(of: show).count == 2)
    }

    // MARK: refunds that are becoming due

    /// The money is with the other show, so its refund becomes due there a moment later.
    @Test(arguments: [0, 10, 100] as [Int64])
    func repairWaitsForTheRefundsOfACancelledShow(latency: Int64) throws {
        let first = try sell(["S-A-1"])
        let other = "/events/\(theatre.shows[1])"
        let fields = "\(person("ann")),\(exchange("S-A-1", of: first)),\"amounts\":{\"S-A-1\":4000}"
        try #require(
            try theatre.sell(["S-A-1"], at: theatre.shows[1], by: .shopsCard, fields) != nil)
        try lose {
            try theatre.ask("PATCH \(other)", #""status":"cancelled""#)
            try payOut()
        }
        try theatre.ask("PATCH \(other)", #""status":"cancelled""#, as: theatre.repairKey)
        // Stop at the entry that cancels the order.
        while try theatre.read("\(other)/orders", as: theatre.repairKey).list("data")[0].orderStatus
            == .confirmed
        {
            theatre.node.pass(Milliseconds(10))
        }
        let link = RepairLink(theatre)
        link.latency = Milliseconds(latency)
        #expect(try repair(theatre.beginRepair(over: link)) == [])
        #expect(try theatre.owed() == [])
    }

    /// The change shows the first refund's 25.00, although the dispute has left only 10.00 to pay.
    /// That is also the sum of both open refunds.
    @Test func payoutThatADisputeHasReducedClosesNoOtherRefund() throws {
        try lose {
            let order = try sell(["S-A-1"])
            try theatre.ask(
                "POST /payments/\(order["payment"]?.string("payment_id") ?? "")/disputes",
                #""reference":"dp_1","status":"lost","amount":1500"#)
            try theatre.ask("POST \(path(order))/refunds", #""amount":2500"#)
            try theatre.ask("POST \(path(order))/cancel")
            try payOut()
        }
        #expect(try repair() == [])
        #expect(try theatre.owed().map { $0.number("amount") } == [1500])
    }

    /// Version 0.6.0 has accepted such a dispute. Its line must not hold up the other steps.
    @Test func disputeOfCashGetsALineAndIsNotRepeated() throws {
        let order = try sell(["S-A-1", "S-A-2"], by: .cash)
        try lose { try theatre.ask("POST \(path(order))/cancel", #""seat_ids":["S-A-2"]"#) }
        let dispute = #""disputes":[{"reference":"dp_1","status":"lost","amount":1500}]"#
        theatre.records = try theatre.records.map { change in
            let text = String(decoding: change.bytes, as: UTF8.self)
                .replacing(#""method":"cash""#, with: #""method":"cash",\#(dispute)"#)
            return try JSONValue(parsing: Array(text.utf8))
        }
        let lines = try repair()
        #expect(lines.count == 1 && lines[0].contains("the payment was cash"), "\(lines)")
        #expect(try theatre.read(path(order)).seatIDs == ["S-A-1"])
    }

    /// Without its `payment_id`, the refund would come from the exchange's newer payment.
    @Test(arguments: [true, false])
    func refundIsRepeatedFromThePaymentThatItNamed(areOrdersLost: Bool) throws {
        var (first, second) = (JSONValue.null, JSONValue.null)
        func buy() throws {
            first = try sell(["S-A-1"])
            let fields = "\(person("ann")),\(exchange("S-A-1", of: first))"
            second = try #require(
                try theatre.sell(["S-A-2", "S-A-3"], at: show, by: .cash, fields, as: "boss"))
        }
        if !areOrdersLost { try buy() }
        try lose {
            if areOrdersLost { try buy() }
            let payment = first["payment"]?.string("payment_id") ?? ""
            try theatre.ask(
                "POST \(path(second))/refunds", #""amount":500,"payment_id":"\#(payment)""#)
        }
        #expect(try repair() == [])
        #expect(try theatre.owed().map { $0.string("method") } == ["card"])
    }

    /// The operator may keep the show, because its cancellation was the mistake.
    @Test func refundedBuyersOfARestoredShowAreNamed() throws {
        for (seat, (user, way)) in zip(
            Theatre.seats, [("ann", Theatre.Way.card), ("bob", .cash), ("cy", .shopsCard)])
        {
            try theatre.sell([seat], at: show, by: way, person(user))
        }
        try lose {
            try theatre.ask("PATCH /events/\(show)", #""status":"cancelled""#)
            theatre.node.settle()
            let refund = try #require(try theatre.owed().first { $0.string("user_id") == "bob" })
            try theatre.ask("POST /payments/\(refund.string("refund_id"))/refunded")
        }
        var repair = try theatre.beginRepair()
        #expect(try repair.run().lines.compactMap(\.order?.user) == ["ann", "bob"])
    }

    // MARK: refunds that only the export shows

    /// Goodwill may return all of the money, and still leave the buyer their seats.
    @Test func fullRefundWithoutARecordCancelsNothing() throws {
        let order = try sell(["S-A-1"], by: .card)
        var charges: [Charge] = []
        try lose {
            try theatre.ask("POST \(path(order))/refunds", #""amount":4000"#)
            theatre.node.settle()
            charges = try Standing(theatre).charges
        }
        theatre.records = []
        let lines = try repair(theatre.beginRepair(charges: charges))
        #expect(lines.map { $0.hasPrefix("unclear: 40.00 EUR") } == [true])
        #expect(try theatre.read(path(order)).orderStatus == .confirmed)
    }

    /// The shop has stored only the changes of orders, so it has no record of the refund.
    @Test func cancelledOrderWhoseRefundOnlyTheExportShowsIsBookedAgain() throws {
        var charges: [Charge] = []
        try lose {
            try theatre.ask("POST \(path(try sell(["S-A-1"])))/cancel")
            try payOut()
            charges = try Standing(theatre).charges
        }
        theatre.records.removeAll { $0["refund"] != nil }
        #expect(try repair(theatre.beginRepair(charges: charges)) == [])
        let ledger = try theatre.read("/ledger").list("data")
        #expect(ledger.map { $0.number("amount") } == [4000, -4000])
    }

    // MARK: steps by hand

    private func dryRun() throws -> [String] {
        var repair = try theatre.beginRepair(scope: .none)
        return try repair.run().lines.map(\.advice)
    }

    @Test func stepsForAPersonNameTheSellersHeader() throws {
        try theatre.ask("POST \(path(try sell(["S-A-2"])))/cancel")
        try lose {
            try sell(["S-A-3"], by: .cash)
            try payOut()
        }
        let sellers = try dryRun().map { $0.firstMatch(of: /"Holdfast-Seller: (\w+)"/)?.1 }
        #expect(sellers == ["desk", "shop"])
    }

    /// Sells a lost order again with the repair's key.
    private func bookByHand(_ lost: JSONValue, headers: String = "") throws -> JSONValue {
        let key = theatre.repairKey
        try theatre.ask("PATCH /events/\(show)", #""status":"on_sale""#, as: key)
        let wanted = #""client_reservation_id":"1","seat_ids":\#(lost.seatIDs),\#(person("ann"))"#
        let hold = try theatre.ask("POST /events/\(show)/reservations", wanted, as: key)
        return try theatre.ask(
            "POST /reservations/\(hold.string("hold_id"))/commit",
            #""paid":{\#(receipt(of: lost)),"amount":4000,"currency":"EUR"}"#, as: key,
            headers: headers)
    }

    private func receipt(of order: JSONValue) -> String {
        let payment = order["payment"] ?? .null
        return ["method", "reference"].map { #""\#($0)":"\#(payment.string($0))""# }
            .joined(separator: ",")
    }

    private func repairWarnsOfUnseenRefunds() throws -> Bool {
        let lines = try repair()
        #expect(lines.allSatisfy { $0.contains("won't see its refunds") })
        return !lines.isEmpty
    }

    @Test(arguments: [true, false])
    func orderThatIsBookedByHandMustKeepItsSeller(namesSeller: Bool) throws {
        var lost = JSONValue.null
        try lose { lost = try sell(["S-A-1"]) }
        let order = try bookByHand(lost, headers: namesSeller ? "Holdfast-Seller: shop\r\n" : "")
        #expect(try repairWarnsOfUnseenRefunds() == !namesSeller)
        try theatre.ask("POST \(path(order))/cancel")
        #expect(try theatre.owed(by: MemoryNode.shop).count == (namesSeller ? 1 : 0))
    }

    @Test(arguments: [("admin", nil), ("admin", "globe"), ("organizer", nil), ("seller", nil)])
    func onlyAnAdminOfTheWholeClusterSellsInAnotherName(role: String, organization: String?) throws
    {
        let scope = organization.map { #","organization":"\#($0)""# } ?? ""
        let key = try theatre.ask("POST /keys", #""name":"eve","role":"\#(role)"\#(scope)"#)
            .string("key")
        let wanted = #""client_reservation_id":"1","seat_ids":["S-A-1"],\#(person("ann"))"#
        let hold = try theatre.ask("POST /events/\(show)/reservations", wanted)
        let order = try theatre.attempt(
            "POST /reservations/\(hold.string("hold_id"))/commit",
            #""paid":{"method":"card","reference":"ch_1","amount":4000,"currency":"EUR"}"#, as: key,
            headers: "Holdfast-Seller: shop\r\n")
        #expect((order != nil) == (organization == nil))
        if let order { try theatre.ask("POST \(path(order))/cancel") }
        let isShops = role == "admin" && organization == nil
        #expect(try theatre.owed(by: MemoryNode.shop).count == (isShops ? 1 : 0))
    }

    @Test func anAdminCannotIssueAKeyInAnotherName() throws {
        let key = try theatre.ask(
            "POST /keys", #""name":"spare","role":"admin""#, headers: "Holdfast-Seller: shop\r\n")
        #expect(key.string("created_by") == MemoryNode.organizer)
    }

    /// Every seller sees the refunds of cash.
    @Test(arguments: [Theatre.Way.shopsCard, .cash])
    func cancelledOrderThatIsBookedByHandHasALineIfItsRefundIsUnseen(way: Theatre.Way) throws {
        var lost = JSONValue.null
        try lose {
            lost = try sell(["S-A-1"], by: way)
            try theatre.ask("POST \(path(lost))/cancel")
        }
        _ = try bookByHand(lost)
        #expect(try repairWarnsOfUnseenRefunds() == (way != .cash))
        #expect(try theatre.owed(by: way.seller).count == (way == .cash ? 1 : 0))
    }

    /// Pays a pay-later order by card.
    private func collect(_ order: JSONValue, as key: String) throws {
        try theatre.ask(
            "POST /payments/\(order["payment"]?.string("payment_id") ?? "")",
            #""status":"succeeded","method":"card","reference":"ch_late""#, as: key)
    }

    /// The key that reports the money becomes the seller of a pay-later order.
    @Test func payLaterOrderThatIsPaidByHandMustKeepItsSeller() throws {
        let order = try sell(["S-A-1"], by: .payLater)
        try lose { try collect(order, as: MemoryNode.shop) }
        #expect(try dryRun().map { $0.contains("Holdfast-Seller: shop") } == [true])
        try collect(order, as: theatre.repairKey)
        #expect(try repairWarnsOfUnseenRefunds())
    }

    /// No change names the seller of an unpaid order, so the repair reserves it in its own name.
    @Test func repeatedPayLaterOrderBelongsToTheSellerThatCollectsIt() throws {
        try lose { try sell(["S-A-1", "S-A-2"], by: .payLater) }
        #expect(try repair() == [])
        let order = try #require(try theatre.orders(of: show).first)
        try theatre.ask(
            "PATCH /reservations/\(order.string("hold_id"))", #""release_seat_ids":["S-A-2"]"#,
            as: MemoryNode.shop)
        try collect(order, as: MemoryNode.shop)
        try theatre.ask("POST \(path(order))/cancel", as: MemoryNode.shop)
        #expect(try theatre.owed(by: MemoryNode.shop).count == 1)
    }
}
