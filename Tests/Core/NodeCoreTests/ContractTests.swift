import Inventory
import NodeCore
import Primitives
import Simulation
import Testing

/// The node's part in requests: venue imports, seat names, reads and former keys.
@Suite struct ContractTests {
    private static func sale(ttlSeconds: UInt32 = 60) -> (NodeCluster, NodeSale) {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale(ttlSeconds: ttlSeconds)
        return (cluster, sale)
    }

    private static func amend(_ hold: HoldID, drop: [String]) -> WriteOperation {
        .amendHold(HoldAmendment(hold: hold, extendSeconds: nil, releaseSeats: drop, key: nil))
    }

    @Test func venueImportIsIdempotent() {
        var (cluster, _) = Self.sale()
        #expect(cluster.answer(to: NodeSale.newVenue).summary == "venue")
        guard case .createVenue(var other) = NodeSale.newVenue else {
            Issue.record("the sample creates no venue")
            return
        }
        other.content.bodyHash = 99
        #expect(cluster.answer(to: .createVenue(other)).summary == "key reused")
    }

    @Test func layoutWithTheWrongHashIsRefused() {
        var (cluster, _) = Self.sale()
        guard case .createVenue(var venue) = NodeSale.newVenue else {
            Issue.record("the sample creates no venue")
            return
        }
        venue.content.venue = VenueID.derived(owner: "organizer", key: "other", in: .first)
        venue.content.layoutHash = 5
        #expect(cluster.answer(to: .createVenue(venue)).summary == "layout incomplete")
    }

    @Test func tooManyUnfinishedImportsAreRefusedBeforeTheyBegin() {
        var (cluster, _) = Self.sale()
        guard case .createVenue(var venue) = NodeSale.newVenue else {
            Issue.record("the sample creates no venue")
            return
        }
        venue.content.layoutHash = 5
        for number in 0..<32 {
            venue.content.venue = VenueID.derived(
                owner: "organizer", key: "bad \(number)", in: .first)
            #expect(cluster.answer(to: .createVenue(venue)).summary == "layout incomplete")
        }
        venue.content.venue = VenueID.derived(owner: "organizer", key: "one more", in: .first)
        #expect(cluster.answer(to: .createVenue(venue)).summary == "limit exceeded")
    }

    @Test func anEventOfAnUnknownVenueIsRefused() {
        var (cluster, _) = Self.sale()
        let id = NodeSale(shardCount: 2, key: "elsewhere").event
        guard case .createEvent(var event) = NodeSale.newEvent(id, ttlSeconds: 60) else {
            Issue.record("the sample creates no event")
            return
        }
        event.venue = VenueID.derived(owner: "organizer", key: "nowhere", in: .first)
        #expect(cluster.answer(to: .createEvent(event)).summary == "no venue")
    }

    @Test func seatsAreDroppedFromAHoldByName() {
        var (cluster, sale) = Self.sale()
        #expect(cluster.answer(to: sale.hold([0, 1], key: "k", number: 1)).summary == "held")
        let drop = Self.amend(sale.holdID(1), drop: [NodeSale.seat(0)])
        #expect(cluster.answer(to: drop)?.hold?.seats == [SeatIndex(1)])
        #expect(cluster.answer(to: drop)?.hold?.seats == [SeatIndex(1)])
        #expect(cluster.answer(to: sale.hold([0], key: "l", number: 2)).summary == "held")
        let last = Self.amend(sale.holdID(1), drop: [NodeSale.seat(1)])
        #expect(cluster.answer(to: last).summary == "released")
        let unknown = Self.amend(sale.holdID(2), drop: ["Z-9"])
        #expect(cluster.answer(to: unknown).summary == "unknown seats [0]")
    }

