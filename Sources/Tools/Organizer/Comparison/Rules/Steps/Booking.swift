import HTTPProtocol

/// A lost order that is to be sold again, with everything that the new hold and commit need.
struct Booking {
    let order: OrderState
    /// If the lost order was an exchange, the cluster's order whose seats it replaces.
    let former: OrderState?
    /// The payment's reference.
    let reference: String
    let seller: Seller?
    /// Whether only a charge shows the order, so that its total is known, but no seat's price.
    var isFromCharge = false

    /// The seats to set aside. A seat that is in both orders of an exchange is left out, because it
    /// stays with the old order until the exchange is made.
    var seatsToKeep: [String] {
        guard former?.event == order.event, let old = order.exchange?.seats else {
            return order.listedSeats
        }
        return order.listedSeats.filter { !old.contains($0) }
    }

    /// The fields of a hold with the lost order's seats, prices, ticket types and names.
    var holdFields: [JSONValue.Member] {
        let exchange = former.map {
            JSONValue.fields([
                "order_id": .string($0.id), "seat_ids": .texts(order.exchange?.seats ?? []),
            ])
        }
        let members = JSONValue.members([
            "user_id": .string(order.user), "seat_ids": .texts(order.listedSeats),
            "reference": order.reference, "metadata": order.metadata,
            "holder": order.holder.details?.json, "exchange": exchange,
        ])
        return members + Self.fields(of: order.fares)
    }

    /// Divides the order's amount in proportion to today's prices. If 99 EUR were paid for seats
    /// that now cost 80 and 30 EUR, they get 72 and 27 EUR. Rounding loses nothing.
    func shares(at prices: [OrderState.Fare]) -> [OrderState.Fare] {
        let isFree = prices.sum { $0.amount ?? 0 } == 0
        let weights = prices.map { Int128(isFree ? 1 : $0.amount ?? 0) }
        var (rest, restWeight) = (Int128(order.amount), weights.reduce(0, +))
        return zip(prices, weights).map { price, weight in
            let share = weight == 0 ? 0 : rest * weight / restWeight
            (rest, restWeight) = (rest - share, restWeight - weight)
            return OrderState.Fare(seat: price.seat, amount: Int64(share), ticketType: nil)
        }
    }

    /// The `tickets` and `amounts` that give seats their types and prices.
    static func fields(of fares: [OrderState.Fare]) -> [JSONValue.Member] {
        let types = fares.compactMap { fare in
            fare.ticketType.map { JSONValue.Member(fare.seat, .string($0)) }
        }
        let amounts = fares.compactMap { fare in
            fare.amount.map { JSONValue.Member(fare.seat, .integer($0)) }
        }
        return [("tickets", types), ("amounts", amounts)].filter { !$1.isEmpty }
            .map { JSONValue.Member($0, .object($1)) }
    }
}

/// The allotments in which a repair keeps the seats of lost orders.
enum OwnAllotment {
    /// The allotment of `--apply`, which is closed when the repair ends.
    static let usual = "repair"
    /// The allotment that is used if the repair can't sell from the organizer's own allotment. Its
    /// seats never go on general sale.
    static let aside = "repair-aside"

    /// The allotments that this repair or an earlier one has made.
    static func all(with named: String?) -> [String] { [named, usual, aside].compactMap(\.self) }
}
