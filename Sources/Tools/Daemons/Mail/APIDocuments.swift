import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SystemIO

// The API's JSON documents, decoded as far as the mail daemon needs them. A missing member becomes
// nil, false, 0 or an empty list. The API leaves out a flag that is false, so the flags here test
// whether a member exists.

/// An order. Its `refunds` and `removals` are there only if it was read with `expand=history`.
struct APIOrder {
    struct Payment {
        let id: String?
        let createdAt: WallTime?
        /// Whether a seller has taken the money, and not the cluster's payment provider.
        let isExternal: Bool

        fileprivate init(_ payment: JSONValue) {
            id = payment["payment_id"]?.text
            createdAt = payment.time("created_at")
            isExternal = payment.isExternal
        }
    }

    /// The exchange that has created the order, with the seats that the former order gave up.
    struct Exchange {
        let formerOrder: String?
        let seats: [String]
        let isReissue: Bool
    }

    /// Seats that the order has lost at one time, through a cancellation or an exchange.
    struct Removal {
        let at: WallTime?
        let seats: [String]
        /// The order that has replaced the seats. Nil for a cancellation.
        let movedTo: String?
    }

    let id, event, hold: String?
    /// The short number for people. Unlike the id, it is no secret.
    let number: String?
    let holder: Holder
    let seatIDs: [String]
    let fares: [(ticketType: String?, amount: Int64?)]
    let tickets: [(seat: String, code: String)]
    let confirmedAt: WallTime?
    let amount, refunded: Int64
    /// The current payment, and all payments from the oldest to the newest.
    let payment: Payment?
    let payments: [Payment]
    /// The amount of the current payment. After an exchange, that is the surcharge.
    let paymentAmount: Int64
    let exchange: Exchange?
    /// The last order that has taken seats of this one.
    let movedTo: String?
    let hasMoved, wasExchanged, hasLostDispute: Bool
    let refunds: [Refund]
    let removals: [Removal]
    /// Whether the guest is yet to pay at a till.
    let isPayLater: Bool
    /// Whether this is a pay-later order whose payment was cancelled. If a till releases such an
    /// order, its payment is `declined` instead.
    let isLapsedPayLater: Bool
    /// Whether `holdfast order import` has booked the order without `--mail`.
    let isImportedWithoutMail: Bool
    /// The holds that a till has sold together with this order's, as a subscription.
    let saleHolds: [HoldID]
    /// The holder, the seats and the payment with all their members, to detect any change in them.
    let terms: [JSONValue]

    init(_ order: JSONValue) {
        let current = order["payment"]
        let metadata = order["metadata"]
        id = order["order_id"]?.text
        event = order["event_id"]?.text
        hold = order["hold_id"]?.text
        number = order.line("number")
        holder = Holder(order)
        seatIDs = order.seatIDs
        fares = order.list("seats").map { ($0.line("ticket_type"), $0["amount"]?.integer) }
        tickets = order.list("tickets").map { ($0["seat_id"]?.text ?? "", $0.line("code") ?? "") }
        confirmedAt = order.time("confirmed_at")
        amount = order.money("amount")
        refunded = order.money("refunded")
        payment = current.map(Payment.init)
        payments = order.list("payments").map(Payment.init)
        let listed = order.list("payments").first { $0["payment_id"] == current?["payment_id"] }
        paymentAmount = listed?.money("amount") ?? 0
        exchange = order["exchange"].map {
            Exchange(
                formerOrder: $0["order_id"]?.text, seats: $0.seatIDs,
                isReissue: $0["reissued"] != nil)
        }
        movedTo = order["moved_to"]?.text
        hasMoved = order["moved_to"] != nil
        wasExchanged = order.wasExchanged
        hasLostDispute = order["dispute_lost"] != nil
        refunds = order.list("refunds").map(Refund.init)
        removals = order.list("removals").map {
            Removal(at: $0.time("at"), seats: $0.seatIDs, movedTo: $0["moved_to"]?.text)
        }
        isPayLater = order.isPayLater
        isLapsedPayLater = current?.paymentStatus == .cancelled && current?["reservation"] != nil
        // An exchange shows the payment of the order that it replaces, but its tickets are new.
        isImportedWithoutMail =
            current?["method"]?.text == ImportMark.method && order["exchange"] == nil
            && metadata?[ImportMark.mailKey] == nil
        let holds = metadata?["sale_holds"]?.text?.split(separator: " ") ?? []
        saleHolds = holds.compactMap { HoldID(String($0)) }
        terms = ["holder", "seats", "payment"].map { order[$0] ?? .null }
    }
}

/// One page of an event's orders.
struct APIOrderPage {
    let orders: [APIOrder]
    /// Nil on the last page.
    let nextCursor: String?

    init(_ page: JSONValue) {
        orders = page.list("data").map(APIOrder.init)
        nextCursor = page["next_cursor"]?.text
    }
}

struct APIHold {
    let event: String?
    let status: APIHoldStatus?
    let holder: Holder

    init(_ hold: JSONValue) {
        event = hold["event_id"]?.text
        status = hold.holdStatus
        holder = Holder(hold)
    }
}

/// A buyer's standing request for seats. If it is `offered`, its seats are kept until `expiresAt`.
struct APIWish {
    let state: APIWishState?
    let holder: Holder
    let seatIDs: [String]
    let expiresAt: WallTime?

    init(_ wish: JSONValue) {
        state = wish.wishState
        holder = Holder(wish)
        seatIDs = wish.seatIDs
        expiresAt = wish.time("expires_at")
    }
}

