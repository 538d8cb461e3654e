import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// Rows of format 11: events that were changed.
@Suite struct EventChangeRowTests {
    private static func changed(_ number: UInt32, revision: UInt64) -> EventRow {
        var row = event(number, seats: 4, revision: revision)
        row.content.name = "Moved \(revision)"
        row.content.startsAt = WallTime(77)
        row.content.onSaleAt = nil
        row.content.maxSeatsPerUser = 3
        row.content.ttl = HoldTTL(minSeconds: 2, defaultSeconds: 20, maxSeconds: 200)
        let former = row.content.prices
        row.content.prices = [SectionPrice(section: "*", amount: Int64(revision))]
        var terms = EventTerms(revision: Revision(revision))
        terms.status = .paused
        terms.offSaleAt = WallTime(70)
        terms.isListed = false
        terms.formerPrices = [
            FormerPrices(lastHold: 5, prices: former),
            FormerPrices(lastHold: 9, prices: [SectionPrice(section: "*", amount: 1)]),
        ]
        row.terms = terms
        return row
    }

    @Test func eventEndAndTicketTypesRoundTrip() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        var row = Self.changed(1, revision: 5)
        row.content.endsAt = WallTime(99)
        row.content.ticketTypes = [
            TicketType(id: "adult", name: "Adult"),
            TicketType(id: "child", name: "Élève \"1\"", prices: row.content.prices),
        ]
        let plain = Self.changed(1, revision: 6)
        for (index, row) in [(1 as UInt64, row), (2, plain), (3, row)] {
            try store.write([delta(index) { $0.events = [row] }])
            #expect(store.format == 13)
            let content = try openShard(directory, mode: .existing).load().events[0].content
            #expect(content == row.content)
        }
        try store.write([delta(4) { $0.forgottenEvents = [1] }])
        #expect(try openShard(directory, mode: .existing).load().events == [])
    }

    @Test func changedEventsRoundTrip() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        let first = event(1, seats: 4)
        try store.write([delta(1) { $0.events = [first, event(2, seats: 4)] }])
        #expect(store.format == 8)
        try store.write([delta(2) { $0.events = [Self.changed(2, revision: 5)] }])
        #expect(store.format == 11)
        // Selling seats leaves the terms unchanged.
        var sold = Self.changed(2, revision: 5)
        sold.revision = Revision(6)
        try store.write([delta(3) { $0.events = [sold] }])
        #expect(try openShard(directory, mode: .existing).load().events == [first, sold])
        let last = Self.changed(2, revision: 7)
        try store.write([delta(4) { $0.events = [last] }])
        #expect(try openShard(directory, mode: .existing).load().events == [first, last])
        let shell = try SQLShell(directory.file("shard.sqlite"))
        #expect(try shell.rows("SELECT name FROM event_status") == ["Cup final 1", "Moved 7"])
        try store.write([delta(5) { $0.forgottenEvents = [2] }])
        #expect(try shell.rows("SELECT count(*) FROM former_prices") == ["0"])
    }
}
