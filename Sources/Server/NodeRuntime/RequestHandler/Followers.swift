import API
import HTTPConnections
import Inventory
import Primitives
import SystemIO

/// Clients that follow the seats of events, on one loop. What has changed is gathered, written once
/// for each event, and sent to some clients a turn, so that nobody else waits for them. With many
/// followers a round takes longer, and the next one has more in it.
final class Followers {
    private final class Audience {
        let event: EventID
        /// The request that the first of them came with: the core is asked by it.
        let exchange: Exchange
        /// What is kept for them all.
        let bytes: Int
        var stream: EventStream
        /// What newcomers get first. It has all seats, so they share it.
        var beginning: LivePiece?
        var places: [ResponsePlace] = []
        var round = Round.over
        /// Those who came during a round, and know already what it tells.
        var newcomers: [ResponsePlace] = []
        var toldAt: MonotonicTime
        /// When the core last knew the seats.
        var knownAt: MonotonicTime

        init(_ event: EventID, _ exchange: Exchange, _ view: SeatMapView, at now: MonotonicTime) {
            self.event = event
            self.exchange = exchange
            bytes = Followers.bytes(for: view)
            stream = EventStream(view)
            toldAt = now
            knownAt = now
        }

        var isEmpty: Bool { places.isEmpty && newcomers.isEmpty }

        func beginning(for exchange: Exchange) -> LivePiece {
            if exchange.followsAgain { return LivePiece(stream.beginning(for: exchange)) }
            let piece = beginning ?? LivePiece(stream.beginning(for: exchange))
            beginning = piece
            return piece
        }
    }

    private enum Round {
        /// → asking
        case over
        /// The core is asked for the seats. → telling, over
        case asking
        /// So many have the piece. → over
        case telling(LivePiece, count: Int)
    }

    private let loop: EventLoop
    private let server: HTTPServer<RequestHandler>
    private let ask: (EventID, Exchange) -> Void
    private var audiences: [EventID: Audience] = [:]
    /// In the order in which the core is asked for their seats, and whose turn is next. Those that
    /// have ended leave when it is their turn.
    private var order: [Audience] = []
    private var next = 0
    private var bytes = 0

    /// How many clients there are.
    private(set) var count = 0

    /// How long changes are gathered.
    private static let interval = Milliseconds(150)
    /// A silent connection is told that somebody is there.
    private static let silenceMax = Milliseconds.seconds(15)
    /// Another node may know more than one that has been alone for so long.
    private static let ignoranceMax = Milliseconds.seconds(10)
    private static let toldAtOnceMax = 256
    /// The core is asked for so many events at a time, or a sixteenth of them.
    private static let askedAtOnceMax = 256
    private let bytesMax: Int

    /// - Parameter ask: has the core tell the event's seats, for `tell` or `end`.
    init(
        _ loop: EventLoop, _ server: HTTPServer<RequestHandler>, bytesMax: Int,
        ask: @escaping (EventID, Exchange) -> Void
    ) {
        self.loop = loop
        self.server = server
        self.bytesMax = bytesMax
        self.ask = ask
    }

    /// The seats' states, twice as text for newcomers and once as a map, and the last changes.
    private static func bytes(for view: SeatMapView) -> Int { 4_096 + 6 * view.states.count }

    /// Reserves room for one more client and the event. `add` must follow if there is some.
    func reserveRoom(for event: EventID, _ view: SeatMapView) -> Bool {
        (audiences[event] != nil || bytes + Self.bytes(for: view) <= bytesMax)
            && server.reserveLive()
    }

    /// Begins to tell a client of the event, for which room is reserved.
    func add(_ place: ResponsePlace, _ exchange: Exchange, _ event: EventID, _ view: SeatMapView) {
        guard server.begin(at: place, with: exchange.streamResponse) else { return }
        let audience =
            audiences[event] ?? begin(Audience(event, exchange, view, at: loop.now))
        guard send(audience.beginning(for: exchange), to: place) else { return }
        count += 1
        if case .telling = audience.round {
            audience.newcomers.append(place)
        } else {
            audience.places.append(place)
        }
    }

    private func begin(_ audience: Audience) -> Audience {
        if order.isEmpty { scheduleRound() }
        order.append(audience)
        audiences[audience.event] = audience
        bytes += audience.bytes
        return audience
    }

    /// The event's seats as they are now.
    func tell(_ view: SeatMapView, of event: EventID) {
        guard let audience = audiences[event] else { return }
        audience.knownAt = loop.now
        let isSilent = audience.toldAt + Self.silenceMax <= loop.now
        let news = audience.stream.advance(to: view)
        if news != nil { audience.beginning = nil }
        guard let piece = news ?? (isSilent ? EventStream.comment : nil) else {
            audience.round = .over
            return
        }
        audience.toldAt = loop.now
        audience.round = .telling(LivePiece(piece), count: 0)
        goOn(audience)
    }

    /// The core does not know the event's seats as they are now.
    func miss(_ event: EventID) {
        guard let audience = audiences[event] else { return }
        audience.round = .over
        if audience.knownAt + Self.ignoranceMax <= loop.now { end(event) }
    }

    /// Nothing more is known of the event here: its followers are to ask again, or elsewhere.
    func end(_ event: EventID) {
        guard let audience = remove(event) else { return }
        audience.round = .over
        for place in audience.places + audience.newcomers { server.end(at: place) }
    }

    private func remove(_ event: EventID) -> Audience? {
        guard let audience = audiences.removeValue(forKey: event) else { return nil }
        bytes -= audience.bytes
        count -= audience.places.count + audience.newcomers.count
        return audience
    }

    func endAll() {
        for event in audiences.keys { end(event) }
    }

    private func goOn(_ audience: Audience) {
        guard case .telling(let piece, let told) = audience.round else { return }
        let end = min(told + Self.toldAtOnceMax, audience.places.count)
        var kept = told
        for place in audience.places[told..<end] where send(piece, to: place) {
            audience.places[kept] = place
            kept += 1
        }
        audience.places.removeSubrange(kept..<end)
        count -= end - kept
        if kept < audience.places.count {
            audience.round = .telling(piece, count: kept)
            loop.schedule(after: .zero) { [weak self] in self?.goOn(audience) }
        } else {
            audience.places += audience.newcomers
            audience.newcomers = []
            audience.round = .over
        }
    }

    private func send(_ piece: LivePiece, to place: ResponsePlace) -> Bool {
        server.append(piece, at: place, bytesMax: EventStream.bytesBehindMax)
    }

    private func scheduleRound() {
        loop.schedule(after: Self.interval) { [weak self] in self?.beginRound() }
    }

    /// Asks the core for the seats of those whose turn it is.
    private func beginRound() {
        let due = max(Self.askedAtOnceMax, order.count / 16)
        for _ in 0..<min(due, order.count) {
            if next >= order.count { next = 0 }
            let audience = order[next]
            guard audiences[audience.event] === audience, !audience.isEmpty else {
                if audiences[audience.event] === audience { _ = remove(audience.event) }
                order.swapAt(next, order.count - 1)
                order.removeLast()
                continue
            }
            next += 1
            guard case .over = audience.round else { continue }
            audience.round = .asking
            ask(audience.event, audience.exchange)
        }
        if !order.isEmpty { scheduleRound() }
    }
}
