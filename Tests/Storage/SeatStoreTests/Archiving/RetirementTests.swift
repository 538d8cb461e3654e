import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

private func archived(_ number: UInt32, seats: UInt32) -> EventRow {
    var row = event(number, seats: seats)
    row.archivedAt = WallTime(1_795_900_000_000)
    return row
}

/// An event of five seats, of which a paid order owns two.
private func sold(_ directory: TemporaryDirectory) throws -> ShardStore {
    let store = try openShard(directory)
    try store.write([
        delta(1) { $0.events = [event(1, seats: 5)] },
        delta(2) {
            $0.seats = [
                change(0, .initial, SeatImage(.booked, 1, hold: 1)),
                change(1, .initial, SeatImage(.booked, 1, hold: 1)),
            ]
            var row = hold(1, seats: [0, 1], status: .booked)
            row.orderNumber = 1
            $0.holds = [row]
            $0.orders = [order(1, hold: 1, seats: [0, 1], status: .confirmed)]
            $0.payments = [payment(1, order: 1, status: .succeeded)]
        },
    ])
    return store
}

private func counts(_ directory: TemporaryDirectory) throws -> [String] {
    let tables = [
        "events", "event_prices", "seats", "booked_seats", "holds", "orders", "payments",
        "refunds",
    ]
    let counts = tables.map { "(SELECT count(*) FROM \($0))" }.joined(separator: ", ")
    return try SQLShell(directory.file("shard.sqlite")).rows("SELECT \(counts)")
}

@Suite struct ArchivingTests {
    @Test func archivingDeletesSeatsButKeepsOrders() throws {
        let directory = try TemporaryDirectory()
        let store = try sold(directory)
        try store.write([delta(3) { $0.events = [archived(1, seats: 5)] }])
        #expect(try counts(directory) == ["1|2|0|0|1|1|1|0"])
        // A restart between the steps finds an event without seats, and holds that are still there.
        let image = try openShard(directory, mode: .existing).load()
        #expect(image.events == [archived(1, seats: 5)])
        #expect(image.seats.map(\.images) == [[]])
        var numbers = RetiredNumbers()
        numbers.hold = 1
        try store.write([
            delta(4) {
                $0.forgottenHolds = [1]
                $0.retired = numbers
            }
        ])
        let later = try openShard(directory, mode: .existing).load()
        #expect(later.holds.isEmpty && later.retired == numbers)
        #expect(later.orders == [order(1, hold: 1, seats: [0, 1], status: .confirmed)])
    }

    /// The seats' last changes and the archive may come in one batch.
    @Test func archivingFollowsSeatChangesInTheSameBatch() throws {
        let directory = try TemporaryDirectory()
        let store = try sold(directory)
        try store.write([
            delta(3) {
                $0.seats = [
                    change(0, SeatImage(.booked, 1, hold: 1), SeatImage(.available, 2)),
                    change(1, SeatImage(.booked, 1, hold: 1), SeatImage(.available, 2)),
                ]
                $0.orders = [order(1, hold: 1, seats: [0, 1], status: .cancelled)]
            },
            delta(4) { $0.events = [archived(1, seats: 5)] },
        ])
        #expect(try counts(directory) == ["1|2|0|0|1|1|1|0"])
    }

    @Test func orderOfArchivedEventCanBeCancelled() throws {
        let directory = try TemporaryDirectory()
        let store = try sold(directory)
        try store.write([delta(3) { $0.events = [archived(1, seats: 5)] }])
        try store.write([
            delta(4) {
                $0.orders = [order(1, hold: 1, seats: [0, 1], status: .cancelled)]
                $0.refunds = [refund(1, payment: 1)]
            }
        ])
        #expect(try counts(directory) == ["1|2|0|0|1|1|1|1"])
        #expect(try store.load().orders.map(\.status) == [.cancelled])
    }
}

@Suite struct PurgingTests {
    @Test func purgingDeletesAllRowsOfAnEvent() throws {
        let directory = try TemporaryDirectory()
        let store = try sold(directory)
        try store.write([
            delta(3) { $0.refunds = [refund(1, payment: 1, status: .confirmed)] },
            delta(4) {
                $0.events = [archived(1, seats: 5)]
                $0.forgottenHolds = [1]
            },
            delta(5) {
                $0.forgottenRefunds = [1]
                $0.forgottenPayments = [1]
                $0.forgottenOrders = [1]
                $0.forgottenEvents = [1]
            },
        ])
        #expect(try counts(directory) == ["0|0|0|0|0|0|0|0"])
    }

    /// An event that is created with the idempotency key of a purged one has its id.
    @Test(arguments: [false, true])
    func purgedEventCanBeRecreatedInTheSameBatch(isChanged: Bool) throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        try store.write([delta(1) { $0.events = [event(1, seats: 5)] }])
        if !isChanged { try store.write([delta(2) { $0.events = [archived(1, seats: 5)] }]) }
        var back = event(2, seats: 5)
        back.content.event = event(1, seats: 5).content.event
        try store.write([
            delta(3) {
                $0.events = isChanged ? [archived(1, seats: 5), back] : [back]
                $0.forgottenEvents = [1]
            }
        ])
        #expect(try store.load().events == [back])
    }

    @Test func purgingAMissingRowIsADisagreement() throws {
        let directory = try TemporaryDirectory()
        let store = try sold(directory)
        let changes: [(String, (inout RowChanges) -> Void)] = [
            ("events", { $0.forgottenEvents = [7] }), ("orders", { $0.forgottenOrders = [7] }),
            ("payments", { $0.forgottenPayments = [7] }),
            ("refunds", { $0.forgottenRefunds = [7] }),
        ]
        for (table, change) in changes {
            let fact = disagreement { () throws(StoreError) in
                try store.write([delta(3, change)])
            }
            #expect(fact == .missingRow(table: table, number: 7))
        }
    }

    /// SQLite keeps the pages of deleted rows and reuses them, so no VACUUM is needed.
    @Test func spaceOfPurgedRowsIsReused() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        let shell = try SQLShell(directory.file("shard.sqlite"))
        var sizes: [Int] = []
        for round in 1...20 as ClosedRange<UInt32> {
            let index = UInt64(round) * 2
            try store.write([
                delta(index) {
                    $0.events = [event(round, seats: 20_000)]
                    $0.seats = blockAll(20_000, event: round)
                }
            ])
            try store.write([
                delta(index + 1) {
                    $0.events = [archived(round, seats: 20_000)]
                    $0.forgottenEvents = [round]
                }
            ])
            _ = try store.checkpoint()
            sizes.append(Int(try shell.rows("PRAGMA page_count")[0]) ?? 0)
        }
        #expect(sizes[0] > 12)
        // Keys of later events are a byte longer.
        #expect(sizes[19] <= sizes[9] + 2, "\(sizes)")
    }
}
