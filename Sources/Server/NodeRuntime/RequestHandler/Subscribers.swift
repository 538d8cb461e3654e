import API
import HTTPConnections
import Inventory
import Primitives
import SystemIO

/// Streams the seats of events to *subscribers*, the clients of one loop that follow an event.
///
/// The subscribers of one event are its *audience*. In each *round*, the core is queried for the
/// event's seats, and their changes are encoded once, as a *piece*. The piece is sent to a few
/// clients per iteration, so that other work doesn't wait. With many subscribers, or little
/// `StreamBudget`, a round takes longer, and the next one carries more changes.
final class Subscribers {
    private final class Audience {
        let event: EventID
        /// The first subscriber's request, which is used to query the core.
        let incoming: Incoming
        /// The memory reserved for this audience.
        let bytes: Int
        var stream: EventStream
        /// The first piece for new subscribers. It has all seats, so they share it.
        var beginning: LivePiece?
        var clients: [ResponseSlot] = []
        var round = Round.idle
        /// Subscribers that joined during a round. Their first piece already had its changes, so
        /// they move to `clients` only when it ends.
        var newcomers: [ResponseSlot] = []
        var sentAt: MonotonicTime
        /// When the core last answered with the seats.
        var knownAt: MonotonicTime

        init(_ event: EventID, _ incoming: Incoming, _ view: SeatMapView, at now: MonotonicTime) {
            self.event = event
            self.incoming = incoming
            bytes = Subscribers.bytes(for: view)
            stream = EventStream(view)
            sentAt = now
            knownAt = now
        }

        var isEmpty: Bool { clients.isEmpty && newcomers.isEmpty }

        func beginning(for incoming: Incoming) -> LivePiece {
            if incoming.isReconnect { return LivePiece(stream.beginning(for: incoming)) }
            let piece = beginning ?? LivePiece(stream.beginning(for: incoming))
            beginning = piece
            return piece
        }
    }

    /// The state of an audience's round. In the comments, an arrow names the states that can
    /// follow.
    private enum Round {
        /// → querying
        case idle
        /// Waiting for the core's seats. → sending, idle
        case querying
        /// `count` subscribers have received the piece. → idle
        case sending(LivePiece, count: Int)
    }

    private let loop: EventLoop
    private let server: HTTPServer<RequestHandler>
    private let budget: StreamBudget
    private let ask: (EventID, Incoming) -> Void
    private var audiences: [EventID: Audience] = [:]
    /// The audiences in the order in which the core is queried, and the next one's index. An
    /// audience that has ended is removed when it is next.
    private var rotation: [Audience] = []
    private var next = 0
    private var bytes = 0

    /// The number of clients.
    private(set) var count = 0

    /// How long changes are batched.
    private static let interval = Milliseconds(150)
    /// An idle connection gets a keep-alive after this time.
    private static let silenceMax = Milliseconds.seconds(15)
    /// Streams end if the core hasn't answered for this long, because another node may know more.
    private static let stalenessLimit = Milliseconds.seconds(10)
    /// A round that lacks budget tries again after `budgetInterval`. After `budgetWaitMax`, its
    /// streams end.
    private static let budgetInterval = Milliseconds(20)
    private static let budgetWaitMax = Milliseconds.seconds(1)
    private static let notifiedAtOnceMax = 256
    /// The core is queried for this many events at a time, or a sixteenth of all if that is more.
    private static let queriedAtOnceMax = 256
    private let bytesMax: Int

    /// - Parameter ask: queries the core for the event's seats, and leads to `publish` or `end`.
    init(
        _ loop: EventLoop, _ server: HTTPServer<RequestHandler>, bytesMax: Int,
        budget: StreamBudget, ask: @escaping (EventID, Incoming) -> Void
    ) {
        self.loop = loop
        self.server = server
        self.bytesMax = bytesMax
        self.budget = budget
        self.ask = ask
    }

    /// The memory that an audience needs: the seats' states twice as text for new subscribers and
    /// once as a map, and the last changes.
    private static func bytes(for view: SeatMapView) -> Int { 4_096 + 6 * view.states.count }

    /// Whether a new client has a chance, so that it is worth querying the core.
    func mayAdmit(to event: EventID) -> Bool {
        server.hasSpaceForLive && !budget.isHot(event, at: loop.now)
    }

    /// Reserves space for one more client and its event. If it succeeds, you must call `add`.
    func reserveSpace(for event: EventID, _ view: SeatMapView) -> Bool {
        (audiences[event] != nil || bytes + Self.bytes(for: view) <= bytesMax)
            && mayAdmit(to: event) && server.reserveLive()
    }

