import Inventory
import Primitives

// The commands that `bb6ec39` writes.

extension CommandSamples.Release {
    private typealias Samples = CommandSamples
    static let first = (venues + events + holds + payments + steps).flatMap(\.self)

    private static func forms<Content>(
        _ kind: String, _ content: Content, _ command: @escaping (Content) -> ShardCommand
    ) -> CommandForms<Content> { CommandForms("bb6ec39", kind, content, command) }

    private static func forms<Content>(
        _ kind: String, _ content: Content, system command: @escaping (Content) -> SystemCommand
    ) -> CommandForms<Content> { CommandForms("bb6ec39", kind, content, system: command) }

    private static let venues: [[CommandSamples.Sample]] = [
        forms(
            "importVenuePart",
            ImportVenuePart(venue: Samples.venue, part: 3, count: 4, bytes: [1, 2, 0, 255]),
            system: { .importVenuePart($0) }
        ).with([
            "no bytes": { $0.bytes = [] }, "first of many": { ($0.part, $0.count) = (0, .max) },
        ]),
        forms(
            "publishVenue",
            PublishVenue(
                venue: Samples.venue, owner: "key-1", name: "Große Halle", partCount: 4,
                layoutHash: .max, bodyHash: 1), system: { .publishVenue($0) }
        ).with(["no texts": { ($0.owner, $0.name) = ("", "") }]),
        forms(
            "keepWebhook", KeepWebhook(provider: "stripe", bodyHash: 9, body: Array(0...20)),
            system: { .keepWebhook($0) }
        ).with(["no body": { $0.body = [] }]),
        forms("expireDue of venues", ExpireDue(limit: 77), system: { .expireDue($0) }).with(),
    ]

    private static let events: [[CommandSamples.Sample]] = [
        forms(
            "createEvent",
            CreateEvent(
                event: Samples.id(1), owner: "o", bodyHash: 3, name: "Łódź 🎟",
                venue: Samples.venue, startsAt: WallTime(-1), onSaleAt: WallTime(.max),
                currency: "EUR",
                prices: [
                    SectionPrice(section: "*", amount: 0),
                    SectionPrice(section: "Parkett-é", amount: .max),
                ],
                ttl: HoldTTL(minSeconds: 1, defaultSeconds: 300, maxSeconds: .max),
                maxSeatsPerUser: .max), { .createEvent($0) }
        ).with([
            "no onSaleAt": { $0.onSaleAt = nil }, "no prices": { $0.prices = [] },
            "no maxSeatsPerUser": { $0.maxSeatsPerUser = nil },
            "no texts": { ($0.owner, $0.name, $0.currency) = ("", "", "") },
        ]),
        forms(
            "setBlocked",
            SetBlocked(event: Samples.id(3), seats: Samples.seats, target: .blocked),
            { .setBlocked($0) }
        ).with(["available": { $0.target = .available }, "no seats": { $0.seats = [] }]),
    ]

    private static let holds: [[CommandSamples.Sample]] = [
        forms(
            "hold",
            HoldSeats(
                event: Samples.id(4), hold: Samples.id(5), user: "Zoë",
                key: String(repeating: "k", count: 40), seats: Samples.seats, ttlSeconds: .max),
            { .hold($0) }
        ).with([
            "no ttlSeconds": { $0.ttlSeconds = nil }, "no seats": { $0.seats = [] },
            "no texts": { ($0.user, $0.key) = ("", "") },
        ]),
        forms(
            "amendHold",
            AmendHold(
                hold: Samples.id(7), extendSeconds: 0, releaseSeats: Samples.seats, key: "é"),
            { .amendHold($0) }
        ).with([
            "no extendSeconds": { $0.extendSeconds = nil }, "no seats": { $0.releaseSeats = [] },
            "no key": { $0.key = nil }, "empty key": { $0.key = "" },
        ]),
        forms("releaseHold", Samples.id(8) as HoldID, { .releaseHold($0) }).with([
            "another group": { $0.group = GroupID(2) }
        ]),
    ]

    private static let payments: [[CommandSamples.Sample]] = [
        forms(
            "beginPayment",
            BeginPayment(
                hold: Samples.id(9), key: "k", token: "tok_visa", provider: "simulated",
                payment: Samples.id(10), order: Samples.id(11), deadline: .seconds(120)),
            { .beginPayment($0) }
        ).with(["no texts": { ($0.key, $0.token, $0.provider) = ("", "", "") }]),
        forms(
            "observePayment",
            ObservePayment(
                payment: Samples.id(12), status: .succeeded, amount: .min, currency: "EUR",
                reference: "pi_1", refund: Samples.id(13)), { .observePayment($0) }
        ).with([
            "declined": { $0.status = .declined }, "cancelled": { $0.status = .cancelled },
            "no texts": { ($0.currency, $0.reference) = ("", "") },
        ]),
        forms(
            "cancelOrder", CancelOrder(order: Samples.id(14), refund: Samples.id(15)),
            { .cancelOrder($0) }
        ).with(),
        forms(
            "observeRefund", ObserveRefund(refund: Samples.id(16), reference: "re_1"),
            { .observeRefund($0) }
        ).with(["no reference": { $0.reference = "" }]),
    ]

    private static let steps: [[CommandSamples.Sample]] = [
        forms(
            "expireDue", ExpireDue(limit: .max, replayWindowSeconds: 3_600), { .expireDue($0) }
        ).with(["longest window": { $0.replayWindowSeconds = .max }]),
        forms(
            "archiveEvent", RetireEvent(event: Samples.id(17), ageMinSeconds: .max, limit: 0),
            { .archiveEvent($0) }
        ).with(),
        forms(
            "purgeEvent", RetireEvent(event: Samples.id(17), ageMinSeconds: 0, limit: .max),
            { .purgeEvent($0) }
        ).with(),
    ]
}
