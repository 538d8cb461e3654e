import HTTPProtocol

// The cluster's answers to the buyers in `holdfast-bench sale`, parsed as far as the benchmark
// checks them.

/// A hold as the cluster shows it.
struct HoldReceipt: Hashable, Sendable {
    var holdID: String
    var userID: String
    var seats: [SeatNumber]
    var status: String
    var amount: Int64
}

/// An order as the cluster shows it.
struct OrderReceipt: Hashable, Sendable {
    /// One attempt to pay.
    struct Payment: Hashable, Sendable {
        var paymentID: String
        var status: String
        var amount: Int64
        /// Whether the shop took the money itself, instead of a provider.
        var isExternal = false
    }

    var orderID: String
    var holdID: String
    var userID: String
    var seats: [SeatNumber]
    var status: String
    var amount: Int64
    /// Every attempt. Empty in the answer to a commit, which shows only the deciding one.
    var payments: [Payment] = []
    /// The page that the buyer must visit to complete the payment.
    var bankPath: String?
    /// The payment whose result the shop must report.
    var openPayment: String?
}

extension HoldReceipt {
    /// Nil if the answer shows no hold.
    init?(_ hold: JSONValue, _ stadium: Stadium) {
        guard let id = hold["hold_id"]?.text, let user = hold["user_id"]?.text,
            let seats = stadium.seats(named: hold["seat_ids"]),
            let status = hold["status"]?.text, let amount = hold["amount"]?.integer
        else { return nil }
        self.init(holdID: id, userID: user, seats: seats, status: status, amount: amount)
    }
}

extension OrderReceipt {
    /// Nil if the answer shows no order.
    init?(_ order: JSONValue, _ stadium: Stadium) {
        guard let id = order["order_id"]?.text, let hold = order["hold_id"]?.text,
            let user = order["user_id"]?.text,
            let seats = stadium.seats(named: order["seat_ids"]),
            let status = order["status"]?.text, let amount = order["amount"]?.integer
        else { return nil }
        self.init(
            orderID: id, holdID: hold, userID: user, seats: seats, status: status,
            amount: amount, payments: (order["payments"]?.elements ?? []).compactMap(Payment.init))
        // The part after `http://host:port`.
        bankPath = order["action"]?["url"]?.text?.split(separator: "/", maxSplits: 2).last
            .map { "/\($0)" }
        openPayment = order["payment_id"]?.text
    }

    /// Parses the answer to `GET /users/{id}/orders`. Returns nil if it is malformed.
    static func list(_ body: [UInt8], _ stadium: Stadium) -> [OrderReceipt]? {
        guard let data = (try? JSONValue(parsing: body))?["data"]?.elements else { return nil }
        let orders = data.compactMap { OrderReceipt($0, stadium) }
        return orders.count == data.count ? orders : nil
    }
}

extension OrderReceipt.Payment {
    fileprivate init?(_ payment: JSONValue) {
        guard let id = payment["payment_id"]?.text, let status = payment["status"]?.text,
            let amount = payment["amount"]?.integer
        else { return nil }
        self.init(
            paymentID: id, status: status, amount: amount,
            isExternal: payment["provider"]?.text == "external")
    }
}

extension Stadium {
    /// An unknown seat gets an out-of-range number, so that it matches no requested seat.
    fileprivate func seats(named names: JSONValue?) -> [SeatNumber]? {
        names?.elements?.map { name in
            name.text.flatMap(seat(named:)) ?? SeatNumber(seatCount)
        }
    }
}

extension JSONValue {
    /// Nil if this is not an array.
    var elements: [JSONValue]? {
        guard case .array(let elements) = self else { return nil }
        return elements
    }
}

/// An answer to a buyer, reduced to what decides the next step.
enum SaleAnswer: Hashable, Sendable {
    case hold(HoldReceipt)
    case order(OrderReceipt)
    /// 204.
    case done
    /// A problem document.
    case problem(status: UInt16, code: String)
    /// An answer that violates the contract.
    case unreadable(status: UInt16)

    /// Which document a success carries.
    enum Form: Hashable, Sendable {
        case hold
        case order
        /// The body doesn't matter.
        case none
    }

    init(_ status: UInt16, _ body: [UInt8], _ form: Form, _ stadium: Stadium) {
        if status == 204 || form == .none && status < 400 {
            self = .done
            return
        }
        let document = (try? JSONValue(parsing: body)) ?? .null
        let answer: SaleAnswer? =
            switch (status, form) {
            case (200...201, .hold): HoldReceipt(document, stadium).map { .hold($0) }
            case (200, .order), (202, .order): OrderReceipt(document, stadium).map { .order($0) }
            case (400..., _): document["code"]?.text.map { .problem(status: status, code: $0) }
            default: nil
            }
        self = answer ?? .unreadable(status: status)
    }

    var isSuccess: Bool {
        switch self {
        case .hold, .order, .done: true
        case .problem, .unreadable: false
        }
    }
}
