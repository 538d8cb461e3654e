import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Raft
import Simulation

/// Answers as short texts, so that a test's expectation reads like the contract.
extension Answer? {
    var summary: String { self?.summary ?? "none" }
}

extension Answer {
    var summary: String {
        switch self {
        case .outcome(let outcome): outcome.summary
        case .paymentPending: "under way"
        case .paymentAwaits(_, .buyer): "buyer must act"
        case .paymentAwaits(_, .seller): "seller takes money"
        case .tokenMissing: "token missing"
        case .eventOrders: "event orders"
        case .changes: "changes"
        case .unfinished: "unfinished"
        case .changesForgotten: "changes forgotten"
        case .events: "events"
        case .layout: "layout"
        case .seatMap: "seat map"
        case .orders: "orders"
        case .status: "status"
        case .unknownSeats(let positions, .main): "unknown seats \(positions)"
        case .unknownSeats(let positions, let list): "unknown seats \(positions), \(list)"
        case .feature(let answer): "\(answer)"
        case .holds(let holds, _): "\(holds.count) holds"
        case .notLeader: "not leader"
        case .unavailable(.stale): "stale"
        case .unavailable(let reason): "\(reason)"
        case .transferFailed: "transfer failed"
        case .membershipChangeFailed: "member change failed"
        case .outcomeUnknown: "unknown outcome"
        }
    }

    var hold: HoldView? {
        guard case .outcome(.hold(let hold, _)) = self else { return nil }
        return hold
    }

    var order: OrderView? {
        switch self {
        case .outcome(.order(let order, _)): order
        case .paymentPending(let order), .paymentAwaits(let order, _): order
        default: nil
        }
    }
}

extension Outcome {
    var summary: String {
        switch self {
        case .done, .paidOut, .payout: "done"
        case .refundsDue(let refunds): "\(refunds.count) refunds due"
        case .venue: "venue"
        case .event: "event"
        case .blocked: "blocked"
        case .hold(let hold, .first): "\(hold.status)"
        case .hold(let hold, .replayed): "\(hold.status) again"
        case .released: "released"
        case .payment(let payment, _): "payment \(payment.status)"
        case .order(let order, .first): "order \(order.status)"
        case .order(let order, .replayed): "order \(order.status) again"
        case .orders(let orders, _): "\(orders.count) orders"
        case .feature(let outcome): outcome.summary
        case .refused(let refusal): refusal.summary
        }
    }
}

extension Refusal {
    var summary: String {
        switch self {
        case .notFound(let missing): "no \(missing)"
        case .seatsUnavailable: "seats unavailable"
        case .idempotencyKeyReused: "key reused"
        case .idempotencyInProgress: "key in progress"
        case .paymentPending: "payment pending"
        case .holdCommitted: "hold committed"
        case .holdExpired: "hold expired"
        case .holdReleased: "hold released"
        case .notOnSale: "not on sale"
        case .saleClosed(let status): "sale \(status)"
        case .eventArchived: "event archived"
        case .limitExceeded: "limit exceeded"
        case .fareInvalid: "fare invalid"
        case .orderReplaced: "order replaced"
        case .factsRefused: "facts refused"
        case .refundDiffers: "refund differs"
        case .refundTooHigh: "refund too high"
        case .ttlOutOfRange: "ttl out of range"
        case .paymentDeclined: "payment declined"
        case .layoutIncomplete: "layout incomplete"
        case .unknownSeat: "unknown seat"
        case .pricesInvalid: "prices invalid"
        case .amountMismatch: "amount mismatch"
        case .noProvider: "no provider"
        case .refundPaid: "refund paid"
        case .seatsRefused(.seatLimit): "over the limit"
        case .seatsRefused(.showOver): "show over"
        case .seatsRefused: "refused before"
        case .amountChanged(let amount, _): "amount changed to \(amount)"
        case .feature(let refusal): refusal.summary
        case .eventInvalid(let fault): "event \(fault)"
        case .tooFewSeats: "too few seats"
        case .optionRefused(let fault): "wish \(fault)"
        }
    }
}

// Summaries of the outcomes of features.

extension FeatureOutcome {
    fileprivate var summary: String {
        switch self {
        case .allotments: "allotment"
        case .key: "key"
        case .shop: "shop"
        case .drawing: "drawing"
        case .disputeAbovePayment: "dispute above its payment"
        case .door: "door"
        case .wishes(.list): "wishes"
        case .wishes(.wish(_, let replay)): replay == .first ? "wish" : "wish again"
        case .certificate: "certificate"
        case .waitingRoom(let outcome): outcome.summary
        }
    }
}

extension FeatureRefusal {
    fileprivate var summary: String {
        switch self {
        case .waitingRoom(let refusal): refusal.summary
        case .draw(let fault): "draw \(fault)"
        case .wishes(let refusal): "wishes \(refusal)"
        case .keys, .drawing, .certificate, .soldByAnother, .tooManyShops, .paymentDisputed,
            .paidInCash, .notSameMoney:
            "\(self)"
        }
    }
}

extension WaitingRoomOutcome {
    var summary: String {
        switch self {
        case .queue(let queue): "queue \(queue.state)"
        case .ticket(_, .first): "ticket"
        case .ticket(_, .replayed): "ticket again"
        }
    }
}

extension WaitingRoomRefusal {
    var summary: String {
        switch self {
        case .admissionRequired(let fault): "admission \(fault)"
        case .queueInvalid(let fault): "queue \(fault)"
        }
    }
}

extension ProviderCall {
    var summary: String {
        switch request {
        case .create: "create"
        case .confirm: "confirm"
        case .fetch: "fetch"
        case .cancel: "cancel"
        case .refund: "refund"
        }
    }
}
