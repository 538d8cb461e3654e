import Inventory
import Primitives

extension RowSample {
    static let queues: [RowSample] =
        forms(
            "c3733d7 queue", \.features.queues.rows,
            QueueRow(
                eventNumber: 1, state: .open, ratePerSecond: 50, activeMax: 9, sessionSeconds: 600,
                secret: Digest256(high: 1, low: .max), lobbyCount: 3, drawnAt: WallTime(7),
                serving: 4, credit: 999, creditAt: WallTime(8)),
            [
                "off": { $0.state = .off }, "paused": { $0.state = .paused },
                "no secret": { $0.secret = nil }, "not drawn": { $0.drawnAt = nil },
            ])
        + forms(
            "c3733d7 place in a queue", \.features.queues.places,
            QueuePlaceRow(eventNumber: 1, place: 0, ticketBits: 7 << 32, user: .max), [:])
        + forms(
            "c3733d7 admission", \.features.queues.admissions,
            AdmissionRow(eventNumber: 1, first: 2, last: 7, until: WallTime(9), ordered: [2, 5]),
            ["nobody has ordered": { $0.ordered = [] }])

    static let draws = forms(
        "15d7e71 queue", \.features.queues.rows,
        QueueRow(
            eventNumber: 1, state: .open, ratePerSecond: 50, activeMax: 9, sessionSeconds: 600,
            secret: .zero, lobbyCount: 3, drawnAt: nil, serving: 4, credit: 999,
            creditAt: WallTime(8),
            terms: QueueTerms(turnClock: TurnClock(time: WallTime(5), at: WallTime(6)))),
        [
            "draw": { $0.terms?.draw = EntryDraw() },
            "rejoin": { $0.allowsRejoin = true }, "no rejoin": { $0.allowsRejoin = false },
            "closed draw": { $0.terms?.draw = EntryDraw(closedAt: WallTime(7)) },
            "beacon": {
                $0.terms?.draw = EntryDraw(beacon: DrawBeacon(chain: "drand-quicknet", round: 3))
            },
            "beacon's value": {
                $0.terms?.draw = EntryDraw(
                    closedAt: WallTime(7),
                    beacon: DrawBeacon(chain: "é", round: 1, value: Digest256(high: 1, low: 2)))
            },
        ])
}
