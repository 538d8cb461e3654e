import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

// The API's documents of orders, events, allotments and holds, decoded once. Commands that compare,
// repair and import orders decide on these types. Amounts are in minor units, such as cents.

/// An order, as a change or the cluster shows it.
///
/// It never changes. It is a class because a comparison copies each order many times, and copying a
/// struct of this size takes most of a large repair's time.
final class OrderState: Sendable {
    typealias Status = APIOrderStatus

    /// One seat's price and ticket type.
    struct Fare: Equatable {
        let seat: String
        let amount: Int64?
        let ticketType: String?
    }

    struct Payment {
        let id: String
        let provider: String
        /// Whether a seller takes the money, and not the cluster's provider.
        let isExternal: Bool
        let method: PaymentMethod?
        let reference: String?
        let amount: Int64?
        let isPayLater: Bool
        let createdAt: RecordedTime
        let disputes: [Dispute]
    }

    /// The seats of another order that this order has replaced.
    struct Exchange {
        let order: String
        let seats: [String]
        let isReissue: Bool
    }

    /// A refund that is due and not yet paid. Its creditor is the person whom it is owed to.
    struct OpenRefund {
        let id: String
        let amount: Int64
        let creditor: Holder
        /// Whether staff have to pay it out, because the provider won't.
        let isPayout: Bool
        let needsReview: Bool
        /// The reference of its pending payout.
        let pendingAs: String?
        /// Whether another event has the money, and the cluster has yet to make the refund due
        /// there. That takes a few log entries.
        let isInTransit: Bool
    }

    let id: String
    let event: String
    let hold: String
    let status: Status
    /// A cancelled or failed order still lists its last seats.
    let listedSeats: [String]
    let fares: [Fare]
    let amount: Int64
    let refunded: Int64?
    let currency: Currency
    let holder: Holder
    let reference: JSONValue?
    let metadata: JSONValue?
    let payments: [Payment]
    /// The payment that has paid for the order, or else the last attempt. Nil for a reissue (the
    /// same seats with new ticket codes), because its payments belong to the order that it
    /// replaces.
    let payment: Payment?
    let exchange: Exchange?
    let openRefunds: [OpenRefund]
    let createdAt: RecordedTime
    /// Whether money was given back for a seat that the order still has.
    let hasRebate: Bool

    var user: String { holder.user }
    /// The seats that the buyer has, or is about to pay for.
    var seats: [String] { status == .confirmed || status == .pending ? listedSeats : [] }
    /// Whether the order was ever confirmed, even if it is cancelled now.
    var isBooked: Bool { status == .confirmed || status == .cancelled }
    var isPayLater: Bool { status == .pending && payment?.isPayLater == true }
    /// Whether a seller has yet to report its payment.
    var awaitsSeller: Bool { status == .pending && payment?.isExternal == true }
    var hasRefundInTransit: Bool { openRefunds.contains(where: \.isInTransit) }

    func money(_ amount: Int64) -> String { "\(currency.text(amount)) \(currency.code)" }

    init(_ order: JSONValue) throws(CommandError) {
        guard let id = order.id("order_id"), let event = order.id("event_id"),
            let status = order.orderStatus,
            let amount = order.money("amount"), order["user_id"]?.text != nil,
            case .array? = order["seat_ids"]
        else { throw CommandError("an order lacks its ids, status, seats or amount") }
        self.id = id
        self.event = event
        self.amount = amount
        // Staff can cancel an order whose payment has failed. Late money for it has booked nothing.
        let isUnsold = order["confirmed_at"] == .null && order["payment"]?.isExternal == true
        self.status = status == .cancelled && isUnsold ? .failed : status
        hold = order["hold_id"]?.text ?? ""
        listedSeats = order.seatIDs
        fares = order.list("seats").map(Fare.init)
        hasRebate = order.list("seats").contains { $0["refunded"] != nil }
        refunded = order.money("refunded")
        currency = order.currency
        holder = Holder(order)
        reference = order.value("reference")
        metadata = order.value("metadata")
        let exchange = order["exchange"].flatMap { old in
            old.id("order_id").map {
                Exchange(order: $0, seats: old.seatIDs, isReissue: old["reissued"] != nil)
            }
        }
        let payments = order.list("payments").map(Payment.init)
        let mainPayment = order.value("payment").map(Payment.init)
        // Prefer the same payment's entry in `payments`, which may have more fields.
        let detailed = payments.first { $0.id == mainPayment?.id.nonEmpty }
        payment = exchange?.isReissue == true ? nil : detailed ?? mainPayment
        self.exchange = exchange
        self.payments = payments
        openRefunds = order.list("open_refunds").map {
            let wait = $0.decode("waits_for", as: RefundWait.self)
            return OpenRefund(
                id: $0["refund_id"]?.text ?? "", amount: $0.money("amount") ?? 0,
                creditor: Holder($0),
                isPayout: wait == .payout || wait == .review || wait == .dispute && $0.isExternal,
                needsReview: wait == .review, pendingAs: $0.id("payout_reference"),
                isInTransit: $0["provider"]?.text == PaymentRow.moved && wait == .provider)
        }
        let confirmedAt = order["confirmed_at"]?.text.map(RecordedTime.init)
        createdAt = confirmedAt ?? payments.first?.createdAt ?? .unknown
    }

