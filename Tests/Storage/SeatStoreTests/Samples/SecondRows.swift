import Inventory
import Primitives

// Rows, and forms of rows, that came with `c3733d7`.

extension RowSample {
    static let second: [[RowSample]] = [
        changedEvents, orders, money, feed,
        queues,
        allotments,
        terms,
    ]

    private static let changedEvents: [RowSample] = {
        var changed = event(1, seats: 5)
        changed.terms = EventTerms(revision: Revision(3))
        return forms(
            "c3733d7 changed event", \.events, changed,
            [
                "paused": { $0.terms?.status = .paused }, "ended": { $0.terms?.status = .ended },
                "cancelled": { $0.terms?.status = .cancelled },
                "offSaleAt": { $0.terms?.offSaleAt = WallTime(1_795_343_300_000) },
                "not listed": { $0.terms?.isListed = false },
                "former prices": {
                    $0.terms?.formerPrices = [
                        FormerPrices(
                            lastHold: 4, prices: [SectionPrice(section: "*", amount: 0)]),
                        FormerPrices(
                            lastHold: 70_000, prices: [SectionPrice(section: "é", amount: 1)]),
                    ]
                },
            ])
    }()

    private static let orders = others(
        "c3733d7 order", \.orders, order(1, hold: 2, seats: [], status: .confirmed),
        [
            "cancelled seats": { $0.cancelledSeats = [SeatIndex(3), SeatIndex(70_000)] },
            "handed over": {
                $0.terms = OrderTerms()
                $0.terms?.holder = "Zoë"
            },
            "credits": {
                $0.terms = OrderTerms()
                $0.terms?.credits = [
                    OrderCredit(paymentNumber: 1, amount: 5),
                    OrderCredit(paymentNumber: 9, amount: 0),
                ]
            },
            "money of other orders": {
                $0.terms = OrderTerms()
                $0.terms?.refundedElsewhere = -7
                $0.terms?.lent = 300
            },
        ]
    )

    private static let money: [RowSample] =
        others(
            "c3733d7 payment", \.payments, payment(1, order: 2),
            [
                "free": { $0.deadlineRule = .free }, "report": { $0.deadlineRule = .report },
                "reported": { $0.deadlineRule = .reported },
                "cancelOnceMoved": { $0.deadlineRule = .cancelOnceMoved },
                "method": {
                    $0.provider = PaymentRow.external
                    $0.method = "Überweisung"
                },
            ]
        )
        + others(
            "c3733d7 refund", \.refunds, refund(1, payment: 2),
            ["failed": { $0.failedAt = WallTime(1_795_343_600_000) }]
        )
        + forms(
            "c3733d7 prices of a hold", \.holdPrices,
            HoldPricesRow(
                holdNumber: 1, seats: [SeatIndex(0), SeatIndex(70_000)],
                amounts: [0, 1_000_000_000_000]), [:])

    private static let feed = forms(
        "c3733d7 feed", \.feed,
        FeedRow(
            index: LogIndex(1), step: 2, at: WallTime(1_795_343_402_000), kind: .orderConfirmed,
            orderNumber: 1, subjectNumber: 2, status: .confirmed, seats: [SeatIndex(0)],
            amount: 500, refunded: 700),
        [
            "orderCancelled": { ($0.kind, $0.status) = (.orderCancelled, .cancelled) },
            "orderChanged": { ($0.kind, $0.status) = (.orderChanged, .pending) },
            "paymentOverdue": { ($0.kind, $0.status) = (.paymentOverdue, .failed) },
            "refundDue": { $0.kind = .refundDue },
            "refundSucceeded": { $0.kind = .refundSucceeded },
            "refundFailed": { $0.kind = .refundFailed },
            "eventChanged": {
                $0.kind = .eventChanged
                $0.seats = []
            },
        ])

    private static let terms: [RowSample] =
        forms(
            "c3733d7 terms of a hold", \.terms.holds,
            HoldTermsRow(
                holdNumber: 3, pool: 1, exchangedOrder: 9, exchangedSeats: [SeatIndex(2)]),
            [
                "no allotment": { $0.pool = 0 },
                "no exchange": { ($0.exchangedOrder, $0.exchangedSeats) = (0, []) },
            ])
        + [
            RowSample("c3733d7 retired numbers") {
                var numbers = RetiredNumbers()
                numbers.feed = LogIndex(1)
                $0.retired = numbers
            }
        ]
}
