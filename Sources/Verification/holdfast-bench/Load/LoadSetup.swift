import HTTPProtocol
import Primitives
import SystemIO

/// Creates in the cluster what a benchmark's load needs: a venue, events and, for some loads,
/// existing holds.
struct LoadSetup {
    let driver: Driver
    let options: LoadOptions
    private var nodes: ClusterNodes { driver.nodes }
    private var run: String { driver.name }

    /// The number of existing holds that refused requests collide with.
    private static var holdsTaken: Int { 1_000 }

    /// Creates everything that the load needs, and returns the load.
    func prepare() throws(BenchError) -> any Workload {
        // With a secret for buyers' tokens, the requests imitate those of browsers.
        let browsers = try options.tokenSecretFile.map(driver.browsers)
        // A shop with its own checkout has two API keys. It reports payments with `seller-key`, and
        // holds seats for its buyers with `shop-key`.
        let payee = try shopKey("seller-key").map(PurchaseWorkload.Payee.checkout)
        let holdingKey = try shopKey("shop-key")
        let events = try createEvents()
        let holds = HoldWorkload(
            options, eventIDs: events, run: run, browsers: browsers, key: holdingKey)
        let load: any Workload =
            switch options.kind {
            case .holds: holds
            case .purchase, .sellout:
                PurchaseWorkload(
                    holds, payee: payee ?? (options.paysCash ? .cashDesk(driver.key) : .provider))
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

    /// Has each node write the new events to its database files. It would otherwise do that in the
    /// background, during the measurement. Also finds the leader.
    func flush() throws(BenchError) {
        driver.progress.show("writing their rows")
        for node in nodes.indices where isResponding(node) {
            _ = try driver.client.perform("POST /cluster/flush", .node(node)) {
                $0.appendRequest("POST", inGroup("/cluster/flush"), key: driver.key, body: [])
            }
            // The load should go straight to the leader. It can't rely on a redirect to get there,
            // because a follower forwards buyers' requests instead of redirecting them.
            if nodes.indices.count > 1, isResponding(node, "/leaderz", within: Milliseconds(200)) {
                nodes.leader = node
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

    /// Whether the node answers. This is checked because a cluster can sell even if some of its
    /// nodes are down.
    private func isResponding(
        _ node: NodeIndex, _ path: String = "/healthz", within limit: Milliseconds = .seconds(2)
    ) -> Bool {
        do throws(BenchError) {
            _ = try driver.client.perform("GET \(path)", .node(node), within: limit) {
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
            ? options.seatsOnSale.eventsNeeded(holds: options.holdsMax)
            : options.seatsOnSale.eventsAtOnce
        let stadium = options.seatsOnSale.stadium
        let venue = try driver.create(
            inGroup("/venues"), "venue_id", part: "venue",
            body: stadium.venueBody(name: "Load Arena \(run)"))
        let startsAt = SystemClock.wallNow() + .seconds(30 * 86_400)
        var eventIDs: [String] = []
        for number in 1...count {
            driver.progress.show("creating events: \(number) of \(count)")
            let body = stadium.eventBody(
                name: "Load \(run) \(number)", venueID: venue, startsAt: startsAt,
                holdTTLSeconds: options.ttlSeconds...900)
            eventIDs.append(
                try driver.create(
                    inGroup("/events"), "event_id", part: "event-\(number)", body: body))
        }
        return eventIDs
    }

    /// Holds some seats, and returns a load that requests them again, as buyers do at a sold-out
    /// event.
    private func takeSeats(of eventID: String) throws(BenchError) -> WriteWorkload {
        driver.progress.show("taking seats")
        let onSale = options.seatsOnSale
        var supply = SeatSupply(onSale, eventCount: 1)
        var writer = HoldWriter(onSale, eventIDs: [eventID], run: "\(run)-first")
        var seats: [SeatNumber] = []
        for number in 0..<Self.holdsTaken {
            guard let next = supply.next() else { break }
            try driver.client.expect(201, "POST /events/\(eventID)/reservations") {
                writer.append(number: number, event: 0, seat: next.seat, to: &$0)
            }
            seats.append(next.seat)
        }
        writer = HoldWriter(onSale, eventIDs: [eventID], run: run)
        return WriteWorkload("holds refused", expecting: 409) { [seats] number, bytes in
            writer.append(number: number, event: 0, seat: seats[number % seats.count], to: &bytes)
        }
    }

    /// Opens the event's waiting room, and returns a load that joins it as a new user with each
    /// request.
    private func openWaitingRoom(of eventID: String) throws(BenchError) -> WriteWorkload {
        try driver.setQueue(of: eventID, #"{"state": "open", "rate_per_second": 50}"#)
        let path = "/events/\(eventID)/queue"
        return WriteWorkload("places given", expecting: 201) { [run] number, bytes in
            let body = jsonObject { $0.field("user_id", "\(run)-\(number)") }
            bytes.appendRequest("POST", path, body: body)
        }
    }
}

extension WorkloadKind {
    /// Whether each request needs free seats.
    fileprivate var takesSeats: Bool {
        switch self {
        case .holds, .purchase, .sellout, .mixed: true
        case .refuse, .seatmap, .revalidate, .browse, .join: false
        }
    }
}