    /// A copy of the order, with these three fields in place of its own.
    init(_ order: OrderState, event: String, holder: Holder, metadata: JSONValue?) {
        (self.event, self.holder, self.metadata) = (event, holder, metadata)
        (id, hold, status, createdAt) = (order.id, order.hold, order.status, order.createdAt)
        (listedSeats, fares, exchange) = (order.listedSeats, order.fares, order.exchange)
        (amount, refunded, currency) = (order.amount, order.refunded, order.currency)
        (payments, payment, openRefunds) = (order.payments, order.payment, order.openRefunds)
        (reference, hasRebate) = (order.reference, order.hasRebate)
    }
}

extension OrderState.Fare {
    fileprivate init(_ seat: JSONValue) {
        self.init(
            seat: seat["seat_id"]?.text ?? "", amount: seat.money("amount"),
            ticketType: seat["ticket_type"]?.text)
    }
}

extension OrderState.Payment {
    fileprivate init(_ payment: JSONValue) {
        self.init(
            id: payment["payment_id"]?.text ?? "", provider: payment["provider"]?.text ?? "",
            isExternal: payment.isExternal, method: payment.id("method").map(PaymentMethod.init),
            reference: payment.id("reference"),
            amount: payment.money("amount"), isPayLater: payment["reservation"] != nil,
            createdAt: RecordedTime(payment["created_at"]?.text),
            disputes: payment.list("disputes").compactMap(Dispute.init))
    }
}

/// How a seller was paid. Sellers may use any word. Its description is the API's text.
enum PaymentMethod: Equatable, CustomStringConvertible {
    case cash, card
    /// Another system took the money, and `holdfast order import` has booked the order.
    case imported
    case other(String)

    init(_ text: String) {
        let known: [Self] = [.cash, .card, .imported]
        self = known.first { $0.description == text } ?? .other(text)
    }

    var description: String {
        switch self {
        case .cash: "cash"
        case .card: "card"
        case .imported: ImportMark.method
        case .other(let text): text
        }
    }
}

/// Somebody who has an order, or whom a refund is owed to.
struct Holder {
    /// The API's `holder` object.
    struct Details: Equatable {
        let name, email: String?
        /// The whole object, which a repair sends back unchanged.
        let json: JSONValue

        init(_ json: JSONValue) {
            name = json["name"]?.text
            email = json["email"]?.text
            self.json = json
        }
    }

    let user: String
    /// Nil if they have given none, or if these were erased.
    var details: Details?

    var name: String? { details?.name }
    var email: String? { details?.email }
    var contact: String? { [name, email].compactMap(\.self).joined(separator: " ").nonEmpty }
    var text: String { contact.map { "\(user) \($0)" } ?? user }

    init(_ document: JSONValue) {
        user = document["user_id"]?.text ?? ""
        details = document.value("holder").map(Details.init)
    }

    /// Whether this is another user, or has other details. Missing details don't count as a
    /// difference, because they may have been erased.
    func differs(from known: Holder) -> Bool {
        user != known.user || details != nil && details != known.details
    }

    /// Compares only the user and the name, because a corrected address is still the same person's.
    func isSamePerson(as other: Holder) -> Bool {
        user == other.user && (name == nil || other.name == nil || name == other.name)
    }
}

/// A chargeback: the buyer has asked their bank to return a payment.
struct Dispute {
    /// In the order in which a dispute goes through them. A lost dispute can still be won.
    enum Status: String, CaseIterable {
        case open, lost, won

        private var stage: Int { Self.allCases.firstIndex(of: self) ?? 0 }

        /// Whether a dispute with this status has gone further than `known`.
        /// - Parameter known: nil for a dispute that isn't known at all.
        func isLater(than known: Status?) -> Bool {
            guard let known else { return true }
            return known.stage < stage
        }
    }

    /// The provider's id.
    let id: String
    let status: Status
    let amount: Int64
}

extension Dispute {
    init?(_ dispute: JSONValue) {
        guard let status = dispute.decode("status", as: Status.self) else { return nil }
        let amount = dispute.money("amount") ?? 0
        self.init(id: dispute["reference"]?.text ?? "", status: status, amount: amount)
    }
}

