import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The route that shows who has held or booked a seat, and when.
    static let seatHistory = RouteGroup(
        routes: [
            Route(
                .readSeatHistory, .get, "/events/{id}/seats/{seat}/history",
                [.id(EventID.self), .text().withExample("STALLS-A-1")], for: .organizer,
                "Read a seat's history", [.read, .largeResponse],
                answers: [.json(.ok, .seatHistory)]
            ) { request, _ throws(Problem) in
                let (event, seat) = try request.incoming.eventAndName()
                return try request.read(.seatHistory(seat: seat, of: event))
            }
        ],
        documents: [.seatHistory],
        response: { answer, rendering in
            guard case .feature(.seatHistory(let history)) = answer else { return nil }
            return rendering.uncached(.seatHistory, history, revision: history.event.revision)
        })
}

extension NamedSchema {
    fileprivate static let seatHistory = ResponseBody<SeatHistoryView>("SeatHistory") {
        history, fields in
        let state = history.map { SeatClass($0.state) }
        fields.always("seat_id", history.map { $0.event.content.layout.seatName($0.seat) })
        fields.always("state", state?.apiName, as: .oneOf(SeatClass.allCases.map(\.apiName)))
        fields.list("data", history?.moments, .moment)
    }

    private static let moment = ResponseBody<SeatHistoryView.Moment> { moment, fields in
        fields.nullable("at", moment?.at)
        fields.always("type", moment?.change.rawValue, as: .oneOf(SeatHistoryView.Change.self))
        fields.always("hold_id", moment?.hold)
        fields.always("user_id", moment?.user)
        fields.optional("order_id", moment?.order)
    }
}