struct APIEvent {
    let id, zone: String?
    /// The offset with which the start was meant, as a zone.
    let meantZone: String?
    let name, venue: String
    let start: WallTime
    let end: WallTime?
    let status: APIEventStatus?
    let currency: Currency
    let addressLines: [String]
    /// The names of the ticket types, by their ids.
    let typeNames: [String: String]

    init?(_ event: JSONValue) {
        guard let venue = event["venue_id"]?.text, let start = event.time("starts_at") else {
            return nil
        }
        id = event["event_id"]?.text
        zone = event["time_zone"]?.text
        meantZone = event["utc_offset_seconds"]?.integer.flatMap(LocalTime.fixedZone)
        name = event.line("name") ?? ""
        self.venue = venue
        (self.start, end) = (start, event.time("ends_at"))
        status = event.eventStatus
        currency = event.currency
        addressLines = event.lines("venue_address")
        let types = event.list("ticket_types").compactMap { type in
            type["id"]?.text.map { ($0, type.line("name") ?? "") }
        }
        typeNames = Dictionary(types) { first, _ in first }
    }
}

struct APIVenue {
    struct Section {
        /// Nil if the seats' ids don't begin with the section's.
        let id: String?
        let name: String?
        let standingCount: Int64
        let rows: [Row]

        fileprivate init(_ section: JSONValue) {
            id = section.nonEmptyText("id")
            name = section.line("name")
            standingCount = section["standing"]?.integer ?? 0
            rows = section.list("rows").map(Row.init)
        }
    }

    struct Row {
        /// The id as the seats' ids contain it, and as a letter shows it. Nil if the row has none.
        let id, name: String?
        let seats: [(label: String?, isAccessible: Bool)]

        fileprivate init(_ row: JSONValue) {
            id = row.nonEmptyText("id")
            name = row.line("id")
            // A seat is an object, or only its label.
            seats = row.list("seats").map { (($0["id"] ?? $0).text, $0["accessible"] != nil) }
        }
    }

    let name: String
    let sections: [Section]

    init(_ venue: JSONValue) {
        name = venue.line("name") ?? ""
        sections = venue.list("sections").map(Section.init)
    }
}

/// The settings of an event's shop.
struct APIShop {
    let name, language, priceNote: String?
    let contact: [String]
    let color: UInt32?

    init(_ shop: JSONValue) {
        name = shop.line("name")
        contact = shop.lines("contact")
        language = shop.line("language")
        priceNote = shop.line("price_note")
        color = shop.line("color").flatMap { UInt32($0.dropFirst(), radix: 16) }
    }
}

/// A change in `GET /changes`. Its order, wish or event is shown as it is now, and not as it was at
/// the time of the change.
struct APIChange {
    struct ChangedRefund {
        let id: String?
        let createdAt: WallTime?
        let amount: Int64
        let isSurplus: Bool
    }

    let type: ChangeType?
    let at: WallTime
    let event: String
    /// The id of the order or the wish. Nil if the change is about the event.
    let subject: String?
    let order: APIOrder?
    /// The order that has taken seats of this one in an exchange.
    let movedTo: String?
    let hasNewTickets: Bool
    /// The person who has made the wish, and the person whom the refund is owed to.
    let wisher, creditor: Holder?
    let refund: ChangedRefund?
    /// The order that the refund is for, if that isn't the `order` whose payment returns the money.
    let refundedOrder: String?
    let eventStatus: APIEventStatus?
    let hasNewStart, hasNewEndOrVenue: Bool
    let formerStart: WallTime?

    /// Nil if the change has no time or no event.
    init?(_ change: JSONValue) {
        guard let at = change.time("at"),
            let event = (change["order"] ?? change["event"])?["event_id"]?.text
        else { return nil }
        type = change.changeType
        self.at = at
        self.event = event
        subject = (change["order"]?["order_id"] ?? change["wish"]?["wish_id"])?.text
        order = change["order"].map(APIOrder.init)
        movedTo = change["moved_to"]?.text
        hasNewTickets = change["tickets_changed"] != nil
        wisher = change["wish"].map(Holder.init)
        creditor = change["creditor"].map(Holder.init)
        refund = change["refund"].map {
            ChangedRefund(
                id: $0["refund_id"]?.text, createdAt: $0.time("created_at"),
                amount: $0.money("amount"), isSurplus: Refund($0).isSurplus)
        }
        refundedOrder = change["refunded_order_id"]?.text
        eventStatus = change["event"]?.eventStatus
        hasNewStart = change["former_starts_at"] != nil
        hasNewEndOrVenue = change["ends_at_changed"] != nil || change["venue_changed"] != nil
        formerStart = change.time("former_starts_at")
    }
}

extension JSONValue {
    /// A text for people, made safe to show in one line of a mail. Nil if the text is empty.
    func line(_ key: String) -> String? { nonEmptyText(key)?.visible.oneLine }

    /// The amount in this member, or 0. It is clamped far above any price, so that sums can't
    /// overflow.
    func money(_ key: String) -> Int64 { max(-(1 << 50), min(1 << 50, self[key]?.integer ?? 0)) }

    fileprivate func lines(_ key: String) -> [String] {
        nonEmptyText(key)?.split(whereSeparator: \.isNewline).map { String($0).oneLine } ?? []
    }

    fileprivate func nonEmptyText(_ key: String) -> String? {
        self[key]?.text.flatMap { $0.isEmpty ? nil : $0 }
    }
}
