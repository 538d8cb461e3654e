import Inventory
import Primitives

extension Attempt {
    /// A code for every seat of every order, whether it is valid or not.
    private static func codes(_ show: Show) -> [String] {
        show.orders.map(\.order).flatMap { order in
            order.seats.map { TicketCode(order: order.id, number: order.number, seat: $0).text }
        }
    }

    private static func admit(_ show: Show, gate: String, at time: WallTime? = nil) -> ShardCommand
    {
        let scans = codes(show).map { Scan(code: $0, gate: gate, id: gate, at: time) }
        return .feature(.door(.admit(AdmitGuests(event: show.event, scans: scans, isBatch: true))))
    }

    static let checkIns = [
        Attempt("") { show, _ in [admit(show, gate: "north")] },
        Attempt("twice") { show, sale in
            [admit(show, gate: "north"), admit(show, gate: "south", at: sale.now)]
        },
    ]

    static let exits = [
        Attempt("") { show, _ in
            [admit(show, gate: "north")]
                + codes(show).prefix(3).map {
                    .feature(.door(.letOut(LetOut(event: show.event, code: $0))))
                }
        },
        Attempt("before the entry is reported") { show, sale in
            codes(show).prefix(3).map {
                .feature(.door(.letOut(LetOut(event: show.event, code: $0))))
            } + [admit(show, gate: "south", at: sale.now)]
        },
    ]
}
