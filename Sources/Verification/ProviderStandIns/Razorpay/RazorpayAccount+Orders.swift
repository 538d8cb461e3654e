import HTTPProtocol
import Primitives

/// The calls for orders in our test double of Razorpay. An order is an amount that a buyer may try
/// to pay.
extension RazorpayAccount {
    private static let minute = Milliseconds.seconds(60)
    private static let amountMax: Int64 = 999_999_999_999
    private static let captureMinutes: ClosedRange<Int64> = 12...7_200

    func order(_ id: String) throws(RazorpayProblem) -> RazorpayOrder {
        guard let order = orders[id] else { throw .missing(id) }
        return order
    }

    mutating func createOrder(
        _ fields: RazorpayFields, at now: WallTime
    ) throws(RazorpayProblem) -> JSONFragment {
        guard let amount = try fields.integer("amount") else {
            throw RazorpayProblem(field: "amount", "amount is missing.")
        }
        guard let currency = try fields.text("currency") else {
            throw RazorpayProblem(field: "currency", "currency is missing.")
        }
        try Self.check(amount, currency)
        let receipt = try fields.text("receipt")
        if let receipt, receipt.utf8.count > 40 {
            throw RazorpayProblem(field: "receipt", "receipt has up to 40 characters.")
        }
        if let receipt, ordersByReceipt[receipt] != nil {
            throw RazorpayProblem(
                field: "receipt", "An order with this receipt has already been processed.")
        }
        let capture = try Self.capture(fields)
        let order = RazorpayOrder(
            id: ids.next("order", at: now), amount: amount, currency: currency, receipt: receipt,
            notes: try fields.notes(), capturesManually: capture.isManual,
            captureTimeout: capture.timeout, createdAt: now)
        orders.append(order)
        if let receipt { ordersByReceipt[receipt] = order.id }
        return order.json
    }

    /// Throws if Razorpay would refuse the amount. It is in the currency's smallest unit, and must
    /// be at least one rupee. Dinars and rials have three decimals, of which the last is unused
    /// (razorpay.com/docs/api/orders/create).
    private static func check(_ amount: Int64, _ currency: String) throws(RazorpayProblem) {
        guard currency.utf8.count == 3, currency.utf8.allSatisfy({ (0x41...0x5A).contains($0) })
        else { throw RazorpayProblem(field: "currency", "\(currency) is not supported.") }
        guard amount >= (currency == "INR" ? 100 : 1), amount <= amountMax else {
            throw RazorpayProblem(field: "amount", "\(amount) can't be paid.")
        }
        guard !["KWD", "BHD", "OMR"].contains(currency) || amount.isMultiple(of: 10) else {
            throw RazorpayProblem(field: "amount", "An amount in \(currency) ends in 0.")
        }
    }

    /// Reads a new order's capture settings.
    private static func capture(
        _ fields: RazorpayFields
    ) throws(RazorpayProblem) -> (isManual: Bool, timeout: Milliseconds) {
        let payment = try fields.object("payment", known: ["capture", "capture_options"])
        let options = payment?["capture_options"]
        let minutes = options?["manual_expiry_period"]?.integer ?? captureMinutes.upperBound
        guard captureMinutes.contains(minutes) else {
            throw RazorpayProblem(
                field: "manual_expiry_period",
                "manual_expiry_period is between 12 and 7200 minutes.")
        }
        switch payment?["capture"]?.text {
        case "manual": return (true, Milliseconds(minutes * minute.rawValue))
        case "automatic", nil: return (false, Milliseconds(minutes * minute.rawValue))
        default: throw RazorpayProblem(field: "capture", "capture is manual or automatic.")
        }
    }

    /// Replaces an order's notes. Nothing else about an order can be changed
    /// (razorpay.com/docs/api/orders/update).
    mutating func updateNotes(
        _ id: String, _ fields: RazorpayFields
    ) throws(RazorpayProblem) -> JSONFragment {
        guard let slot = orders.slot(of: id) else { throw .missing(id) }
        orders[slot].notes = try fields.notes()
        return orders[slot].json
    }

    /// Lists orders, the newest first.
    func listOrders(_ fields: RazorpayFields) throws(RazorpayProblem) -> JSONFragment {
        let receipt = try fields.text("receipt")
        let from = try fields.integer("from") ?? .min
        let to = try fields.integer("to") ?? .max
        let count = try fields.integer("count") ?? 10
        let skip = try fields.integer("skip") ?? 0
        guard (1...100).contains(count), skip >= 0 else {
            throw RazorpayProblem(field: "count", "count is between 1 and 100.")
        }
        // With a receipt, only its order is a candidate, if there is one. Nil means all orders.
        let rows = receipt.map { ordersByReceipt[$0].flatMap { orders[$0] }.map { [$0] } ?? [] }
        let found = (rows ?? orders.rows).reversed().lazy.filter { order in
            let time = order.createdAt.rawValue / 1_000
            return from <= time && time <= to
        }
        let isExpanded = fields["expand"] == .array([.string("payments")])
        return Self.collection(
            found.dropFirst(Int(clamping: skip)).prefix(Int(count)).map { order in
                order.json(payments: isExpanded ? payments(of: order.id) : nil)
            })
    }
}
