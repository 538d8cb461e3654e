package import HTTPProtocol

// The statuses and kinds in the API's JSON documents, as types. Commands and daemons decide on
// these, and not on texts. A newer node may send a value that this version doesn't know. Such a
// value decodes as nil or as `unknown`, so it equals none of the known cases.

/// The `type` of a change in `GET /changes`. A test requires a case for each `FeedKind`, and the
/// compiler then requires `Organizer.Change` to handle it.
package enum ChangeType: String, CaseIterable {
    case orderConfirmed = "order.confirmed"
    case orderCancelled = "order.cancelled"
    case orderChanged = "order.changed"
    case orderReserved = "order.reserved"
    case orderReleased = "order.released"
    case ticketsRequested = "tickets.requested"
    case paymentOverdue = "payment.overdue"
    case paymentDisputed = "payment.disputed"
    case disputeClosed = "payment.dispute_closed"
    case refundDue = "refund.due"
    case refundSucceeded = "refund.succeeded"
    case refundFailed = "refund.failed"
    case eventCreated = "event.created"
    case eventChanged = "event.changed"
    case seatsBlocked = "seats.blocked"
    case allotmentChanged = "allotment.changed"
    case queueChanged = "queue.changed"
    case wishOffered = "wish.offered"
    // The feed doesn't announce these, so only `left-out.json` has them.
    case userErased = "user.erased"
    case keyRevoked = "key.revoked"
}

/// The `status` of an event. Its description is the API's text.
package enum APIEventStatus: Hashable, Sendable, CustomStringConvertible {
    case onSale, paused, ended, cancelled
    /// Any other status. It keeps its text, because messages print it.
    case unknown(String)

    package init(_ text: String) {
        let known: [Self] = [.onSale, .paused, .ended, .cancelled]
        self = known.first { $0.description == text } ?? .unknown(text)
    }

    package var description: String {
        switch self {
        case .onSale: "on_sale"
        case .paused: "paused"
        case .ended: "ended"
        case .cancelled: "cancelled"
        case .unknown(let text): text
        }
    }

    /// Whether the event is on sale, or can be put on sale again.
    package var isOnSaleOrPaused: Bool { self == .onSale || self == .paused }
}

/// The `status` of an order.
package enum APIOrderStatus: String {
    case pending, confirmed, failed, cancelled
}

/// The `status` of a hold.
package enum APIHoldStatus: String {
    case held, booked, released, expired
}

/// The `status` of a payment that has ended.
package enum APIPaymentStatus: String {
    case succeeded, declined, cancelled
}

/// The `state` of a wish, which is a buyer's standing request for seats. Only the states that a
/// command or a daemon acts on are listed.
package enum APIWishState: String {
    case waiting, offered, over
}

/// The `provider` of a payment or a refund, if it isn't the name of a payment provider.
private enum APISpecialProvider: String {
    case external
}

/// The `reason` why an order has ended. Only those that a command or a daemon acts on are listed.
private enum APIOrderEndReason: String {
    case exchanged
}

extension JSONValue {
    /// A member as an enum's case. Nil if the member is missing, or has an unknown value.
    package func decode<Value: RawRepresentable<String>>(
        _ key: String, as _: Value.Type = Value.self
    ) -> Value? {
        self[key]?.text.flatMap(Value.init(rawValue:))
    }

    package var changeType: ChangeType? { decode("type") }
    package var eventStatus: APIEventStatus? { self["status"]?.text.map(APIEventStatus.init) }
    package var orderStatus: APIOrderStatus? { decode("status") }
    package var holdStatus: APIHoldStatus? { decode("status") }
    package var paymentStatus: APIPaymentStatus? { decode("status") }
    package var wishState: APIWishState? { decode("state") }

    /// For a payment or a refund: whether a seller has taken the money, and not the cluster's
    /// payment provider.
    package var isExternal: Bool { decode("provider") == APISpecialProvider.external }

    /// For an order: whether it has ended because its seats were exchanged.
    package var wasExchanged: Bool { decode("reason") == APIOrderEndReason.exchanged }
}
