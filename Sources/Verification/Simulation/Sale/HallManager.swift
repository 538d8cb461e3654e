import Inventory
import NodeCore
import Primitives

/// A simulated box-office manager who changes halls while they sell. They take rows out, move
/// guests during pauses, add standing places, rearrange categories, and let guests log in.
///
/// `HallAudit` and `ShardAudit` judge the results.
struct HallManager: Participant {
    let interval = Milliseconds(25)
    private static let amounts: [Int64] = [900, 2_500, 4_000]

    private var random: PRNG
    private var inbox = Inbox()
    private var step = 0
    /// The event that they have paused.
    private var paused: EventID?
    /// The event whose hall they have just tried to extend.
    private var grown: EventID?

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        inbox.collect(from: cluster)
        step += 1
        let sale = sales.suffix(2).pick(&random)
        let inventory = cluster.safety.sale.inventory
        guard let event = inventory.event(sale.event)?.content else { return }
        // A hold from before the growth asks for a new place.
        if let id = grown.take(),
            let hold = inbox.holds.last(where: { $0.event.content.event.event == id })
        {
            return inbox.expect(cluster.submit(addition(to: hold.id), by: &random))
        }
        let operation: WriteOperation? =
            switch random.next(below: 21) {
            case 0: block(at: sale)
            case 1: growth(of: event, inventory)
            case 2, 3: categories(of: event, inventory.appliedLevel)
            case 4: pause(of: event)
            case 5...8: .hold(hold(at: event))
            case 9, 10: inbox.holds.last.map { addition(to: $0.id) }
            case 11...13:
                inbox.holds.last.map { sale.purchase($0.id, key: "m\(step)", number: number) }
            case 14...16: inbox.holds.last.map { .hold(replacement(of: $0)) }
            case 17:
                inbox.orders.last.map { .cancelOrder($0.id, refundBits: NodeSale.bits(number)) }
            case 18: limit(at: event)
            default: exchange()
            }
        if let operation { inbox.expect(cluster.submit(operation, by: &random)) }
    }

    private var number: Int { 1 << 50 + step }

    private mutating func block(at sale: NodeSale) -> WriteOperation {
        let first = random.next(in: 0...(NodeSale.seatCount - 5))
        let isBlocking = random.next(below: 3) == 0
        return .setBlocked(
            event: sale.event, seats: (first..<first + 5).map(NodeSale.seat),
            target: isBlocking ? .blocked : .available,
            includesTaken: isBlocking || random.next(below: 2) == 0)
    }

    /// Moves the event to a venue with five more standing places, once that venue exists.
    private mutating func growth(of event: EventContent, _ inventory: Inventory) -> WriteOperation {
        let count = min(10, event.layout.seatCount - NodeSale.seatCount + 5)
        let venue = VenueID.derived(owner: "organizer", key: "pit \(count)", in: .first)
        guard inventory.venue(venue) != nil else {
            let pit = LayoutSection(
                id: "Pit", name: "Pit", color: nil, rows: [.standing(UInt32(count))])
            return NodeSale.newVenue(with: NodeSale.sections + [pit], as: venue)
        }
        var change = AmendEvent(event: event.event.event)
        change.venue = venue
        grown = change.event
        change.prices = event.event.prices.filter { $0.section != "Pit" } + [price("Pit")]
        return .amendEvent(change)
    }

    private mutating func price(_ key: String) -> SectionPrice {
        SectionPrice(section: key, amount: Self.amounts.pick(&random))
    }

    private mutating func categories(of event: EventContent, _ level: FeatureLevel)
        -> WriteOperation
    {
        var change = AmendEvent(event: event.event.event)
        let keys = ["A", "B-\(random.next(in: 1...5))..8", "C-\(random.next(in: 1...10))"]
        if level < .v16 {
            change.priceCategories = [PriceCategory(name: "Plain", price: 2_500)]
        } else if random.next(below: 3) == 0 {
            change.categoryPrices = [price("Plain")]
        } else {
            let isByPrice = random.next(below: 3) == 0
            change.categories = [
                SeatCategory(name: ["Premium", "Box"].pick(&random), seats: [keys.pick(&random)]),
                SeatCategory(
                    name: "Plain", seats: isByPrice ? nil : ["*"], price: isByPrice ? 2_500 : nil),
            ]
        }
        return .amendEvent(change)
    }

    private mutating func limit(at event: EventContent) -> WriteOperation {
        var change = AmendEvent(event: event.event.event)
        change.maxSeatsPerUser = .some([nil, 3, 4].pick(&random))
        return .amendEvent(change)
    }

    private mutating func pause(of event: EventContent) -> WriteOperation {
        var change = AmendEvent(event: paused ?? event.event.event)
        change.status = paused == nil && random.next(below: 3) == 0 ? .paused : .onSale
        paused = change.status == .paused ? change.event : nil
        return .amendEvent(change)
    }

    private func newHold(_ event: EventID, of user: String, _ options: NewHoldOptions?) -> NewHold {
        var hold = NewHold(
            event: event, user: user, key: "m\(step)", seats: [], ttlSeconds: 2, options: options,
            holdBits: NodeSale.bits(number))
        hold.isBySeller = true
        return hold
    }

    private mutating func hold(at event: EventContent) -> NewHold {
        var options = NewHoldOptions()
        options.pick = SeatPick(quantity: UInt32(random.next(in: 1...2)), isTogether: false)
        options.category = [nil, "Plain", "Premium"].pick(&random)
        return newHold(event.event.event, of: ["guest-\(step)", "member"].pick(&random), options)
    }

    private mutating func addition(to hold: HoldID) -> WriteOperation {
        let place = NodeSale.seat(NodeSale.seatCount + random.next(in: 0...9))
        var change = HoldAmendment(
            hold: hold, extendSeconds: nil, releaseSeats: [], addSeats: [place], seatsMax: 6,
            key: nil)
        change.isBySeller = true
        return .amendHold(change)
    }

    private func replacement(of old: HoldView) -> NewHold {
        var options = NewHoldOptions()
        options.replaced = old.id
        let user = old.user == "member" ? "guest-\(step)" : "member"
        var hold = newHold(old.event.content.event.event, of: user, options)
        hold.ttlSeconds = nil
        return hold
    }

    /// Gives one seat of an order back for one or two.
    private mutating func exchange() -> WriteOperation? {
        guard let order = inbox.orders.last(where: { $0.status == .confirmed }) else { return nil }
        var options = NewHoldOptions()
        options.exchange = (order.id, order.seats.prefix(1).map(NodeSale.name))
        options.mayChangeHands = true
        options.pick = SeatPick(quantity: UInt32(random.next(in: 1...2)), isTogether: false)
        return .hold(newHold(order.event.content.event.event, of: order.user, options))
    }
}
