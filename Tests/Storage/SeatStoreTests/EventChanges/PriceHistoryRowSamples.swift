import Inventory
import Primitives

extension RowSample {
    static let priceHistories = [
        RowSample("d1aa91a event, price history") {
            var terms = EventTerms(revision: Revision(3))
            let steps = PriceSteps(words: [1, 2 << 44 | 503])
            terms.priceHistory.append(.init(lastHold: 4, steps: steps), to: PriceHistory.ofEvent)
            terms.priceHistory.append(.init(lastHold: 70_000, steps: steps), to: "child")
            $0.events = [event(1, seats: 5)]
            $0.events[0].terms = terms
        },
        RowSample("d1aa91a event, price categories") {
            $0.events = [event(1, seats: 5)]
            $0.events[0].content.priceCategories = [
                PriceCategory(name: "Premium", price: 7_500, color: "#7a0a8c"),
                PriceCategory(name: "Free", price: 0),
            ]
        },
        RowSample("unreleased event, offset") {
            $0.events = [event(1, seats: 5)]
            $0.events[0].content.utcOffsetSeconds = -18_000
        },
        RowSample("unreleased event, categories with seats") {
            $0.events = [event(1, seats: 5)]
            $0.events[0].content.categories = [
                SeatCategory(id: "p", name: "Premium", color: "#7a0a8c", seats: ["S-A"]),
                SeatCategory(name: "Free", seats: [], price: 0),
            ]
            $0.events[0].categoryIDs = ["gone", "p", "Free"]
        },
        RowSample("unreleased event, former venue") {
            var former = FormerVenue.blank
            (former.seatCount, former.lastHold, former.revision) = (3, 70_000, Revision(4))
            $0.events = [event(1, seats: 5)]
            $0.events[0].formerVenues = [former]
        },
        RowSample("d1aa91a log entry, patch of prices") {
            var row = EventLogRow(
                eventNumber: 1, at: WallTime(5), owner: nil, action: .eventChanged)
            (row.number, row.command, row.isPatch, row.setsOnlyPrices) = (2, [0, 9, 0], true, true)
            $0.features.eventLogs.rows = [row]
        },
    ]
}
