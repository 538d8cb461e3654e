import API
import Inventory
import NodeCore
import Telemetry

/// Counts the answers to holds, purchases and joins of a waiting room in the metrics, by outcome.
extension RequestHandler {
    func count(_ answer: Answer, _ endpoint: Endpoint) {
        switch endpoint {
        case .hold: metrics.holds[HoldOutcome(answer)].add()
        case .purchase: metrics.purchases[PurchaseOutcome(answer)].add()
        case .joinQueue: metrics.joins[JoinOutcome(answer)].add()
        case .readSeatMap: if case .seatMap = answer { metrics.seatMaps[.state].add() }
        default: break
        }
    }
}

extension HoldOutcome {
    /// How a request for a hold ended.
    init(_ answer: Answer) {
        switch answer {
        case .outcome(.hold(_, .first)): self = .accepted
        case .outcome(.hold(_, .replayed)): self = .replayed
        case .outcome(.refused(.seatsUnavailable)), .outcome(.refused(.tooFewSeats)):
            self = .seatsUnavailable
        case .notLeader: self = .redirected
        case .unavailable: self = .unavailable
        case .outcomeUnknown: self = .unknown
        case .outcome, .paymentPending, .paymentAwaits, .tokenMissing, .events, .layout, .seatMap,
            .orders, .eventOrders, .changes, .unfinished, .changesForgotten, .status, .holds,
            .feature, .unknownSeats, .transferFailed, .membershipChangeFailed:
            self = .refused
        }
    }
}

extension PurchaseOutcome {
    /// How a request to commit ended.
    init(_ answer: Answer) {
        switch answer {
        case .outcome(.order(_, .first)): self = .confirmed
        case .outcome(.order(_, .replayed)): self = .replayed
        case .paymentAwaits(let order, _) where order.payments.last?.isPayLater == true:
            self = .reserved
        case .paymentAwaits(_, .seller): self = .paying
        case .paymentPending, .paymentAwaits: self = .pending
        case .outcome(.refused(.paymentDeclined)): self = .declined
        case .outcome(.refused(.holdExpired)), .outcome(.refused(.holdReleased)),
            .outcome(.refused(.eventArchived)):
            self = .gone
        case .notLeader: self = .redirected
        case .unavailable: self = .unavailable
        case .outcomeUnknown: self = .unknown
        case .outcome, .tokenMissing, .events, .layout, .seatMap, .orders, .eventOrders, .changes,
            .unfinished, .changesForgotten, .status, .holds, .feature, .unknownSeats,
            .transferFailed, .membershipChangeFailed:
            self = .refused
        }
    }
}

extension JoinOutcome {
    /// How a request for a place in a waiting room ended.
    init(_ answer: Answer) {
        switch answer {
        case .outcome(.feature(.waitingRoom(.ticket(_, .first)))): self = .accepted
        case .outcome(.feature(.waitingRoom(.ticket(_, .replayed)))): self = .replayed
        case .notLeader: self = .redirected
        case .unavailable: self = .unavailable
        case .outcomeUnknown: self = .unknown
        case .outcome, .paymentPending, .paymentAwaits, .tokenMissing, .events, .layout, .seatMap,
            .orders, .eventOrders, .changes, .unfinished, .changesForgotten, .status, .holds,
            .feature, .unknownSeats, .transferFailed, .membershipChangeFailed:
            self = .refused
        }
    }
}
