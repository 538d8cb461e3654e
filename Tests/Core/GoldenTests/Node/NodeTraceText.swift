import Inventory
import NodeCore
import Primitives
import Raft
import Simulation

// How the trace describes whole nodes. Holds, orders and payments carry the number of the request
// that made them.

extension ResourceID {
    /// The number of the request that made this id.
    var number: Int { Int(UInt64(truncatingIfNeeded: bits)) }
}

/// An event's text, and whether it comes from one node or from the log.
enum EventTrace {
    case ofNode(String, String)
    case ofLog(String, String)
}

extension NodeEvent {
    /// Nil if another line reports the same thing.
    var traceText: EventTrace? {
        switch self {
        case .becameLeader(let term): .ofNode("leads", term.traceText)
        case .lostLeadership(let term): .ofNode("leads no more", term.traceText)
        case .follows, .leaderUnknown: nil
        case .membersChanged(let members):
            .ofNode("members", members.members.map { "\($0)" }.joined(separator: ", "))
        case .removed: .ofNode("removed", "")
        case .clockDisagrees(let offset):
            .ofNode("clock disagrees", "the others' is \(offset.seconds) from its own")
        case .clocksUndecided(let difference):
            .ofNode("clocks undecided", "they differ by \(difference.seconds)")
        case .logInDoubt(let stage): .ofNode("log in doubt", "\(stage)")
        case .holdsDropped(let index): .ofNode("holds dropped", "from \(index.rawValue)")
        case .clockAgrees: .ofNode("clock agrees", "")
        case .logStalled: .ofNode("disk stalls", "")
        case .logRecovered: .ofNode("disk recovers", "")
        case .commitStalled: .ofNode("commits nothing", "")
        case .diskSpace(let space, _): .ofNode("disk space", "\(space)")
        case .memory(let headroom, _, _): .ofNode("memory", "\(headroom)")
        case .logClockAhead(let lead): .ofNode("log's clock ahead", lead.seconds)
        case .stateDisputed(let index): .ofNode("state disputed", "at \(index.traceText)")
        case .clockStepped(let step): .ofNode("clock stepped", step.seconds)
        case .webhookUnmatched: .ofLog("unmatched", "webhook kept")
        case .paymentSettled(let payment, let status):
            .ofLog("payment \(payment.number)", status.traceText)
        case .paymentMismatched(let payment, _):
            .ofNode("payment \(payment.number)", "the provider's is another")
        case .refundDue: .ofLog("refund", "due")
        case .refundConfirmed: .ofLog("refund", "confirmed")
        case .refundFailed: .ofLog("refund", "failed")
        case .eventArchived: .ofLog("event", "archived")
        case .eventPurged: .ofLog("event", "purged")
        case .providerUnreachable(_, let reason): .ofNode("provider", reason)
        }
    }
}

extension Milliseconds {
    fileprivate var seconds: String {
        let rounded = (abs(rawValue) + 500) / 1_000
        return "\(rawValue < 0 ? "-" : "+")\(rounded) s"
    }
}

extension ProviderCall {
    var traceText: (what: String, payment: Int) {
        switch request {
        case .create(let payment): ("create", payment.id.number)
        case .confirm(let payment): ("confirm", payment.id.number)
        case .fetch(let payment): ("fetch", payment.id.number)
        case .cancel(let payment): ("cancel", payment.id.number)
        case .refund(let refund): ("refund", refund.payment.number)
        }
    }
}

extension Answer {
    var traceText: (what: String, rest: String) {
        switch self {
        case .outcome(let outcome): outcome.traceText
        case .paymentPending(let order): ("under way", "order \(order.id.number)")
        case .paymentAwaits(let order, .buyer): ("buyer must act", "order \(order.id.number)")
        case .paymentAwaits(let order, .seller): ("seller takes money", "order \(order.id.number)")
        case .tokenMissing: ("refused", "no token")
        case .unknownSeats: ("unknown seats", "")
        case .notLeader(let hint): ("not the leader", "\(hint.leader) leads \(hint.term.traceText)")
        case .unavailable(.noLeader): ("unavailable", "no leader")
        case .unavailable(.stale): ("unavailable", "stale")
        case .unavailable(.overloaded): ("unavailable", "overloaded")
        case .unavailable(.storageFull): ("unavailable", "storage full")
        case .unavailable(.memoryFull): ("unavailable", "memory full")
        case .unavailable(.ending): ("unavailable", "ending")
        case .unavailable(.membersAreOlder): ("unavailable", "members are older")
        case .transferFailed: ("refused", "transfer")
        case .membershipChangeFailed: ("refused", "members")
        case .outcomeUnknown: ("outcome unknown", "")
        case .events, .layout, .seatMap, .orders, .eventOrders, .changes, .changesForgotten,
            .status, .holds, .feature, .unfinished:
            ("answered", "")
        }
    }
}

