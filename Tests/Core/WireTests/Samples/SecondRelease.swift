import Inventory
import Primitives

// The commands that `c3733d7` added.

extension CommandSamples.Release {
    private typealias Samples = CommandSamples
    static let second = [
        sales, payments,
        queues,
        tickets, eventChanges, options, growth,
        allotments,
        handovers,
    ].joined().flatMap(\.self)

    private static func forms<Content>(
        _ kind: String, _ content: Content, _ command: @escaping (Content) -> ShardCommand
    ) -> CommandForms<Content> {
        CommandForms("c3733d7", kind, content, command)
    }

    static let hold = HoldSeats(
        event: Samples.id(4), hold: Samples.id(5), user: "u", key: "k", seats: Samples.seats,
        ttlSeconds: 9)
    static let amounts = [0, 1, .max, .min, 300] as [Int64]

    private static let sales: [[CommandSamples.Sample]] = [
        forms("hold with amounts", hold, { .hold($0) }).only([
            "as they are": { $0.amounts = amounts }
        ]),
        forms(
            "cancelSeats",
            CancelSeats(order: Samples.id(11), seats: Samples.seats, refund: Samples.id(12)),
            { .cancelSeats($0) }
        ).with(["no seats": { $0.seats = [] }]),
        forms(
            "expireDue",
            ExpireDue(limit: 1, replayWindowSeconds: .max, feedSeconds: 604_800),
            { .expireDue($0) }
        ).with(),
    ]

    private static let payments: [[CommandSamples.Sample]] = [
        forms(
            "beginPayment",
            BeginPayment(
                hold: Samples.id(9), key: "k", token: "", provider: "external",
                payment: Samples.id(10), order: Samples.id(11), deadline: .seconds(600),
                deadlineRule: .report), { .beginPayment($0) }
        ).with(["free": { $0.deadlineRule = .free }]),
        forms(
            "bookPaid",
            BookPaid(
                hold: Samples.id(9), key: "k", payment: Samples.id(10), order: Samples.id(11),
                method: "Überweisung", reference: "R-17", amount: .max, currency: "EUR"),
            { .bookPaid($0) }
        ).with([
            "no texts": {
                $0.key = ""
                $0.method = ""
                $0.reference = ""
                $0.currency = ""
            }
        ]),
        forms(
            "trackPayment",
            TrackPayment(
                payment: Samples.id(10), reference: "pi_1", actionTimeout: .seconds(600)),
            { .trackPayment($0) }
        ).with(["no reference": { $0.reference = "" }, "no time": { $0.actionTimeout = .zero }]),
        forms(
            "settlePayment",
            SettlePayment(payment: Samples.id(10), isPaid: true, reference: "INV-1"),
            { .settlePayment($0) }
        ).with(["not paid": { $0.isPaid = false }, "no reference": { $0.reference = "" }]),
        forms(
            "observeRefund",
            ObserveRefund(refund: Samples.id(16), reference: "re_1", status: .failed),
            { .observeRefund($0) }
        ).with(["paid out": { $0.status = .paidOut }, "no reference": { $0.reference = "" }]),
    ]

    private static let tickets: [[CommandSamples.Sample]] = [
        forms("hold with a ticket", hold, { .hold($0) }).only([
            "no amounts": { $0.ticketBits = 7 },
            "amounts": {
                $0.ticketBits = .max
                $0.amounts = amounts
            },
        ])
    ]

