import Inventory
import Primitives

// Rows, and forms of rows, that came with `15d7e71`.

extension RowSample {
    static let third: [[RowSample]] = [
        changed,
        draws,
        system,
    ]

    private static let changed: [RowSample] =
        others(
            "15d7e71 event", \.events, event(1, seats: 5),
            [
                "forgotten": {
                    ($0.isForgotten, $0.archivedAt) = (true, WallTime(1_800_000_000_000))
                }
            ]
        )
        + others(
            "15d7e71 order", \.orders, order(1, hold: 2, seats: [], status: .confirmed),
            [
                "past": {
                    $0.terms = OrderTerms()
                    $0.terms?.history = [
                        OrderHistoryEntry(.seatsCancelled([SeatIndex(3)]), at: WallTime(7)),
                        OrderHistoryEntry(.handedOver("Zoë"), at: WallTime(8)),
                    ]
                }
            ]
        )
        + others(
            "15d7e71 payment", \.payments, payment(1, order: 2, status: .declined),
            [
                "cause": { $0.cause = .insufficientFunds },
                "disputes": {
                    $0.disputes = [
                        Dispute(reference: "dp_1", status: .open, amount: 5),
                        Dispute(reference: "é", status: .lost, amount: 0),
                    ]
                },
            ]
        )

    private static let system = [
        RowSample("15d7e71 level", shard: .system) { $0.level = .v9 },
        RowSample("15d7e71 former history", shard: .system) {
            $0.formerHistories = [FormerHistory(HistoryID(.max), lastIndex: LogIndex(7))]
        },
    ]
}
