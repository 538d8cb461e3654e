import CommandSupport
import HTTPProtocol
import Primitives
import Testing

@testable import Organizer

/// Each test sells after the backup, restores, and repairs.
struct RepairCaseTests {
    private let theatre: Theatre
    private let show: String
    private let seats = Theatre.seats

    init() throws {
        theatre = try Theatre()
        show = theatre.shows[0]
    }

    private func lose(_ work: () throws -> Void) throws {
        let backup = theatre.node.lastIndex
        try work()
        theatre.node.settle()
        try theatre.readChanges()
        try theatre.restore(through: backup)
    }

    private func buy(_ seats: [String], by way: Theatre.Way = .shopsCard) throws -> String {
        try #require(try theatre.sell(seats, at: show, by: way)).string("order_id")
    }

    private func order(_ id: String) throws -> JSONValue {
        try theatre.read("/orders/\(id)?expand=history", as: theatre.repairKey)
    }

    private func status() throws -> APIEventStatus? {
        try theatre.read("/events/\(show)").eventStatus
    }

    private func charge(
        seats: String, amount: Int64 = 8_000, refunded: Int64 = 0, id: String = "tr_1"
    )
        -> Charge
    {
        var charge = Charge(
            id: id, names: [id], amount: amount, refunded: refunded, currency: Currency("EUR"),
            isOwn: true)
        let fields = ["event_id": show, "user_id": "ann", "seat_ids": seats]
        charge.add(Charge.Purchase(reference: id) { fields[$0] })
        return charge
    }

    // MARK: charges

