import HTTPProtocol
import Testing

/// Whom a refund belongs to.
struct Debt: Equatable {
    var event: String
    var order: String
    var creditor: JSONValue
}

// The refunds in a release's data.
extension TestCluster {
    /// A list that fits on one page.
    func rows(_ path: String) throws -> [JSONValue] {
        let page = try persist(Call.get(path).asAdmin)
        #expect(page["has_more"] == .boolean(false), "\(path): \(page.text)")
        if case .array(let rows)? = page["data"] { return rows } else { return [] }
    }

    /// By refund. Each must be in the history of exactly one order.
    func creditors(at events: [String]) throws -> [String: Debt] {
        var debts: [String: Debt] = [:]
        for event in events {
            for order in try rows("/events/\(event)/orders").compactMap({ $0["order_id"]?.text }) {
                let history = try persist(Call.get("/orders/\(order)?expand=history").asAdmin)
                guard case .array(let refunds)? = history["refunds"] else { continue }
                for refund in refunds {
                    let id = try #require(refund["refund_id"]?.text)
                    #expect(debts[id] == nil, "\(id) counts twice")
                    debts[id] = Debt(
                        event: event, order: order, creditor: try #require(refund["creditor"]))
                }
            }
        }
        return debts
    }

    /// Moves the show into the past, and ends what keeps it from being archived. Orders that were
    /// paid in cash get a refund, and all orders with a refund are handed over.
    func windUp(_ event: String) throws {
        func send(_ method: HTTPMethod, _ path: String, _ body: String = "") throws -> Answer {
            let call = Call(method: method, path: path, body: Array(body.utf8))
            return try persist(call.asAdmin.with("Idempotency-Key", "wind-up-\(path)"))
        }
        let past = #"{"status":"ended","starts_at":"2020-01-01T20:00:00Z","ends_at":null}"#
        // These events can't get another date.
        let status = try send(.get, "/events/\(event)")["status"]?.text
        let isArchived = try send(.get, "/events/\(event)/seatmap").status == 410
        if status == "ended" || status == "cancelled" || isArchived { return }
        try send(.patch, "/events/\(event)", past).expect(200)
        for order in try rows("/events/\(event)/orders") {
            let path = "/orders/\(order["order_id"]?.text ?? "")"
            let payment = order["payment"]
            if order["status"]?.text == "pending", payment?["reservation"] != nil {
                let report = "/payments/\(payment?["payment_id"]?.text ?? "")"
                try send(.post, report, #"{"status":"failed"}"#).expect(200)
            }
            guard order["status"]?.text == "confirmed" else { continue }
            let isCash = payment?["method"]?.text == "cash"
            if isCash { try send(.post, path + "/refunds", #"{"amount":100}"#).expect(200) }
            if isCash || order["refunded"]?.integer != 0 {
                try send(.patch, path, #"{"user_id":"heir","keep_tickets":true}"#).expect(200)
            }
        }
        for hold in try rows("/events/\(event)/reservations") {
            _ = try send(.delete, "/reservations/\(hold["hold_id"]?.text ?? "")")
        }
    }
}
