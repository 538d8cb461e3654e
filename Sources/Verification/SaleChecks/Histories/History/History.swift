package import Primitives

/// The input of the linearizability checker: the clients' requests to a cluster and its answers,
/// with their times.
///
/// A history must be complete. It has every write by every client to the events that it names, from
/// the first write on, including unanswered ones. No seats are taken off sale during it. It lasts
/// no longer than `replay_window_seconds`, after which the cluster may forget ended holds. If the
/// cluster offers a hold to a waiting buyer, that counts as the buyer's request for it.
/// `HistoryReader` reads the file format.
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

    /// One client's request and its outcome. Each payment is a separate operation.
    package struct Operation: Hashable, Sendable {
        /// The client that sent the request. Used only in findings.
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
        /// No answer, or an answer that says the outcome is unknown. The operation may take effect
        /// at any time after its call, or never.
        case unknown
    }

    /// A request and its outcome, whose type depends on the request.
    package enum Action: Hashable, Sendable {
        case hold(HoldRequest, Outcome<HoldAnswer>)
        case purchase(PurchaseRequest, Outcome<OrderAnswer>)
        case release(hold: String, Outcome<Done>)
        case amend(AmendRequest, Outcome<HoldView>)
        case cancel(order: String, Outcome<Done>)
        case readHold(hold: String, Consistency, Outcome<HoldView>)
        case readSeats(event: String, Consistency, Outcome<[SeatView]>)
    }

    /// Local reads may be stale, so they aren't checked.
    package enum Consistency: String, Hashable, Sendable, CaseIterable {
        case linearizable
        case local
    }
}

// MARK: requests

extension History {
    /// `POST /events/{id}/reservations`. Without a `ttl`, a hold whose answer was lost has an
    /// unknown deadline, and may lapse at once.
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

    /// A purchase, which the API calls a commit: `POST /reservations/{id}/commit`.
    package struct PurchaseRequest: Hashable, Sendable {
        package var hold: String
        package var key: String
        package init(hold: String, key: String) {
            self.hold = hold
            self.key = key
        }
    }

    /// `PATCH /reservations/{id}`. An empty list of seats is invalid, but an absent list is valid.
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
    /// A success without a payload.
    package struct Done: Hashable, Sendable {
        package init() {}
    }

    /// A hold as an answer showed it. Nil fields were not recorded.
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

    /// The answer to a hold. Nil means that the replay header was not recorded.
    package struct HoldAnswer: Hashable, Sendable {
        package var view: HoldView
        package var isReplayed: Bool?
        package init(view: HoldView, isReplayed: Bool? = nil) {
            self.view = view
            self.isReplayed = isReplayed
        }
    }

    /// The answer to a commit: 200 when the order is confirmed, 202 while it is pending. Nil fields
    /// were not recorded.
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

    /// Why a request was refused, by the `code` of the problem document. A refused request had no
    /// effect, except that a commit may have begun and ended a payment.
    package enum Refusal: Hashable, Sendable {
        /// Lists every unavailable seat. The other seats were available.
        case seatsUnavailable([SeatView])
        case said(Code)
        /// A code that implies nothing for this checker.
        case other(code: String)

        /// Codes that imply something about a hold's state.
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

/// How an operation ended, without the payload of a success.
enum Ending: Hashable {
    case ok
    case refused(History.Refusal)
    case unknown
}

extension History.Outcome {
    var ending: Ending {
        switch self {
        case .ok: .ok
        case .refused(let refusal, _): .refused(refusal)
        case .unknown: .unknown
        }
    }

    var returned: History.Instant? {
        switch self {
        case .ok(_, let instant), .refused(_, let instant): instant
        case .unknown: nil
        }
    }
}

extension History.Action {
    var ending: Ending {
        switch self {
        case .hold(_, let outcome): outcome.ending
        case .purchase(_, let outcome): outcome.ending
        case .release(_, let outcome), .cancel(_, let outcome): outcome.ending
        case .amend(_, let outcome): outcome.ending
        case .readHold(_, _, let outcome): outcome.ending
        case .readSeats(_, _, let outcome): outcome.ending
        }
    }

    /// Nil when the outcome is unknown.
    var returned: History.Instant? {
        switch self {
        case .hold(_, let outcome): outcome.returned
        case .purchase(_, let outcome): outcome.returned
        case .release(_, let outcome), .cancel(_, let outcome): outcome.returned
        case .amend(_, let outcome): outcome.returned
        case .readHold(_, _, let outcome): outcome.returned
        case .readSeats(_, _, let outcome): outcome.returned
        }
    }
}
