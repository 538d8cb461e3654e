extension HoldfastClient {
    /// Reads an order with its payments.
    public func order(_ id: String) async throws -> Order {
        try await document(Call("GET", ["orders", id]))
    }

    /// Lists the orders of an event.
    /// - Parameters:
    ///   - event: the event's id.
    ///   - status: such as `confirmed`. Nil lists orders of any status.
    ///   - text: a search text, such as a holder's name or an order's number.
    public func eventOrders(_ event: String, status: String? = nil, matching text: String? = nil)
        async throws -> [Order]
    {
        try await rows(
            Call("GET", ["events", event, "orders"], query: ["status": status, "q": text]))
    }

    /// Changes an order's holder, reference or metadata.
    public func changeOrder(_ id: String, fields: OrderFields) async throws -> Order {
        try await document(Call("PATCH", ["orders", id], fields))
    }

    /// Cancels an order, and refunds its money. Needs its seller's key, or an organizer's.
    /// - Parameters:
    ///   - seats: the seats to cancel, or nil for all.
    ///   - refund: the amount to refund, in minor units. Nil refunds the seats' price.
    public func cancel(
        _ order: String, seats: [String]? = nil, refund: Int64? = nil
    ) async throws -> Order {
        let body = CancellationRequest(seatIDs: seats, refund: refund)
        return try await document(Call("POST", ["orders", order, "cancel"], body))
    }

    /// Gives money back without cancelling a seat.
    /// - Parameter paymentID: the payment that the money comes from. Nil takes the newest.
    public func refund(
        _ order: String, amount: Int64, paymentID: String? = nil, paid: PaidRefund? = nil,
        key: String
    ) async throws -> Order {
        let body = RefundRequest(amount: amount, paymentID: paymentID, paid: paid)
        return try await document(Call("POST", ["orders", order, "refunds"], body, key: key))
    }

    /// Returns a new order for the same seats. The old ticket codes stop working.
    public func reissue(_ order: String, fields: ReissueFields = ReissueFields(), key: String)
        async throws -> Order
    {
        try await document(Call("POST", ["orders", order, "reissue"], fields, key: key))
    }
}
