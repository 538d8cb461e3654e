import Inventory
import NodeCore
import Primitives

/// A simulated organizer who gives single seats and runs their own prices during a sale, for the
/// event or for its ticket types. Between these changes, buyers pick seats with a price limit.
struct SeatPricer: Participant {
    let interval = Milliseconds(90)
    private static let amounts: [Int64] = [700, 1_000, 2_500, 4_000]

    private var random: PRNG
    private var step = 0
    /// Whether some picks also have a lowest price.
    private let setsMinimums: Bool

    init(_ random: PRNG, setsMinimums: Bool) {
        (self.random, self.setsMinimums) = (random, setsMinimums)
    }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        let event = sales.suffix(2).pick(&random).event
        var change = AmendEvent(event: event)
        step += 1
        switch random.next(below: 8) {
        case 0, 1: change.prices = [price("*"), price("B")] + pricesOfSeats()
        case 2:
            let types = cluster.safety.sale.inventory.event(event)?.content.ticketTypes ?? []
            guard !types.isEmpty else { return }
            change.ticketTypes = types.map {
                TicketType(id: $0.id, name: $0.name, prices: pricesOfSeats())
            }
        case 3, 4:
            cluster.submit(.hold(pick(at: event)), by: &random)
            return
        default: return
        }
        cluster.submit(.amendEvent(change), by: &random)
    }

    /// A run and a seat in each of two rows. The seat is often inside the run.
    private mutating func pricesOfSeats() -> [SectionPrice] {
        ["A", "B"].flatMap { row in
            let first = random.next(in: 1...8)
            let last = random.next(in: first...10)
            return [price("\(row)-\(random.next(in: 1...10))"), price("\(row)-\(first)..\(last)")]
        }
    }

    private mutating func price(_ key: String) -> SectionPrice {
        SectionPrice(section: key, amount: Self.amounts.pick(&random))
    }

    private mutating func pick(at event: EventID) -> NewHold {
        var options = NewHoldOptions()
        options.pick = SeatPick(
            quantity: UInt32(random.next(in: 1...3)), priceMax: Self.amounts.pick(&random),
            isTogether: random.next(below: 3) > 0)
        if setsMinimums, let limit = options.pick?.priceMax, random.next(below: 4) > 0 {
            options.pick?.priceMin = min(limit, Self.amounts.pick(&random))
            if random.next(below: 2) == 0 { options.pick?.priceMax = nil }
        }
        return NewHold(
            event: event, user: "thrifty-\(step % 5)", key: "thrifty-\(step)", seats: [],
            ttlSeconds: 1, options: options, holdBits: NodeSale.bits(1 << 49 + step))
    }
}