    /// Sends the seat map to a new subscriber, for which space is reserved.
    func add(_ client: ResponseSlot, _ incoming: Incoming, _ event: EventID, _ view: SeatMapView) {
        guard server.begin(at: client, with: incoming.streamResponse) else { return }
        let audience =
            audiences[event] ?? begin(Audience(event, incoming, view, at: loop.now))
        let piece = audience.beginning(for: incoming)
        budget.spend(piece.byteCount, at: loop.now)
        guard send(piece, to: client) else { return }
        count += 1
        if case .sending = audience.round {
            audience.newcomers.append(client)
        } else {
            audience.clients.append(client)
        }
    }

    private func begin(_ audience: Audience) -> Audience {
        if rotation.isEmpty { scheduleRound() }
        rotation.append(audience)
        audiences[audience.event] = audience
        bytes += audience.bytes
        return audience
    }

    /// Publishes the event's current seats.
    func publish(_ view: SeatMapView, of event: EventID) {
        guard let audience = audiences[event] else { return }
        audience.knownAt = loop.now
        let isSilent = audience.sentAt + Self.silenceMax <= loop.now
        let changes = audience.stream.advance(to: view)
        if changes != nil { audience.beginning = nil }
        // Without changes, send only a keep-alive, if one is due.
        guard let piece = changes ?? (isSilent ? EventStream.comment : nil) else {
            audience.round = .idle
            return
        }
        audience.sentAt = loop.now
        budget.demand(piece.count, times: audience.clients.count, for: event, at: loop.now)
        audience.round = .sending(LivePiece(piece), count: 0)
        continueRound(audience)
    }

    /// Records that the core doesn't know the event's current seats.
    func recordUnavailable(_ event: EventID) {
        guard let audience = audiences[event] else { return }
        audience.round = .idle
        if audience.knownAt + Self.stalenessLimit <= loop.now { end(event) }
    }

    /// Ends the event's streams, so that its subscribers reconnect here or elsewhere.
    func end(_ event: EventID) {
        guard let audience = remove(event) else { return }
        audience.round = .idle
        for client in audience.clients + audience.newcomers { server.end(at: client) }
    }

    private func remove(_ event: EventID) -> Audience? {
        guard let audience = audiences.removeValue(forKey: event) else { return nil }
        bytes -= audience.bytes
        count -= audience.clients.count + audience.newcomers.count
        return audience
    }

    func endAll() {
        for event in audiences.keys { end(event) }
    }

    /// Sends the round's piece to the next few subscribers, and drops those that can't take it.
    private func continueRound(_ audience: Audience) {
        guard case .sending(let piece, let sentCount) = audience.round else { return }
        let due = min(Self.notifiedAtOnceMax, audience.clients.count - sentCount)
        // End the streams if the event has become too expensive (`grant` returns nil), or if the
        // round has lacked budget for too long.
        guard
            let granted = budget.grant(
                piece.byteCount, times: due, for: audience.event, at: loop.now),
            granted == due || loop.now < audience.sentAt + Self.budgetWaitMax
        else { return self.end(audience.event) }
        let end = sentCount + granted
        // Move the clients that took the piece to the front of this range, and remove the others.
        var kept = sentCount
        for client in audience.clients[sentCount..<end] where send(piece, to: client) {
            audience.clients[kept] = client
            kept += 1
        }
        audience.clients.removeSubrange(kept..<end)
        count -= end - kept
        if kept < audience.clients.count {
            audience.round = .sending(piece, count: kept)
            let delay = granted < due ? Self.budgetInterval : .zero
            loop.schedule(after: delay) { [weak self] in self?.continueRound(audience) }
        } else {
            audience.clients += audience.newcomers
            audience.newcomers = []
            audience.round = .idle
        }
    }

    private func send(_ piece: LivePiece, to client: ResponseSlot) -> Bool {
        server.append(piece, at: client, bytesMax: EventStream.bytesBehindMax)
    }

    private func scheduleRound() {
        loop.schedule(after: Self.interval) { [weak self] in self?.beginRound() }
    }

    /// Queries the core for the seats of the audiences that are next.
    private func beginRound() {
        let due = max(Self.queriedAtOnceMax, rotation.count / 16)
        for _ in 0..<min(due, rotation.count) {
            if next >= rotation.count { next = 0 }
            let audience = rotation[next]
            // Drop an audience from `rotation` if it has ended, or has lost its last client.
            guard audiences[audience.event] === audience, !audience.isEmpty else {
                if audiences[audience.event] === audience { _ = remove(audience.event) }
                rotation.swapAt(next, rotation.count - 1)
                rotation.removeLast()
                continue
            }
            next += 1
            guard case .idle = audience.round else { continue }
            audience.round = .querying
            ask(audience.event, audience.incoming)
        }
        if !rotation.isEmpty { scheduleRound() }
    }
}
