package import Inventory
package import Primitives

/// Generates commands from a seed: venues and events, many buyers holding few seats,
/// payments with every outcome, webhooks, and expiry. Most commands take effect, and some are
/// refused, as in a real sale.
package struct RandomCommands {
    package static let shardCount = 2
    private static let seatsPerEvent: UInt64 = 24

    package var random: PRNG
    private var drawn: UInt128 = 0
    private var holds: [HoldID] = []
    private var attempts: [PaymentID] = []
    package private(set) var orders: [OrderID] = []
    private var refunds: [RefundID] = []
    package let events: [CreateEvent]

    package init(seed: UInt64, startsAt: WallTime) {
        random = PRNG(seed: seed)
        events = (0..<3).map { number in
            CreateEvent(
                event: EventID.derived(
                    owner: "organizer", key: "event-\(number)", in: .first,
                    shardCount: Self.shardCount),
                owner: "organizer", bodyHash: 1, name: "Event \(number)", venue: Self.venue,
                startsAt: startsAt, onSaleAt: nil, currency: "EUR",
                prices: [SectionPrice(section: "*", amount: 700)],
                ttl: HoldTTL(minSeconds: 1, defaultSeconds: 8, maxSeconds: 900),
                maxSeatsPerUser: nil)
        }
    }

    private static let venue = VenueID.derived(owner: "organizer", key: "arena", in: .first)

    package var newVenue: [Command] {
        Self.venue.publication(of: .row(of: Int(Self.seatsPerEvent)), by: "organizer")
    }

    package var newEvents: [Command] { events.map { .shard($0.event.shard, .createEvent($0)) } }

    /// The commands of one random step of the sale.
    package mutating func next() -> [Command] {
        switch random.next(below: 16) {
        case 0...5: [hold()]
        case 6: amendment()
        case 7: pick(holds).map { [.shard($0.shard, .releaseHold($0))] } ?? []
        case 8, 9: payment()
        case 10, 11: observation()
        case 12: pick(orders).map { [cancellation(of: $0)] } ?? []
        case 13: [.system(random.next(below: 2) == 0 ? webhook() : part())]
        case 14: refund()
        default:
            (0..<UInt8(Self.shardCount)).map {
                .shard(ShardID($0), .expireDue(ExpireDue(limit: 50, replayWindowSeconds: 20)))
            }
        }
    }

    private mutating func hold() -> Command {
        let event = events[random.next(in: 0...2)].event
        let first = UInt32(random.next(below: Self.seatsPerEvent - 2))
        let hold = HoldID(beside: event, bits: draw())
        holds.append(hold)
        let seats = [SeatIndex(first + 2), SeatIndex(first)]
        return .shard(
            event.shard,
            .hold(
                HoldSeats(
                    event: event, hold: hold, user: "user-\(drawn % 7)", key: "key-\(drawn)",
                    seats: seats, ttlSeconds: nil)))
    }

    private mutating func amendment() -> [Command] {
        guard let hold = pick(holds) else { return [] }
        let amend = AmendHold(
            hold: hold, extendSeconds: 5, releaseSeats: [],
            key: random.next(below: 2) == 0 ? "amend-\(draw())" : nil)
        return [.shard(hold.shard, .amendHold(amend))]
    }

    private mutating func payment() -> [Command] {
        guard let hold = pick(holds) else { return [] }
        let payment = PaymentID(beside: hold, bits: draw())
        let order = OrderID(beside: hold, bits: draw())
        attempts.append(payment)
        orders.append(order)
        let begin = BeginPayment(
            hold: hold, key: "pay-\(drawn)", token: "tok_visa", provider: "simulated",
            payment: payment, order: order, deadline: .seconds(10))
        return [.shard(hold.shard, .beginPayment(begin))]
    }

    private mutating func observation() -> [Command] {
        guard let payment = pick(attempts),
            let status = ObservePayment.Status(rawValue: UInt8(1 + random.next(below: 3)))
        else { return [] }
        return [report(status, of: payment)]
    }

    package mutating func report(_ status: ObservePayment.Status, of payment: PaymentID) -> Command
    {
        let refund = RefundID(beside: payment, bits: draw())
        refunds.append(refund)
        let observe = ObservePayment(
            payment: payment, status: status, amount: 1_400, currency: "EUR",
            reference: "ch_\(drawn)", refund: refund)
        return .shard(payment.shard, .observePayment(observe))
    }

    private mutating func cancellation(of order: OrderID) -> Command {
        let refund = RefundID(beside: order, bits: draw())
        refunds.append(refund)
        return .shard(order.shard, .cancelOrder(CancelOrder(order: order, refund: refund)))
    }

    private mutating func refund() -> [Command] {
        guard let refund = pick(refunds) else { return [] }
        let observe = ObserveRefund(refund: refund, reference: "re_\(draw())")
        return [.shard(refund.shard, .observeRefund(observe))]
    }

    private mutating func webhook() -> SystemCommand {
        let hash = draw()
        return .keepWebhook(
            KeepWebhook(provider: "simulated", bodyHash: hash, body: bytes(count: 300)))
    }

    /// A part of a venue that is never sealed.
    private mutating func part() -> SystemCommand {
        .importVenuePart(
            ImportVenuePart(
                venue: VenueID.derived(owner: "organizer", key: "never", in: .first),
                part: UInt32(random.next(below: 3)), count: 4, bytes: bytes(count: 600)))
    }

    private mutating func bytes(count: Int) -> [UInt8] {
        (0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) }
    }

    package mutating func draw() -> UInt128 {
        drawn += 1
        return drawn << 64 | UInt128(random.next())
    }

    /// Picks an element, usually one of the newest.
    package mutating func pick<Element>(_ elements: [Element]) -> Element? {
        let eligible = random.next(below: 4) == 0 ? elements[...] : elements.suffix(8)
        guard !eligible.isEmpty else { return nil }
        return eligible[eligible.startIndex + random.next(in: 0...(eligible.count - 1))]
    }
}

extension VenueID {
    /// The commands that import and publish a venue with this layout.
    package func publication(of sections: [LayoutSection], by owner: String) -> [Command] {
        let layout = LayoutCodec.encode(sections)
        let parts = ImportVenuePart.split(layout, of: self)
        let venue = PublishVenue(
            venue: self, owner: owner, name: "Arena", partCount: UInt32(parts.count),
            layoutHash: LayoutCodec.hash(ofEncoded: layout), bodyHash: 1)
        return parts.map { .system(.importVenuePart($0)) } + [.system(.publishVenue(venue))]
    }
}

extension [LayoutSection] {
    /// One section with the single row `A`.
    package static func row(of seats: Int, in section: String = "S") -> Self {
        let row = LayoutRow(id: "A", seats: .range(first: 1, last: UInt32(seats)))
        return [LayoutSection(id: section, name: "Stalls", color: nil, rows: [row])]
    }
}
