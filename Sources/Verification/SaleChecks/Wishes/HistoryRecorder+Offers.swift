package import Inventory
import Primitives

extension HistoryRecorder {
    /// The offers in the feed, each recorded as its user's request for the hold.
    /// - Parameters:
    ///   - position: the last change read so far.
    ///   - span: the times between which a change took effect.
    package func offers(
        in inventory: Inventory, after position: inout FeedPosition?,
        span: (FeedPosition) -> ClosedRange<History.Instant>
    ) -> [History.Operation] {
        var operations: [History.Operation] = []
        while let page = inventory.changes(after: position, limit: 1_000),
            let last = page.changes.last
        {
            position = last.position
            for change in page.changes {
                guard let made = change.offer, let event = change.event else { continue }
                let (seats, times) = (made.offer.seats.map(seatName), span(change.position))
                let request = History.HoldRequest(
                    event: event.content.event.event.text, user: made.user, key: made.wish.text,
                    seats: seats, ttl: made.offer.expiresAt - change.at)
                let view = History.HoldView(
                    hold: made.offer.hold.text, status: .held, seats: seats,
                    expiresAt: made.offer.expiresAt)
                let answer = History.HoldAnswer(view: view, isReplayed: false)
                operations.append(
                    History.Operation(
                        process: 0, call: times.lowerBound,
                        action: .hold(request, .ok(answer, at: times.upperBound))))
            }
        }
        return operations
    }
}
