import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// Event 1 with ten seats and four holds, nothing ordered.
private func prepared(_ directory: TemporaryDirectory) throws -> ShardStore {
    let store = try openShard(directory)
    try store.write([delta(1) { $0.events = [event(1, seats: 10)] }])
    return store
}

private func booked(_ directory: TemporaryDirectory) throws -> [String] {
    try SQLShell(directory.file("shard.sqlite")).rows("SELECT * FROM booked_seats")
}

private func address(_ seat: UInt32) -> SeatAddress {
    SeatAddress(eventNumber: 1, seat: SeatIndex(seat))
}

@Suite struct BookedSeatTests {
    private let directory: TemporaryDirectory
    private let store: ShardStore

    init() throws {
        directory = try TemporaryDirectory()
        store = try prepared(directory)
    }

    @Test func onlyConfirmedOrdersBookSeats() throws {
        try store.write([
            delta(2) { $0.orders = [order(1, hold: 1, seats: [3, 2], status: .pending)] }
        ])
        #expect(try booked(directory) == [])
        try store.write([
            delta(3) { $0.orders = [order(1, hold: 1, seats: [3, 2], status: .confirmed)] }
        ])
        #expect(try booked(directory) == ["1|2|1", "1|3|1"])
    }

    @Test func rewritingAConfirmedOrderKeepsItsSeats() throws {
        let confirmed = order(1, hold: 1, seats: [2], status: .confirmed)
        try store.write([delta(2) { $0.orders = [confirmed, confirmed] }])
        try store.write([delta(3) { $0.orders = [confirmed] }])
        #expect(try booked(directory) == ["1|2|1"])
    }

    @Test func cancelledSeatsCanBeSoldAgain() throws {
        try store.write([
            delta(2) { $0.orders = [order(1, hold: 1, seats: [2, 3], status: .confirmed)] },
            delta(3) { $0.orders = [order(1, hold: 1, seats: [2, 3], status: .cancelled)] },
            delta(4) { $0.orders = [order(2, hold: 2, seats: [3], status: .confirmed)] },
        ])
        #expect(try booked(directory) == ["1|3|2"])
    }

    @Test func failedOrdersOwnNoSeats() throws {
        try store.write([
            delta(2) {
                $0.orders = [
                    order(1, hold: 1, seats: [2], status: .pending),
                    order(1, hold: 1, seats: [2], status: .failed),
                ]
            }
        ])
        #expect(try booked(directory) == [])
    }

    @Test func bookingASeatTwiceIsAnOversell() throws {
        try store.write([
            delta(2) { $0.orders = [order(1, hold: 1, seats: [2, 3], status: .confirmed)] }
        ])
        let second = order(2, hold: 2, seats: [4, 3], status: .confirmed)
        let error = thrown { () throws(StoreError) in
            try store.write([delta(3) { $0.orders = [second] }])
        }
        guard case .disagreement(let report) = error else {
            Issue.record("\(String(describing: error))")
            return
        }
        #expect(report.fact == .oversold(address(3), order: second.id, owner: 1))
        #expect(report.fact.description.contains("OVERSELL"))
        #expect(report.fact.seat == SeatIndex(3))
        #expect(report.event == event(1, seats: 10).content.event)
        #expect(try booked(directory) == ["1|2|1", "1|3|1"])
        #expect(store.appliedIndex == LogIndex(2))
    }

    @Test func seatCanPassToAnotherOrderWithinABatch() throws {
        try store.write([
            delta(2) { $0.orders = [order(2, hold: 2, seats: [2, 3], status: .confirmed)] }
        ])
        try store.write([
            delta(3) {
                $0.orders = [
                    order(1, hold: 1, seats: [3], status: .confirmed),
                    order(2, hold: 2, seats: [2, 3], status: .cancelled),
                    order(3, hold: 3, seats: [2], status: .confirmed),
                ]
            }
        ])
        #expect(try booked(directory) == ["1|2|3", "1|3|1"])
    }

