import CommandSupport
import HTTPProtocol
import SystemIO

/// The shop's copy of `GET /changes`. It has the orders that a restored cluster has lost, and the
/// later changes to the others.
struct ShopRecords {
    /// An order as of its last change.
    struct Order {
        let id: String
        let event: String
        var user = ""
        var isConfirmed = false
        var amount: Int64 = 0
        var currency = Currency("")
        /// Such as `cash R-17`.
        var payment = ""
        /// The seats that the buyer has now. Empty after a cancellation.
        var seats: [String] = []
        /// The seats that were exchanged for these.
        var exchange: Exchange?
        /// The buyer's seats after each change. Each set is smaller than the one before.
        fileprivate var holdings: [Set<String>] = []

        fileprivate mutating func note(_ order: JSONValue) {
            let status = order["status"]?.text
            user = order["user_id"]?.text ?? ""
            isConfirmed = status == "confirmed"
            amount = order["amount"]?.integer ?? 0
            currency = Currency(order["currency"]?.text ?? "")
            payment = ["method", "reference"].compactMap { order["payment"]?[$0]?.text }
                .joined(separator: " ")
            exchange = Exchange(order)
            let isOver = status == "cancelled" || status == "failed"
            seats = isOver ? [] : order.list("seat_ids").compactMap(\.text)
            // A late payment may have brought them back.
            if let last = holdings.last, !last.isSuperset(of: seats) { holdings = [] }
            holdings.append(Set(seats))
        }
    }

    /// An order's seats that were exchanged for others.
    struct Exchange {
        let order: String
        let seats: [String]

        init?(_ order: JSONValue) {
            guard let exchange = order["exchange"], let former = exchange["order_id"]?.text else {
                return nil
            }
            self.order = former
            seats = exchange.list("seat_ids").compactMap(\.text)
        }
    }

    private var orders: [String: Order] = [:]
    /// By Holdfast's payment id, and by the provider's.
    private var ordersByPayment: [String: String] = [:]
    /// For each order, the orders that its seats were exchanged for.
    private var successors: [String: Set<String>] = [:]

    init() {}

    /// Reads one change per line, a list of changes, or whole answers.
    init(_ path: String) throws {
        let bytes = try readFile(path)
        let documents: [JSONValue]
        if let whole = try? JSONValue(parsing: bytes) {
            documents = [whole]
        } else {
            documents = try bytes.split(separator: UInt8(ascii: "\n")).enumerated().map {
                guard let document = try? JSONValue(parsing: Array($1)) else {
                    throw CommandFailure(
                        "\(path): line \($0 + 1) is not JSON. Put each document on its own line")
                }
                return document
            }
        }
        for document in documents {
            if case .array(let changes) = document { changes.forEach { note($0) } }
            document["data"] == nil ? note(document) : document.list("data").forEach { note($0) }
        }
    }

    private mutating func note(_ change: JSONValue) {
        guard let document = change["order"], let id = document["order_id"]?.text,
            let event = document["event_id"]?.text
        else { return }
        orders[id, default: Order(id: id, event: event)].note(document)
        if let former = orders[id]?.exchange?.order { successors[former, default: []].insert(id) }
        for payment in document.list("payments") + [document["payment"]].compactMap(\.self)
        where payment["provider"]?.text != "external" {
            for name in ["payment_id", "reference"].compactMap({ payment[$0]?.text }) {
                ordersByPayment[name] = id
            }
        }
    }

    /// The orders of each event, in the order of their ids.
    var events: [String: [Order]] {
        Dictionary(grouping: orders.values.sorted { $0.id < $1.id }, by: \.event)
    }

    func knows(_ order: String) -> Bool { orders[order] != nil }

    /// The order that this charge paid for. If the buyer exchanged all its seats, the last
    /// successor.
    func order(paidBy charge: Charge) -> Order? {
        guard var id = charge.names.lazy.compactMap({ ordersByPayment[$0] }).first else {
            return nil
        }
        var former: Set = [id]
        while let order = orders[id], order.seats.isEmpty, let next = successors[id],
            next.count == 1, let only = next.first, former.insert(only).inserted
        {
            id = only
        }
        return orders[id]
    }

    /// The seats that the buyer returned, step by step. A cancellation must be repeated in the same
    /// steps, because the provider uses them to recognize refunds that it has already made.
    func losses(of order: String, having seats: [String]) -> [[String]] {
        var left = seats
        return (orders[order]?.holdings ?? []).compactMap { held in
            let lost = left.filter { !held.contains($0) }
            left.removeAll { !held.contains($0) }
            return lost.isEmpty ? nil : lost
        }
    }

    /// Whether these seats were exchanged for others.
    func wereExchanged(_ seats: [String], of order: String) -> Bool {
        (successors[order] ?? []).contains { id in
            orders[id]?.exchange.map { Set($0.seats) } == Set(seats)
        }
    }
}
