import HTTPProtocol
import Inventory
import NodeCore
import Primitives

/// The routes of one feature, with everything that the rest of the API needs to know about them. A
/// new feature declares a `RouteGroup` in its own file, and adds it to `all`.
struct RouteGroup: Sendable {
    let routes: [Route]
    /// The schemas of their request and response bodies.
    let documents: [NamedSchema]
    /// The problem for refusals that only these calls know. Nil for others.
    var problem: @Sendable (Refusal, Endpoint) -> Problem? = { _, _ in nil }
    /// The response for answers that only these calls get. Nil for others.
    var response: @Sendable (Answer, Rendering) -> HTTPResponse? = { _, _ in nil }
    /// The Server-Sent Events that this feature adds to an event's stream when the event changes
    /// from `before` to `now`. If `before` is nil, they give the whole state. Nil if nothing has
    /// changed.
    var streamMessages: @Sendable (_ before: SeatMapView?, _ now: SeatMapView) -> [UInt8]? = {
        _, _ in nil
    }

    static let all: [RouteGroup] = [
        .catalog, .seatMaps,
        .venueChanges,
        .drawings, .seatingPlans,
        .allotments,
        .shop,
        .seatHistory,
        .draws,
        .waitingRoom,
        .wishes,
        .holds, .payments,
        .sellerPayments,
        .suggestions,
        .orders, .backOffice,
        .corrections, .statedOrders, .ledger,
        .personalData,
        .sessions, .resending,
        .door,
        .certificates,
        .changes,
        .eventLog,
        .keys,
        .groups,
        .health, .probes, .cluster, .pages,
    ]
}

extension Route {
    /// All routes, indexed by their endpoint's raw value.
    static let all: [Route] = {
        let routes = RouteGroup.all.flatMap(\.routes).sorted {
            $0.endpoint.rawValue < $1.endpoint.rawValue
        }
        invariant(
            routes.map(\.endpoint) == Endpoint.allCases, "routes: \(routes.map(\.endpoint))")
        return routes
    }()

    static let withDevRoutes = all + [advanceClock]
}
