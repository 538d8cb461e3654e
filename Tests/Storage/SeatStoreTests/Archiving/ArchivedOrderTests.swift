import Foundation
import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// Event 1 is over, and two paid orders have two of its seats each.
private func sold(
    _ directory: TemporaryDirectory, isArchived: Bool = true
) throws -> ShardStore {
    let store = try openShard(directory)
    try store.write([
        delta(1) {
            $0.events = [event(1, seats: 5)]
            $0.seats = (0..<4).map {
                change($0, .initial, SeatImage(.booked, 1, hold: UInt64($0 / 2 + 1)))
            }
            $0.orders = [confirmed(1), confirmed(2)]
            $0.payments = [payment(1, order: 1, status: .succeeded)]
        }
    ])
    if isArchived { try store.write([delta(2) { $0.events = [archived] }]) }
    return store
}

private func confirmed(_ number: UInt64) -> OrderRow {
    let first = UInt32(number - 1) * 2
    return order(number, hold: number, seats: [first, first + 1], status: .confirmed)
}

private var archived: EventRow {
    var row = event(1, seats: 5)
    row.archivedAt = WallTime(1_795_900_000_000)
    return row
}

private func handedOver(_ number: UInt64, to user: String) -> OrderRow {
    var row = confirmed(number)
    row.terms = OrderTerms()
    row.terms?.holder = user
    return row
}

private func booked(_ directory: TemporaryDirectory) throws -> [String] {
    try SQLShell(directory.file("shard.sqlite")).rows("SELECT * FROM booked_seats")
}

/// An archived event's orders can still change.
@Suite struct ArchivedOrderTests {
    private static let changes: [(name: String, orders: [OrderRow])] = {
        var part = confirmed(1)
        part.seats.removeLast()
        part.cancelledSeats = [SeatIndex(1)]
        var lent = confirmed(2)
        lent.terms = OrderTerms()
        lent.terms?.lent = 5
        return [
            ("handed over", [handedOver(1, to: "friend")]),
            ("handed over twice", [handedOver(1, to: "friend"), handedOver(1, to: "other")]),
            ("a seat cancelled", [part]),
            ("cancelled", [order(1, hold: 1, seats: [0, 1], status: .cancelled)]),
            ("refunded for another", [part, lent]),
            ("all", [handedOver(2, to: "friend"), part, handedOver(2, to: "other")]),
        ]
    }()

    /// - Parameter batches: how many deltas before the last one share its transaction.
    @Test(arguments: changes.map(\.name), 0...2)
    func ordersOfArchivedEventOwnNoSeats(_ name: String, batches: Int) throws {
        let change = try #require(Self.changes.first { $0.name == name })
        let directory = try TemporaryDirectory()
        let store = try sold(directory, isArchived: batches == 0)
        var deltas = [delta(3) { $0.events = [archived] }].filter { _ in batches > 0 }
        if batches == 2 { deltas.insert(delta(2) { $0.orders = [confirmed(1)] }, at: 0) }
        try store.write(deltas + [delta(4) { $0.orders = change.orders }])
        try store.write([delta(5) { $0.orders = change.orders }])
        #expect(try booked(directory) == [])
        let orders = try openShard(directory, mode: .existing).load().orders
        #expect(orders.first { $0.number == change.orders.last?.number } == change.orders.last)
    }
}

/// Earlier versions wrote the seats of such orders again, and the next startup reported them as
/// damage.
@Suite struct StrayBookedSeatTests {
    private static let damage = "INSERT INTO booked_seats VALUES (1, 0, 1), (1, 1, 1)"

    private func damaged(_ directory: TemporaryDirectory, isPurged: Bool) throws {
        let store = try sold(directory)
        try #require(SQLShell(directory.file("shard.sqlite")).run(Self.damage) == 0)
        guard isPurged else { return }
        var numbers = RetiredNumbers()
        numbers.event = 1
        try store.write([
            delta(3) {
                $0.forgottenPayments = [1]
                $0.forgottenOrders = [1, 2]
                $0.forgottenEvents = [1]
                $0.retired = numbers
            }
        ])
        _ = try store.checkpoint()
    }

    @Test(arguments: [false, true])
    func straySeatsOfArchivedEventAreDeletedAtStart(isPurged: Bool) throws {
        let directory = try TemporaryDirectory()
        try damaged(directory, isPurged: isPurged)
        let path = URL(filePath: directory.file("shard.sqlite"))
        let before = try Data(contentsOf: path)
        let orders = try openShard(directory, mode: .readOnly).load().orders
        #expect(orders.count == (isPurged ? 0 : 2))
        #expect(try Data(contentsOf: path) == before)
        #expect(try booked(directory).count == 2)
        for _ in 0..<2 {
            let store = try openShard(directory, mode: .existing)
            #expect(try store.load().orders == orders)
            #expect(try booked(directory) == [])
        }
    }

    /// For a live or unknown event, such a row means that another row was lost.
    @Test func straySeatsOfLiveOrUnknownEventAreDamage() throws {
        for edit in ["(1, 4, 1)", "(7, 0, 1)"] {
            let directory = try TemporaryDirectory()
            let store = try sold(directory, isArchived: false)
            let shell = try SQLShell(directory.file("shard.sqlite"))
            try #require(shell.run("INSERT INTO booked_seats VALUES \(edit)") == 0)
            let error = thrown { () throws(StoreError) in _ = try store.load() }
            #expect(error?.isDamage == true, "\(edit)")
        }
    }
}
