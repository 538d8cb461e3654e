import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// Rows of format 9: sellers' own payments, partly cancelled orders, and the feed.
@Suite struct CheckoutRowTests {
    private static let prices = HoldPricesRow(
        holdNumber: 1, seats: [SeatIndex(0), SeatIndex(1)], amounts: [0, 1_000_000_000_000])

    private static func change(_ index: UInt64, _ step: UInt32, _ kind: FeedKind) -> FeedRow {
        FeedRow(
            index: LogIndex(index), step: step, at: WallTime(1_795_343_402_000), kind: kind,
            orderNumber: 1, subjectNumber: 2, status: .confirmed, seats: [SeatIndex(0)],
            amount: 500, refunded: 700)
    }

    private func write(_ store: ShardStore) throws {
        try store.write([
            delta(1) {
                $0.events = [event(1, seats: 4)]
                var booked = hold(1, seats: [0, 1], status: .booked)
                booked.orderNumber = 1
                $0.seats = [0, 1].map { seat in
                    SeatStoreTests.change(seat, .initial, SeatImage(.booked, 1, hold: 1))
                }
                $0.holds = [booked]
                var part = order(1, hold: 1, seats: [0, 1], status: .confirmed)
                part.cancelledSeats = [SeatIndex(3)]
                $0.orders = [part]
                var cash = payment(1, order: 1, status: .succeeded)
                cash.method = "cash"
                cash.deadlineRule = .reported
                $0.payments = [cash]
                var failed = refund(1, payment: 1)
                failed.failedAt = WallTime(1_795_343_402_600)
                $0.refunds = [failed]
                $0.holdPrices = [Self.prices]
                $0.feed = FeedKind.allCases.enumerated().map {
                    Self.change(1, UInt32($0.offset), $0.element)
                }
            }
        ])
    }

    @Test func sellerSalesAndFeedRoundTrip() throws {
        let directory = try TemporaryDirectory()
        try write(try openShard(directory))
        let image = try openShard(directory, mode: .existing).load()
        #expect(image.orders.map(\.cancelledSeats) == [[SeatIndex(3)]])
        #expect(image.payments.map(\.method) == ["cash"])
        #expect(image.payments.map(\.deadlineRule) == [.reported])
        #expect(image.refunds.map(\.failedAt) == [WallTime(1_795_343_402_600)])
        #expect(image.holdPrices == [Self.prices])
        #expect(image.feed.map(\.kind) == FeedKind.allCases)
        #expect(image.feed.first == Self.change(1, 0, .orderConfirmed))
    }

    @Test func feedIsForgottenByWholeEntries() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        try write(store)
        try store.write([
            delta(2) {
                $0.feed = [Self.change(2, 0, .refundFailed)]
                $0.forgottenFeed = LogIndex(1)
                $0.forgottenHoldPrices = [1]
                var numbers = RetiredNumbers()
                numbers.feed = LogIndex(1)
                $0.retired = numbers
            }
        ])
        #expect(store.format == 9)
        let image = try store.load()
        #expect(image.feed == [Self.change(2, 0, .refundFailed)])
        #expect(image.holdPrices.isEmpty)
        #expect(image.retired.feed == LogIndex(1))
    }
}
