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
        let theatre = try Theatre()
        let admin = #""name":"ann","role":"admin","organization":"globe""#
        let ann = try theatre.ask("POST /keys", admin).string("key")
        let hall = #""name":"Club","sections":[{"id":"Z","name":"Floor","standing":50}]"#
        let venue = try theatre.ask("POST /venues", hall, as: ann).string("venue_id")
        let terms = #"""
            "name":"Gig","venue_id":"\#(venue)","starts_at":"2030-01-16T19:30:00Z",
            "currency":"EUR","prices":{"Z":4000}
            """#
        gig = try theatre.ask("POST /events", terms, as: ann).string("event_id")
        shop = HostedShop(theatre: theatre)
    }

    @discardableResult
    private func issueOwnKey(_ name: String) throws -> JSONValue {
        try theatre.ask("POST /keys", #""name":"\#(name)","role":"seller","organization":"globe""#)
    }

    @discardableResult
    private func sell(_ seat: String, at show: String, as key: String) throws -> JSONValue {
        let wanted = #""client_reservation_id":"1","seat_ids":["\#(seat)"],"user_id":"bob""#
        let hold = try theatre.ask("POST /events/\(show)/reservations", wanted, as: key)
        return try theatre.ask(
            "POST /reservations/\(hold.string("hold_id"))/commit",
            #""paid":{"method":"stripe","reference":"pi_0","amount":4000,"currency":"EUR"}"#,
            as: key)
    }

    /// Loses a sale that only its charge shows, repairs it, and cancels it, so that a refund is due.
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

    @Test(arguments: ["till", "seller"])
    mutating func anOrganizersFirstChargeGoesToTheSharedShopUnlessItHasASeller(name: String) throws
    {
        let own = try issueOwnKey(name).string("key")
        try sell("S-A-1", at: theatre.shows[0], as: MemoryNode.shop)
        try repairAndCancelASale()
        #expect(try theatre.owed(by: name == "seller" ? own : MemoryNode.shop).count == 1)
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
