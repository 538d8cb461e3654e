import Inventory
import Primitives

extension CommandSamples {
    /// A show's end and ticket types, and picks of wheelchair places.
    static let evenings: [[Sample]] = [
        CommandForms("15d7e71", "amendEvent", AmendEvent(event: id(1)), { .amendEvent($0) })
            .only([
                "ends_at": { $0.endsAt = WallTime(10) }, "no ends_at": { $0.endsAt = .some(nil) },
                "ticket types": {
                    $0.name = "n"
                    $0.ticketTypes = ticketTypes
                },
                "no ticket types": { $0.ticketTypes = [] },
            ]),
        CommandForms("15d7e71", "createEvent", festival, { .createEvent($0) }).only([
            "ends_at": { $0.endsAt = WallTime(10) },
            "ticket types": { $0.ticketTypes = ticketTypes },
        ]),
        CommandForms("15d7e71", "hold", Release.hold, { .hold($0) }).only([
            "with a wheelchair place": {
                $0.options = HoldOptions(pick: SeatPick(quantity: 4, accessibleCount: 1))
            },
            "with a reference and a pick": {
                $0.options = HoldOptions(pick: SeatPick(quantity: 4))
                $0.annotations = Annotations(reference: "r")
            },
        ]),
    ]

    static let scheduledCancellations =
        CommandForms("6a18edf", "amendEvent", AmendEvent(event: id(1)), { .amendEvent($0) })
        .only([
            "cancel_at": { $0.cancelAt = WallTime(10) },
            "no cancel_at": {
                $0.endsAt = .some(nil)
                $0.cancelAt = .some(nil)
            },
        ])

    private static let ticketTypes = [
        TicketType(id: "a", name: "A"),
        TicketType(id: "c", name: "C", prices: [SectionPrice(section: "*", amount: 7)]),
    ]

    private static let festival = CreateEvent(
        event: id(1), owner: "o", bodyHash: 3, name: "n", venue: venue, startsAt: WallTime(9),
        onSaleAt: nil, currency: "EUR", prices: [],
        ttl: HoldTTL(minSeconds: 1, defaultSeconds: 2, maxSeconds: 3), maxSeatsPerUser: nil)
}