    @Test func bookingASeatTwiceInOneBatchIsAnOversell() throws {
        let second = order(2, hold: 2, seats: [2], status: .confirmed)
        let fact = disagreement { () throws(StoreError) in
            try store.write([
                delta(2) { $0.orders = [order(1, hold: 1, seats: [2], status: .confirmed)] },
                delta(3) { $0.orders = [second] },
            ])
        }
        #expect(fact == .oversold(address(2), order: second.id, owner: 1))
    }

    @Test func onlyItsOwnerCanReleaseABookedSeat() throws {
        let first = order(1, hold: 1, seats: [2], status: .confirmed)
        try store.write([delta(2) { $0.orders = [first] }])
        try SQLShell(directory.file("shard.sqlite")).run("DELETE FROM booked_seats")
        let fact = disagreement { () throws(StoreError) in
            try store.write([
                delta(3) { $0.orders = [order(1, hold: 1, seats: [2], status: .cancelled)] }
            ])
        }
        #expect(fact == .notBooked(address(2), order: first.id))
    }
}

@Suite struct OrderAndPaymentTests {
    @Test func aHoldHasOneOrder() throws {
        let directory = try TemporaryDirectory()
        let store = try prepared(directory)
        let fact = disagreement { () throws(StoreError) in
            try store.write([
                delta(2) {
                    $0.orders = [
                        order(1, hold: 1, seats: [2], status: .pending),
                        order(2, hold: 1, seats: [3], status: .pending),
                    ]
                }
            ])
        }
        guard case .constraint(let error) = fact else {
            Issue.record("\(String(describing: fact))")
            return
        }
        #expect(error.message.contains("orders.hold_no"))
    }

    @Test func changingTheIDOfAStoredRowIsADisagreement() throws {
        let directory = try TemporaryDirectory()
        let store = try prepared(directory)
        try store.write([
            delta(2) {
                $0.orders = [order(1, hold: 1, seats: [2], status: .pending)]
                $0.payments = [payment(1, order: 1)]
                $0.refunds = [refund(1, payment: 1)]
            }
        ])
        var otherOrder = order(1, hold: 1, seats: [2], status: .pending)
        otherOrder.id = OrderID(beside: otherOrder.id, bits: 99)
        var otherPayment = payment(1, order: 1)
        otherPayment.id = PaymentID(beside: otherPayment.id, bits: 99)
        var otherRefund = refund(1, payment: 1)
        otherRefund.id = RefundID(beside: otherRefund.id, bits: 99)
        let facts = [
            disagreement { () throws(StoreError) in
                try store.write([delta(3) { $0.orders = [otherOrder] }])
            },
            disagreement { () throws(StoreError) in
                try store.write([delta(3) { $0.payments = [otherPayment] }])
            },
            disagreement { () throws(StoreError) in
                try store.write([delta(3) { $0.refunds = [otherRefund] }])
            },
        ]
        #expect(
            facts == [
                .otherRow(table: "orders", number: 1), .otherRow(table: "payments", number: 1),
                .otherRow(table: "refunds", number: 1),
            ])
    }

    @Test func lastVersionOfAPaymentOrRefundIsStored() throws {
        let directory = try TemporaryDirectory()
        let store = try prepared(directory)
        var ended = payment(1, order: 1, status: .succeeded)
        ended.settledAt = WallTime(1_795_343_402_500)
        ended.reference = "ch_1"
        var confirmed = refund(1, payment: 1, status: .confirmed)
        confirmed.settledAt = WallTime(1_795_343_600_000)
        confirmed.reference = "re_1"
        try store.write([
            delta(2) {
                $0.orders = [order(1, hold: 1, seats: [2], status: .pending)]
                $0.payments = [payment(1, order: 1), ended]
                $0.refunds = [refund(1, payment: 1)]
            },
            delta(3) { $0.refunds = [confirmed] },
        ])
        let image = try store.load()
        #expect(image.payments == [ended])
        #expect(image.refunds == [confirmed])
    }
}
