import CommandSupport
import HTTPProtocol

/// What a request to `POST /events/{id}/blocks` has made of a seat.
enum SeatBlock: Equatable {
    case lifted, plain, allotted

    /// - Parameter request: its fields, as a change or an entry of the event's log has them.
    init(_ request: JSONValue) {
        let isBlocked = request["blocked"] == .boolean(true)
        self = !isBlocked ? .lifted : request.id("allotment") == nil ? .plain : .allotted
    }

    static func requests(in log: [JSONValue]) -> [JSONValue] {
        log.filter { $0.changeType == .seatsBlocked }.compactMap { $0["changes"] }
    }

    /// What the organizer has last made of each seat.
    /// - Parameter requests: oldest first.
    static func last(in requests: [JSONValue]) -> [String: SeatBlock] {
        var blocks: [String: SeatBlock] = [:]
        for request in requests where request["until_booked"] == nil {
            let block = Self(request)
            for seat in request.seatIDs { blocks[seat] = block }
        }
        return blocks
    }
}
