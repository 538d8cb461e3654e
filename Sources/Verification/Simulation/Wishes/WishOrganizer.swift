import Inventory
import NodeCore
import Primitives

/// A simulated organizer for wishes, which are buyers' standing requests for seats. It gives every
/// event a waiting list, or a ballot in which a draw orders the wishes. It changes their settings
/// and the event's terms during the sale. It also kills nodes in the middle of ballots, which
/// planned faults rarely hit.
struct WishOrganizer: Participant {
    let interval = Milliseconds(25)
    private static let salesMax = 3
    private static let killsMax = 6

    /// The usual seat names, but with aisles and accessible seats, and `C` as standing places.
    static let sections = [
        LayoutSection(
            id: "", name: "Stalls", color: nil,
            rows: [
                row("A", [0: .accessible, 1: .accessible, 5: .aisleBefore, 9: .accessible]),
                row("B", [7: .aisleBefore]),
            ]),
        LayoutSection(id: "C", name: "Floor", color: nil, rows: [.standing(10)]),
    ]

    private static func row(_ id: String, _ marks: [Int: SeatMarks]) -> LayoutRow {
        LayoutRow(
            id: id, seats: .labels((1...10).map { "\($0)" }),
            marks: (0..<10).map { marks[$0] ?? [] })
    }

    private var random: PRNG
    private var kills = 0

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        // Uses the log's clock, which may be far from true time.
        let now = cluster.safety.sale.inventory.clock
        let event = sales.suffix(Self.salesMax).pick(&random).event
        guard let list = try? cluster.safety.sale.inventory.wishes(of: event) else {
            if random.next(below: 3) == 0 { open(event, at: now, &cluster) }
            return
        }
        let isHalfDone = list.ballot.map { $0.decided > 0 && $0.endedAt == nil } ?? false
        if isHalfDone, random.next(below: 3) == 0 { killNode(&cluster) }
        var settings = SetWishes(event: event, state: nil, secret: value())
        var change = AmendEvent(event: event)
        switch random.next(below: isHalfDone ? 20 : 60) {
        case 0: change.status = .paused
        case 1...4: change.status = .onSale
        case 5: change.prices = prices()
        case 6: change.maxSeatsPerUser = .some([nil, 2, 5].pick(&random))
        case 7 where random.next(below: 4) == 0:
            change.offSaleAt = .some([nil, now + .seconds(2)].pick(&random))
        case 8 where random.next(below: 4) == 0: change.onSaleAt = .some(now + Milliseconds(400))
        case 9: settings.state = [.closed, .off].pick(&random)
        case 10...13: settings.state = .open
        case 14: settings.offerSeconds = UInt32(random.next(in: 1...2))
        case 15: settings.order = [.arrival, .lot].pick(&random)
        // A draw may wait for a beacon value, a public random number. Round 1 gets its value here.
        // Round 0 never does, which tests the timeout.
        case 16...25 where list.draw?.beacon?.round == 1: settings.beaconValue = value()
        default: return
        }
        let changesEvent = change != AmendEvent(event: event)
        cluster.submit(
            changesEvent ? .amendEvent(change) : .feature(.wishes(.set(settings))), by: &random)
    }

    /// Opens the event for wishes. A ballot needs a sale that is still to come, so the sale is
    /// postponed. Some seats are sold or held by then.
    private mutating func open(_ event: EventID, at now: WallTime, _ cluster: inout NodeCluster) {
        let order = [WishOrder.arrival, .lot, .lot].pick(&random)
        let round: UInt64? = order == .lot ? [nil, nil, nil, 1, 1, 1, 1, 0].pick(&random) : nil
        var change = AmendEvent(event: event)
        // A draw waits 60 s for round 0, whose value never comes, so the event must start later.
        change.startsAt = now + .seconds(round == 0 ? 65 : Int64(random.next(in: 4...12)))
        change.prices = prices()
        if order == .lot || random.next(below: 3) == 0 {
            change.onSaleAt = .some(now + Milliseconds(Int64(random.next(in: 300...1_500))))
        }
        let settings = SetWishes(
            event: event, state: .open, order: order, offerSeconds: 1, secret: value(),
            beacon: round.map { DrawBeacon(chain: "dice", round: $0) })
        let node = cluster.leader ?? NodeID(1)
        cluster.submit(.amendEvent(change), to: node)
        cluster.submit(.feature(.wishes(.set(settings))), to: node)
    }

    private mutating func killNode(_ cluster: inout NodeCluster) {
        guard kills < Self.killsMax, cluster.machines.allSatisfy(\.isUp) else { return }
        kills += 1
        let node = [cluster.leader, nil].pick(&random) ?? cluster.ids.pick(&random)
        cluster.crash(node, .killed)
        cluster.notifyDriver(.ended(node))
    }

    private mutating func prices() -> [SectionPrice] {
        ["*", "B", "C"].map { SectionPrice(section: $0, amount: [1_000, 2_500].pick(&random)) }
    }

    private mutating func value() -> Digest256 {
        Digest256(high: UInt128(random.next()), low: UInt128(random.next()))
    }
}