    @Test func readShowsAHoldsCurrentStatus() {
        var (cluster, sale) = Self.sale(ttlSeconds: 2)
        let read = Operation.read(.hold(sale.holdID(1)), .linearizable)
        #expect(cluster.answer(to: read, at: NodeID(1)).summary == "no hold")
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
        #expect(cluster.answer(to: read, at: NodeID(1)).summary == "held")
        cluster.run(for: .seconds(3))
        #expect(cluster.answer(to: read, at: NodeID(1)).summary == "expired")
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 2)).summary == "hold expired")
        #expect(
            cluster.answer(to: sale.purchase(sale.holdID(1), key: "c", number: 3)).summary
                == "hold expired")
        #expect(cluster.provider.log.isEmpty)
    }

    @Test func ordersAreFoundByTheirUser() {
        var (cluster, sale) = Self.sale()
        #expect(
            cluster.answer(to: sale.hold([0], user: "ann", key: "k", number: 1)).summary == "held")
        #expect(
            cluster.answer(to: sale.purchase(sale.holdID(1), key: "c", number: 2)).summary
                == "order confirmed")
        guard
            case .orders(let page)? = cluster.answer(
                to: .read(
                    .orders(OrderQuery(user: "ann", after: nil, limit: 1)), .linearizable),
                at: NodeID(1))
        else {
            Issue.record("no orders")
            return
        }
        #expect(page.orders.map(\.id) == [sale.orderID(2)])
        #expect(page.next == nil)
        #expect(page.orders.first?.payments.map(\.status) == [.succeeded])
    }

    @Test func mapsVenuesAndLayoutsAreRead() {
        var (cluster, sale) = Self.sale()
        #expect(cluster.answer(to: sale.hold([3], key: "k", number: 1)).summary == "held")
        let node = NodeID(1)
        guard
            case .seatMap(let map)? = cluster.answer(
                to: .read(.seatMap(sale.event), .linearizable), at: node),
            case .outcome(.venue(let venue, _))? = cluster.answer(
                to: .read(.venue(NodeSale.venue), .linearizable), at: node)
        else {
            Issue.record("no map or no venue")
            return
        }
        #expect(map.states.count { $0 == .held } == 1)
        #expect(map.states[3] == .held)
        let layout = Operation.read(.layout(hash: venue.layout.hash), .local)
        #expect(cluster.answer(to: layout, at: node).summary == "layout")
        let nowhere = Operation.read(.layout(hash: 1), .local)
        #expect(cluster.answer(to: nowhere, at: node).summary == "no venue")
    }
}

/// A request has two possible keys, because version 0.1 kept the header's quotes in the key.
@Test func formerKeyIsUsedOnlyIfItIsAlreadyKnown() {
    var cluster = NodeCluster(nodes: 1)
    let sale = cluster.openSale()
    func summary(_ former: WriteOperation, _ present: WriteOperation) -> String {
        cluster.answer(to: .remembered(former, otherwise: present)).summary
    }
    func amendment(_ key: String) -> WriteOperation {
        .amendHold(
            HoldAmendment(hold: sale.holdID(1), extendSeconds: 9, releaseSeats: [], key: key))
    }
    #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
    #expect(cluster.answer(to: amendment("\"old\"")).summary == "held")
    #expect(summary(amendment("\"old\""), amendment("old")) == "held again")
    #expect(summary(amendment("\"new\""), amendment("new")) == "limit exceeded")

    // Two event ids: one that the cluster knows, and one that it doesn't.
    let other = NodeSale(shardCount: cluster.shardCount, key: "other").event
    let again = summary(
        NodeSale.newEvent(sale.event, ttlSeconds: 60), NodeSale.newEvent(other, ttlSeconds: 60))
    #expect(again == "event")
    #expect(cluster.answer(to: .read(.event(other), .local), at: NodeID(1)).summary == "no event")
    #expect(summary(NodeSale.newVenue, NodeSale.newVenue) == "venue")

    // A declined payment isn't tried again under an equivalent key.
    func payment(_ key: String, _ number: Int) -> WriteOperation {
        sale.purchase(sale.holdID(1), key: key, token: "tok_declined", number: number)
    }
    #expect(cluster.answer(to: payment("\"old\"", 2)).summary == "payment declined")
    #expect(summary(payment("\"old\"", 3), payment("old", 3)) == "payment declined")
    #expect(cluster.provider.payments.count == 1)
}
