import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

// Decodes the changes that `holdfast order compare` reads. A change is one item of `GET /changes`
// (the feed), such as "this order was confirmed". Changes come from the restored cluster's feed,
// from the webhooks that a shop has stored, or from `left-out.json`, in which a restore lists the
// changes after the restored moment.

extension ChangeType {
    /// Whether this unknown name could be a type that a later version has added. It can't if it
    /// looks like a shop's own name for one of our types, such as `ORDER_CONFIRMED`, `webhook` or
    /// `holdfast.order.confirmed`.
    fileprivate static func mayBeNew(_ name: String) -> Bool {
        name.contains(".") && name == name.lowercased()
            && !allCases.contains { name.hasSuffix(".\($0.rawValue)") }
    }
}

/// When a change was made. Sorting by stamp puts changes into the order in which they were made,
/// even across a restore.
struct Stamp: Comparable {
    /// Where a change is in the feed.
    enum Position: Comparable {
        /// The change has no cursor. It sorts before those that have one.
        case unknown
        case known(logIndex: UInt64, shard: UInt8, step: UInt32)

        var logIndex: UInt64? { if case .known(let index, _, _) = self { index } else { nil } }
    }

    let at: RecordedTime
    private(set) var position = Position.unknown
    /// Identifies the period between two restores in which the change was made. Nil if the change
    /// has no cursor.
    private(set) var history: UInt32?

    /// Reads the cursor as the API's `FeedCursor` writes it.
    init(at: RecordedTime, cursor: String?) {
        self.at = at
        var reader = ByteReader(cursor.flatMap { Base32.decode($0.utf8) } ?? [])
        // The first byte is the version of the cursor's format.
        guard (try? reader.u8()) != nil, let history = try? reader.u32(),
            let index = try? reader.u64(), let shard = try? reader.u8(),
            let step = try? reader.u32()
        else { return }
        self.history = history
        position = .known(logIndex: index, shard: shard, step: step)
    }

    static func == (a: Stamp, b: Stamp) -> Bool { a.at == b.at && a.position == b.position }

    static func < (a: Stamp, b: Stamp) -> Bool { (a.at, a.position) < (b.at, b.position) }
}

/// One change of the feed, with the state of the order, refund or event that it is about.
struct Change {
    enum Subject {
        case order(OrderState)
        case refund(Refund, of: OrderState)
        case event(EventState, Edit?)
        case erasure(user: String, organization: String?)
        case revocation(key: String)
    }

    /// A change to an event that the event's document doesn't show.
    enum Edit {
        case seats([String], SeatUse)
        case allotment(String)
        case waitingRoom

        /// - Parameter fields: a change of the feed, or the `changes` of an event's log entry.
        init?(_ type: ChangeType?, _ fields: JSONValue) {
            let allotment = fields["allotment"]?.text
            if type == .seatsBlocked {
                let isBlocked = fields["blocked"] == .boolean(true)
                let blocked = allotment.map(SeatUse.allotted) ?? .blocked
                self = .seats(fields.seatIDs, isBlocked ? blocked : .onSale)
            } else if type == .allotmentChanged, let allotment {
                self = .allotment(allotment)
            } else if type == .queueChanged {
                self = .waitingRoom
            } else {
                return nil
            }
        }
    }

    /// Seats that were offered to a wish, which is a buyer's standing request for seats.
    struct Offer {
        let wish: String
        let hold: String?
        let expiresAt: RecordedTime
    }

    let type: ChangeType
    let stamp: Stamp
    let subject: Subject
    /// If this change is an exchange, the id of the new order.
    let movedTo: String?
    let seller: Seller?
    /// If this change reports a won dispute, the id of the disputed payment.
    let wonPayment: String?
    let changesVenue: Bool
    let offer: Offer?

