import CommandSupport
import HTTPProtocol

/// What a request to `POST /events/{id}/blocks` has made of a seat.
enum SeatBlock: Equatable {
    case lifted, plain
    case allotment(String)

    /// - Parameter request: its fields, as a change or an entry of the event's log has them.
    init(_ request: JSONValue) {
        let isBlocked = request["blocked"] == .boolean(true)
        self = isBlocked ? request.id("allotment").map(Self.allotment) ?? .plain : .lifted
    }

    static func requests(in log: [JSONValue]) -> [JSONValue] {
        log.filter { $0.changeType == .seatsBlocked }.compactMap { $0["changes"] }
    }

    /// - Parameter requests: oldest first.
    static func last(in requests: [JSONValue]) -> [String: SeatBlock] {
        histories(in: requests).compactMapValues(\.last)
    }

    static func histories(in requests: [JSONValue]) -> [String: [SeatBlock]] {
        var histories: [String: [SeatBlock]] = [:]
        for request in requests {
            let block = Self(request)
            for seat in request.seatIDs { histories[seat, default: []].append(block) }
        }
        return histories
    }
}

extension OrganizerClient {
    /// Oldest first.
    func blockRequests(at event: String) throws -> [JSONValue] {
        let log = try list(path("/events", event, "/log"), [("type", "seats.blocked")])
        return SeatBlock.requests(in: log)
    }

    /// The event's log says which seats are blocked, for example to copy them to new dates. Booking
    /// a seat ends its block without an entry there, and lifting no block makes none. So such seats
    /// are blocked once more, and then lifted.
    func logEndOfBlocks(of sold: [String], at event: String) throws {
        // Only a free seat can be blocked without `include_taken`, so its booking came later.
        var hasEnded: [String: Bool] = [:]
        for request in try blockRequests(at: event) {
            let wasFree = SeatBlock(request) == .plain && request["include_taken"] != .boolean(true)
            for seat in request.seatIDs { hasEnded[seat] = wasFree }
        }
        for seats in sold.filter({ hasEnded[$0] == true }).chunks(of: SeatBlocks.seatsMax) {
            try block(seats, at: event)
            try unblock(seats, at: event)
        }
    }
}
