import Inventory
import NodeCore
import Telemetry

extension JoinOutcome {
    /// How a request for a place in a waiting room ended.
    init(_ answer: Answer) {
        switch answer {
        case .outcome(.feature(.waitingRoom(.ticket(_, .first)))): self = .accepted
        case .outcome(.feature(.waitingRoom(.ticket(_, .replayed)))): self = .replayed
        case .notLeader: self = .redirected
        case .unavailable: self = .unavailable
        case .outcomeUnknown: self = .unknown
        case .outcome, .paymentUnderWay, .paymentAwaits, .tokenMissing, .events, .layout, .seatMap,
            .orders, .eventOrders, .changes, .unfinished, .changesForgotten, .status, .holds,
            .feature, .unknownSeats, .transferFailed, .membershipChangeFailed:
            self = .refused
        }
    }
}
