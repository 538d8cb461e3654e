import Inventory
import Primitives

// The commands, and forms of commands, that came with `15d7e71`.

extension CommandSamples {
    static let third = [
        sellers,
        draws,
        payments,
        drafts,
        evenings,
        details,
        keys,
        signed,
        drawings,
        door,
        wishLists,
        certificates,
    ].joined().flatMap(\.self)

    private static func forms<Content>(
        _ kind: String, _ content: Content, _ command: @escaping (Content) -> ShardCommand
    ) -> CommandForms<Content> { CommandForms("15d7e71", kind, content, command) }

    private static let sellers: [[CommandSamples.Sample]] = [
        forms("hold", Release.hold, { .hold($0) }).only([
            "by a seller": { $0.isBySeller = true },
            "by a seller, with amounts": {
                $0.isBySeller = true
                $0.amounts = Release.amounts
            },
            "that takes another's seats": {
                var exchange = Release.exchange
                exchange.changesHands = true
                $0.options = HoldOptions(exchange: exchange)
            },
            "with a reference": {
                $0.annotations = Annotations(reference: "Bestellung 17")
            },
            "with a reference, that takes another's seats": {
                var exchange = Release.exchange
                exchange.changesHands = true
                $0.options = HoldOptions(exchange: exchange)
                $0.annotations = Annotations(reference: "é")
            },
        ]),
        forms(
            "amendHold",
            AmendHold(hold: id(7), extendSeconds: nil, releaseSeats: seats, key: "k"),
            { .amendHold($0) }
        ).only([
            "by a seller": { $0.isBySeller = true },
            "by a seller, with seats": {
                $0.isBySeller = true
                $0.addSeats = seats
                $0.seatsMax = 10
            },
        ]),
    ]

    private static let drafts: [[Sample]] = [
        forms(
            "createEvent",
            CreateEvent(
                event: id(1), owner: "o", bodyHash: 3, name: "n",
                venue: VenueID(group: .first, shard: .system, bits: 2),
                startsAt: WallTime(9), onSaleAt: nil, currency: "EUR", prices: [],
                ttl: HoldTTL(minSeconds: 1, defaultSeconds: 2, maxSeconds: 3),
                maxSeatsPerUser: nil),
            { .createEvent($0) }
        ).only([
            "paused": { $0.terms.isPaused = true }, "unlisted": { $0.terms.isListed = false },
            "with an end": { $0.terms.offSaleAt = WallTime(8) },
        ])
    ]

    private static let payments: [[Sample]] = [
        forms(
            "observePayment",
            ObservePayment(
                payment: id(12), status: .declined, amount: 0, currency: "EUR", reference: "pi_1",
                refund: id(13)), { .observePayment($0) }
        ).only([
            "insufficientFunds": { $0.cause = .insufficientFunds },
            "expiredCard": { $0.cause = .expiredCard },
            "authenticationFailed": { $0.cause = .authenticationFailed },
            "tryAgain": { $0.cause = .tryAgain },
            "requestRefused": { $0.cause = .requestRefused },
        ]),
        forms(
            "observeDispute",
            ObserveDispute(
                payment: id(12), dispute: Dispute(reference: "dp_1", status: .open, amount: .max)),
            { .observeDispute($0) }
        ).with(["won": { $0.dispute.status = .won }, "lost": { $0.dispute.status = .lost }]),
    ]
}
