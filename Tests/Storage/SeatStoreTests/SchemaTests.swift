import CSQLite
import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// A confirmed order on seats 0 and 1 of a small event, and a hold on seat 2.
private func sale(_ directory: TemporaryDirectory) throws -> SQLShell {
    let store = try openShard(directory)
    try store.write([
        delta(1) { $0.events = [event(1, seats: 5)] },
        delta(2) {
            $0.seats = [
                change(0, .initial, SeatImage(.held, 1, hold: 1)),
                change(1, .initial, SeatImage(.held, 1, hold: 1)),
                change(0, SeatImage(.held, 1, hold: 1), SeatImage(.booked, 2, hold: 1)),
                change(1, SeatImage(.held, 1, hold: 1), SeatImage(.booked, 2, hold: 1)),
                change(2, .initial, SeatImage(.held, 1, hold: 2)),
            ]
            var booked = hold(1, seats: [0, 1], status: .booked)
            booked.orderNumber = 1
            $0.holds = [booked, hold(2, seats: [2])]
            $0.orders = [order(1, hold: 1, seats: [0, 1], status: .confirmed)]
            var paid = payment(1, order: 1, status: .succeeded)
            paid.settledAt = WallTime(1_795_343_402_500)
            paid.reference = "ch_1"
            $0.payments = [paid]
            $0.refunds = [refund(1, payment: 1)]
        },
    ])
    return try SQLShell(directory.file("shard.sqlite"))
}

@Suite struct SchemaTests {
    @Test(arguments: [
        "INSERT INTO booked_seats VALUES (1, 0, 2)",
        "INSERT INTO booked_seats VALUES (1, 0, 1)",
        "INSERT INTO seat_blocks SELECT 1 << 32, images FROM seat_blocks",
        "INSERT INTO orders SELECT 9, order_id, 9, hold_id, event_no, user_id, seats, status, "
            + "amount, created_at_ms, NULL, NULL FROM orders",
        "INSERT INTO orders SELECT 9, 'ord_9', hold_no, hold_id, event_no, user_id, seats, status, "
            + "amount, created_at_ms, NULL, NULL FROM orders",
        "INSERT INTO payments SELECT 9, payment_id, order_no, 'k', 't', 'p', status, 0, 0, 0, "
            + "NULL, '' FROM payments",
        "UPDATE seat_blocks SET images = x'68'",
        "UPDATE hold_blocks SET holds = '[null'",
        "UPDATE hold_blocks SET holds = NULL",
        "UPDATE orders SET status = 'booked'",
        "UPDATE payments SET status = 'paid'",
        "UPDATE refunds SET status = 'done'",
        "UPDATE seat_blocks SET images = 'two'",
        "UPDATE seat_blocks SET images = NULL",
        "UPDATE events SET body_hash = x'00'",
        "INSERT INTO meta SELECT 2, format_version, cluster_id, group_no, node_id, incarnation, "
            + "shard, shard_count, applied_index, clock_ms, digest, seal FROM meta",
    ])
    func schemaRejectsInvalidEdit(_ sql: String) throws {
        let directory = try TemporaryDirectory()
        let code = try sale(directory).run(sql)
        #expect(code & 0xFF == SQLITE_CONSTRAINT, "\(sql) gave \(code)")
    }

    @Test func storedRowsSatisfyForeignKeys() throws {
        let directory = try TemporaryDirectory()
        let shell = try sale(directory)
        #expect(try shell.rows("PRAGMA foreign_key_check") == [])
        shell.run("UPDATE payments SET order_no = 7")
        #expect(try shell.rows("PRAGMA foreign_key_check").count == 1)
    }

    @Test func storedSchemaKeepsItsComments() throws {
        let directory = try TemporaryDirectory()
        let shell = try sale(directory)
        let schema = try shell.rows("SELECT sql FROM sqlite_schema").joined(separator: "\n")
        #expect(schema.contains("-- The seats of confirmed orders"))
        #expect(schema.contains("-- position in the venue's layout order, from 0"))
    }
}

