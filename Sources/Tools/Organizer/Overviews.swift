import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

// The API's documents, decoded for the commands that list and show them. Decoding never fails,
// because these commands print whatever a node has sent. Commands that repair or import orders use
// the types in OrderState.swift instead.
//
// Neither uses the Swift client's generated types. Those would link Foundation into a node, and
// they refuse a whole document for one missing field, which a shop's saved records often have.

/// A time as a document has it. The API writes RFC 3339 in UTC, whose texts sort like the times.
/// A shop's own records may use another format, so the text is compared and printed as it is.
enum RecordedTime: Comparable, CustomStringConvertible {
    /// The document has no time. It sorts before all others, and prints as nothing.
    case unknown
    case known(String)

    init(_ text: String?) { self = text?.nonEmpty.map(Self.known) ?? .unknown }

    /// Nil unless the text is RFC 3339.
    var wallTime: WallTime? { WallTime(rfc3339: Array(description.utf8)) }

    var description: String {
        switch self {
        case .unknown: ""
        case .known(let text): text
        }
    }
}

/// An event, as `GET /events/{id}` and `GET /events` show it.
struct EventOverview {
    /// The price of a section or a row. The section `*` stands for all other seats.
    struct Price {
        let section: String
        let amount: Int64?
    }

    struct TicketType {
        let id, name: String?
        let prices: [Price]
    }

    let id, name, venue, timeZone: String?
    let status: APIEventStatus?
    let startsAt: RecordedTime
    let endsAt, onSaleAt, offSaleAt, cancelAt: RecordedTime?
    let currency: Currency
    let prices: [Price]
    let priceCategories: [SeatCategory]
    let ticketTypes: [TicketType]
    let seatsPerUserMax, utcOffsetSeconds: Int64?
    let refunds: (done: Int64, due: Int64)?

    init(_ document: JSONValue?) {
        let event = document ?? .null
        func time(_ key: String) -> RecordedTime? { event[key]?.text.map(RecordedTime.init) }
        func decodePrices(of owner: JSONValue) -> [Price] {
            (owner["prices"]?.members ?? []).map {
                Price(section: $0.key, amount: $0.value.integer)
            }
        }
        id = event["event_id"]?.text
        name = event["name"]?.text
        venue = event["venue_id"]?.text
        timeZone = event["time_zone"]?.text
        status = event.eventStatus
        currency = event.currency
        (startsAt, endsAt) = (time("starts_at") ?? .unknown, time("ends_at"))
        (onSaleAt, offSaleAt) = (time("on_sale_at"), time("off_sale_at"))
        cancelAt = time("cancel_at")
        prices = decodePrices(of: event)
        priceCategories = event.priceCategories
        ticketTypes = event.list("ticket_types").map {
            TicketType(id: $0["id"]?.text, name: $0["name"]?.text, prices: decodePrices(of: $0))
        }
        seatsPerUserMax = event["max_seats_per_user"]?.integer
        utcOffsetSeconds = event["utc_offset_seconds"]?.integer
        refunds = event["refunds"].map { ($0["done"]?.integer ?? 0, $0["due"]?.integer ?? 0) }
    }
}

/// An order, as `GET /orders/{id}` and an event's list of orders show it. The statuses are texts,
/// because they are only printed.
struct OrderOverview {
    struct Payment {
        let id, provider, status, reference: String?
        let amount: Int64
        let disputes: [Dispute]
    }

    struct OpenRefund {
        let id: String
        let amount: Int64
        let wait: RefundWait?
        let isExternal: Bool
        let paymentReference, pendingPayout: String?
    }

    let id, event, user, status, number, reference: String?
    let seats: [String]
    /// `refunded` includes the money that is still `owed`.
    let amount, refunded, owed: Int64
    /// The money that a cancellation would give back.
    let refundable: Int64
    let openRefunds: [OpenRefund]
    /// The order that this one has reissued, and the last one that has taken its seats.
    let formerIssue, movedTo: String?
    let currency: Currency
    let confirmedAt: RecordedTime?
    let holder: Holder
    let payments: [Payment]
    let isExchange, wasExchanged, hasLostDispute: Bool

    init(_ document: JSONValue?) {
        let order = document ?? .null
        id = order["order_id"]?.text
        event = order["event_id"]?.text
        user = order["user_id"]?.text
        status = order["status"]?.text
        number = order["number"]?.text
        reference = order["reference"]?.text
        amount = order.money("amount") ?? 0
        refunded = order.money("refunded") ?? 0
        owed = order.money("refund_owed") ?? 0
        let paid = order.orderStatus == .confirmed ? amount : 0
        refundable = order.list("seats").reduce(paid) { max(0, $0 - ($1.money("refunded") ?? 0)) }
        openRefunds = order.list("open_refunds").map {
            OpenRefund(
                id: $0["refund_id"]?.text ?? "", amount: $0.money("amount") ?? 0,
                wait: $0.decode("waits_for"), isExternal: $0.isExternal,
                paymentReference: $0["payment_reference"]?.text,
                pendingPayout: $0["payout_reference"]?.text)
        }
        formerIssue = order["exchange"].flatMap {
            $0["reissued"] == nil ? nil : $0["order_id"]?.text
        }
        movedTo = order["moved_to"]?.text
        seats = order.seatIDs
        currency = order.currency
        holder = Holder(order)
        confirmedAt = order["confirmed_at"]?.text.map(RecordedTime.init)
        payments = order.list("payments").map {
            Payment(
                id: $0["payment_id"]?.text, provider: $0["provider"]?.text,
                status: $0["status"]?.text, reference: $0["reference"]?.text,
                amount: $0["amount"]?.integer ?? 0,
                disputes: $0.list("disputes").compactMap(Dispute.init))
        }
        isExchange = order["exchange"] != nil
        wasExchanged = order.wasExchanged
        hasLostDispute = order["dispute_lost"] != nil
    }

    func money(_ amount: Int64) -> String { "\(currency.text(amount)) \(currency.code)" }
}

/// A venue without its seats.
struct VenueOverview {
    let id, name, timeZone: String?

    init(_ venue: JSONValue?) {
        id = venue?["venue_id"]?.text
        name = venue?["name"]?.text
        timeZone = venue?["time_zone"]?.text
    }
}

/// A wish, which is a buyer's standing request for seats.
struct WishOverview {
    let id: String?
    let state: APIWishState?
    /// Its rank in the draw, from 1.
    let number: Int64?
    /// Why it is over, for printing.
    let reason: String?
    /// Whether it is over because it was offered seats, and that offer has ended.
    let hasOfferEnded: Bool

    init(_ wish: JSONValue?) {
        id = wish?["wish_id"]?.text
        state = wish?.wishState
        number = wish?["number"]?.integer
        reason = wish?["reason"]?.text
        hasOfferEnded = reason.flatMap(WishView.Ending.init(rawValue:)) == .offerEnded
    }
}

/// Like `textTable(_:_:)`, and leaves a cell blank if it is nil.
func textTable(_ head: [String], sparse rows: [[String?]]) -> String {
    textTable(head, rows.map { row in row.map { $0 ?? "" } })
}

extension String {
    /// Nil in place of an empty text, such as a table's blank cell.
    var nonEmpty: String? { isEmpty ? nil : self }
}
