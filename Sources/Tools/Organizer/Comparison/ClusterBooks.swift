import CommandSupport
import HTTPProtocol

/// A restored cluster's payments, and the owners of its seats.
struct ClusterBooks {
    struct Payment {
        var event: String
        var order: String
        /// Whether a seller took the money.
        var isExternal: Bool
        var refunded: Int64 = 0
    }

    struct Order {
        var id: String
        var user: String
        /// The seats that its buyer has now.
        var seats: [String]
        /// Whether a seller took the money.
        var isExternal: Bool
        /// Whether a single payment paid for the whole order.
        var hasOnePayment: Bool
        /// The order whose seats were exchanged for these.
        var origin: String?

        fileprivate init(_ order: JSONValue) {
            id = order["order_id"]?.text ?? ""
            user = order["user_id"]?.text ?? ""
            let isConfirmed = order["status"]?.text == "confirmed"
            seats = isConfirmed ? order.list("seat_ids").compactMap(\.text) : []
            isExternal = order["payment"]?["provider"]?.text == "external"
            origin = ShopRecords.Exchange(order)?.order
            let paid = order.list("payments").count { $0["status"]?.text == "succeeded" }
            hasOnePayment = paid == 1 && origin == nil
        }
    }

    /// The orders of an event.
    struct Sale {
        private var orders: [String: Order] = [:]
        private var owners: [String: String] = [:]
        /// For each order, the orders that its seats were exchanged for.
        private var successors: [String: [String]] = [:]

        fileprivate init(_ list: [JSONValue]) {
            for order in list.map(Order.init) {
                orders[order.id] = order
                for seat in order.seats { owners[seat] = order.id }
                if let origin = order.origin { successors[origin, default: []].append(order.id) }
            }
        }

        subscript(order: String) -> Order? { orders[order] }

        func owners(of seats: [String]) -> [Order] {
            Set(seats.compactMap { owners[$0] }).sorted().compactMap { orders[$0] }
        }

        /// An order, and those that its seats were exchanged for.
        func orders(from first: String) -> [Order] {
            var ids = [first]
            var place = 0
            while place < ids.count {
                ids += successors[ids[place]] ?? []
                place += 1
            }
            return ids.compactMap { orders[$0] }
        }
    }

    private let client: OrganizerClient
    /// By the cluster's own id, and by the provider's or the seller's.
    private var payments: [String: Payment] = [:]
    private var sales: [String: Sale] = [:]

    /// Reads the payments of all listed events, and of these further ones.
    /// - Parameters:
    ///   - named: events that the user named. A missing one is an error.
    ///   - others: events that may have been lost.
    init(
        _ client: OrganizerClient, named: [String], others: Set<String>
    ) throws(CommandFailure) {
        self.client = client
        for event in named { _ = try client.read(path("/events", event)) }
        let listed = try client.list("/events", [("limit", "200")])
        let events = others.union(named).union(listed.compactMap { $0["event_id"]?.text })
        for event in events.sorted() {
            note(try client.listIfKnown(path("/events", event, "/payments")) ?? [], of: event)
        }
    }

    private mutating func note(_ rows: [JSONValue], of event: String) {
        for row in rows {
            guard let id = row["payment_id"]?.text else { continue }
            if row["type"]?.text == "refund" {
                payments[id]?.refunded += row["amount"]?.integer ?? 0
            } else {
                payments[id] = Payment(
                    event: event, order: row["order_id"]?.text ?? "",
                    isExternal: row["provider"]?.text == "external")
            }
        }
        for row in rows where row["type"]?.text == "payment" {
            guard let id = row["payment_id"]?.text, let reference = row["reference"]?.text
            else { continue }
            payments[reference] = payments[id]
        }
    }

    func payment(of charge: Charge) -> Payment? {
        charge.names.lazy.compactMap { payments[$0] }.first
    }

    /// - Parameter reference: the reference of a payment that a seller took.
    func hasPayment(_ reference: String) -> Bool { payments[reference]?.isExternal == true }

    /// Nil if the cluster doesn't have the event.
    mutating func sale(of event: String) throws(CommandFailure) -> Sale? {
        if let known = sales[event] { return known }
        sales[event] = try client.listIfKnown(path("/events", event, "/orders")).map(Sale.init)
        return sales[event]
    }

    /// Drops the cached sale, because seats have been bought since.
    mutating func forgetSale(of event: String) { sales[event] = nil }
}
