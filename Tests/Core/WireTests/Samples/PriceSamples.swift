import Inventory
import Primitives

extension CommandSamples {
    private static let categories = [
        PriceCategory(name: "Première", price: 7_500, color: "#7a0a8c"),
        PriceCategory(name: "Free", price: 0),
    ]

    static let namedPrices = [
        CommandForms("d1aa91a", "createEvent", newEvent) { .createEvent($0) }
            .only(["categories": { $0.priceCategories = categories }]),
        CommandForms("d1aa91a", "amendEvent", AmendEvent(event: id(4))) { .amendEvent($0) }
            .only([
                "categories": { $0.priceCategories = categories },
                "no categories": { $0.priceCategories = [] },
            ]),
        CommandForms("d1aa91a", "hold", newHold) { .hold($0) }.only([
            "lowest price": { $0.options = HoldOptions(pick: SeatPick(quantity: 2, priceMin: 300)) }
        ]),
    ].flatMap(\.self)

    static let localStarts = [
        CommandForms("unreleased", "createEvent", newEvent) { .createEvent($0) }
            .only(["offset": { $0.utcOffsetSeconds = -18_000 }]),
        CommandForms("unreleased", "amendEvent", AmendEvent(event: id(4))) { .amendEvent($0) }
            .only(["offset": { ($0.startsAt, $0.utcOffsetSeconds) = (WallTime(5), 7_200) }]),
    ].flatMap(\.self)

    static let hallChanges = [
        CommandForms("unreleased", "createEvent", newEvent) { .createEvent($0) }
            .only(["categories with seats": { $0.categories = seatCategories }]),
        CommandForms("unreleased", "amendEvent", AmendEvent(event: id(4))) { .amendEvent($0) }
            .only([
                "categories with seats": { $0.categories = seatCategories },
                "their prices": { $0.categoryPrices = [SectionPrice(section: "p", amount: 9)] },
                "venue": { $0.venue = venue },
            ]),
        CommandForms("unreleased", "hold", newHold) { .hold($0) }.only([
            "category": {
                $0.options = HoldOptions(pick: SeatPick(quantity: 2))
                $0.options?.category = "p"
            },
            "replacing": {
                $0.options = HoldOptions()
                $0.options?.replaced = id(6)
            },
            "by an organizer": {
                $0.options = HoldOptions(pick: SeatPick(quantity: 2))
                $0.options?.isByOrganizer = true
            },
        ]),
        CommandForms(
            "unreleased", "amendHold",
            AmendHold(hold: id(7), extendSeconds: nil, releaseSeats: seats, key: "k")
        ) { .amendHold($0) }.only(["by an organizer": { $0.isByOrganizer = true }]),
        CommandForms(
            "unreleased", "setBlocked", SetBlocked(event: id(4), seats: seats, target: .blocked)
        ) { .setBlocked($0) }.only([
            "with taken seats": { $0.includesTaken = true },
            "until booked": { $0.isUntilBooked = true },
        ]),
    ].flatMap(\.self)

    private static let seatCategories = [
        SeatCategory(id: "p", name: "Première", color: "#7a0a8c", seats: ["S-A", "Box"]),
        SeatCategory(name: "Free", price: 0),
    ]
    private static let newEvent = CreateEvent(
        event: id(4), owner: "o", bodyHash: 1, name: "n", venue: venue, startsAt: WallTime(5),
        onSaleAt: nil, currency: "EUR", prices: [], ttl: .blank, maxSeatsPerUser: nil)
    private static let newHold = HoldSeats(
        event: id(4), hold: id(5), user: "u", key: "k", seats: [], ttlSeconds: nil)
}
