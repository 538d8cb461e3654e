import CommandSupport
import HTTPProtocol
import Testing

@testable import Organizer

/// In whose name the repair acts at an organization's show. Its shop may have a key of that
/// organization, or a key without one, which sells for several organizers.
struct OrganizationRepairTests {
    private var shop: HostedShop
    private let gig: String
    private var theatre: Theatre { shop.theatre }

    init() throws {
        shop = HostedShop(theatre: try Theatre())
        gig = try Self.makeShow(of: "globe", in: shop.theatre)
    }

    private static func makeShow(of organization: String, in theatre: Theatre) throws -> String {
        let admin = #""name":"ann","role":"admin","organization":"\#(organization)""#
        let ann = try theatre.ask("POST /keys", admin).string("key")
        let hall = #""name":"Club","sections":[{"id":"Z","name":"Floor","standing":50}]"#
        let venue = try theatre.ask("POST /venues", hall, as: ann).string("venue_id")
        let terms = #"""
            "name":"Gig","venue_id":"\#(venue)","starts_at":"2030-01-16T19:30:00Z",
            "currency":"EUR","prices":{"Z":4000}
            """#
        return try theatre.ask("POST /events", terms, as: ann).string("event_id")
    }

    @discardableResult
    private func issueOwnKey(_ name: String) throws -> JSONValue {
        try theatre.ask("POST /keys", #""name":"\#(name)","role":"seller","organization":"globe""#)
    }

    @discardableResult
    private func sell(_ seat: String, at show: String, as key: String) throws -> JSONValue {
        let wanted = #""client_reservation_id":"\#(seat)","seat_ids":["\#(seat)"],"user_id":"bob""#
        let hold = try theatre.ask("POST /events/\(show)/reservations", wanted, as: key)
        return try theatre.ask(
            "POST /reservations/\(hold.string("hold_id"))/commit",
            #""paid":{"method":"stripe","reference":"pi_0","amount":4000,"currency":"EUR"}"#,
            as: key)
    }

    /// Loses a sale that only its charge shows, repairs it, and cancels it, so a refund is due.
    private mutating func repairAndCancelASale() throws {
        let kept = theatre.node.lastIndex
        shop.charge(try #require(try shop.checkOut(["Z-2"], at: gig)))
        try theatre.restore(through: kept)
        #expect(try shop.repair().lines.map(\.advice) == [])
        let order = try #require(try theatre.orders(of: gig).first { $0.seatIDs == ["Z-2"] })
        try theatre.ask("POST /orders/\(order.string("order_id"))/cancel")
    }

    @Test(arguments: [true, false])
    mutating func aChargeGoesToTheShopThatHasSoldTheShow(isItsOwnShop: Bool) throws {
        // A key of the same name doesn't count.
        let namesake = try issueOwnKey("shop").string("key")
        let key = isItsOwnShop ? namesake : MemoryNode.shop
        try sell("Z-1", at: gig, as: key)
        try repairAndCancelASale()
        #expect(try theatre.owed(by: key).count == 1)
    }

    @Test mutating func aChargeGoesToAShopWhoseKeyIsBeingReplaced() throws {
        let old = try issueOwnKey("web")
        try sell("Z-1", at: gig, as: old.string("key"))
        try theatre.ask("DELETE /keys/\(old.string("key_id"))")
        try repairAndCancelASale()
        #expect(try theatre.owed(by: try issueOwnKey("web").string("key")).count == 1)
    }

    enum Doubt: CaseIterable {
        case none, ownSeller, ownKey, secondSharedShop, noSaleForOrganizers
    }

    @Test(arguments: Doubt.allCases)
    mutating func anOrganizersFirstChargeGoesToASharedShopOnlyWithoutDoubt(_ doubt: Doubt) throws {
        func issue(_ name: String) throws -> String {
            try theatre.ask("POST /keys", #""name":"\#(name)","role":"seller""#).string("key")
        }
        let other = try Self.makeShow(of: "rose", in: theatre)
        var expected = try issue("seller")
        switch doubt {
        case .none: expected = MemoryNode.shop
        case .ownSeller: expected = try issueOwnKey("seller").string("key")
        case .ownKey: try issueOwnKey("web")
        case .secondSharedShop: try sell("Z-3", at: other, as: try issue("till"))
        case .noSaleForOrganizers: try sell("S-A-1", at: theatre.shows[0], as: MemoryNode.shop)
        }
        if doubt != .noSaleForOrganizers { try sell("Z-1", at: other, as: MemoryNode.shop) }
        try repairAndCancelASale()
        #expect(try theatre.owed(by: expected).count == 1)
    }

    @Test(arguments: [true, false])
    func aSecondChargeIsRefundedWithoutReviewAsBefore(isItsOwnShop: Bool) throws {
        let key = isItsOwnShop ? try issueOwnKey("web").string("key") : MemoryNode.shop
        let payment = try #require(try sell("Z-1", at: gig, as: key)["payment"]?.id("payment_id"))
        let kept = theatre.node.lastIndex
        let report = #"""
            "status":"succeeded","method":"stripe","reference":"pi_again","refund_if_unused":true
            """#
        try theatre.ask("POST /payments/\(payment)", report, as: key)
        theatre.node.settle()
        try theatre.readChanges()
        try theatre.restore(through: kept)
        #expect(try shop.repair().lines.map(\.advice) == [])
        let waits = try theatre.owed(by: key).map { $0.string("waits_for") }
        #expect(waits == ["payout"])
    }
}
