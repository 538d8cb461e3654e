import HTTPProtocol
import Inventory
import Primitives

// The JSON responses of a waiting room, which the API calls a queue. A buyer who joins gets a
// ticket. Tickets are numbered in the order of admission, and `serving` is the highest number that
// has been admitted. Before the sale opens, tickets are in the lobby and have no number yet.

extension NamedSchema {
    static let queue = ResponseBody<(view: QueueView, hasSettings: Bool)>("Queue") {
        queue, fields in
        fields.include(queue?.view, .queueStatus)
        fields.list("prices", queue?.view.prices, .priceCount)
        fields.when(queue?.hasSettings) {
            // A stored limit of 0 means no limit, which the API shows as `null`.
            $0.nullable("active_max", queue?.view.activeMax == 0 ? nil : queue?.view.activeMax)
            $0.always("session_seconds", queue?.view.sessionSeconds)
            $0.always("admitted", queue?.view.active)
        }
    }

    /// The waiting room's status in an event's stream. It leaves out the prices, because streams
    /// repeat it several times a second.
    static let queueStatus = ResponseBody<QueueView> { queue, fields in
        fields.always("state", queue?.apiState, as: .oneOf(queueStates))
        fields.always("serving", queue?.serving)
        fields.always("joined", queue?.joined)
        fields.always("rate_per_second", queue?.ratePerSecond)
        fields.always("remaining", queue?.remaining)
        fields.always("rejoin", queue?.allowsRejoin)
        fields.optional("draw", queue?.draw, .draw)
    }

    static let priceCount = ResponseBody<PriceCount>("PriceCount") { price, fields in
        fields.always("amount", price?.amount)
        fields.always("remaining", price?.remaining)
    }

    static let ticket = ResponseBody<TicketView>("Ticket") { ticket, fields in
        var state = "lobby"
        var number = UInt32?.none
        var ahead = UInt32?.none
        var seconds = [Int64]?.none
        var until = WallTime?.none
        switch ticket?.state {
        case .lobby, nil: break
        case .waiting(let rank, let before, let estimate):
            state = "waiting"
            number = rank
            ahead = before
            seconds = estimate.map { [$0.lowerBound, $0.upperBound] }
        case .admitted(let rank, let end):
            state = "admitted"
            number = rank
            ahead = 0
            until = end
        case .over(let rank): (state, number) = ("over", rank)
        }
        fields.always("ticket", ticket?.ticket)
        fields.always("state", state, as: .oneOf(["lobby", "waiting", "admitted", "over"]))
        fields.nullable("number", number)
        fields.nullable("ahead", ahead)
        fields.nullable("wait_seconds", seconds, as: .list(of: .count, 2...2))
        fields.nullable("admitted_until", until)
        fields.always("queue_state", ticket?.queue.apiState, as: .oneOf(queueStates))
    }

    private static let queueStates = ["open", "paused", "off", "sold_out"]
}

extension Rendering {
    /// The waiting room's status. A million clients may request it each second. It needs no key, so
    /// caches can answer them.
    func queue(_ queue: QueueView) -> HTTPResponse {
        incoming.json(.ok, .queue, (queue, incoming.endpoint == .setQueue)) { headers in
            let isRead = incoming.endpoint == .readQueue
            headers.add("Cache-Control", isRead ? "public, max-age=1" : "no-store")
            addRevision(nil, to: &headers)
        }
    }

    func ticket(_ ticket: TicketView, _ replay: Replay) -> HTTPResponse {
        let isJoin = incoming.endpoint == .joinQueue
        if isJoin, incoming.isStranger(to: ticket.ticket) {
            return incoming.problemResponse(.madeWithKey)
        }
        return incoming.json(isJoin ? .created : .ok, .ticket, ticket) { headers in
            headers.add("Cache-Control", "no-store")
            if isJoin {
                let location = "/events/\(ticket.queue.event.text)/queue/\(ticket.ticket.text)"
                headers.add("Location", HTTPHeaderValue(location) ?? "")
                addReplay(replay, to: &headers)
            }
            addRevision(nil, to: &headers)
        }
    }
}

extension QueueView {
    /// The state in the API. An open or paused room shows `sold_out` if there is nothing left to
    /// wait for.
    var apiState: String {
        switch state {
        case .off: "off"
        case .open, .paused: isSoldOut ? "sold_out" : state == .open ? "open" : "paused"
        }
    }
}
