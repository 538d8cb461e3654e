import Inventory
import Primitives
import Testing

/// The details of a buyer that the payment provider receives.
struct ReceiptTests {
    @Test func anOpenPaymentHasTheEmailUntilItIsErased() throws {
        let (start, event) = World.withEvent()
        var world = start
        let annotations = Annotations(
            reference: "basket-7", holder: TicketHolder(email: "ann@example.com"))
        let command = HoldSeats(
            event: event, hold: HoldID(beside: event, bits: world.bits()), user: "ann",
            key: "once", seats: [SeatIndex(0)], ttlSeconds: nil, annotations: annotations)
        let hold = try #require(world.apply(.shard(event.shard, .hold(command))).hold)
        let id = try world.begun(hold.id).id
        let payment = try #require(world.inventory.annotatedPayment(id))
        #expect(payment.shopReference == "basket-7")
        #expect(payment.receiptAddress == "ann@example.com")
        while let step = try world.restored().nextStep(of: ErasePersonalData(user: "ann")) {
            world.apply(step)
        }
        let later = try #require(world.inventory.annotatedPayment(id))
        #expect(later.shopReference == "basket-7")
        #expect(later.receiptAddress == nil)
    }
}
