import HTTPProtocol
import PaymentProviders

/// The endpoints that our test double of Razorpay supports, each with the id from its path.
enum RazorpayEndpoint: Hashable, Sendable {
    case createOrder
    case listOrders
    case fetchOrder(String)
    case updateOrder(String)
    case listPayments(order: String)
    case fetchPayment(String)
    case capture(String)
    case createRefund(payment: String)
    case listRefunds(payment: String)
    case fetchRefund(String)
    case fetchDispute(String)

    init(_ request: WebRequest) throws(RazorpayProblem) {
        let segments = request.path.split(separator: "/").map(String.init)
        let name = segments.dropFirst().first ?? ""
        let id = segments.count > 2 ? segments[2] : ""
        let detail = segments.count > 3 ? segments[3] : ""
        switch (request.method, segments.first, name, detail, segments.count) {
        case ("POST", "v1", "orders", _, 2): self = .createOrder
        case ("GET", "v1", "orders", _, 2): self = .listOrders
        case ("GET", "v1", "orders", _, 3): self = .fetchOrder(id)
        case ("PATCH", "v1", "orders", _, 3): self = .updateOrder(id)
        case ("GET", "v1", "orders", "payments", 4): self = .listPayments(order: id)
        case ("GET", "v1", "payments", _, 3): self = .fetchPayment(id)
        case ("POST", "v1", "payments", "capture", 4): self = .capture(id)
        case ("POST", "v1", "payments", "refund", 4): self = .createRefund(payment: id)
        case ("GET", "v1", "payments", "refunds", 4): self = .listRefunds(payment: id)
        case ("GET", "v1", "refunds", _, 3): self = .fetchRefund(id)
        case ("GET", "v1", "disputes", _, 3): self = .fetchDispute(id)
        default:
            throw RazorpayProblem(404, "There is no \(request.method) \(request.path).")
        }
    }

    /// The members that a body or a query may have.
    var fields: [String] {
        switch self {
        case .createOrder:
            ["amount", "currency", "receipt", "notes", "partial_payment", "payment"]
        case .listOrders: ["receipt", "count", "skip", "from", "to", "authorized", "expand"]
        case .updateOrder: ["notes"]
        case .capture: ["amount", "currency"]
        case .createRefund: ["amount", "speed", "notes", "receipt"]
        case .listRefunds: ["count", "skip", "from", "to"]
        case .fetchOrder, .listPayments, .fetchPayment, .fetchRefund, .fetchDispute: []
        }
    }
}
