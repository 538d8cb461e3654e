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

    /// Members that aren't upgraded yet don't check the order's user.
    @Test func olderMembersExchangeAsBefore() throws {
        var checkout = Checkout { $0.featureLevel = .v8 }
        checkout.commit()
        var hold = NewHold(
            event: checkout.sale.event, user: "v", key: "x", seats: ["B-1"], ttlSeconds: nil,
            options: NewHoldOptions(), holdBits: 9)
        hold.options?.exchange = (checkout.sale.orderID(2), ["A-1"])
        hold.options?.mayChangeHands = true
        #expect(checkout.cluster.answer(to: .hold(hold)).summary == "held")
    }

    /// Shops may always have sent a reference, and must keep selling during an upgrade.
    @Test func olderMembersLeaveReferencesOut() {
        for (level, reference) in [(.v5, nil), (.current, "Order 17")]
            as [(FeatureLevel, String?)]
        {
            var cluster = NodeCluster(nodes: 3) { $0.featureLevel = level }
            var hold = NewHold(
                event: cluster.openSale().event, user: "u", key: "k", seats: ["A-1"],
                ttlSeconds: nil, options: NewHoldOptions(), holdBits: 1)
            hold.annotations = Annotations(reference: "Order 17")
            let answer = cluster.answer(to: .hold(hold))
            #expect(
                answer.summary == "held" && answer?.hold?.terms?.annotations.reference == reference)
            #expect(cluster.answer(to: .hold(hold)).summary == "held again")
            hold.annotations = nil
            let summary = reference == nil ? "held again" : "key reused"
            #expect(cluster.answer(to: .hold(hold)).summary == summary)
        }
    }

    @Test func olderMembersRefuseOnlyWhatTheyCannotRead() {
        var cluster = NodeCluster(nodes: 3) { $0.featureLevel = .v8 }
        let sale = cluster.openSale()
        let pick = Self.hold(sale, key: "k") { $0.pick = SeatPick(quantity: 2, accessibleCount: 1) }
        #expect(cluster.answer(to: pick).summary == "membersAreOlder")
        var change = AmendEvent(event: sale.event)
        change.name = "Sent back"
        change.endsAt = .some(nil)
        change.ticketTypes = []
        #expect(cluster.answer(to: .amendEvent(change)).summary == "event")
        change.ticketTypes = [TicketType(id: "adult", name: "Adult")]
        #expect(cluster.answer(to: .amendEvent(change)).summary == "membersAreOlder")
    }

    @Test func pricesOfSeatsWaitForOlderMembers() {
        var cluster = NodeCluster(nodes: 3) { $0.featureLevel = .v13 }
        var change = AmendEvent(event: cluster.openSale().event)
        let prices = ["*", "A-2..5"].map { SectionPrice(section: $0, amount: 1) }
        change.prices = prices
        #expect(cluster.answer(to: .amendEvent(change)).summary == "membersAreOlder")
        change.prices = [prices[0]]
        #expect(cluster.answer(to: .amendEvent(change)).summary == "event")
        let other = NodeSale(shardCount: 1, key: "other").event
        let creation = NodeSale.newEvent(other, ttlSeconds: 60) {
            $0.ticketTypes = [TicketType(id: "adult", name: "Adult", prices: prices)]
        }
        #expect(cluster.answer(to: creation).summary == "membersAreOlder")
    }

    /// A member that is not updated yet could not read these commands.
    @Test func picksWaitForOlderMembers() {
        var cluster = NodeCluster(nodes: 3) { $0.featureLevel = .v7 }
        let sale = cluster.openSale()
        let pick = Self.hold(sale, key: "k") { $0.pick = SeatPick(quantity: 2) }
        #expect(cluster.answer(to: pick).summary == "membersAreOlder")
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
    }
}