    private static let eventChanges: [[CommandSamples.Sample]] = [
        forms("amendEvent", AmendEvent(event: Samples.id(1)), { .amendEvent($0) }).with([
            "seen": { $0.seen = Revision(.max) }, "name": { $0.name = "Łódź 🎟" },
            "startsAt": { $0.startsAt = WallTime(-1) },
            "onSaleAt": { $0.onSaleAt = .some(WallTime(.max)) },
            "onSaleAt taken away": { $0.onSaleAt = .some(nil) },
            "offSaleAt": { $0.offSaleAt = .some(WallTime(.min)) },
            "offSaleAt taken away": { $0.offSaleAt = .some(nil) },
            "prices": { $0.prices = [SectionPrice(section: "S-Ä", amount: .max)] },
            "no prices": { $0.prices = [] },
            "ttl": {
                $0.ttl = HoldTTL(minSeconds: 0, defaultSeconds: 300, maxSeconds: .max)
            },
            "maxSeatsPerUser": { $0.maxSeatsPerUser = .some(6) },
            "maxSeatsPerUser taken away": { $0.maxSeatsPerUser = .some(nil) },
            "isListed": { $0.isListed = true }, "not isListed": { $0.isListed = false },
            "on sale": { $0.status = .onSale }, "paused": { $0.status = .paused },
            "ended": { $0.status = .ended }, "cancelled": { $0.status = .cancelled },
            "everything": {
                $0.seen = Revision(1)
                $0.name = ""
                $0.startsAt = .zero
                ($0.onSaleAt, $0.offSaleAt) = (.some(.zero), .some(.zero))
                $0.prices = [SectionPrice(section: "*", amount: 0)]
                $0.maxSeatsPerUser = 0
                $0.ttl = HoldTTL(minSeconds: 1, defaultSeconds: 2, maxSeconds: 3)
                $0.isListed = true
                $0.status = .onSale
            },
        ])
    ]

    static let exchange = SeatExchange(order: Samples.id(9), seats: Samples.seats)

    private static func wish(
        _ options: HoldOptions, seats: Bool = false
    ) -> (inout HoldSeats) -> Void {
        {
            $0.options = options
            if !seats { $0.seats = [] }
        }
    }

    private static let options: [[CommandSamples.Sample]] = [
        forms("hold with wishes", hold, { .hold($0) }).only([
            "none": wish(HoldOptions()), "pick": wish(HoldOptions(pick: SeatPick(quantity: 1))),
            "pick, everything": wish(
                HoldOptions(
                    pick: SeatPick(
                        quantity: .max, sections: [0, 999], priceMax: .max, isTogether: false,
                        isAccessible: true))),
            "allotment": wish(HoldOptions(allotment: AllotmentKey(name: "fans"))),
            "allotment with code": wish(
                HoldOptions(allotment: AllotmentKey(name: "", code: "ö")), seats: true),
            "exchange": wish(HoldOptions(exchange: exchange), seats: true),
            "everything": {
                $0.options = HoldOptions(
                    pick: SeatPick(quantity: 2), allotment: AllotmentKey(name: "f", code: ""),
                    exchange: SeatExchange(order: Samples.id(9), seats: []))
                $0.ttlSeconds = nil
                $0.ticketBits = 5
                $0.amounts = amounts
            },
        ])
    ]

    private static let growth: [[CommandSamples.Sample]] = [
        forms(
            "amendHold",
            AmendHold(
                hold: Samples.id(7), extendSeconds: 3, releaseSeats: Samples.seats,
                addSeats: Samples.seats, seatsMax: 10, key: "k"), { .amendHold($0) }
        ).with([
            "only seats": {
                $0.extendSeconds = nil
                $0.releaseSeats = []
                $0.key = nil
            }
        ]),
        forms(
            "setBlocked",
            SetBlocked(
                event: Samples.id(3), seats: Samples.seats, target: .blocked, allotment: "é"),
            { .setBlocked($0) }
        ).with([
            "empty name": {
                $0.seats = []
                $0.allotment = ""
            }
        ]),
    ]

    private static let handovers: [[CommandSamples.Sample]] = [
        forms("giveOrder", GiveOrder(order: Samples.id(9), user: "Zoë"), { .giveOrder($0) })
            .with(),
        forms(
            "importVenuePart",
            ImportVenuePart(venue: Samples.venue, part: 0, count: 1, bytes: [2, 0]),
            system: { .importVenuePart($0) }
        ).with(),
    ]

    private static func forms<Content>(
        _ kind: String, _ content: Content, system command: @escaping (Content) -> SystemCommand
    ) -> CommandForms<Content> { CommandForms("c3733d7", kind, content, system: command) }
}