    /// The id of the change's event or API key. Each id names the group (cluster) that it belongs
    /// to. Nil if the change concerns every group.
    var ownerID: String? {
        switch subject {
        case .order(let order), .refund(_, let order): order.event
        case .event(let event, _): event.id
        case .revocation(let key): key
        case .erasure: nil
        }
    }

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
        self.type = type
        stamp = Stamp(at: RecordedTime(change["at"]?.text), cursor: change["cursor"]?.text)
        movedTo = change.id("moved_to")
        changesVenue = change["venue_changed"] == .boolean(true)
        seller = Seller(namedIn: change)
        let isWon = change.decode("outcome", as: Dispute.Status.self) == .won
        wonPayment = isWon ? change.id("payment_id") : nil
        offer = change.value("wish").map {
            Offer(
                wish: $0["wish_id"]?.text ?? "", hold: $0.id("hold_id"),
                expiresAt: RecordedTime($0["expires_at"]?.text))
        }
        func needed(_ text: String?, _ name: String) throws(CommandError) -> String {
            guard let text else { throw CommandError("this \(type.rawValue) has no \(name)") }
            return text
        }
        switch type {
        case .orderConfirmed, .orderCancelled, .orderChanged, .orderReserved, .orderReleased,
            .ticketsRequested, .paymentOverdue, .paymentDisputed, .disputeClosed:
            subject = .order(try OrderState(order ?? .null))
        case .refundDue, .refundSucceeded, .refundFailed:
            let paid = try OrderState(order ?? .null)
            subject = .refund(try Refund(in: change, of: paid.id, stamp), of: paid)
        case .eventCreated, .eventChanged, .seatsBlocked, .allotmentChanged, .queueChanged,
            .wishOffered:
            _ = try needed(event?.id("event_id"), "event")
            subject = .event(EventState(event ?? .null), Edit(type, change))
        case .userErased:
            let user = try needed(change.id("user_id"), "user_id")
            subject = .erasure(user: user, organization: change.id("organization"))
        case .keyRevoked:
            subject = .revocation(key: try needed(change.id("key_id"), "key_id"))
        }
    }
}

/// The API key that has sold an order. No other seller may cancel it, or pay its refunds out.
struct Seller: Hashable {
    let name: String
    let organization: String?
}

extension Seller {
    /// - Parameter row: a change, or a movement in the ledger.
    init?(namedIn row: JSONValue) {
        guard let name = row.id("seller") else { return nil }
        self.init(name: name, organization: row.id("seller_organization"))
    }
}

/// A free seat is on sale to everybody, to nobody, or to the buyers of the named allotment.
enum SeatUse: Hashable, Comparable {
    case onSale
    case blocked
    case allotted(String)
}

/// A refund as a change shows it.
struct Refund {
    enum Status: String {
        case due, succeeded, failed
    }

    let id: String
    let payment: String
    /// The order whose seats it is for. After an exchange, that isn't the order that was paid.
    let beneficiary: String
    var amount: Int64
    let status: Status
    let reference: String
    let method: String?
    let isGoodwill: Bool
    /// False for money that has bought nothing, such as a second payment.
    let isForSeats: Bool
    /// Whether a seller took the payment.
    let isExternal: Bool
    /// Whether a person has to return the money, because no provider can.
    var isByHand: Bool
    /// Whether the refund became due again. That happens if a lost dispute had returned the money,
    /// and the shop later wins that dispute.
    var isRenewed = false
    /// The person whom the money is owed to.
    var creditor: Holder?
    let dueAt: RecordedTime
    let stamp: Stamp

    var toWhom: String { creditor.map { " to \($0.text)" } ?? "" }

    fileprivate init(in change: JSONValue, of order: String, _ stamp: Stamp) throws(CommandError) {
        guard let refund = change["refund"], let id = refund.id("refund_id"),
            let status = refund.decode("status", as: Status.self),
            let amount = refund.money("amount")
        else { throw CommandError("a refund lacks its id, status or amount") }
        self.id = id
        self.status = status
        self.amount = amount
        self.stamp = stamp
        payment = refund["payment_id"]?.text ?? ""
        beneficiary = change.id("refunded_order_id") ?? order
        reference = refund["reference"]?.text ?? ""
        method = refund.id("method")
        let reason = refund.decode("reason", as: RefundReason.self)
        isGoodwill = reason == .goodwill
        isForSeats = isGoodwill || reason == .orderCancelled
        isExternal = refund.isExternal
        isByHand = isExternal || status == .failed || change.changeType == .refundFailed
        creditor = change["creditor"].map(Holder.init)
        dueAt = refund["created_at"]?.text.map(RecordedTime.init) ?? stamp.at
    }
}
