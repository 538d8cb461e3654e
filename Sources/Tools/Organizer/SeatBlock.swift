import CommandSupport
import HTTPProtocol

/// What a request to `POST /events/{id}/blocks` has made of a seat.
enum SeatBlock: Equatable {
    case lifted, plain, allotted
    /// Blocked until its order is booked.
    case awaited
    case noLongerAwaited

    /// - Parameter request: its fields, as a change or an entry of the event's log has them.
    init(_ request: JSONValue) {
        let isBlocked = request["blocked"] == .boolean(true)
        if request["until_booked"] == .boolean(true) {
            self = isBlocked ? .awaited : .noLongerAwaited
        } else {
            self = !isBlocked ? .lifted : request.id("allotment") == nil ? .plain : .allotted
        }
    }

    static func requests(in log: [JSONValue]) -> [JSONValue] {
        log.filter { $0.changeType == .seatsBlocked }.compactMap { $0["changes"] }
    }

    /// - Parameter requests: oldest first.
    static func last(in requests: [JSONValue]) -> [String: SeatBlock] {
        var blocks: [String: SeatBlock] = [:]
        for request in requests {
            let block = Self(request)
            for seat in request.seatIDs { blocks[seat] = block }
        }
        return blocks
    }

    /// Leaves out the requests of imports and repairs.
    static func lastOfOrganizer(in requests: [JSONValue]) -> [String: SeatBlock] {
        last(in: requests.filter { ![.awaited, .noLongerAwaited].contains(Self($0)) })
    }
}
