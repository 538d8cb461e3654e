import Inventory
import Primitives

// Rows that release `bb6ec39` stores.

extension RowSample {
    static let first: [[RowSample]] = [
        forms(
            "bb6ec39 event", \.events, event(1, seats: 5),
            [
                "the other optional fields": { $0 = event(2, seats: 5) },
                "no prices": { $0.content.prices = [] },
                "texts": {
                    $0.content.name = "Łódź 'n' \"🎟\""
                    $0.content.owner = ""
                },
                "archived": { $0.archivedAt = WallTime(1_800_000_000_000) },
            ]),
        [
            RowSample("bb6ec39 seats") {
                $0.events = [event(1, seats: 6)]
                $0.holds = [
                    hold(1, seats: [0]), hold(2, seats: [1], status: .paymentPending),
                    hold(70_000, seats: [2], status: .booked),
                ]
                $0.orders = [order(1, hold: 70_000, seats: [2], status: .confirmed)]
                $0.seats = [
                    change(0, .initial, SeatImage(.held, 1, hold: 1)),
                    change(1, .initial, SeatImage(.paymentPending, 1, hold: 2)),
                    change(2, .initial, SeatImage(.booked, 1, hold: 70_000)),
                    change(3, .initial, SeatImage(.blocked, 1)),
                    change(4, .initial, SeatImage(.blocked, 1)),
                    change(4, SeatImage(.blocked, 1), SeatImage(.available, 2)),
                ]
            }
        ],
        holds,
        forms(
            "bb6ec39 order", \.orders, order(1, hold: 2, seats: [0, 70_000], status: .pending),
            [
                "confirmed": { $0 = order(1, hold: 2, seats: [], status: .confirmed) },
                "failed": { $0.status = .failed },
                "cancelled": {
                    ($0.status, $0.cancelledAt) = (.cancelled, WallTime(1_795_343_600_000))
                    $0.confirmedAt = WallTime(1_795_343_500_000)
                },
                "texts": { $0.user = "Zoë 'O\"Neil'" },
            ]),
        forms(
            "bb6ec39 payment", \.payments, payment(1, order: 2),
            [
                "cancelling": { $0.status = .cancelling },
                "succeeded": {
                    ($0.status, $0.reference) = (.succeeded, "ch_1")
                    $0.settledAt = WallTime(1_795_343_402_500)
                },
                "declined": { $0.status = .declined }, "cancelled": { $0.status = .cancelled },
                "texts": {
                    $0.key = "é"
                    $0.token = ""
                    $0.provider = ""
                },
            ]),
        forms(
            "bb6ec39 refund", \.refunds, refund(1, payment: 2),
            [
                "confirmed": {
                    ($0.status, $0.reference) = (.confirmed, "re_1")
                    $0.settledAt = WallTime(1_795_343_600_000)
                }
            ]),
        [
            RowSample("bb6ec39 retired numbers") {
                var numbers = RetiredNumbers()
                numbers.event = 1
                numbers.hold = 2
                numbers.order = 3
                numbers.payment = 4
                numbers.refund = 5
                $0.retired = numbers
            }
        ],
        system,
    ]

    private static let holds = forms(
        "bb6ec39 hold", \.holds, hold(1, seats: [3, 0]),
        [
            "payment pending": { $0.status = .paymentPending },
            "booked": { ($0.status, $0.orderNumber) = (.booked, 7) },
            "released": {
                ($0.status, $0.endedAt) = (.released, WallTime(1_795_343_500_000))
            },
            "expired": { ($0.status, $0.endedAt) = (.expired, WallTime(1_795_344_000_123)) },
            "requestedTTLSeconds": { $0.requestedTTLSeconds = 90 },
            "extended": { $0.extensions = 1 },
            "fewer seats": { $0.seats = [SeatIndex(0)] },
            "amended": {
                $0.amendments = [AmendmentRecord(keyHash: .max, bodyHash: 9)]
            },
            "texts": {
                $0.user = String(repeating: "Zoë", count: 40)
                $0.key = "'\"\\"
            },
        ])

    private static let system: [RowSample] = {
        let layout = LayoutCodec.encode([
            LayoutSection(
                id: "P", name: "Parkett-é", color: "#a0b1c2",
                rows: [
                    LayoutRow(id: "A", seats: .range(first: 1, last: 5)),
                    LayoutRow(id: "B", seats: .labels(["x", "ÿ"])),
                ]),
            LayoutSection(id: "", name: "", color: nil, rows: []),
        ])
        func part(_ number: UInt32, _ bytes: [UInt8]) -> ImportVenuePart {
            ImportVenuePart(
                venue: VenueID(group: .first, shard: .system, bits: 9), part: number, count: 2,
                bytes: bytes,
                receivedAt: WallTime(1_795_343_000_000))
        }
        return [
            RowSample("bb6ec39 part of a venue", shard: .system) {
                $0.venueParts = [part(1, [0, 1, 255])]
            },
            RowSample("bb6ec39 venue", shard: .system) {
                $0.venueParts = [part(0, layout)]
                $0.venues = [
                    VenueRow(
                        content: PublishVenue(
                            venue: VenueID(group: .first, shard: .system, bits: 9),
                            owner: "organizer",
                            name: "Große Halle", partCount: 1,
                            layoutHash: LayoutCodec.hash(ofEncoded: layout), bodyHash: 3),
                        createdAt: WallTime(1_795_343_400_000), publishedIndex: LogIndex(1))
                ]
            },
            RowSample("9308924 venue, amended", shard: .system) {
                var row = VenueRow(
                    content: PublishVenue(
                        venue: VenueID(group: .first, shard: .system, bits: 9), owner: "o",
                        name: "n", partCount: 1, layoutHash: LayoutCodec.hash(ofEncoded: layout),
                        bodyHash: 3),
                    createdAt: WallTime(8), publishedIndex: LogIndex(1))
                row.amendment = VenueAmendment(index: LogIndex(2), at: WallTime(9))
                $0.venueParts = [part(0, layout)]
                $0.venues = [row]
            },
            RowSample("bb6ec39 webhook", shard: .system) {
                $0.webhooks = [
                    WebhookRow(
                        content: KeepWebhook(
                            provider: "stripe", bodyHash: 7, body: Array("{\"id\": \"é\"}".utf8)),
                        receivedAt: WallTime(1_795_343_400_000))
                ]
            },
            RowSample("bb6ec39 members", shard: .system) { $0.members = [[1, 0, 255]] },
        ]
    }()
}
