import CommandSupport
import HTTPProtocol

/// A restored cluster's payments, and the owners of its seats.
struct ClusterBooks {
    struct Payment {
        var order: String
        /// Whether a seller took the money.
        var isExternal: Bool
        var hasFailed: Bool
        /// Their statuses, by the provider's ids.
        var disputes: [String: String] = [:]
        var refunded: Int64 = 0
        /// The refunds that have succeeded, by their ids.
        var settledRefunds: [String: (reference: String, amount: Int64)] = [:]
    }

    /// The payment of a pay-later order, or another one that a seller has yet to report.
    struct OpenPayment {
        var seats: [String]
        var isPayLater: Bool
        var beganAt: String
    }

    struct Order {
        let document: JSONValue
        var open: OpenPayment?

        var id: String { document["order_id"]?.text ?? "" }
        var holder: ShopRecords.Holder { ShopRecords.Holder(document) }
        var user: String { holder.user }
        /// The seats that its buyer has now.
        var seats: [String] { document["status"]?.text == "confirmed" ? document.seatIDs : [] }
        var amount: Int64 { document.money("amount") ?? 0 }
        var refunded: Int64 { document.money("refunded") ?? 0 }
        /// Whether a seller took the money.
        var isExternal: Bool { document["payment"]?["provider"]?.text == "external" }
        /// Whether a single payment paid for the whole order.
        var hasOnePayment: Bool {
            origin == nil
                && document.list("payments").count { $0["status"]?.text == "succeeded" } == 1
        }
        /// The order whose seats were exchanged for these.
        var origin: String? { ShopRecords.Exchange(document)?.order }

        fileprivate init(_ order: JSONValue) {
            document = order
            guard order["status"]?.text == "pending", let last = order.list("payments").last,
                last["provider"]?.text == "external"
            else { return }
            open = OpenPayment(
                seats: order.seatIDs,
                isPayLater: last["reservation"] != nil, beganAt: last["created_at"]?.text ?? "")
        }
    }

    /// The orders of an event.
    struct Sale {
        private var orders: [String: Order] = [:]
        private var owners: [String: String] = [:]
        /// The orders that began as pay-later orders, and those that have failed.
        private var reserved: [JSONValue]
        private var failed: [String: JSONValue] = [:]
        /// For each order, the orders that its seats were exchanged for.
        fileprivate var successors: [String: [String]] = [:]

        fileprivate init(_ list: [JSONValue]) {
            reserved = list.filter { $0.list("payments").contains { $0["reservation"] != nil } }
            for order in list where order["status"]?.text == "failed" {
                failed[order["order_id"]?.text ?? ""] = order
            }
            // A failed order may have been paid at the second try, after the backup.
            for order in list.filter({ $0["status"]?.text != "failed" }).map(Order.init) {
                orders[order.id] = order
                for seat in order.seats { owners[seat] = order.id }
                for seat in order.open?.seats ?? [] where owners[seat] == nil {
                    owners[seat] = order.id
                }
                if let origin = order.origin { successors[origin, default: []].append(order.id) }
            }
        }

        subscript(order: String) -> Order? { orders[order] }

        /// The seats that a failed order had.
        func lastSeats(of order: String) -> [String] {
            failed[order]?.seatIDs ?? []
        }

        /// The order that has repeated a lost pay-later order, even if it has ended since.
        func repetition(of lost: ShopRecords.Order) -> String? {
            reserved.first { order in
                let seats = order.seatIDs
                let isLater =
                    order.list("payments").first?["created_at"]?.text ?? "" > lost.changedAt
                // A restore may set the clock back, so the time alone can't decide.
                let isSame = order["status"]?.text == "pending" && seats == lost.seats
                return (isSame || isLater && seats.contains(where: lost.seats.contains))
                    && !ShopRecords.Holder(lost.document).differs(from: ShopRecords.Holder(order))
            }?["order_id"]?.text
        }

        func owners(of seats: [String]) -> [Order] {
            Set(seats.compactMap { owners[$0] }).sorted().compactMap { orders[$0] }
        }
    }

    private let client: OrganizerClient
    /// By the cluster's own id, and by the provider's or the seller's.
    private var payments: [String: Payment] = [:]
    private var sales: [String: Sale] = [:]
    private var recent: RecentChanges?
    private let events: [String]
    private let listed: [JSONValue]

