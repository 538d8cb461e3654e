import Inventory
import Primitives
import Testing

extension Repertoire {
    /// Admits every buyer except the last.
    mutating func openWaitingRooms() {
        for place in shows.indices where [.strict, .late].contains(shows[place].setting) {
            let show = shows[place]
            sale.apply(
                .setQueue(
                    SetQueue(
                        event: show.event, state: .open, ratePerSecond: 10_000,
                        sessionSeconds: show.setting == .late ? 12 : 7_200,
                        secret: Digest256(high: 1, low: 2))))
            for role in Role.allCases { join(place, role.user) }
            join(place, "guest")
        }
        sale.pass(.seconds(2))
        for place in shows.indices {
            sale.apply(.admitNext(AdmitNext(event: shows[place].event, limit: 10_000)))
            join(place, "waiting")
        }
    }

    private mutating func join(_ place: Int, _ user: String) {
        let join = JoinQueue(event: shows[place].event, user: user, ticketBits: sale.bits())
        guard case .feature(.waitingRoom(.ticket(let view, _))) = sale.apply(.joinQueue(join))
        else { return }
        shows[place].tickets[user] = view.ticket.bits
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

extension LostRowTests {
    @Test func lostWaitingRoomRowIsNoticed() throws {
        try Self.isMissed(\.features.queues.rows)
        try Self.isMissed(\.features.queues.places)
        try Self.isMissed(\.features.queues.admissions)
    }
}
