import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes for waiting rooms, where buyers wait for their turn to hold seats. The API calls
    /// a waiting room a queue, and a buyer's ticket proves their place in it.
    static let waitingRoom = RouteGroup(
        routes: [
            Route(
                .setQueue, .put, "/events/{id}/queue", for: .organizerOrOperator,
                "Open, pause or close a waiting room", [.largeResponse],
                body: .json(.queueSettings),
                answers: [.json(.ok, .queue)], refusals: [.eventArchived]
            ) { request, random throws(Problem) in
                let event: EventID = try request.id(.event)
                let settings = try request.body(QueueSettings())
                let secret = Digest256(high: random(), low: random())
                return .write(.setQueue(settings.command(at: event, secret)))
            },
            Route(
                .readQueue, .get, "/events/{id}/queue", for: .open, also: .singleEventCallers,
                limit: .queue, "Read a waiting room's status",
                [.read, .largeResponse, .forBuyersPages],
                answers: [.json(.ok, .queue)]
            ) { request, _ throws(Problem) in
                try request.read(.queue(try request.id(.event)))
            },
            Route(
                .joinQueue, .post, "/events/{id}/queue", for: .buyer, limit: .joins,
                "Join a waiting room", body: .json(.newTicket),
                answers: [.json(.created, .ticket)], refusals: [.eventArchived, .limitExceeded]
            ) { request, random throws(Problem) in
                let event: EventID = try request.id(.event)
                let named = try request.body(UserBody()).user
                let user = try request.incoming.user(named: named)
                let bits = request.incoming.provenance.mark(random())
                return .write(.joinQueue(JoinQueue(event: event, user: user, ticketBits: bits)))
            },
            Route(
                .readTicket, .get, "/events/{id}/queue/{ticket}",
                [.id(EventID.self), .id(TicketID.self)], for: .buyer, limit: .queue,
                "Read a place in a waiting room", [.read], answers: [.json(.ok, .ticket)]
            ) { request, _ throws(Problem) in
                let (event, name) = try request.incoming.eventAndName()
                guard let ticket = TicketID(name) else { throw .noTicket }
                return try request.read(.ticket(ticket, of: event))
            },
            Route(
                .listDrawEntries, .get, "/events/{id}/queue/entries", for: .open,
                also: .singleEventCallers, limit: .queue, "List the entries in a draw",
                [.largeResponse],
                answers: [.other("text/plain")],
                refusals: [.eventArchived, .notOnSale]
            ) { request, _ throws(Problem) in
                try request.read(.drawEntries(try request.id(.event), from: 0))
            },
        ],
        documents: [.queueSettings, .newTicket, .queue, .priceCount, .ticket],
        problem: { refusal, _ in
            switch refusal {
            case .feature(.waitingRoom(.admissionRequired(let error))):
                Problem(.admissionRequired, error.message)
            case .feature(.waitingRoom(.queueInvalid(let error))): error.problem
            case .notFound(.queue):
                Problem(
                    .notFound,
                    "This event has no open waiting room. You can hold seats without a ticket.")
            case .notFound(.ticket): .noTicket
            default: nil
            }
        },
        response: { answer, rendering in
            guard case .outcome(.feature(.waitingRoom(let outcome))) = answer else { return nil }
            return switch outcome {
            case .queue(let queue): rendering.queue(queue)
            case .ticket(let ticket, let replay): rendering.ticket(ticket, replay)
            }
        },
        streamMessages: { before, now in
            let position = now.features.queue.map(QueuePosition.init)
            // Without `before`, a client has just connected, and needs the current state.
            let hasChanged =
                before == nil || before?.features.queue.map(QueuePosition.init) != position
            guard hasChanged else { return nil }
            guard let queue = now.features.queue else { return [] }
            let data = [UInt8].json(.queueStatus, queue)
            return Array("event: queue\ndata: ".utf8) + data + [0x0A, 0x0A]
        })
}

/// The parts of a waiting room whose changes are sent to waiting buyers. The number of people is
/// left out, because it changes constantly.
private struct QueuePosition: Equatable {
    let state: String
    let serving: UInt32
    let isDrawn: Bool

    init(_ queue: QueueView) {
        state = queue.apiState
        serving = queue.serving
        // A draw's secret is published only once the draw has taken place.
        isDrawn = queue.draw?.secret != nil
    }
}

// MARK: refusals

extension AdmissionError {
    fileprivate var message: String {
        switch self {
        case .noTicket:
            "This event has a waiting room. Join it, and send your ticket as queue_ticket once it "
                + "is admitted."
        case .otherTicket: "This queue_ticket doesn't belong to this user and event."
        case .waiting: "This queue_ticket has not been admitted yet."
        case .over: "This queue_ticket was already used for an order, or has expired."
        }
    }
}

extension Problem {
    fileprivate static let noTicket = Problem(.notFound, "There is no ticket with this id.")
}

extension QueueError {
    fileprivate var problem: Problem {
        switch self {
        case .outOfRange: Problem(.invalidField, "A setting of the waiting room is out of range.")
        case .noState: .invalid("state", "is missing; a new waiting room requires it")
        }
    }
}
