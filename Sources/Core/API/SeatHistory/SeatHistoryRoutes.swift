import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The route that shows who has had a seat.
    static let seatHistory = RouteGroup(
        routes: [
            Route(
                .readSeatHistory, .get, "/events/{id}/seats/{seat}/history",
                [.id(EventID.self), .text().such(as: "STALLS-A-1")], for: .organizer,
                "Read a seat's history", [.read, .long], answers: [.json(.ok, .seatHistory)]
            ) { request, _ throws(Problem) in
                let (event, seat) = try request.exchange.eventAndName()
                return try request.read(.seatHistory(seat: seat, of: event))
            }
        ],
        documents: [.seatHistory],
        response: { answer, rendering in
            guard case .feature(.seatHistory(let history)) = answer else { return nil }
            return rendering.history(history)
        })
}

extension NamedSchema {
    fileprivate static let seatHistory = NamedSchema(
        "SeatHistory",
        [
            .always("seat_id", .word),
            .always("state", .oneOf(SeatClass.allCases.map(\.word))),
            .always(
                "data",
                .list(
                    of: .object([
                        .always("at", .time.orNull),
                        .always("type", .oneOf(SeatHistoryView.Change.allCases.map(\.rawValue))),
                        .always("hold_id", .id(HoldID.self)), .always("user_id", .word),
                        .maybe("order_id", .id(OrderID.self)),
                    ]))),
        ])
}

extension Rendering {
    fileprivate func history(_ history: SeatHistoryView) -> HTTPResponse {
        uncached(revision: history.event.revision) { body in
            let layout = history.event.content.layout
            body.field("seat_id", SeatName(seat: history.seat, layout: layout))
            body.field("state", SeatClass(history.state).word)
            body.data(history.moments) { moment, object in
                object.field("at", moment.at.map(Timestamp.init))
                object.field("type", moment.change.rawValue)
                object.field("hold_id", moment.hold)
                object.field("user_id", moment.user)
                if let order = moment.order { object.field("order_id", order) }
            }
        }
    }
}
