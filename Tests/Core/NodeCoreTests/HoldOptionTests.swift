import Inventory
import NodeCore
import Primitives
import Simulation
import Testing

/// Holds with options: picks, exchanges and annotations.
@Suite struct HoldOptionTests {
    private static func hold(
        _ sale: NodeSale, key: String, _ fill: (inout NewHoldOptions) -> Void
    ) -> WriteOperation {
        var options = NewHoldOptions()
        fill(&options)
        return .hold(
            NewHold(
                event: sale.event, user: "u", key: key, seats: [], ttlSeconds: nil,
                options: options,
                holdBits: NodeSale.bits(Int(key.utf8.reduce(7) { $0 * 31 + UInt32($1) }))))
    }

    @Test func concurrentPicksDoNotConflict() {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let requests = (0..<15).map { number in
            cluster.submit(
                Self.hold(sale, key: "k\(number)") { $0.pick = SeatPick(quantity: 2) },
                to: cluster.leader ?? NodeID(1))
        }
        cluster.run(for: .seconds(2))
        #expect(
            requests.map { (cluster.replies[$0]?.answer).summary }
                == Array(repeating: "held", count: 15))
        let last = Self.hold(sale, key: "late") { $0.pick = SeatPick(quantity: 1) }
        #expect(cluster.answer(to: last).summary == "too few seats")
        #expect(cluster.safety.violations == [])
    }

    @Test func holdOptionsMustNameSectionsAndSeatsOfTheLayout() {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale()
        let section = Self.hold(sale, key: "a") {
            $0.pick = SeatPick(quantity: 1)
            $0.sections = ["", "PIT"]
        }
        #expect(cluster.answer(to: section).summary == "wish unknownSection(1)")
        let order = OrderID(beside: sale.event, bits: 7)
        let seat = Self.hold(sale, key: "b") { $0.exchange = (order, ["A-1", "Z-9"]) }
        #expect(cluster.answer(to: seat).summary == "unknown seats [1], exchanged")
        let missing = Self.hold(sale, key: "c") {
            $0.pick = SeatPick(quantity: 1)
            $0.exchange = (order, ["A-1"])
        }
        #expect(cluster.answer(to: missing).summary == "wish orderNotExchangeable")
    }

    /// A seller may set prices, but can't name seats that haven't been picked yet.
    @Test func pickedSeatsCostTheEventsPrice() {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale()
        var hold = NewHold(
            event: sale.event, user: "u", key: "k", seats: [], ttlSeconds: nil, amounts: [:],
            options: NewHoldOptions(), holdBits: 1)
        hold.options?.pick = SeatPick(quantity: 2)
        #expect(cluster.answer(to: .hold(hold))?.hold?.amount == 5_000)
        #expect(cluster.answer(to: .hold(hold)).summary == "held again")
    }

    @Test func onlyTheHoldersSeatsAreExchangedUnlessAnOrganizerAsks() throws {
        var checkout = Checkout()
        checkout.commit()
        var hold = NewHold(
            event: checkout.sale.event, user: "v", key: "x", seats: ["B-1"], ttlSeconds: nil,
            options: NewHoldOptions(), holdBits: 9)
        hold.options?.exchange = (checkout.sale.orderID(2), ["A-1"])
        #expect(checkout.cluster.answer(to: .hold(hold)).summary == "wish seatsOfAnother")
        hold.options?.mayChangeHands = true
        #expect(checkout.cluster.answer(to: .hold(hold)).summary == "held")
        #expect(checkout.cluster.safety.violations == [])
    }
}
