import Primitives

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
    func judge(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> Judgement
}

/// A load's classification of an answer.
enum Judgement: Hashable, Sendable {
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
        self = isGood ? .good : TryResult.status(status).isBusy ? .refused : .wrong
    }
}

/// Holds of free seats.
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
        (self.eventIDs, self.browsers) = (eventIDs, browsers)
        supply = SeatSupply(options.offer, eventCount: eventIDs.count)
        writer = HoldWriter(
            options.offer, eventIDs: eventIDs, run: run, browsers: browsers, key: key)
        holdsMax = options.holdsMax
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        let number = nextBuyer
        guard number < holdsMax, let next = supply.next() else { return nil }
        lastEvent = next.event
        writer.append(number: number, event: next.event, seat: next.seat, to: &bytes)
        return .leader
    }

    func judge(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> Judgement {
        switch status {
        case 201: .good
        case 409: .refused
        default: .wrong
        }
    }
}
