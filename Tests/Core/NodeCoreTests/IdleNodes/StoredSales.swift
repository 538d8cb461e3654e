import Inventory
import Primitives

/// Fills an inventory of one shard without a cluster, which would take much longer.
struct StoredSales {
    static let start = WallTime(1_800_000_000_000)
    static let secret = Digest256(high: 1, low: 2)
    private static let venue = VenueID.derived(owner: "shop", key: "hall", in: .first)

    private(set) var inventory: Inventory
    private var lastBits: UInt128 = 0

    init(seatCount: Int) {
        inventory = Inventory(shardCount: 1)
        let row = LayoutRow(id: "A", seats: .range(first: 1, last: UInt32(seatCount)))
        let layout = LayoutCodec.encode([LayoutSection(id: "S", name: "S", color: nil, rows: [row])]
        )
        for part in ImportVenuePart.split(layout, of: Self.venue) {
            inventory.applyAlone(.system(.importVenuePart(part)), at: Self.start)
        }
        let venue = PublishVenue(
            venue: Self.venue, owner: "shop", name: "Hall", partCount: 1,
            layoutHash: LayoutCodec.hash(ofEncoded: layout), bodyHash: 1)
        inventory.applyAlone(.system(.publishVenue(venue)), at: Self.start)
    }

    mutating func apply(_ command: ShardCommand) {
        inventory.applyAlone(.shard(ShardID(0), command), at: Self.start)
    }

    private mutating func bits() -> UInt128 {
        lastBits += 1
        return lastBits << 64 | lastBits << 1
    }

    mutating func createEvent() -> EventID {
        let event = EventID(group: .first, shard: ShardID(0), bits: bits())
        let creation = CreateEvent(
            event: event, owner: "shop", bodyHash: 2, name: "The Show", venue: Self.venue,
            startsAt: Self.start + .seconds(86_400), onSaleAt: nil, currency: "EUR",
            prices: [SectionPrice(section: "*", amount: 500)],
            ttl: HoldTTL(minSeconds: 1, defaultSeconds: 300, maxSeconds: 900),
            maxSeatsPerUser: nil)
        apply(.createEvent(creation))
        return event
    }

    mutating func hold(_ seat: Int, of event: EventID) -> HoldID {
        let hold = HoldID(beside: event, bits: bits())
        apply(
            .hold(
                HoldSeats(
                    event: event, hold: hold, user: "u\(seat)", key: "k",
                    seats: [SeatIndex(UInt32(seat))], ttlSeconds: nil)))
        return hold
    }

    /// Sells each seat in an order of its own, for money that the shop has taken.
    mutating func sell(_ seats: Range<Int>, of event: EventID) {
        for seat in seats {
            let booking = BookPaid(
                hold: hold(seat, of: event), key: "p",
                payment: PaymentID(beside: event, bits: bits()),
                order: OrderID(beside: event, bits: bits()), method: "card", reference: "r\(seat)",
                amount: 500, currency: "EUR")
            apply(.bookPaid(booking))
        }
    }

    mutating func cancel(_ event: EventID) {
        var change = AmendEvent(event: event)
        change.status = .cancelled
        apply(.amendEvent(change))
        apply(.expireDue(ExpireDue(limit: 100_000)))
    }

    /// Gives the event a waiting room, and a wish list with one wish that its seats don't fit.
    mutating func addCrowd(to event: EventID) {
        let secret = Self.secret
        apply(.feature(.wishes(.set(SetWishes(event: event, state: .open, secret: secret)))))
        let pick = SeatPick(quantity: 1, isTogether: false)
        _ = hold(0, of: event)
        apply(
            .feature(
                .wishes(.make(MakeWish(event: event, user: "w", pick: pick, randomBits: bits())))))
        apply(.setQueue(SetQueue(event: event, state: .open, secret: secret)))
    }
}

extension Inventory {
    /// Applies an entry with one command, and drops its rows.
    mutating func applyAlone(_ command: Command, at time: WallTime) {
        beginEntry(largestAppliedIndex.next, stamp: time, level: .current)
        if case .refused(let refusal) = apply(command) { preconditionFailure("\(refusal)") }
        endEntry()
        for shard in shards { _ = takeDelta(of: shard, idle: .skip) }
    }
}