/// An event, as a change or the cluster shows it.
struct EventState {
    /// The fields that `PATCH /events/{id}` can set again.
    private static let settingNames = [
        "name", "starts_at", "ends_at", "on_sale_at", "off_sale_at", "prices", "ticket_types",
        "hold_ttl_seconds", "max_seats_per_user", "description", "image_url", "listed",
        "price_categories",
    ]

    let id, name, venue, currency: String
    let startsAt: RecordedTime
    let status: APIEventStatus
    let cancelAt: RecordedTime?
    let ticketTypes: [String]
    let holdSecondsMax: Int64?
    let settings: [JSONValue.Member]
    /// The venue's address and time zone, under the names that `PATCH /venues/{id}` takes.
    let venueFields: [JSONValue.Member]

    init(_ event: JSONValue) {
        func text(_ key: String) -> String { event[key]?.text ?? "" }
        id = text("event_id")
        name = text("name")
        startsAt = RecordedTime(event["starts_at"]?.text)
        venue = text("venue_id")
        currency = text("currency")
        status = APIEventStatus(text("status"))
        cancelAt = event["cancel_at"]?.text.map(RecordedTime.init)
        venueFields = JSONValue.members([
            "address": event["venue_address"], "time_zone": event["time_zone"],
        ])
        ticketTypes = event.list("ticket_types").compactMap { $0["id"]?.text }
        holdSecondsMax = event["hold_ttl_seconds"]?["max"]?.integer
        settings = Self.settingNames.compactMap { key in event[key].map { .init(key, $0) } }
    }
}

/// An allotment, which is a named set of seats that only certain buyers can hold.
struct AllotmentState {
    let name: String
    /// The code that a buyer needs. Nil if the name is enough.
    let code: String?
    let opensAt, closesAt: WallTime?
    let hasFreeSeats: Bool
    /// Whether its seats go on general sale when it closes.
    let goesPublic: Bool

    init?(_ allotment: JSONValue) {
        guard let name = allotment["allotment"]?.text else { return nil }
        self.name = name
        code = allotment["code"]?.text
        (opensAt, closesAt) = (allotment.time("opens_at"), allotment.time("closes_at"))
        hasFreeSeats = allotment["available"]?.integer ?? 0 > 0
        goesPublic = allotment.value("then") != nil
    }

    /// Decodes the answer of `GET /events/{id}/allotments`.
    static func all(in answer: JSONValue?) -> [AllotmentState] {
        answer?.list("data").compactMap(AllotmentState.init) ?? []
    }
}

/// A hold that still has its seats, and isn't paid yet.
struct OpenHold {
    let id: String
    /// Its `client_reservation_id`, whose prefix shows who has made the hold.
    private let key: String?
    let allotment: String?
    let seats: [String]

    /// Whether the cluster has made the hold, to offer its seats to a buyer on the waiting list.
    var isOffer: Bool { hasKey(withPrefix: "wish_") }

    func hasKey(withPrefix prefix: String) -> Bool { key?.hasPrefix(prefix) == true }

    /// Nil if the hold is booked or has ended.
    init?(_ hold: JSONValue) {
        guard hold.holdStatus == .held else { return nil }
        id = hold["hold_id"]?.text ?? ""
        key = hold["client_reservation_id"]?.text
        allotment = hold["allotment"]?.text
        seats = hold.seatIDs
    }
}

/// The answer to a request for a hold.
struct NewHold {
    let id: String
    let amount: Int64
    let fares: [OrderState.Fare]

    init(_ hold: JSONValue?) {
        fares = hold?.list("seats").map(OrderState.Fare.init) ?? []
        id = hold?["hold_id"]?.text ?? ""
        amount = hold?["amount"]?.integer ?? 0
    }
}

extension JSONValue {
    /// A member that is an amount. Nil if it is missing, or beyond what a cluster can take.
    func money(_ key: String) -> Int64? {
        self[key]?.integer.flatMap { 0...100_000_000_000_000 ~= $0 ? $0 : nil }
    }

    /// A member that identifies something. A shop's database may store an empty text for a missing
    /// id, and two empty ids must not match.
    func id(_ key: String) -> String? { self[key]?.text?.nonEmpty }

    /// A member, unless it is null.
    func value(_ key: String) -> JSONValue? { self[key].flatMap { $0 == .null ? nil : $0 } }
}

extension Sequence {
    /// Wraps instead of trapping, because the amounts come from files.
    func sum(_ amount: (Element) -> Int64) -> Int64 { reduce(0) { $0 &+ amount($1) } }
}

extension Array {
    /// Consecutive parts of this size. The last one may be shorter.
    func chunks(of size: Int) -> [[Element]] {
        stride(from: 0, to: count, by: size).map { Array(self[$0...].prefix(size)) }
    }
}