    @Test(arguments: [#"["Grand Café-A-1", "Grand Café-A-2"]"#, "Grand Café-A-1 Grand Café-A-2"])
    func aChargeIsBookedForTheNamedSellerAlthoughItsSeatsHaveSpaces(_ text: String) throws {
        try lose {}
        let options = Repair.Options(applies: true, seller: "web shop")
        let repair = try theatre.repair(charges: [charge(seats: text)], options)
        #expect(repair.findings.isEmpty)
        let booked = try order(try #require(repair.newOrders.first))
        #expect(booked.seatIDs == Array(seats[..<2]) && booked.string("seller") == "web shop")
        #expect(try theatre.repair(charges: [charge(seats: text)], options).newOrders.isEmpty)
    }

    @Test func seatsWithSpacesCountOnlyIfTheySplitInOneWay() {
        let purchase = Charge.Purchase(reference: "r") { $0 == "seat_ids" ? "A B" : nil }
        #expect(purchase?.seats(in: ["A", "B"]) == ["A", "B"])
        #expect(purchase?.seats(in: ["A", "B", "A B"]) == nil)
        #expect(purchase?.seats(in: ["A"]) == nil)
    }

    @Test func aChargeIsDividedByThePresentPrices() throws {
        try theatre.ask("PATCH /events/\(show)", #""prices":{"*":1000,"\#(seats[0])":3000}"#)
        try lose {}
        let repair = try theatre.repair(charges: [charge(seats: "\(seats[..<2].map(\.self))")])
        let amounts = try order(repair.newOrders[0]).list("seats").map { $0.number("amount") }
        #expect(amounts == [6_000, 2_000])
    }

    @Test(arguments: ["no seller", "refunded", "named twice"])
    func aChargeInDoubtIsNotBookedAndKeepsItsSeatOffSale(_ doubt: String) throws {
        try lose {}
        var charges = [charge(seats: seats[0], refunded: doubt == "refunded" ? 500 : 0)]
        if doubt == "named twice" { charges.append(charge(seats: seats[0], id: "tr_2")) }
        let options = Repair.Options(applies: true, seller: doubt == "no seller" ? nil : "shop")
        let repair = try theatre.repair(charges: charges, options)
        #expect(repair.findings.map(\.result) == charges.map { _ in .notRestored })
        _ = try repair.finish()
        #expect(try status() == .onSale)
        #expect(try theatre.sell([seats[0]], at: show, by: .cash) == nil)
    }

    @Test func aChargeWithUnknownSeatsKeepsItsEventPaused() throws {
        try lose {}
        _ = try theatre.repair(charges: [charge(seats: "Balcony-1")]).finish()
        #expect(try status() == .paused)
        #expect(try theatre.read("/events/\(theatre.shows[1])").eventStatus == .onSale)
    }

    @Test func aChargeCompletesTheCheckoutThatTheBackupHas() throws {
        let open = try #require(try theatre.sell([seats[0]], at: show, by: .checkout))
        try lose {}
        var paid = charge(seats: seats[0], amount: 4_000)
        paid.names.append(open["payment"]?.string("payment_id") ?? "")
        #expect(try theatre.repair(charges: [paid]).findings.isEmpty)
        let booked = try order(open.string("order_id"))
        #expect(
            booked.orderStatus == .confirmed && booked["payment"]?.string("reference") == "tr_1")
    }

    @Test func aRefundThatOnlyTheExportShowsCancelsNothing() throws {
        let id = try buy([seats[0]])
        try lose {}
        let reference = try order(id)["payment"]?.string("reference") ?? ""
        let refunded = charge(seats: seats[0], amount: 4_000, refunded: 4_000, id: reference)
        #expect(try theatre.repair(charges: [refunded]).findings.map(\.result) == [.checkMoney])
        #expect(try order(id).orderStatus == .confirmed)
    }

    // MARK: changes

    @Test func withoutApplyNothingChanges() throws {
        try lose { _ = try buy([seats[0]]) }
        let index = theatre.node.lastIndex
        #expect(try theatre.repair(Repair.Options()).findings.map(\.result) == [.lost])
        #expect(theatre.node.lastIndex == index)
    }

    @Test func honourRestoresLostOrdersAndLeavesTheMistakeOut() throws {
        let (victim, refunded) = (try buy([seats[0]]), try buy([seats[1]]))
        try theatre.ask("POST /orders/\(refunded)/cancel")
        var lost = ""
        try lose {
            let refund = try theatre.owed()[0].string("refund_id")
            try theatre.ask("POST /payments/\(refund)/refunded", #""reference":"out""#)
            try theatre.ask("POST /orders/\(victim)/cancel")
            lost = try buy([seats[2]])
        }
        let repair = try theatre.repair(Repair.Options(applies: true, honours: true))
        #expect(repair.findings.map(\.order?.id) == [victim])
        #expect(try [victim, lost].map { try order($0).orderStatus } == [.confirmed, .confirmed])
        #expect(try theatre.owed(by: theatre.repairKey).isEmpty)

        // A later restore doesn't repeat what the first one has left out.
        _ = try repair.finish()
        try lose { _ = try buy([seats[3]]) }
        #expect(try theatre.repair().findings.isEmpty)
        #expect(try order(victim).orderStatus == .confirmed)
    }

    @Test func aChangedEventStaysPausedUntilTheChangeIsRepeated() throws {
        let change = ("PATCH /events/\(show)", #""prices":{"*":9900}"#)
        try lose { try theatre.ask(change.0, change.1) }
        let findings = try theatre.repair().findings
        #expect(findings.map(\.result) == [.eventChanged] && findings[0].advice.contains("9900"))
        try theatre.ask(change.0, change.1, as: theatre.repairKey)
        let repair = try theatre.repair()
        _ = try repair.finish()
        #expect(try repair.findings.isEmpty && status() == .onSale)
    }

    @Test func aSaleThatWasPausedBeforeTheBackupStaysPaused() throws {
        try theatre.ask("PATCH /events/\(show)", #""status":"paused""#)
        try lose {}
        _ = try theatre.repair().finish()
        #expect(try status() == .paused)
    }

    @Test func aLostEventGetsItsOrdersOnceItHasItsIDAgain() throws {
        let venue = try theatre.read("/events/\(show)").string("venue_id")
        let fields = #"""
            "name":"Lear","venue_id":"\#(venue)","starts_at":"2030-01-16T19:30:00Z",
            "currency":"EUR","prices":{"*":100}
            """#
        var (event, id) = ("", "")
        try lose {
            event = try theatre.ask("POST /events", fields).string("event_id")
            id = try theatre.sell([seats[0]], at: event, by: .cash)?.string("order_id") ?? ""
        }
        #expect(try theatre.repair().findings.map(\.result) == [.eventChanged, .notRestored])
        try theatre.ask("POST /events", fields + #","event_id":"\#(event)""#, as: theatre.repairKey)
        #expect(try theatre.repair().findings.isEmpty)
        #expect(try order(id).orderStatus == .confirmed)
    }

    @Test func anErasedUserGetsNoNameBack() throws {
        var id = ""
        try lose { id = try buy([seats[0]]) }
        theatre.records.append(
            .fields(["type": .string("user.erased"), "user_id": .string("ann")]))
        #expect(try theatre.repair().findings.isEmpty)
        #expect(try order(id)["holder"] == nil)
    }

    @Test func anOrderWithoutItsConfirmationNeedsItsSellerNamed() throws {
        try lose {
            try theatre.ask("POST /orders/\(try buy(Array(seats[..<2])))/refunds", #""amount":5"#)
        }
        theatre.records.removeAll { $0.changeType == .orderConfirmed }
        let findings = try theatre.repair(Repair.Options(applies: true)).findings
        #expect(findings.count == 1 && findings[0].advice.contains("--seller"))
        #expect(try theatre.repair().findings.isEmpty)
    }

    @Test func aLostOrderOfAnArchivedShowHasALine() throws {
        let late = try Theatre(isLastNight: true)
        let backup = late.node.lastIndex
        try late.sell([seats[0]], at: late.shows[1], by: .cash)
        try late.readChanges()
        try late.restore(through: backup, retirement: .archived)
        let repair = try late.repair()
        #expect(repair.findings.count == 1 && repair.findings[0].advice.contains("archived"))
        #expect(try repair.finish().contains("The lock has ended"))
    }
}
