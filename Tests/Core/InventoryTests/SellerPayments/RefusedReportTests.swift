import Inventory
import Primitives
import Testing

/// A seller who is refused returns the money, so the refusal must be final.
struct RefusedReportTests {
    /// A seller's payment for seat 1, whose deadline has passed.
    private struct LatePayment {
        var world: World
        let event: EventID
        let payment: PaymentID

        init(level: FeatureLevel = .current, maxSeatsPerUser: UInt32? = nil) throws {
            (world, event) = World.withEvent(maxSeatsPerUser: maxSeatsPerUser)
            world.level = level
            let hold = try world.held(event, [1], ttl: 10)
            let begun = world.begin(
                hold.id, provider: PaymentRow.external, deadline: .seconds(20), .free)
            payment = try #require(begun.payment).id
            world.pass(.seconds(60))
        }

        mutating func report(_ reference: String = "", isPaid: Bool = true) -> String {
            let report = SettlePayment(payment: payment, isPaid: isPaid, reference: reference)
            return world.apply(.shard(payment.shard, .settlePayment(report))).tag
        }

        /// Reports while a rival holds the seat. Afterwards the seat is free.
        mutating func getRefused(_ references: String...) throws {
            let rival = try world.held(event, [1], user: "rival")
            for reference in references {
                #expect(report(reference) == "refused seats unavailable")
            }
            _ = world.release(rival.id)
        }
    }

    @Test(arguments: ["", "charge 1"])
    func refusedReportStaysRefusedWhenTheSeatIsFree(reference: String) throws {
        var late = try LatePayment()
        try late.getRefused(reference)
        _ = late.report(isPaid: false)
        try late.world.expectSameAfterRestart()
        late.world.inventory = try late.world.restored()
        #expect(late.report(reference) == "refused refused before")
        #expect(late.report() == "refused refused before")
        #expect(late.world.state(late.event, 1) == .available)
        #expect(late.world.inventory.dueRefunds().isEmpty)
    }

    @Test func reportWithANewReferenceIsNewMoney() throws {
        var late = try LatePayment()
        try late.getRefused("charge 1", "")
        #expect(late.report("charge 2") == "order confirmed")
        #expect(late.report("charge 2") == "order confirmed again")
        #expect(late.report("charge 1") == "refused refused before")
        #expect(late.report() == "refused refused before")
    }

    @Test func paymentWithTooManyRefusalsRefusesEveryReport() throws {
        var late = try LatePayment()
        for number in 1...16 { try late.getRefused("charge \(number)") }
        #expect(late.report("another") == "refused refused before")
    }

    @Test func limitPerBuyerIsNamedAsTheCause() throws {
        var late = try LatePayment(maxSeatsPerUser: 1)
        let other = try late.world.held(late.event, [2])
        #expect(late.report() == "refused over the limit")
        _ = late.world.release(other.id)
        #expect(late.report() == "refused over the limit")
    }

    @Test func refusalOutlastsTheEventsArchive() throws {
        var late = try LatePayment()
        try late.getRefused("charge 1")
        late.world.pass(.seconds(400 * 86_400))
        #expect(late.world.archive(late.event).tag == "done")
        #expect(late.world.inventory.stage(of: late.event) == .archived)
        #expect(late.report("charge 1") == "refused refused before")
        try late.world.expectSameAfterRestart()
    }

    @Test func repeatedReportOfBookedMoneyIsNotRefused() throws {
        var late = try LatePayment()
        _ = late.report("declined 1", isPaid: false)
        #expect(late.report() == "order confirmed")
        #expect(late.report() == "order confirmed again")
    }

    @Test func releasedLevelsReplayByTheirOldRule() throws {
        var late = try LatePayment(level: .v12)
        try late.getRefused("")
        #expect(late.report() == "order confirmed")
    }
}
