import Primitives

// The kinds of load that `LoadRun` can send to a cluster. Each decides what to request next, and
// whether an answer is right.

/// The requests that can be measured.
enum WorkloadKind: String, Hashable, CaseIterable, Sendable {
    case holds
    case purchase = "commit"
    case sellout
    case refuse
    case seatmap
    case revalidate
    case browse
    case join
    case mixed
}

/// One kind of load. It generates each connection's requests, and classifies the answers.
protocol Workload: AnyObject {
    /// The label for good answers in a report.
    var goal: String { get }

    /// Appends a connection's next request, and returns its destination. Returns nil if no requests
    /// are left.
    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination?

    /// Classifies a definite answer.
    func classify(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> AnswerVerdict
}

/// A load's classification of an answer.
enum AnswerVerdict: Hashable, Sendable {
    /// The expected answer.
    case good
    /// A legitimate refusal.
    case refused
    case wrong
    /// The answer to a preparatory request. It isn't measured, and the connection continues at
    /// once.
    case preparation

    /// For a load that an overloaded cluster may refuse.
    init(_ status: UInt16, isGood: Bool) {
        self = isGood ? .good : AttemptResult.status(status).isBusy ? .refused : .wrong
    }
}

/// A load that holds free seats.
final class HoldWorkload: Workload {
    let goal = "holds accepted"
    private var supply: SeatSupply
    private var writer: HoldWriter
    private let holdsMax: Int
    private let eventIDs: [String]
    private var lastEvent = 0
    let browsers: Browsers?

    /// The number of the buyer who sends the next request.
    var nextBuyer: Int { supply.taken }
    var eventOnSale: String { eventIDs[lastEvent] }

    init(
        _ options: LoadOptions, eventIDs: [String], run: String, browsers: Browsers? = nil,
        key: AdminKey? = nil
    ) {
        self.eventIDs = eventIDs
        self.browsers = browsers
        supply = SeatSupply(options.seatsOnSale, eventCount: eventIDs.count)
        writer = HoldWriter(
            options.seatsOnSale, eventIDs: eventIDs, run: run, browsers: browsers, key: key)
        holdsMax = options.holdsMax
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        let number = nextBuyer
        guard number < holdsMax, let next = supply.next() else { return nil }
        lastEvent = next.event
        writer.append(number: number, event: next.event, seat: next.seat, to: &bytes)
        return .leader
    }

    func classify(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> AnswerVerdict {
        switch status {
        case 201: .good
        case 409: .refused
        default: .wrong
        }
    }
}

/// Sends writes that differ only in their number, and expects the same status for all.
final class WriteWorkload: Workload {
    let goal: String
    private let expected: UInt16
    private let write: (_ number: Int, inout [UInt8]) -> Void
    private var sentCount = 0

    init(_ goal: String, expecting status: UInt16, write: @escaping (Int, inout [UInt8]) -> Void) {
        self.goal = goal
        expected = status
        self.write = write
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        write(sentCount, &bytes)
        sentCount += 1
        return .leader
    }

    func classify(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> AnswerVerdict {
        status == expected ? .good : .wrong
    }
}

/// Repeats one read, on every node in turn.
final class ReadWorkload: Workload {
    let goal: String
    private let request: [UInt8]
    private let nodes: [NodeIndex]
    private let expected: UInt16

    private init(
        _ goal: String, _ path: String, _ fields: String, nodes: ClusterNodes,
        expecting expected: UInt16 = 200
    ) {
        self.goal = goal
        request = Array("GET \(path) HTTP/1.1\r\nHost: holdfast\r\n\(fields)\r\n\r\n".utf8)
        self.nodes = nodes.indices
        self.expected = expected
    }

    /// Reads an event's whole binary seat map.
    static func seatMaps(eventID: String, nodes: ClusterNodes) -> ReadWorkload {
        ReadWorkload(
            "seat maps read", seatMap(of: eventID), "Accept: application/octet-stream",
            nodes: nodes)
    }

    /// Asks whether the client's cached seat map is still current.
    static func knownSeatMaps(eventID: String, nodes: ClusterNodes) -> ReadWorkload {
        ReadWorkload(
            "seat maps known", seatMap(of: eventID),
            "Accept: application/octet-stream\r\nIf-None-Match: *", nodes: nodes, expecting: 304)
    }

    private static func seatMap(of eventID: String) -> String {
        "/events/\(eventID)/seatmap?include=availability"
    }

    /// The list of events.
    static func browsing(nodes: ClusterNodes) -> ReadWorkload {
        ReadWorkload("event lists read", "/events", "Accept: application/json", nodes: nodes)
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        bytes.append(contentsOf: request)
        return .node(nodes[connection % nodes.count])
    }

    func classify(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> AnswerVerdict {
        // A 200 must have a body, and a 304 must have none.
        status == expected && (body.count > 0) == (status == 200) ? .good : .wrong
    }
}

/// Alternates between several loads on each connection.
final class MixedWorkload: Workload {
    let goal = "answers"
    private let parts: [any Workload]
    /// By connection: the turn of its last request. Turn n uses `parts[n % parts.count]`.
    private var turns: [Int: Int] = [:]

    /// - Parameter parts: each load, with its number of requests per round.
    init(_ parts: (count: Int, load: any Workload)...) {
        self.parts = parts.flatMap { repeatElement($0.load, count: $0.count) }
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        // Connections start at different points in a round, so that the mixture is even.
        let turn = turns[connection].map { $0 + 1 } ?? connection
        turns[connection] = turn
        return parts[turn % parts.count].next(on: connection, to: &bytes)
    }

    func classify(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> AnswerVerdict {
        parts[(turns[connection] ?? 0) % parts.count].classify(status, body, on: connection)
    }
}
