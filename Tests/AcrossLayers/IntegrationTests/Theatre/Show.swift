/// A show in the theatre's own records. They hold only the requests that were granted, never what
/// the cluster reports later.
struct Show {
    struct Order {
        let id: String
        var user: String
        /// The price paid for each seat.
        var seats: [String: Int]
        var isCancelled = false
        var amount: Int { seats.values.reduce(0, +) }
    }

    let event: String
    /// Whether buyers pay at the till, and get their money back there.
    let takesCash: Bool
    /// The price of every seat that is sold from now on, in cents.
    var price: Int
    /// The seats that anybody may have, in the hall's order.
    var free: [String]
    var orders: [Order] = []
    var isCancelled = false
    /// Whether its night has passed.
    var isOver: Bool

    /// The orders of the sold seats, by seat name.
    var owners: [String: String] {
        var owners: [String: String] = [:]
        for order in orders where !order.isCancelled {
            for seat in order.seats.keys { owners[seat] = order.id }
        }
        return owners
    }

    /// The amount that its buyers have paid, minus refunds.
    var takings: Int {
        orders.reduce(0) { $0 + ($1.isCancelled ? 0 : $1.amount) }
    }

    mutating func take(_ seats: [String]) { free.removeAll(where: seats.contains) }

    mutating func cancel(_ index: Int) {
        free += orders[index].seats.keys.sorted()
        orders[index].isCancelled = true
    }

    mutating func cancel(_ seat: String, of index: Int) {
        orders[index].seats[seat] = nil
        free.append(seat)
        if orders[index].seats.isEmpty { orders[index].isCancelled = true }
    }
}
