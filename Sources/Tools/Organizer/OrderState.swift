import CommandSupport
import HTTPProtocol
import Primitives

// The API's documents of orders, events, allotments and holds, decoded once. Commands that compare,
// repair and import orders decide on these types. Amounts are in minor units, such as cents.

/// An order, as a change or the cluster shows it. It is a class because a repair copies each order
/// many times.
final class OrderState: Sendable {
    typealias Status = APIOrderStatus

    /// One seat's price and ticket type.
    struct Fare: Equatable {
        let seat: String
        let amount: Int64?
        let ticketType: String?
        var refunded: Int64 = 0
        var category: String?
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
        let hasSucceeded: Bool
        let disputes: [Dispute]
    }

    /// The seats of another order that this order has replaced.
    struct Exchange {
        let order: String
        let seats: [String]
        let isReissue: Bool
    }

    /// A refund that is due and not yet paid.
    struct OpenRefund {
        let id: String
        let amount: Int64
        /// Whether a payout is pending.
        let isOnItsWay: Bool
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
    /// As the API shows them.
    let tickets: [JSONValue]
    /// The sum of its payments' payouts. Only `?expand=history` shows it.
    let paidOut: Int64

    var user: String { holder.user }
    /// The seats that the buyer has, or is about to pay for.
    var seats: [String] { status == .confirmed || status == .pending ? listedSeats : [] }
    /// Whether the order was ever confirmed, even if it is cancelled now.
    var isBooked: Bool { status == .confirmed || status == .cancelled }
    var isPayLater: Bool { status == .pending && payment?.isPayLater == true }
    /// Whether a seller has yet to report its payment.
    var awaitsSeller: Bool { status == .pending && payment?.isExternal == true }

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
        let isUnsold = order["confirmed_at"] == .null
        self.status = status == .cancelled && isUnsold ? .failed : status
        hold = order["hold_id"]?.text ?? ""
        listedSeats = order.seatIDs
        fares = order.list("seats").map(Fare.init)
        tickets = order.list("tickets")
        paidOut = order.list("payouts").sum { 0 &- ($0["amount"]?.integer ?? 0) }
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
            OpenRefund(
                id: $0["refund_id"]?.text ?? "", amount: $0.money("amount") ?? 0,
                isOnItsWay: $0.id("payout_reference") != nil)
        }
    }
}

extension OrderState.Fare {
    fileprivate init(_ seat: JSONValue) {
        self.init(
            seat: seat["seat_id"]?.text ?? "", amount: seat.money("amount"),
            ticketType: seat["ticket_type"]?.text, refunded: seat.money("refunded") ?? 0,
            category: seat["category"]?.text)
    }

    /// An element of `seats` in `POST /events/{id}/orders`.
    var json: JSONValue {
        .fields([
            "seat_id": .string(seat), "amount": amount.map(JSONValue.integer),
            "ticket_type": ticketType.map(JSONValue.string),
            "category": category.map(JSONValue.string),
            "refunded": refunded > 0 ? .integer(refunded) : nil,
        ])
    }
}

extension OrderState.Payment {
    fileprivate init(_ payment: JSONValue) {
        self.init(
            id: payment["payment_id"]?.text ?? "", provider: payment["provider"]?.text ?? "",
            isExternal: payment.isExternal, method: payment.id("method").map(PaymentMethod.init),
            reference: payment.id("reference"),
            amount: payment.money("amount"), isPayLater: payment["reservation"] != nil,
            hasSucceeded: payment["status"] == nil || payment.paymentStatus == .succeeded,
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

/// An event, as the cluster shows it.
struct EventState {
    let id, name: String
    let status: APIEventStatus

    init(_ event: JSONValue) {
        (id, name) = (event["event_id"]?.text ?? "", event["name"]?.text ?? "")
        status = APIEventStatus(event["status"]?.text ?? "")
    }
}

/// An allotment, which is a named set of seats that only certain buyers can hold.
struct AllotmentState {
    let name: String
    /// The code that a buyer needs. Nil if the name is enough.
    let code: String?
    let closesAt: WallTime?
    let hasFreeSeats: Bool

    init?(_ allotment: JSONValue) {
        guard let name = allotment["allotment"]?.text else { return nil }
        self.name = name
        code = allotment["code"]?.text
        closesAt = allotment.time("closes_at")
        hasFreeSeats = allotment["available"]?.integer ?? 0 > 0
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
