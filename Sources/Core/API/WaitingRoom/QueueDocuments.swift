import HTTPProtocol
import Inventory
import Primitives

// The waiting room documents that clients receive: their schemas and their writers.

extension NamedSchema {
    static let queue = NamedSchema(
        "Queue",
        [
            .always("state", .oneOf(queueWords)), .always("serving", .count),
            .always("joined", .count), .always("rate_per_second", .count),
            .always("remaining", .count), .always("rejoin", .flag),
            .maybe("draw", .named(.draw)), .always("prices", .list(of: .named(.priceCount))),
            .maybe("active_max", .count.orNull), .maybe("session_seconds", .count),
            .maybe("admitted", .count),
        ])

    static let priceCount = NamedSchema(
        "PriceCount", [.always("amount", .count), .always("remaining", .count)])

    static let ticket = NamedSchema(
        "Ticket",
        [
            .always("ticket", .id(TicketID.self)),
            .always("state", .oneOf(["lobby", "waiting", "admitted", "over"])),
            .always("number", .count.orNull), .always("ahead", .count.orNull),
            .always("wait_seconds", .list(of: .count, 2...2).orNull),
            .always("admitted_until", .time.orNull), .always("queue_state", .oneOf(queueWords)),
        ])

    private static let queueWords = ["open", "paused", "off", "sold_out"]
}

extension Rendering {
    /// A million clients may request this each second. It needs no key, so caches can answer them.
    func queue(_ queue: QueueView) -> HTTPResponse {
        exchange.json(.ok) { headers in
            let isRead = exchange.endpoint == .readQueue
            headers.add("Cache-Control", isRead ? "public, max-age=1" : "no-store")
            addRevision(nil, to: &headers)
        } _: { body in
            queue.writeQueue(to: &body)
            body.array("prices") { prices in
                for price in queue.prices {
                    prices.object { object in
                        object.field("amount", price.amount)
                        object.field("remaining", price.remaining)
                    }
                }
            }
            guard exchange.endpoint == .setQueue else { return }
            body.field("active_max", queue.activeMax == 0 ? nil : Int(queue.activeMax))
            body.field("session_seconds", Int(queue.sessionSeconds))
            body.field("admitted", queue.active)
        }
    }

    func ticket(_ ticket: TicketView, _ replay: Replay) -> HTTPResponse {
        let isJoin = exchange.endpoint == .joinQueue
        return exchange.json(isJoin ? .created : .ok) { headers in
            headers.add("Cache-Control", "no-store")
            if isJoin {
                let place = "/events/\(ticket.queue.event.text)/queue/\(ticket.ticket.text)"
                headers.add("Location", HTTPHeaderValue(place) ?? "")
                addReplay(replay, to: &headers)
            }
            addRevision(nil, to: &headers)
        } _: { body in
            ticket.writeTicket(to: &body)
        }
    }
}

extension QueueView {
    /// An open or paused room shows `sold_out` when there is nothing left to wait for.
    var word: String {
        switch state {
        case .off: "off"
        case .open, .paused: isSoldOut ? "sold_out" : state == .open ? "open" : "paused"
        }
    }

    /// Leaves out the prices, because streams repeat this several times a second.
    func writeQueue(to queue: inout JSONObjectWriter) {
        queue.field("state", word)
        queue.field("serving", Int(serving))
        queue.field("joined", joined)
        queue.field("rate_per_second", Int(ratePerSecond))
        queue.field("remaining", remaining)
        queue.field("rejoin", allowsRejoin)
        draw?.writeDraw(to: &queue)
    }
}

extension TicketView {
    fileprivate func writeTicket(to object: inout JSONObjectWriter) {
        var (word, number, ahead) = ("lobby", UInt32?.none, UInt32?.none)
        var (seconds, until) = (ClosedRange<Int64>?.none, WallTime?.none)
        switch state {
        case .lobby: break
        case .waiting(let place, let before, let estimate):
            (word, number, ahead, seconds) = ("waiting", place, before, estimate)
        case .admitted(let place, let end):
            (word, number, ahead, until) = ("admitted", place, 0, end)
        case .over(let place): (word, number) = ("over", place)
        }
        object.field("ticket", ticket)
        object.field("state", word)
        object.field("number", number.map { Int($0) })
        object.field("ahead", ahead.map { Int($0) })
        if let seconds {
            object.array("wait_seconds") { array in
                array.element(seconds.lowerBound)
                array.element(seconds.upperBound)
            }
        } else {
            object.field("wait_seconds", Int?.none)
        }
        object.field("admitted_until", until.map(Timestamp.init))
        object.field("queue_state", queue.word)
    }
}
