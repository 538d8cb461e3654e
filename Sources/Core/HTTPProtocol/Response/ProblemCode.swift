/// The `code` of an HTTP error (a problem document, RFC 9457), by which programs decide what to do.
/// Each code has a fixed status and title.
package enum ProblemCode: String, Hashable, Sendable, CaseIterable {
    case malformedRequest = "malformed_request"
    case invalidField = "invalid_field"
    case idempotencyKeyMissing = "idempotency_key_missing"
    case unauthenticated
    case forbidden
    /// The event has a waiting room, and it isn't this buyer's turn.
    case admissionRequired = "admission_required"
    case paymentDeclined = "payment_declined"
    /// The provider rejected the request itself, not the buyer's card.
    case paymentRefused = "payment_refused"
    case notFound = "not_found"
    case methodNotAllowed = "method_not_allowed"
    case requestTimeout = "request_timeout"
    case seatsUnavailable = "seats_unavailable"
    case idempotencyInProgress = "idempotency_in_progress"
    case paymentPending = "payment_pending"
    case holdCommitted = "hold_committed"
    case orderReplaced = "order_replaced"
    case notOnSale = "not_on_sale"
    case alreadyAdmitted = "already_admitted"
    /// The user already has a different wish for the event.
    case wishExists = "wish_exists"
    /// No certificate can be issued, because the sale isn't finished or wasn't recorded.
    case notCertifiable = "not_certifiable"
    case holdExpired = "hold_expired"
    case holdReleased = "hold_released"
    case eventArchived = "event_archived"
    /// The ticket was refunded or exchanged, or its event is cancelled.
    case ticketCancelled = "ticket_cancelled"
    /// Somebody has changed the event since the caller read it.
    case revisionMismatch = "revision_mismatch"
    case contentTooLarge = "content_too_large"
    case targetTooLong = "uri_too_long"
    case unsupportedMediaType = "unsupported_media_type"
    case expectationFailed = "expectation_failed"
    /// The request names something that belongs to another cluster at the same address.
    case wrongGroup = "wrong_group"
    case idempotencyKeyReused = "idempotency_key_reused"
    case limitExceeded = "limit_exceeded"
    case unknownSeat = "unknown_seat"
    case ttlOutOfRange = "ttl_out_of_range"
    /// The amount that a seller received isn't the price of the hold.
    case amountMismatch = "amount_mismatch"
    /// The price of the hold isn't the one that the buyer was shown.
    case amountChanged = "amount_changed"
    /// The shop takes all money itself, so a buyer can't pay here.
    case noProvider = "no_provider"
    /// Somebody has already paid the refund out.
    case refundPaid = "refund_paid"
    /// A payout must not begin while the payment has an open dispute.
    case paymentDisputed = "payment_disputed"
    /// The changes after the reader's cursor in `GET /changes` were already deleted.
    case changesGone = "changes_gone"
    /// The caller has used up a quota.
    case rateLimited = "rate_limited"
    case headersTooLarge = "request_header_fields_too_large"
    case notImplemented = "not_implemented"
    case noLeader = "no_leader"
    /// A healthy follower's answer to `/leaderz`.
    case notLeader = "not_leader"
    case notReady = "not_ready"
    /// The remaining members would have no quorum.
    case noQuorum = "no_quorum"
    case overloaded
    case storageFull = "storage_full"
    case memoryFull = "memory_full"
    case outcomeUnknown = "outcome_unknown"
    case versionNotSupported = "http_version_not_supported"

    /// The code's status. An `invalid_field` whose value is out of range has 422 instead.
    package var status: HTTPStatus { meaning.status }

    /// The same for every problem with this code (RFC 9457 §3.1.3).
    package var title: String { meaning.title }

    private var meaning: (status: HTTPStatus, title: String) {
        switch self {
        case .malformedRequest: (.badRequest, "Malformed request")
        case .invalidField: (.badRequest, "Invalid field")
        case .idempotencyKeyMissing: (.badRequest, "Idempotency key missing")
        case .unauthenticated: (.unauthorized, "Unauthenticated")
        case .forbidden: (.forbidden, "Forbidden")
        case .admissionRequired: (.forbidden, "Admission required")
        case .paymentDeclined: (.paymentRequired, "Payment declined")
        case .paymentRefused: (.unprocessableContent, "Payment refused")
        case .notFound: (.notFound, "Not found")
        case .methodNotAllowed: (.methodNotAllowed, "Method not allowed")
        case .requestTimeout: (.requestTimeout, "Request timeout")
        case .seatsUnavailable: (.conflict, "Seats unavailable")
        case .idempotencyInProgress: (.conflict, "Idempotent request in progress")
        case .paymentPending: (.conflict, "Payment pending")
        case .orderReplaced: (.conflict, "Order replaced")
        case .holdCommitted: (.conflict, "Hold committed")
        case .notOnSale: (.conflict, "Not on sale")
        case .alreadyAdmitted: (.conflict, "Already admitted")
        case .wishExists: (.conflict, "Wish exists")
        case .notCertifiable: (.conflict, "Not certifiable")
        case .ticketCancelled: (.gone, "Ticket cancelled")
        case .holdExpired: (.gone, "Hold expired")
        case .holdReleased: (.gone, "Hold released")
        case .eventArchived: (.gone, "Event archived")
        case .revisionMismatch: (.preconditionFailed, "Revision mismatch")
        case .contentTooLarge: (.contentTooLarge, "Content too large")
        case .targetTooLong: (.uriTooLong, "URI too long")
        case .unsupportedMediaType: (.unsupportedMediaType, "Unsupported media type")
        case .expectationFailed: (.expectationFailed, "Expectation failed")
        case .wrongGroup: (.misdirectedRequest, "Wrong group")
        case .idempotencyKeyReused: (.unprocessableContent, "Idempotency key reused")
        case .limitExceeded: (.unprocessableContent, "Limit exceeded")
        case .unknownSeat: (.unprocessableContent, "Unknown seat")
        case .ttlOutOfRange: (.unprocessableContent, "TTL out of range")
        case .amountMismatch: (.unprocessableContent, "Amount mismatch")
        case .amountChanged: (.conflict, "Amount changed")
        case .refundPaid: (.conflict, "Refund paid")
        case .paymentDisputed: (.conflict, "Payment disputed")
        case .noProvider: (.unprocessableContent, "No provider")
        case .changesGone: (.gone, "Changes gone")
        case .rateLimited: (.tooManyRequests, "Rate limited")
        case .headersTooLarge: (.requestHeaderFieldsTooLarge, "Request header fields too large")
        case .notImplemented: (.notImplemented, "Not implemented")
        case .noLeader: (.serviceUnavailable, "No leader here")
        case .notLeader: (.serviceUnavailable, "Not the leader")
        case .notReady: (.serviceUnavailable, "Not ready")
        case .noQuorum: (.conflict, "No quorum")
        case .overloaded: (.serviceUnavailable, "Overloaded")
        case .storageFull: (.serviceUnavailable, "Storage full")
        case .memoryFull: (.serviceUnavailable, "Memory full")
        case .outcomeUnknown: (.gatewayTimeout, "Outcome unknown")
        case .versionNotSupported: (.httpVersionNotSupported, "HTTP version not supported")
        }
    }
}

extension ProblemCode {
    /// The code for a message that can't be parsed. It is the first one with the error's status.
    package init(_ error: HTTPParseError) {
        self = Self.allCases.first { $0.status == error.status } ?? .malformedRequest
    }
}
