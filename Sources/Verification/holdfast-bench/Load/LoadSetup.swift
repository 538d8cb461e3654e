import Primitives
import SystemIO

/// Creates what a load needs: a venue, events and, for some loads, existing holds.
struct LoadSetup {
    private let nodes: ClusterNodes
    private let options: LoadOptions
    let key: AdminKey
    let run: String
    private let progress: Progress
    let client: BlockingClient

    /// The number of existing holds that refused requests collide with.
    private static var holdsTaken: Int { 1_000 }

    /// - Parameter run: makes this run's keys unique.
    init(
        loop: EventLoop, nodes: ClusterNodes, options: LoadOptions, key: AdminKey, run: String,
        progress: Progress
    ) {
        self.nodes = nodes
        self.options = options
        self.key = key
        self.run = run
        self.progress = progress
        client = BlockingClient(loop: loop, nodes: nodes)
    }

    /// Creates everything that the load needs, and returns the load.
    func prepare() throws(BenchError) -> any Workload {
        let browsers = try options.browsers(run: run)
        let payee = try shopKey("seller-key").map(PurchaseWorkload.Payee.checkout)
        let buyersKey = try shopKey("shop-key")
        let events = try createEvents()
        let holds = HoldWorkload(
            options, eventIDs: events, run: run, browsers: browsers, key: buyersKey)
        let load: any Workload =
            switch options.kind {
            case .holds: holds
            case .purchase, .sellout:
                PurchaseWorkload(holds, payee: payee ?? (options.paysCash ? .till(key) : .provider))
            case .refuse: try takeSeats(of: events[0])
            case .seatmap: ReadWorkload.seatMaps(eventID: events[0], nodes: nodes)
            case .revalidate: ReadWorkload.knownSeatMaps(eventID: events[0], nodes: nodes)
            case .browse: ReadWorkload.browsing(nodes: nodes)
            case .join: try openWaitingRoom(of: events[0])
            case .mixed:
                MixedWorkload(
                    (6, ReadWorkload.knownSeatMaps(eventID: events[0], nodes: nodes)),
                    (3, ReadWorkload.browsing(nodes: nodes)), (1, holds))
            }
        try flush()
        return load
    }

    /// Waits for the events' rows to be written, so that this work doesn't distort the measurement.
    func flush() throws(BenchError) {
        progress.show("writing their rows")
        for place in nodes.places where answers(place) {
            _ = try client.perform("POST /cluster/flush", .node(place)) {
                $0.appendRequest("POST", inGroup("/cluster/flush"), key: key, body: [])
            }
            // Followers forward a request with a token, so no redirect would lead to the leader.
            if nodes.places.count > 1, answers(place, "/leaderz", within: Milliseconds(200)) {
                nodes.leader = place
            }
        }
    }

    private func shopKey(_ name: String) throws(BenchError) -> AdminKey? {
        guard let folder = options.shopFolder else { return nil }
        return try AdminKey.read("\(folder)/\(name)")
    }

    private func inGroup(_ path: String) -> String {
        options.group.map { "\(path)?group=\($0)" } ?? path
    }

    /// A cluster can sell even if some of its nodes are down.
    private func answers(
        _ node: NodePlace, _ path: String = "/healthz", within limit: Milliseconds = .seconds(2)
    ) -> Bool {
        do throws(BenchError) {
            _ = try client.perform("GET \(path)", .node(node), within: limit) {
                $0.appendRequest("GET", path)
            }
            return true
        } catch {
            return false
        }
    }

    /// Creates events of free seats and returns their ids.
    func createEvents() throws(BenchError) -> [String] {
        let count =
            options.kind.takesSeats
            ? options.offer.eventsNeeded(holds: options.holdsMax) : options.offer.eventsAtOnce
        let stadium = options.offer.stadium
        let venue = try client.create(
            inGroup("/venues"), "venue_id", key: key, idempotencyKey: "\(run)-venue",
            body: stadium.venueBody(name: "Load Arena \(run)"))
        let startsAt = SystemClock.wallNow() + .seconds(30 * 86_400)
        var eventIDs: [String] = []
        for number in 1...count {
            progress.show("creating events: \(number) of \(count)")
            let body = stadium.eventBody(
                name: "Load \(run) \(number)", venueID: venue, startsAt: startsAt,
                holdTTLSeconds: options.ttlSeconds...900)
            eventIDs.append(
                try client.create(
                    inGroup("/events"), "event_id", key: key,
                    idempotencyKey: "\(run)-event-\(number)", body: body))
        }
        return eventIDs
    }

    private func takeSeats(of eventID: String) throws(BenchError) -> RefusedWorkload {
        progress.show("taking seats")
        let offer = options.offer
        var supply = SeatSupply(offer, eventCount: 1)
        var writer = HoldWriter(offer, eventIDs: [eventID], run: "\(run)-first")
        var seats: [SeatNumber] = []
        for number in 0..<Self.holdsTaken {
            guard let next = supply.next() else { break }
            let call = "POST /events/\(eventID)/reservations"
            let answer = try client.perform(call) {
                writer.append(number: number, event: 0, seat: next.seat, to: &$0)
            }
            guard answer.status == 201 else {
                throw .unexpected(call, answer)
            }
            seats.append(next.seat)
        }
        return RefusedWorkload(offer, eventID: eventID, run: run, seats: seats)
    }
}

extension WorkloadKind {
    /// Whether each request needs free seats.
    fileprivate var takesSeats: Bool {
        switch self {
        case .holds, .purchase, .sellout, .mixed: true
        case .refuse, .seatmap, .revalidate, .browse: false
        case .join: false
        }
    }
}
