import Inventory
import Primitives
import Testing

extension Repertoire {
    /// Admits every buyer except the last.
    mutating func openWaitingRooms() {
        for index in shows.indices where [.strict, .late].contains(shows[index].setting) {
            let show = shows[index]
            sale.apply(
                .setQueue(
                    SetQueue(
                        event: show.event, state: .open, ratePerSecond: 10_000,
                        sessionSeconds: show.setting == .late ? 12 : 7_200,
                        secret: Digest256(high: 1, low: 2))))
            for role in Role.allCases { join(index, role.user) }
            join(index, "guest")
        }
        sale.pass(.seconds(2))
        for index in shows.indices {
            sale.apply(.admitNext(AdmitNext(event: shows[index].event, limit: 10_000)))
            join(index, "waiting")
        }
    }

    private mutating func join(_ index: Int, _ user: String) {
        let join = JoinQueue(event: shows[index].event, user: user, ticketBits: sale.bits())
        guard case .feature(.waitingRoom(.ticket(let view, _))) = sale.apply(.joinQueue(join))
        else { return }
        shows[index].tickets[user] = view.ticket.bits
    }
}

extension Attempt {
    private static func queue(
        _ name: String, _ state: QueueState, hasDraw: Bool? = nil
    ) -> Attempt {
        Attempt(name) { show, sale in
            [
                .setQueue(
                    SetQueue(
                        event: show.event, state: state, hasDraw: hasDraw,
                        secret: Digest256(high: sale.bits(), low: 1)))
            ]
        }
    }

    static let queues = [
        queue("to open", .open), queue("to paused", .paused), queue("to off", .off),
        queue("with a draw", .open, hasDraw: true),
    ]

    static let joins = ["newcomer", "waiting", "guest"].map { user in
        Attempt("of a \(user)") { show, sale in
            [.joinQueue(JoinQueue(event: show.event, user: user, ticketBits: sale.bits()))]
        }
    }

    static let admissions = [
        Attempt("") { show, _ in [.admitNext(AdmitNext(event: show.event, limit: 9))] }
    ]
}
