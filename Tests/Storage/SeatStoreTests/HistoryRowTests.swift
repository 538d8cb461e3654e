import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// Rows of format 13: forgotten events, orders' past seats and holders, and former histories.
@Suite struct HistoryRowTests {
    private func order(_ moments: [OrderHistoryEntry]) -> OrderRow {
        var row = OrderRow(
            number: 1, id: OrderID(group: .first, shard: sampleShard, bits: 1), holdNumber: 1,
            hold: HoldID(group: .first, shard: sampleShard, bits: 1), eventNumber: 1, user: "ann",
            seats: [SeatIndex(0)], status: .cancelled, amount: 0, createdAt: .zero,
            confirmedAt: nil, cancelledAt: nil)
        row.terms = OrderTerms()
        row.terms?.history = moments
        return row
    }

    @Test func orderHistoryAndForgottenEventsRoundTrip() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        let moments = [
            OrderHistoryEntry(.handedOver("ann"), at: WallTime(5)),
            OrderHistoryEntry(.seatsCancelled([SeatIndex(3), SeatIndex(1)]), at: WallTime(6)),
        ]
        try store.write([
            delta(1) {
                $0.events = [event(1, seats: 4)]
                $0.orders = [order([])]
            }
        ])
        #expect(store.format == 12)
        for count in 1...2 {
            let orders = [order(Array(moments.prefix(count)))]
            try store.write([delta(UInt64(count) + 1) { $0.orders = orders }])
            #expect(store.format == 13)
            #expect(try openShard(directory, mode: .existing).load().orders == orders)
        }
        // The id goes to another event, in the same batch.
        var forgotten = event(1, seats: 4)
        forgotten.archivedAt = WallTime(100)
        forgotten.isForgotten = true
        var next = event(2, seats: 4)
        next.content.event = forgotten.content.event
        try store.write([delta(4) { $0.events = [forgotten, next] }])
        #expect(try openShard(directory, mode: .existing).load().events == [forgotten, next])
        try store.write([
            delta(5) {
                $0.forgottenOrders = [1]
                $0.forgottenEvents = [1]
            }
        ])
        let image = try openShard(directory, mode: .existing).load()
        #expect(image.events == [next] && image.orders.isEmpty)
        let shell = try SQLShell(directory.file("shard.sqlite"))
        #expect(try shell.rows("SELECT * FROM added_fields") == [])
        #expect(try shell.rows("SELECT * FROM forgotten_events") == [])
    }

    @Test func formerHistoriesRoundTrip() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory, shard: .system)
        let histories = [
            FormerHistory(HistoryID(.max), lastIndex: LogIndex(40)),
            FormerHistory(HistoryID(7), lastIndex: LogIndex(90)),
        ]
        for (index, history) in histories.enumerated() {
            try store.write([
                delta(UInt64(index) + 1, shard: .system) { $0.formerHistories = [history] }
            ])
        }
        #expect(store.format == 13)
        let image = try openShard(directory, shard: .system, mode: .existing).load()
        #expect(image.formerHistories == histories)
    }
}
