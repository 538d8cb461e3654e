import CommandSupport
import HTTPProtocol

extension Theatre {
    /// How an order is paid for.
    enum Way: CaseIterable {
        /// Through the cluster's provider.
        case card
        /// Through the shop's own provider, at once or on that provider's page.
        case shopsCard, checkout
        /// At the desk, with a receipt or without one.
        case cash, cashWithoutReceipt
        case payLater

        var seller: String {
            switch self {
            case .card, .shopsCard, .checkout: MemoryNode.shop
            case .cash, .cashWithoutReceipt, .payLater: MemoryNode.desk
            }
        }
    }

    /// Holds seats and commits them. Nil if the node refuses either.
    /// - Parameter fields: the hold's user, and its options.
    @discardableResult
    func sell(
        _ seats: [String], at show: String, by way: Way, _ fields: String = person("ann"),
        as key: String? = nil, headers: String = ""
    ) throws -> JSONValue? {
        let key = key ?? way.seller
        let wanted = #""client_reservation_id":"h\#(next())","seat_ids":\#(seats),\#(fields)"#
        guard let hold = try attempt("POST /events/\(show)/reservations", wanted, as: key) else {
            return nil
        }
        return try commit(hold, by: way, as: key, headers: headers)
    }

    /// Releases the hold, and returns nil, if the node refuses.
    @discardableResult
    func commit(_ hold: JSONValue, by way: Way, as key: String? = nil, headers: String = "") throws
        -> JSONValue?
    {
        let key = key ?? way.seller
        let amount = hold.number("amount")
        func paid(_ method: String, _ reference: String) -> String {
            let terms = #""method":"\#(method)","reference":"\#(reference)","amount":\#(amount)"#
            return #""paid":{\#(terms),"currency":"EUR"}"#
        }
        let payment =
            switch way {
            case .card: #""payment_token":"tok_visa""#
            case .shopsCard: paid("card", "ch_\(next())")
            case .checkout: #""paying":{}"#
            case .cash: paid("cash", "R\(next())")
            case .cashWithoutReceipt: paid("cash", "box office: cash")
            case .payLater: #""paying":{"reservation":true}"#
            }
        let path = "/reservations/\(hold.string("hold_id"))"
        let order = try attempt(
            "POST \(path)/commit", amount > 0 ? payment : "", as: key, headers: headers)
        if order == nil { try attempt("DELETE \(path)", as: key) }
        return order
    }

    func orders(of show: String) throws -> [JSONValue] {
        try read("/events/\(show)/orders").list("data")
    }

    /// The refunds that this key sees, and has to pay out.
    func owed(by key: String = MemoryNode.organizer) throws -> [JSONValue] {
        try read("/ledger/owed", as: key).list("data")
    }
}

/// A user with a holder, as fields of a body.
func person(_ user: String, name: String? = nil) -> String {
    #""user_id":"\#(user)","holder":{"name":"\#(name ?? user)"}"#
}

/// The field of a hold that replaces one seat of an order.
func exchange(_ seat: String, of order: JSONValue) -> String {
    #""exchange":{"order_id":"\#(order.string("order_id"))","seat_ids":["\#(seat)"]}"#
}
