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
        Dictionary(requests.flatMap { request in request.seatIDs.map { ($0, Self(request)) } }) {
            $1
        }
    }
}
