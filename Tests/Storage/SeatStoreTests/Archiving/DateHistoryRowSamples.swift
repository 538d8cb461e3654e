import Inventory
import Primitives

extension RowSample {
    static let dateHistories = others(
        "772d743 event", \.events, event(1, seats: 5),
        [
            "never moved": { $0.dateHistory = DateHistory() },
            "moved and paused": {
                var history = DateHistory()
                (history.changedAt, history.movedIntoPastAt) = (WallTime(8), WallTime(7))
                history.isPausedEarly = true
                $0.dateHistory = history
            },
        ]
    )

    static let endedPauses = others(
        "8ba0282 event", \.events, event(1, seats: 5),
        ["after its pause": { $0.endedPause = EndedPause(at: WallTime(9), agedFrom: WallTime(7)) }]
    )
}
