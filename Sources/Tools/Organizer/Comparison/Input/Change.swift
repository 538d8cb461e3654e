import CommandSupport
import HTTPProtocol
import Primitives

// Decodes the changes that `holdfast order compare` reads. A change is one item of `GET /changes`,
// such as "this order was confirmed". Changes come from the webhooks that a shop has stored, or
// from `left-out.json`, in which a restore lists the changes after the restored moment.

extension ChangeType {
    /// Whether this unknown name could be a type that a later version has added. It can't if it
    /// looks like a shop's own name for one of our types, such as `ORDER_CONFIRMED`, `webhook` or
    /// `holdfast.order.confirmed`.
    fileprivate static func mayBeNew(_ name: String) -> Bool {
        name.contains(".") && name == name.lowercased()
            && !allCases.contains { name.hasSuffix(".\($0.rawValue)") }
    }
}

/// Where a change is in the feed.
struct FeedCursor {
    let text: String
    /// Identifies the period between two restores in which the change was made.
    let history: UInt32
    let logIndex: UInt64
    fileprivate let step: UInt64

    /// Reads the cursor as the API writes it.
    init?(_ text: String?) {
        var reader = ByteReader(text.flatMap { Base32.decode($0.utf8) } ?? [])
        // The first byte is the version of the cursor's format.
        guard let text, (try? reader.u8()) != nil, let history = try? reader.u32(),
            let index = try? reader.u64(), let shard = try? reader.u8(),
            let step = try? reader.u32()
        else { return nil }
        (self.text, self.history, logIndex) = (text, history, index)
        self.step = UInt64(shard) << 32 | UInt64(step)
    }
}

/// One change of the feed. An order's status, seats and amounts are those of the change's time. Its
/// other fields, and all of a refund's or an event's, are those of the moment when it was read.
struct Change {
    let type: ChangeType
    let document: JSONValue
    let at: RecordedTime
    let cursor: FeedCursor?
    let order: OrderState?

    /// Nil for a change that concerns every event.
    var event: String? { order?.event ?? document["event"]?.id("event_id") }

    /// Nil if the change has a type that this version doesn't know.
    init?(_ change: JSONValue) throws(CommandError) {
        let (order, event) = (change.value("order"), change["event"])
        let hasOrderOrEvent = order?["order_id"] != nil || event?["event_id"] != nil
        // A shop's own records may have no types, so the type is then inferred from the fields.
        let impliedByOrder: ChangeType = change["refund"] == nil ? .orderChanged : .refundDue
        let implied: ChangeType? = order == nil ? .eventChanged : impliedByOrder
        let name = change["type"]?.text
        guard let type = name.map(ChangeType.init) ?? (hasOrderOrEvent ? implied : nil) else {
            guard let name, ChangeType.mayBeNew(name), hasOrderOrEvent || change["cursor"] != nil
            else {
                throw CommandError("this is neither a change, nor a webhook's body, nor a page")
            }
            return nil
        }
        func require(_ text: String?, _ name: String) throws(CommandError) {
            if text == nil { throw CommandError("this \(type.rawValue) has no \(name)") }
        }
        var state: OrderState?
        switch type {
        case .orderConfirmed, .orderCancelled, .orderChanged, .orderReserved, .orderReleased,
            .ticketsRequested, .paymentOverdue, .paymentDisputed, .disputeClosed:
            state = try OrderState(order ?? .null)
        case .refundDue, .refundSucceeded, .refundFailed:
            state = try OrderState(order ?? .null)
            guard Refund(in: change) != nil else {
                throw CommandError("a refund lacks its id, status or amount")
            }
        case .eventCreated, .eventChanged, .seatsBlocked, .allotmentChanged, .queueChanged,
            .wishOffered:
            try require(event?.id("event_id"), "event")
        case .userErased: try require(change.id("user_id"), "user_id")
        case .keyRevoked: try require(change.id("key_id"), "key_id")
        }
        (self.type, self.order, document) = (type, state, change)
        (at, cursor) = (RecordedTime(change["at"]?.text), FeedCursor(change["cursor"]?.text))
    }

    func precedes(_ other: Change) -> Bool {
        (at, cursor?.logIndex ?? 0, cursor?.step ?? 0)
            < (other.at, other.cursor?.logIndex ?? 0, other.cursor?.step ?? 0)
    }
}

/// The API key that has sold an order. No other seller may cancel it, or pay its refunds out.
struct Seller: Hashable {
    let name: String
    var organization: String?

    /// The headers that make a call with an admin's API key count as this seller's.
    var headers: [(name: StaticString, value: String)] {
        [("Holdfast-Seller", name)]
    }
}

/// A refund as a change shows it.
struct Refund {
    enum Status: String {
        case due, succeeded, failed
    }

    let id, payment: String
    /// The order whose seats it is for. After an exchange, that isn't the order that was paid.
    let beneficiary: String?
    let amount: Int64
    let status: Status
    let reason, reference, method: String?
    /// Whether a seller took the payment.
    let isExternal: Bool
    /// The person whom the money is owed to, if the order has had another holder since.
    let formerHolder: Holder?

    /// False for money that has bought nothing, such as a second payment.
    var isForSeats: Bool { reason == "goodwill" || reason == "order_cancelled" }

    init?(in change: JSONValue) {
        guard let refund = change["refund"], let id = refund.id("refund_id"),
            let status = refund.decode("status", as: Status.self),
            let amount = refund.money("amount")
        else { return nil }
        (self.id, self.status, self.amount) = (id, status, amount)
        payment = refund["payment_id"]?.text ?? ""
        beneficiary = change.id("refunded_order_id")
        (reason, method) = (refund.id("reason"), refund.id("method"))
        reference = refund.id("reference")
        isExternal = refund.isExternal
        formerHolder = change["creditor"].flatMap { $0["former_holder"] == nil ? nil : Holder($0) }
    }
}
