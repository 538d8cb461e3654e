import HoldfastClient

// A program may put the client behind a protocol. Then even a new parameter with a default would
// break it, and this file wouldn't compile.

private protocol ReleasedClient {
    func events(named: String, after: String?) async throws -> EventPage
    func hold(
        _ seats: [String], of: String, for: String, key: String, seconds: Int?,
        queueTicket: String?, tickets: [String: String]?, reference: String?,
        metadata: [String: String]?, holder: Holder?
    ) async throws -> Hold
    func release(_ hold: String) async throws
    func pay(for: String, token: String, key: String, holder: Holder?) async throws -> Order
    func order(_ id: String) async throws -> Order
    func cancel(_ order: String, seats: [String]?, refund: Int64?) async throws -> Order
    func refund(_ order: String, amount: Int64, key: String) async throws -> Order
}

private protocol ReleasedHolder {
    init(name: String?, email: String?)
}

private protocol ReleasedPaymentFields {
    init(
        token: String?, signature: String?, paid: PaymentFields.Paid?,
        paying: PaymentFields.Paying?, reference: String?, metadata: [String: String]?,
        holder: Holder?)
}

extension HoldfastClient: ReleasedClient {}
extension Holder: ReleasedHolder {}
extension PaymentFields: ReleasedPaymentFields {}
