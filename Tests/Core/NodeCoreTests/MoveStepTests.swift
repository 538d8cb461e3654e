import Inventory
import NodeCore
import Primitives
import Simulation
import Testing

/// The leader takes the steps of an exchange between events, and the next one finishes them.
struct MoveStepTests {
    private var checkout = Checkout()
    private let other: NodeSale
    private var former: OrderID { checkout.sale.orderID(2) }

    /// An order with two seats, and a hold at another event for three seats in their place.
    init() throws {
        checkout.commit()
        let shardCount = checkout.cluster.shardCount
        let shard = checkout.sale.event.shard
        other = try #require(
            (0..<30).map { NodeSale(shardCount: shardCount, key: "other \($0)") }
                .first { $0.event.shard != shard })
        #expect(
            checkout.cluster.answer(to: NodeSale.newEvent(other.event, ttlSeconds: 60)).summary
                == "event")
        #expect(checkout.cluster.answer(to: hold(5))?.hold?.amount == 2_500)
    }

    private func hold(_ number: Int, row: String = "B") -> WriteOperation {
        var hold = NewHold(
            event: other.event, user: "u", key: "x\(number)", seats: (1...3).map { "\(row)-\($0)" },
            ttlSeconds: nil, options: NewHoldOptions(), holdBits: NodeSale.bits(number))
        hold.options?.exchange = (former, ["A-1", "A-2"])
        return .hold(hold)
    }

    private func purchase(_ number: Int = 5, token: String = "tok_visa") -> WriteOperation {
        other.purchase(other.holdID(number), key: "p\(number)", token: token, number: number + 10)
    }

    private var cancellation: WriteOperation { .cancelOrder(former, refundBits: 1) }

    @Test mutating func moveIsAnsweredAfterTheOldOrderIsUpdated() {
        #expect(checkout.cluster.answer(to: purchase()).summary == "order confirmed")
        #expect(checkout.inventory.order(former)?.successor?.order == other.orderID(15))
        #expect(checkout.cluster.answer(to: hold(5)).summary == "booked again")
        let answer = checkout.cluster.answer(to: .cancelOrder(other.orderID(15), refundBits: 1))
        #expect(answer?.order?.refunded == 7_500)
        let money = checkout.inventory.money(of: former)
        #expect(money.map { $0.due + $0.refunded } == 5_000)
        #expect(checkout.cluster.safety.violations == [])
    }

    @Test mutating func theHoldIsReleasedIfTheOldSeatsAreGone() {
        #expect(checkout.cluster.answer(to: cancellation).summary == "order cancelled")
        #expect(checkout.cluster.answer(to: purchase()).summary == "hold released")
        #expect(checkout.inventory.counts(of: other.event)?.held == 0)
    }

    @Test mutating func aPledgeEndsWithItsHold() {
        #expect(checkout.cluster.answer(to: hold(6, row: "C")).summary == "held")
        #expect(
            checkout.cluster.answer(to: purchase(token: "tok_declined")).summary.contains(
                "declined"))
        #expect(checkout.cluster.answer(to: purchase(6)).summary == "wish seatsPledged")
        #expect(checkout.cluster.answer(to: cancellation).summary == "wish seatsPledged")
        #expect(checkout.cluster.answer(to: .releaseHold(other.holdID(5))).summary == "released")
        #expect(checkout.cluster.answer(to: cancellation).summary == "order cancelled")
    }

    /// The leader dies at every moment of the purchase and of the cancellation after it. Nobody
    /// retries until the next leader has finished the steps.
    @Test func moveSurvivesTheLeadersDeath() throws {
        var outcomes: Set<Bool> = []
        for delay in stride(from: 0, to: 120, by: 3) {
            var test = try Self()
            test.interrupt(purchase(), after: delay)
            let isBooked = test.checkout.inventory.order(other.orderID(15))?.status == .confirmed
            outcomes.insert(isBooked)
            let old = test.checkout.inventory.order(former)
            #expect(old?.status == (isBooked ? .cancelled : .confirmed), "after \(delay) ms")
            #expect(test.checkout.cluster.answer(to: purchase())?.order?.status == .confirmed)
            let cancellation = WriteOperation.cancelOrder(other.orderID(15), refundBits: 1)
            test.interrupt(cancellation, after: delay / 3)
            if test.checkout.inventory.order(other.orderID(15))?.status == .confirmed {
                test.interrupt(cancellation, after: 1_000)
            }
            let (total, unbalanced) = test.checkout.inventory.ledger()
            #expect(unbalanced == 0 && total.captured == 7_500 && total.refunded == 7_500)
            #expect(test.checkout.cluster.safety.violations == [])
        }
        #expect(outcomes == [true, false])
    }

    private mutating func interrupt(_ operation: WriteOperation, after delay: Int) {
        let leader = checkout.leader
        _ = checkout.cluster.submit(operation, to: leader)
        checkout.cluster.run(for: Milliseconds(Int64(delay)))
        checkout.cluster.crash(leader)
        checkout.cluster.start(leader)
        checkout.cluster.run(for: .seconds(8))
    }
}

extension MoveStepTests {
    /// The leader copies the old order's name into the new hold's command. An erasure that is
    /// in progress at that moment must not miss the copy.
    @Test func erasureFindsANameThatIsBeingMoved() throws {
        for delay in 0..<24 {
            var test = try Self()
            var naming = GiveOrder(order: former, user: nil)
            naming.annotations = Annotations(holder: TicketHolder(name: "Ada"))
            #expect(test.checkout.cluster.answer(to: .giveOrder(naming))?.order != nil)
            let erasure = WriteOperation.erasePersonalData(ErasePersonalData(user: "u"))
            test.checkout.cluster.submit(erasure, to: test.checkout.leader)
            test.checkout.cluster.run(for: Milliseconds(Int64(delay)))
            #expect(test.checkout.cluster.answer(to: hold(6, row: "C")).summary == "held")
            test.checkout.cluster.run(for: .seconds(1))
            let terms = test.checkout.inventory.hold(other.holdID(6))?.terms
            #expect(terms?.annotations == Annotations(), "after \(delay) ms")
        }
    }
}