extension Outcome {
    fileprivate var traceText: (what: String, rest: String) {
        switch self {
        case .done, .paidOut, .payout: ("done", "")
        case .refundsDue(let refunds): ("refunds due", "\(refunds.count)")
        case .venue: ("venue", "")
        case .event: ("event", "")
        case .blocked: ("blocked", "")
        case .hold(let hold, let replay): (hold.status.traceText + replay.traceText, hold.traceText)
        case .released: ("released", "")
        case .payment(let payment, _): ("payment \(payment.id.number)", payment.status.traceText)
        case .order(let order, let replay):
            (
                "\(order.status.traceText)\(replay.traceText)",
                "order \(order.id.number)\(order.seats.names)"
            )
        case .orders(let orders, _): ("orders", "\(orders.count)")
        case .feature(let outcome): ("\(outcome)", "")
        case .refused(let refusal): ("refused", refusal.traceText)
        }
    }
}

extension Replay {
    fileprivate var traceText: String {
        switch self {
        case .first: ""
        case .replayed: " again"
        }
    }
}

extension [SeatIndex] {
    fileprivate var names: String {
        map { " \(NodeSale.seat(Int($0.rawValue)))" }.joined()
    }
}

extension HoldView {
    fileprivate var traceText: String {
        let seconds = (expiresAt - createdAt).rawValue / 1_000
        return "hold \(id.number):\(seats.names), \(seconds) s"
    }
}

extension Refusal {
    fileprivate var traceText: String {
        switch self {
        case .notFound(let missing): "no such \(missing)"
        case .seatsUnavailable(let conflicts, _):
            conflicts.map { "\(NodeSale.seat(Int($0.seat.rawValue))) is \($0.state)" }
                .joined(separator: ", ")
        case .idempotencyKeyReused: "key reused"
        case .idempotencyInProgress: "key in progress"
        case .paymentPending: "payment pending"
        case .holdCommitted(let order): "hold committed, order \(order.number)"
        case .holdExpired: "hold expired"
        case .holdReleased: "hold released"
        case .notOnSale: "not on sale"
        case .saleClosed(let status): "sale \(status)"
        case .eventArchived: "event archived"
        case .limitExceeded: "limit exceeded"
        case .ttlOutOfRange: "time out of range"
        case .paymentDeclined(let payment): "payment \(payment.id.number) declined"
        case .amountMismatch: "amount differs"
        case .noProvider: "no provider"
        case .amountChanged: "amount changed"
        case .refundPaid: "refund paid"
        case .seatsRefused(.seatLimit): "over the limit"
        case .seatsRefused(.showOver): "show over"
        case .seatsRefused: "refused before"
        case .feature(let refusal): "\(refusal)"
        case .eventInvalid(let fault): "event: \(fault)"
        case .tooFewSeats: "too few seats"
        case .fareInvalid: "fare invalid"
        case .orderReplaced: "order replaced"
        case .factsRefused: "facts refused"
        case .refundDiffers: "refund differs"
        case .refundTooHigh: "refund too high"
        case .optionRefused(let fault): "wish: \(fault)"
        case .layoutIncomplete: "layout incomplete"
        case .unknownSeat: "unknown seat"
        case .pricesInvalid: "prices invalid"
        }
    }
}

extension HoldStatus {
    fileprivate var traceText: String {
        switch self {
        case .held: "held"
        case .paymentPending: "payment pending"
        case .booked: "booked"
        case .released: "released"
        case .expired: "expired"
        }
    }
}

extension OrderStatus {
    fileprivate var traceText: String {
        switch self {
        case .pending: "pending"
        case .confirmed: "confirmed"
        case .failed: "failed"
        case .cancelled: "cancelled"
        }
    }
}

extension PaymentStatus {
    fileprivate var traceText: String {
        switch self {
        case .pending: "pending"
        case .cancelling: "cancelling"
        case .succeeded: "succeeded"
        case .declined: "declined"
        case .cancelled: "cancelled"
        }
    }
}
