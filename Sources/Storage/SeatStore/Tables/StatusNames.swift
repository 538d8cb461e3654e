package import Inventory

/// A status that SQLite's tables store by name, such as `payment_pending`. Its raw values must
/// count from zero without a gap, because a name is found by trying them in turn.
package protocol NamedStatus: RawRepresentable where RawValue == UInt8 {
    /// The same as in the HTTP API.
    var name: StaticString { get }
}

extension NamedStatus {
    init?(name text: UnsafeBufferPointer<UInt8>) {
        for rawValue in 0..<UInt8.max {
            guard let value = Self(rawValue: rawValue) else { return nil }
            let word = UnsafeBufferPointer(
                start: value.name.utf8Start, count: value.name.utf8CodeUnitCount)
            if word.count == text.count, word.elementsEqual(text) {
                self = value
                return
            }
        }
        return nil
    }

    init?(name: String) {
        var name = name
        guard let value = name.withUTF8({ Self(name: $0) }) else { return nil }
        self = value
    }

    /// A CHECK constraint's condition. It avoids `IN`, for which SQLite builds a temporary index at
    /// each written row, which costs twice as much as the row.
    static func check(_ column: String) -> String {
        (0..<UInt8.max).lazy.map { Self(rawValue: $0) }.prefix { $0 != nil }
            .compactMap { $0.map { "\(column) = '\($0.name)'" } }.joined(separator: " OR ")
    }
}

extension SeatState: NamedStatus {
    package var name: StaticString {
        switch self {
        case .available: "available"
        case .held: "held"
        case .paymentPending: "payment_pending"
        case .booked: "booked"
        case .blocked: "blocked"
        }
    }
}

extension HoldStatus: NamedStatus {
    package var name: StaticString {
        switch self {
        case .held: "held"
        case .paymentPending: "payment_pending"
        case .booked: "booked"
        case .released: "released"
        case .expired: "expired"
        }
    }
}

extension OrderStatus: NamedStatus, ColumnValue {
    package var name: StaticString {
        switch self {
        case .pending: "pending"
        case .confirmed: "confirmed"
        case .failed: "failed"
        case .cancelled: "cancelled"
        }
    }
}

extension PaymentStatus: NamedStatus, ColumnValue {
    package var name: StaticString {
        switch self {
        case .pending: "pending"
        case .cancelling: "cancelling"
        case .succeeded: "succeeded"
        case .declined: "declined"
        case .cancelled: "cancelled"
        }
    }
}

extension RefundStatus: NamedStatus, ColumnValue {
    package var name: StaticString {
        switch self {
        case .due: "due"
        case .confirmed: "confirmed"
        }
    }
}

extension DeadlineRule: NamedStatus, ColumnValue {
    package var name: StaticString {
        switch self {
        case .cancel: "cancel"
        case .cancelOnceMoved: "cancel_once_moved"
        case .free: "free"
        case .report: "report"
        case .reported: "reported"
        }
    }
}

extension FeedKind: NamedStatus, ColumnValue {
    package var name: StaticString {
        switch self {
        case .orderConfirmed: "order.confirmed"
        case .orderCancelled: "order.cancelled"
        case .orderChanged: "order.changed"
        case .paymentOverdue: "payment.overdue"
        case .refundDue: "refund.due"
        case .refundSucceeded: "refund.succeeded"
        case .refundFailed: "refund.failed"
        case .eventChanged: "event.changed"
        case .paymentDisputed: "payment.disputed"
        case .disputeWon: "payment.dispute_won"
        case .disputeLost: "payment.dispute_lost"
        case .eventCreated: "event.created"
        case .seatsBlocked: "seats.blocked"
        case .seatsUnblocked: "seats.unblocked"
        case .allotmentChanged: "allotment.changed"
        case .queueChanged: "queue.changed"
        case .wishOffered: "wish.offered"
        case .ticketsRequested: "tickets.requested"
        case .orderReserved: "order.reserved"
        case .orderReleased: "order.released"
        }
    }
}

extension EventStatus: NamedStatus, ColumnValue {
    package var name: StaticString {
        switch self {
        case .onSale: "on_sale"
        case .paused: "paused"
        case .ended: "ended"
        case .cancelled: "cancelled"
        }
    }
}
