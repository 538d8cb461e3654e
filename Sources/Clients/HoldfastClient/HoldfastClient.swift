public import Foundation

/// Sells seats of a Holdfast cluster. It asks the nodes in their order, follows the leader, and
/// repeats what had no answer, under the same key: so nothing is done twice.
///
/// ```swift
/// let seats = HoldfastClient(node: URL(string: "http://127.0.0.1:8101")!)
/// let hold = try await seats.hold(["STALLS-A-1"], of: event, for: "u-1", key: UUID().uuidString)
/// let order = try await seats.pay(for: hold.id, token: "tok_visa", key: UUID().uuidString)
/// ```
///
/// Every call throws a ``Problem`` for a refusal, and ``NoAnswer`` when the time is up. After that
/// make the same call again with the same key: it may have been done.
public struct HoldfastClient: Sendable {
    let nodes: [URL]
    let key: String?
    let timeLimit: Duration
    let isStrict: Bool
    let time: PassingTime
    let transport: Transport

    /// - Parameters:
    ///   - node: scheme, host and port of a node, or of what stands before them.
    ///   - others: further nodes, for when that one is down.
    ///   - key: an API key, where calls need one.
    ///   - timeLimit: how long a call may take with all its repetitions.
    ///   - strict: makes the cluster refuse the fields that it would otherwise ignore, such as a
    ///     holder whose email address is malformed.
    public init(
        node: URL, others: [URL] = [], key: String? = nil, timeLimit: Duration = .seconds(30),
        strict: Bool = false
    ) {
        self.init(
            nodes: [node] + others, key: key, timeLimit: timeLimit, strict: strict,
            transport: WebExchange.send)
    }

    init(
        nodes: [URL], key: String?, timeLimit: Duration, strict: Bool = false,
        time: PassingTime = .system, transport: @escaping Transport
    ) {
        self.nodes = nodes
        self.key = key
        self.timeLimit = timeLimit
        isStrict = strict
        self.time = time
        self.transport = transport
    }
}

extension HoldfastClient {
    /// Events by their start, 50 at a time.
    /// - Parameters:
    ///   - text: beginnings of words of their names; empty for all.
    ///   - cursor: the page before has it as its `next`.
    public func events(named text: String = "", after cursor: String? = nil) async throws
        -> EventPage
    {
        var query = [URLQueryItem(name: "q", value: text)]
        if let cursor { query.append(URLQueryItem(name: "cursor", value: cursor)) }
        return try await document(Call("GET", ["events"], query: query))
    }

    /// Holds seats, all or none.
    /// - Parameters:
    ///   - seats: their ids, such as `STALLS-A-1`.
    ///   - event: its id.
    ///   - user: whom the hold is for, as you call him.
    ///   - key: made once for this hold, such as a UUID. The same call again finds the same hold.
    ///   - seconds: how long; nil for what the event says.
    ///   - queueTicket: an admitted one, where the event has a waiting room.
    ///   - tickets: the ticket type of each seat that isn't of the event's first type.
    ///   - reference: your own id for the hold and its order.
    ///   - metadata: up to 20 texts of your own.
    ///   - holder: whom the tickets are for.
    public func hold(
        _ seats: [String], of event: String, for user: String, key: String, seconds: Int? = nil,
        queueTicket: String? = nil, tickets: [String: String]? = nil, reference: String? = nil,
        metadata: [String: String]? = nil, holder: Holder? = nil
    ) async throws -> Hold {
        let body = HoldRequest(
            clientReservationID: key, userID: user, seatIDs: seats, ttlSeconds: seconds,
            queueTicket: queueTicket, tickets: tickets, reference: reference, metadata: metadata,
            holder: holder)
        return try await document(Call("POST", ["events", event, "reservations"], body))
    }

    /// Gives a hold's seats back.
    public func release(_ hold: String) async throws {
        _ = try await answer(to: Call("DELETE", ["reservations", hold]))
    }

    /// Pays for a hold.
    /// - Parameters:
    ///   - token: what the payment provider's page gave the buyer.
    ///   - key: made once for this payment. After a declined one take another.
    ///   - holder: whom the tickets are for; nil keeps the hold's.
    /// - Returns: the order. While its status is `pending`, the provider has yet to answer or the
    ///   buyer to act: then make the same call again, or read the order.
    public func pay(
        for hold: String, token: String, key: String, holder: Holder? = nil
    ) async throws -> Order {
        let body = PurchaseRequest(paymentToken: token, idempotencyKey: key, holder: holder)
        return try await document(Call("POST", ["reservations", hold, "commit"], body))
    }

    /// Reads an order with its payments.
    public func order(_ id: String) async throws -> Order {
        try await document(Call("GET", ["orders", id]))
    }

    /// Cancels an order, for which an organizer's key is needed. The money goes back.
    /// - Parameters:
    ///   - seats: only these; nil for all.
    ///   - refund: how much goes back, in minor units; nil for the seats' price.
    public func cancel(
        _ order: String, seats: [String]? = nil, refund: Int64? = nil
    ) async throws -> Order {
        let body = CancellationRequest(seatIDs: seats, refund: refund)
        return try await document(Call("POST", ["orders", order, "cancel"], body))
    }
}
