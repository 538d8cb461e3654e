import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// Format 13 stores how a payment ended, which has no column in `payments`.
@Suite struct PaymentEndRowTests {
    private static func payment(
        _ number: UInt64, _ cause: DeclineCause, _ disputes: [Dispute.Status] = []
    ) -> PaymentRow {
        var row = SeatStoreTests.payment(number, order: 1, status: .declined)
        row.cause = cause
        row.disputes = disputes.enumerated().map {
            Dispute(reference: "dp_\($0.offset)", status: $0.element, amount: .max)
        }
        return row
    }

    @Test func declineCausesAndDisputesRoundTrip() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        let causes = DeclineCause.allCases.enumerated().map {
            Self.payment(UInt64($0.offset) + 1, $0.element)
        }
        let plain = causes.filter { $0.cause == .declined }
        try store.write([
            delta(1) {
                $0.events = [event(1, seats: 4)]
                $0.orders = [order(1, hold: 1, seats: [0], status: .failed)]
                $0.payments = plain
            }
        ])
        #expect(store.format == 8)
        try store.write([delta(2) { $0.payments = causes }])
        #expect(store.format == 13)
        #expect(try openShard(directory, mode: .existing).load().payments == causes)
        for disputes in [[Dispute.Status.open], [.won, .open], [.won, .lost]] {
            let disputed = Self.payment(2, causes[1].cause, disputes)
            try store.write([delta(store.appliedIndex.rawValue + 1) { $0.payments = [disputed] }])
            #expect(try store.load().payments[1] == disputed)
        }
        try store.write([
            delta(store.appliedIndex.rawValue + 1) {
                $0.forgottenPayments = causes.map(\.number)
                $0.forgottenOrders = [1]
            }
        ])
        #expect(try store.load().payments.isEmpty)
        let shell = try SQLShell(directory.file("shard.sqlite"))
        #expect(try shell.rows("SELECT * FROM added_fields") == [])
    }
}
