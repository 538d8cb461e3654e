import CommandSupport
import HTTPProtocol
import Primitives
import Testing

@testable import Organizer

/// The repair of sales that only a charge shows.
struct NamedChargeTests {
    private var shop: HostedShop
    private var theatre: Theatre { shop.theatre }
    private var show: String { theatre.shows[0] }

    init() throws { shop = HostedShop(theatre: try Theatre()) }

    @Test(arguments: 0..<2 as Range<UInt64>)
    func eachChargeIsBookedByTheRulesOrHasALine(batch: UInt64) throws {
        var bookedCount = 0
        for seed in batch * 100..<(batch + 1) * 100 {
            let round = try ChargeRound(seed: seed)
            bookedCount += round.bookedCount
            #expect(round.faults == [], "seed \(seed):\n\(round.diary.joined(separator: "\n"))")
        }
        #expect(bookedCount > 50)
    }

    #if MUTANTS
        @Test(arguments: RepairBug.inCharges)
        func chargeRoundsFindAPlantedBug(_ bug: RepairBug) throws {
            let seed = try RepairBug.planted.withValue(bug) {
                try (0..<300).first { try !ChargeRound(seed: $0).faults.isEmpty }
            }
            #expect(seed != nil)
        }
    #endif

    /// Loses one sale of each list of seats, and no webhook has come.
    private mutating func lose(_ sales: [String]..., at show: String, _ fields: String = "") throws
    {
        let kept = theatre.node.lastIndex
        for seats in sales {
            let sale = try #require(try shop.checkOut(seats, at: show, fields))
            shop.charge(sale)
        }
        try theatre.restore(through: kept)
    }

    /// Ends the lock, and returns the lines that were left.
    private func repair() throws -> [String] {
        let comparison = try shop.repair()
        return comparison.lines.map(\.advice)
    }

    private func prices(at show: String) throws -> [[Int64]] {
        try theatre.orders(of: show).map { $0.list("seats").map { $0.number("amount") } }
    }

    @Test mutating func aChargeIsDividedByTodaysPrices() throws {
        try theatre.ask("PATCH /events/\(show)", #""prices":{"S":3000,"S-A-1":8000,"S-A-4":0}"#)
        try lose(["S-A-1", "S-A-2"], ["S-A-3", "S-A-5", "S-A-6"], ["S-A-4"], at: show)
        for (index, amount) in [9_900, 10_000, 700].enumerated() {
            shop.charges[index].amount = Int64(amount)
        }
        #expect(try repair() == [])
        let expected: Set<[Int64]> = [[7_200, 2_700], [3_333, 3_333, 3_334], [700]]
        #expect(Set(try prices(at: show)) == expected)
    }

    @Test mutating func standingPlacesOfAComingShowWithAWaitingRoomAreBooked() throws {
        let hall = #""name":"Club","sections":[{"id":"Z","name":"Floor","standing":50}]"#
        let terms = #"""
            "name":"Gig","venue_id":"\#(try theatre.ask("POST /venues", hall).string("venue_id"))",
            "starts_at":"2030-01-16T19:30:00Z","currency":"EUR","prices":{"Z":2000}
            """#
        let gig = try theatre.ask("POST /events", terms).string("event_id")
        shop.charge(try #require(try shop.checkOut(["Z-1", "Z-2"], at: gig)))
        let kept = theatre.node.lastIndex
        try theatre.restore(through: LogIndex(kept.rawValue - 2))
        let key = theatre.repairKey
        try theatre.ask("PATCH /events/\(gig)", #""on_sale_at":"2029-01-01T00:00:00Z""#, as: key)
        try theatre.ask("PUT /events/\(gig)/queue", #""state":"paused""#, as: key)
        #expect(try repair() == [])
        #expect(try theatre.orders(of: gig).map(\.seatIDs) == [["Z-1", "Z-2"]])
    }

    @Test mutating func withoutOtherPaymentsTheSellerIsThatOfNewCluster() throws {
        try lose(["S-A-1"], at: show)
        #expect(try repair() == [])
        let movement = try #require(try shop.payments().first?.list("movements").first)
        #expect([movement.string("seller"), movement.string("method")] == ["seller", "stripe"])
    }

    @Test mutating func aSeatOfABookedChargeGoesOnSaleWhenItIsCancelled() throws {
        try lose(["S-A-1"], ["S-A-2"], at: show)
        shop.charges[1].refunded = 1
        #expect(try repair().count == 1)
        let order = try #require(try theatre.orders(of: show).first)
        try theatre.ask("POST /orders/\(order.string("order_id"))/cancel")
        theatre.node.settle()
        #expect(try ["S-A-1", "S-A-2"].map { try shop.isOnSale($0, at: show) } == [true, false])
    }

    @Test mutating func aChargeBeyondTheBuyersLimitGetsALineAndKeepsItsSeat() throws {
        try lose(["S-A-1"], ["S-A-2"], at: show)
        try theatre.ask("PATCH /events/\(show)", #""max_seats_per_user":1"#, as: theatre.repairKey)
        #expect(try repair().map { $0.contains("can't be done now") } == [true])
        #expect(try !shop.isOnSale("S-A-2", at: show))
    }

    @Test mutating func anOldRefundedChargeDoesNotBlockTheSeatsNextBuyer() throws {
        let old = shop.charge(try #require(try shop.checkOut(["S-A-1"], at: show)))
        try shop.report(old)
        try theatre.ask("POST /orders/\(old.order)/cancel")
        theatre.node.settle()
        try lose(["S-A-1"], at: show)
        #expect(try repair() == [])
        #expect(try theatre.orders(of: show).count { $0.orderStatus == .confirmed } == 1)
    }

    @Test mutating func aSaleStaysPausedWhileAnOpenCheckoutHasAPaidSeat() throws {
        let open = try #require(try shop.checkOut(["S-A-1"], at: show, seconds: 900))
        let kept = theatre.node.lastIndex
        let giveUp = { [theatre] in
            let call = "POST /payments/\(open.payment)"
            try theatre.ask(call, #""status":"failed""#, as: MemoryNode.shop)
            try theatre.attempt("DELETE /reservations/\(open.hold)")
        }
        try giveUp()
        shop.charge(try #require(try shop.checkOut(["S-A-1"], at: show)))
        try theatre.restore(through: kept)
        #expect(try repair().contains { $0.contains("\(open.order) has S-A-1") })
        try giveUp()
        #expect(try !shop.isOnSale("S-A-1", at: show))
    }

    @Test(arguments: [(0, 1), (500, 0)])
    mutating func aChargeThatIsListedTwiceIsBookedOnceIfItsRowsAgree(refunded: Int64, count: Int)
        throws
    {
        try lose(["S-A-1"], at: show)
        shop.charges.append(shop.charges[0])
        shop.charges[1].refunded = refunded
        #expect(try repair().count == 1 - count)
        #expect(try theatre.orders(of: show).count == count)
    }
}
