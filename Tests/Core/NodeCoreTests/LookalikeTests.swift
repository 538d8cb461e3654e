import Inventory
import NodeCore
import Primitives
import Simulation
import Testing

/// A venue as version 0.1 stored it, with ids that differ only in invisible characters.
private let sections = [
    LayoutSection(
        id: "Rang A\u{308}\u{A0}", name: "N", color: nil,
        rows: [LayoutRow(id: "1 ", seats: .labels(["12 ", "13", "13 ", " 14"]))]),
    LayoutSection(
        id: "Links - oben", name: "N", color: nil,
        rows: [LayoutRow(id: "B", seats: .range(first: 1, last: 9))]),
]

private struct OldVenue {
    var cluster = NodeCluster(nodes: 1)
    let event: EventID
    var holds: UInt128 = 0

    init(prices: [String]) {
        event = EventID.derived(
            owner: "organizer", key: "e", in: .first, shardCount: cluster.shardCount)
        cluster.elect()
        let layout = LayoutCodec.encode(sections)
        #expect(
            cluster.answer(
                to: .createVenue(
                    NewVenue(
                        venue: NodeSale.venue, owner: "organizer", name: "Hall", layout: layout,
                        layoutHash: LayoutCodec.hash(ofEncoded: layout), bodyHash: 1))
            ).summary == "venue")
        #expect(
            cluster.answer(
                to: .createEvent(
                    CreateEvent(
                        event: event, owner: "organizer", bodyHash: 2, name: "Show",
                        venue: NodeSale.venue, startsAt: NodeCluster.epoch, onSaleAt: nil,
                        currency: "EUR",
                        prices: prices.map { SectionPrice(section: $0, amount: 100) },
                        ttl: HoldTTL(minSeconds: 1, defaultSeconds: 60, maxSeconds: 900),
                        maxSeatsPerUser: nil))
            ).summary == "event", "\(prices)")
    }

    mutating func hold(_ seats: String...) -> String {
        holds += 1
        return cluster.answer(
            to: .hold(
                NewHold(
                    event: event, user: "u", key: "\(holds)", seats: seats, ttlSeconds: nil,
                    holdBits: holds))
        ).summary
    }
}

@Test func seatOfAnOldVenueIsFoundByItsVisibleName() {
    var venue = OldVenue(prices: ["Rang Ä", "Links - oben "])
    // The exact name, then the same seat by its visible name.
    #expect(venue.hold("Rang A\u{308}\u{A0}-1 -12 ") == "held")
    #expect(venue.hold("Rang Ä-1-12") == "seats unavailable")
    // Two seats look like this, so each is found only by its exact name.
    #expect(venue.hold("Rang Ä-1-13") == "unknown seats [0]")
    #expect(venue.hold("Rang A\u{308}\u{A0}-1 -13", "Rang A\u{308}\u{A0}-1 -13 ") == "held")
    #expect(venue.hold("Rang\u{A0}Ä-1-14\u{200B}") == "held")
    #expect(venue.hold("Links - oben-B-1", "Links - oben -B-2", "Links-oben-B-3") == "held")
    #expect(
        venue.hold("Links - oben-B-4", "links - oben-B-5", "Links - oben-B-04")
            == "unknown seats [1, 2]")
}