    /// Reads the payments of all events that the cluster lists, and of these further ones.
    /// - Parameters:
    ///   - named: events that the user named. A missing one is an error.
    ///   - others: events that may have been lost.
    init(
        _ client: OrganizerClient, named: [String], others: Set<String>
    ) throws(CommandFailure) {
        self.client = client
        for event in named { _ = try client.read(path("/events", event)) }
        listed = try client.listInAllGroups("/events", [("limit", "200"), ("listed", "any")])
        events = others.union(named).union(listed.compactMap { $0["event_id"]?.text }).sorted()
        for event in events {
            note(try client.listIfKnown(path("/events", event, "/payments")) ?? [])
        }
    }

    private mutating func note(_ rows: [JSONValue]) {
        for row in rows {
            guard let id = row["payment_id"]?.text else { continue }
            if row["type"]?.text == "refund" {
                payments[id]?.refunded += row["amount"]?.integer ?? 0
                if row["status"]?.text == "succeeded", let refund = row["refund_id"]?.text {
                    payments[id]?.settledRefunds[refund] = (
                        row["reference"]?.text ?? "", row.money("amount") ?? 0
                    )
                }
            } else {
                payments[id] = Payment(
                    order: row["order_id"]?.text ?? "",
                    isExternal: row["provider"]?.text == "external",
                    hasFailed: ["declined", "cancelled"].contains(row["status"]?.text))
                for dispute in row.list("disputes") {
                    payments[id]?.disputes[dispute["reference"]?.text ?? ""] =
                        dispute["status"]?.text
                }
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

    /// - Parameter name: the cluster's id of the payment, or its reference.
    func payment(_ name: String) -> Payment? { payments[name] }

    mutating func recentChanges() throws(CommandFailure) -> RecentChanges {
        if let recent { return recent }
        let changes = try RecentChanges(client)
        recent = changes
        return changes
    }

    private mutating func allSales() throws(CommandFailure) -> [Sale] {
        try events.map { event throws(CommandFailure) in try sale(of: event) }.compactMap(\.self)
    }

    /// The order that the exchanges which led to this one began with.
    mutating func firstOrder(behind last: String) throws(CommandFailure) -> String {
        let all = try allSales()
        func order(_ id: String) -> Order? { all.lazy.compactMap { $0[id] }.first }
        var id = last
        while let origin = order(id)?.origin { id = origin }
        return id
    }

    /// An order, and those that its seats were exchanged for, at any event.
    mutating func orders(from first: String) throws(CommandFailure) -> [Order] {
        let all = try allSales()
        var ids = [first]
        var place = 0
        while place < ids.count {
            ids += all.flatMap { $0.successors[ids[place]] ?? [] }
            place += 1
        }
        return ids.compactMap { id in all.lazy.compactMap { $0[id] }.first }
    }

    /// The event that somebody has created in place of a lost one. It has the same name and start,
    /// and the same venue unless that was lost too.
    func replacement(of lost: JSONValue) throws(CommandFailure) -> String? {
        var alike = listed.filter { event in
            ["name", "starts_at"].allSatisfy { event[$0]?.text == lost[$0]?.text }
        }
        let venue = lost["venue_id"]?.text ?? ""
        if alike.contains(where: { $0["venue_id"]?.text != venue }),
            try client.listIfKnown(path("/venues", venue)) != nil
        {
            alike.removeAll { $0["venue_id"]?.text != venue }
        }
        return alike.count == 1 ? alike[0]["event_id"]?.text : nil
    }

    /// Nil if the cluster doesn't have the event.
    mutating func sale(of event: String) throws(CommandFailure) -> Sale? {
        if let known = sales[event] { return known }
        sales[event] = try client.listIfKnown(path("/events", event, "/orders")).map(Sale.init)
        return sales[event]
    }

    /// Nil if the cluster doesn't have the event.
    mutating func document(of event: String) throws(CommandFailure) -> JSONValue? {
        guard try sale(of: event) != nil else { return nil }
        return try client.read(path("/events", event)).document
    }

    func log(of event: String) throws(CommandFailure) -> [JSONValue] {
        try client.list(path("/events", event, "/log"))
    }

    /// Drops the cached sale, because seats have been bought since.
    mutating func forgetSale(of event: String) { sales[event] = nil }
}
