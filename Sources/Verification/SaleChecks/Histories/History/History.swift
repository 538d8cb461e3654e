package import Primitives

/// What clients asked a cluster and what it told them, with the times at which they did.
///
/// It must be complete: every write of every client on the events it names, those without an answer
/// too, from before the first one. Nobody takes seats off sale meanwhile, and it lasts no longer
/// than `replay_window_seconds`, after which the cluster may forget. A wish's offer counts as
/// a request for its hold. As a file it is what `HistoryReader` reads.
package struct History: Hashable, Sendable {
    /// How far the log's clock may be from the recorder's.
    package var clockTolerance: Milliseconds
    package var operations: [Operation]

    package init(clockTolerance: Milliseconds, operations: [Operation] = []) {
        self.clockTolerance = clockTolerance
        self.operations = operations
    }

    /// Nanoseconds since 1970 by the recorder's one clock, which never steps.
    package struct Instant: Hashable, Comparable, Sendable {
        package var nanoseconds: Int64
        package init(nanoseconds: Int64) { self.nanoseconds = nanoseconds }
        package static func < (a: Instant, b: Instant) -> Bool { a.nanoseconds < b.nanoseconds }
    }

    /// One request of one client and what came of it. Each payment is an operation of its own.
    package struct Operation: Hashable, Sendable {
        /// Who asked. Said in findings, of no other meaning.
        package var process: Int64
        package var call: Instant
        package var action: Action
        package init(process: Int64, call: Instant, action: Action) {
            self.process = process
            self.call = call
            self.action = action
        }
    }

    /// How an operation ended.
    package enum Outcome<Success: Hashable & Sendable>: Hashable, Sendable {
        case ok(Success, at: Instant)
        case refused(Refusal, at: Instant)
        /// No answer, or one that says so: it may take effect at any time after its call, or never.
        case unknown
    }

    /// What was asked, and the outcome, whose form depends on it.
    package enum Action: Hashable, Sendable {
        case hold(HoldRequest, Outcome<HoldAnswer>)
        case purchase(PurchaseRequest, Outcome<OrderAnswer>)
        case release(hold: String, Outcome<Done>)
        case amend(AmendRequest, Outcome<HoldView>)
        case cancel(order: String, Outcome<Done>)
        case readHold(hold: String, Consistency, Outcome<HoldView>)
        case readSeats(event: String, Consistency, Outcome<[SeatView]>)
    }

    /// Local reads may be stale and are not judged.
    package enum Consistency: String, Hashable, Sendable, CaseIterable {
        case linearizable
        case local
    }
}

// MARK: requests

extension History {
    /// `POST /events/{id}/reservations`. Without a `ttl` the deadline of a hold whose answer was
    /// lost is not known, and it may lapse at once.
    package struct HoldRequest: Hashable, Sendable {
        package var event: String
        package var user: String
        package var key: String
        package var seats: [String]
        package var ttl: Milliseconds?
        package init(
            event: String, user: String, key: String, seats: [String], ttl: Milliseconds?
        ) {
            self.event = event
            self.user = user
            self.key = key
            self.seats = seats
            self.ttl = ttl
        }
    }

    /// `POST /reservations/{id}/commit`.
    package struct PurchaseRequest: Hashable, Sendable {
        package var hold: String
        package var key: String
        package init(hold: String, key: String) {
            self.hold = hold
            self.key = key
        }
    }

    /// `PATCH /reservations/{id}`. An empty list of seats is refused for itself; none is not.
    package struct AmendRequest: Hashable, Sendable {
        package var hold: String
        package var extend: Milliseconds?
        package var releases: [String]?
        package var key: String?
        package init(hold: String, extend: Milliseconds?, releases: [String]?, key: String?) {
            self.hold = hold
            self.extend = extend
            self.releases = releases
            self.key = key
        }
    }
}

// MARK: answers

extension History {
    /// A success that says nothing more.
    package struct Done: Hashable, Sendable {
        package init() {}
    }

    /// A hold as it was shown. What is nil was not recorded.
    package struct HoldView: Hashable, Sendable {
        package var hold: String
        package var status: Status
        package var seats: [String]?
        package var expiresAt: WallTime?
        package var order: String?
        package init(
            hold: String, status: Status, seats: [String]?, expiresAt: WallTime? = nil,
            order: String? = nil
        ) {
            self.hold = hold
            self.status = status
            self.seats = seats
            self.expiresAt = expiresAt
            self.order = order
        }
    }

    /// A hold's status as clients see it.
    package enum Status: String, Hashable, Sendable, CaseIterable {
        case held
        case paymentPending = "payment_pending"
        case booked
        case released
        case expired
    }

    /// The answer to a hold. Nil: it was not recorded whether the answer was a replay.
    package struct HoldAnswer: Hashable, Sendable {
        package var view: HoldView
        package var isReplayed: Bool?
        package init(view: HoldView, isReplayed: Bool? = nil) {
            self.view = view
            self.isReplayed = isReplayed
        }
    }

    /// The answer to a commit: 200 when the order is confirmed, 202 while it is pending. What is
    /// nil was not recorded.
    package struct OrderAnswer: Hashable, Sendable {
        package var order: String
        package var status: OrderStatus
        package var hold: String?
        package var seats: [String]?
        package init(
            order: String, status: OrderStatus, hold: String? = nil, seats: [String]? = nil
        ) {
            self.order = order
            self.status = status
            self.hold = hold
            self.seats = seats
        }
    }

    /// The status of a commit's order.
    package enum OrderStatus: String, Hashable, Sendable, CaseIterable {
        case confirmed
        case pending
    }

    /// A seat's state in a seat map or among the conflicts of a refusal.
    package struct SeatView: Hashable, Sendable {
        package var seat: String
        package var state: SeatState
        package init(seat: String, state: SeatState) {
            self.seat = seat
            self.state = state
        }
    }

    /// A seat's state as clients see it.
    package enum SeatState: String, Hashable, Sendable, CaseIterable {
        case available
        case held
        case booked
    }

    /// Why a request was refused, by the `code` of the problem document. A refused request has had
    /// no effect, but that a commit may have begun, and ended, a payment.
    package enum Refusal: Hashable, Sendable {
        /// Every seat that was not available; the others were.
        case seatsUnavailable([SeatView])
        case said(Code)
        /// Claims nothing that this checker knows of.
        case other(code: String)

        /// Codes that say something of a hold's state.
        package enum Code: String, Hashable, Sendable, CaseIterable {
            case holdExpired = "hold_expired"
            case holdReleased = "hold_released"
            case holdCommitted = "hold_committed"
            case paymentPending = "payment_pending"
            case paymentDeclined = "payment_declined"
            case idempotencyInProgress = "idempotency_in_progress"
            case idempotencyKeyReused = "idempotency_key_reused"
            case limitExceeded = "limit_exceeded"
            case notFound = "not_found"
        }
    }
}
