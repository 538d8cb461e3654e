import Inventory
import Primitives

/// A command of every kind except a venue's parts.
enum CommandSeeds {
    private static let shard = ShardID(5)
    private static let seats = [0, 128, 70_000].map { SeatIndex($0) }

    static func id<Kind>(_ bits: UInt128) -> ResourceID<Kind> {
        ResourceID(group: .first, shard: shard, bits: bits)
    }

    static func all(_ venue: VenueID) -> [Command] {
        let system: [SystemCommand] = [
            .publishVenue(
                PublishVenue(
                    venue: venue, owner: "o", name: "Hall", partCount: 1, layoutHash: 2,
                    bodyHash: 3)),
            .keepWebhook(KeepWebhook(provider: "simulated", bodyHash: 9, body: [1, 2])),
            .expireDue(ExpireDue(limit: 77)),
        ]
        let ofEvents = [
            sale(venue), payments, checkouts,
            queues,
            tickets, options,
        ]
        return system.map { .system($0) } + ofEvents.joined().map { .shard(shard, $0) }
    }

    private static func sale(_ venue: VenueID) -> [ShardCommand] {
        [
            .createEvent(
                CreateEvent(
                    event: id(1), owner: "o", bodyHash: 3, name: "Łódź", venue: venue,
                    startsAt: WallTime(9), onSaleAt: WallTime(8), currency: "EUR",
                    prices: [SectionPrice(section: "*", amount: 4_500)],
                    ttl: HoldTTL(minSeconds: 1, defaultSeconds: 300, maxSeconds: 900),
                    maxSeatsPerUser: 4)),
            .amendEvent(eventChange), .amendEvent(AmendEvent(event: id(1))),
            .setBlocked(SetBlocked(event: id(1), seats: seats, target: .blocked)),
            .hold(
                HoldSeats(
                    event: id(1), hold: id(5), user: "u", key: "k", seats: seats,
                    ttlSeconds: 60)),
            .amendHold(
                AmendHold(hold: id(5), extendSeconds: nil, releaseSeats: seats, key: "k")),
            .releaseHold(id(5)),
            .expireDue(ExpireDue(limit: .max)),
            .archiveEvent(RetireEvent(event: id(1), ageMinSeconds: 9, limit: 512)),
            .purgeEvent(RetireEvent(event: id(1), ageMinSeconds: 10, limit: 512)),
        ]
    }

    private static var eventChange: AmendEvent {
        var change = AmendEvent(event: id(1))
        change.seen = Revision(7)
        change.name = "Łódź 2"
        change.startsAt = WallTime(90)
        change.onSaleAt = .some(nil)
        change.offSaleAt = .some(WallTime(80))
        change.prices = [SectionPrice(section: "*", amount: 5_000)]
        change.ttl = HoldTTL(minSeconds: 2, defaultSeconds: 200, maxSeconds: 800)
        change.maxSeatsPerUser = .some(2)
        change.isListed = false
        change.status = .paused
        change.cancelAt = WallTime(70)
        return change
    }

    private static let options: [ShardCommand] = [
        .hold(
            HoldSeats(
                event: id(1), hold: id(5), user: "u", key: "k", seats: [], ttlSeconds: nil,
                ticketBits: 3,
                options: HoldOptions(
                    pick: SeatPick(quantity: 3, sections: [1, 2], priceMax: 6_000),
                    allotment: AllotmentKey(name: "fans", code: "F4N"),
                    exchange: SeatExchange(order: id(11), seats: seats)))),
        .amendHold(
            AmendHold(
                hold: id(5), extendSeconds: nil, releaseSeats: [], addSeats: seats, seatsMax: 10,
                key: nil)),
        .setBlocked(SetBlocked(event: id(1), seats: seats, target: .blocked, allotment: "fans")),
        .setAllotment(SetAllotment(event: id(1), name: "fans")),
        .giveOrder(GiveOrder(order: id(11), user: "v")),
    ]

    private static let payments: [ShardCommand] = [
        .beginPayment(
            BeginPayment(
                hold: id(5), key: "k", token: "tok_visa", provider: "simulated", payment: id(10),
                order: id(11), deadline: .seconds(120))),
        .observePayment(
            ObservePayment(
                payment: id(10), status: .succeeded, amount: 1, currency: "EUR", reference: "p",
                refund: id(13))),
        .observePayment(
            ObservePayment(
                payment: id(10), status: .declined, amount: 0, currency: "", reference: "p",
                refund: id(13), cause: .expiredCard)),
        .observeDispute(
            ObserveDispute(
                payment: id(10), dispute: Dispute(reference: "dp_1", status: .lost, amount: 1))),
        .cancelOrder(CancelOrder(order: id(11), refund: id(13))),
        .observeRefund(ObserveRefund(refund: id(13), reference: "r")),
    ]

    private static let tickets: [ShardCommand] = [
        .hold(
            HoldSeats(
                event: id(1), hold: id(5), user: "u", key: "k", seats: seats, ttlSeconds: 60,
                ticketBits: 3))
    ]

    private static let checkouts: [ShardCommand] = [
        .hold(
            HoldSeats(
                event: id(1), hold: id(5), user: "u", key: "k", seats: seats, ttlSeconds: 60,
                amounts: [1, 2, 3])),
        .beginPayment(
            BeginPayment(
                hold: id(5), key: "k", token: "", provider: "external", payment: id(10),
                order: id(11), deadline: .seconds(120), deadlineRule: .free)),
        .bookPaid(
            BookPaid(
                hold: id(5), key: "k", payment: id(10), order: id(11), method: "cash",
                reference: "r", amount: 6, currency: "EUR")),
        .trackPayment(TrackPayment(payment: id(10), reference: "p", actionTimeout: .zero)),
        .settlePayment(SettlePayment(payment: id(10), isPaid: true, reference: "r")),
        .cancelSeats(CancelSeats(order: id(11), seats: seats, refund: id(13))),
        .observeRefund(ObserveRefund(refund: id(13), reference: "r", status: .failed)),
        .expireDue(ExpireDue(limit: 9, feedSeconds: 60)),
    ]
}

extension CommandSeeds {
    static let queues: [ShardCommand] = [
        .setQueue(
            SetQueue(
                event: id(1), state: .open, ratePerSecond: 50, activeMax: 9, sessionSeconds: 600,
                hasDraw: true, secret: Digest256(high: 1, low: 2))),
        .joinQueue(JoinQueue(event: id(1), user: "u", ticketBits: 3)),
        .admitNext(AdmitNext(event: id(1), limit: 9)),
    ]
}