@Suite struct ViewTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    private let holdID = HoldID(group: .first, shard: sampleShard, bits: 1 << 64 | 5).text
    private let orderID = OrderID(group: .first, shard: sampleShard, bits: 1).text
    private let eventID = EventID(group: .first, shard: sampleShard, bits: 1).text

    @Test func seatStatusViewShowsTheHolder() throws {
        let rows = try sale(directory).rows(
            """
            SELECT event_id, event, seat_no, status, hold_id, user_id, expires_at, order_id
            FROM seat_status WHERE seat_no IN (0, 3)
            """)
        #expect(
            rows == [
                "\(eventID)|Cup final 1|0|booked|\(holdID)|user-1|"
                    + "2026-11-22T10:40:00.123Z|\(orderID)"
            ])
    }

    /// Covers seats on both sides of a block's end, and numbers with several digits.
    @Test func seatsViewListsSingleSeats() throws {
        let store = try openShard(directory)
        try store.write([
            delta(1) {
                $0.events = [event(1, seats: 200), event(2, seats: 64)]
                $0.holds = [hold(70_000, seats: [63, 64])]
                var image = SeatImage.initial
                for version in 1...130 as ClosedRange<UInt32> {
                    let next = SeatImage(version % 2 == 0 ? .available : .blocked, version)
                    $0.seats.append(change(64, image, next))
                    image = next
                }
                $0.seats += [
                    change(63, .initial, SeatImage(.held, 1, hold: 70_000)),
                    change(64, image, SeatImage(.held, 131, hold: 70_000)),
                    change(199, .initial, SeatImage(.blocked, 1)),
                    change(63, event: 2, .initial, SeatImage(.blocked, 1)),
                ]
            }
        ])
        let shell = try SQLShell(directory.file("shard.sqlite"))
        #expect(
            try shell.rows("SELECT event_no, seat_no, status, version, hold_no FROM seats")
                == [
                    "1|63|held|1|70000", "1|64|held|131|70000", "1|199|blocked|1|",
                    "2|63|blocked|1|",
                ])
        #expect(
            try shell.rows("SELECT available, held, booked, blocked FROM event_status")
                == ["197|2|0|1", "63|0|0|1"])
    }

    /// Covers holds on both sides of a block's end, and a forgotten hold.
    @Test func holdsViewListsSingleHolds() throws {
        let store = try openShard(directory)
        var short = hold(16, seats: [7, 3])
        short.user = "O\"Neil"
        short.requestedTTLSeconds = 90
        try store.write([
            delta(1) {
                $0.events = [event(1, seats: 10)]
                $0.holds = [hold(14, seats: [1]), hold(15, seats: [2], status: .booked), short]
            },
            delta(2) { $0.forgottenHolds = [14] },
        ])
        let shell = try SQLShell(directory.file("shard.sqlite"))
        #expect(
            try shell.rows("SELECT hold_no, user_id, seats, status, requested_ttl_s FROM holds")
                == ["15|user-15|[2]|booked|", "16|O\"Neil|[7,3]|held|90"])
    }

    @Test func statusViewsShowReadableValues() throws {
        let shell = try sale(directory)
        #expect(
            try shell.rows(
                "SELECT hold_id, seats, status, created_at, ended_at, order_id FROM hold_status"
            )
            .first == "\(holdID)|[0,1]|booked|2026-11-22T10:30:00.123Z||\(orderID)")
        #expect(
            try shell.rows("SELECT order_id, hold_id, status, confirmed_at FROM order_status")
                == ["\(orderID)|\(holdID)|confirmed|2026-11-22T10:30:02.000Z"])
        #expect(
            try shell.rows("SELECT order_id, status, reference, settled_at FROM payment_status")
                == ["\(orderID)|succeeded|ch_1|2026-11-22T10:30:02.500Z"])
        #expect(
            try shell.rows("SELECT order_id, status, reason FROM refund_status")
                == ["\(orderID)|due|order_cancelled"])
    }

    @Test func eventStatusViewCountsSeats() throws {
        let shell = try sale(directory)
        #expect(
            try shell.rows("SELECT name, available, held, booked, blocked FROM event_status")
                == ["Cup final 1|2|1|2|0"])
        #expect(
            try shell.rows("SELECT section, amount FROM event_prices")
                == ["north|4500", "*|2500"])
    }

    @Test func seatListsWorkWithJSONEach() throws {
        let rows = try sale(directory).rows(
            "SELECT value FROM orders, json_each(orders.seats) ORDER BY value")
        #expect(rows == ["0", "1"])
    }

    @Test func metaTableShowsOwnerAndProgress() throws {
        let rows = try sale(directory).rows(
            "SELECT node_id, incarnation, shard, shard_count, applied_index, clock_ms FROM meta")
        #expect(rows == ["2|000000000000004d|03|8|2|1002"])
    }
}
