public import Foundation

/// A client for a Holdfast cluster. It tries the nodes in order, follows the leader, and retries
/// unanswered requests with the same key, so nothing is done twice.
///
/// ```swift
/// let seats = HoldfastClient(node: URL(string: "http://127.0.0.1:8101")!)
/// let hold = try await seats.hold(["STALLS-A-1"], of: event, for: "u-1", key: UUID().uuidString)
/// let order = try await seats.pay(for: hold.id, token: "tok_visa", key: UUID().uuidString)
/// ```
///
/// Every call throws a ``Problem`` for a refusal, and ``NoAnswer`` on a timeout. After a timeout,
/// repeat the call with the same key, because it may have taken effect.
public struct HoldfastClient: Sendable {
    let nodes: [URL]
    let key: String?
    let timeLimit: Duration
    let isStrict: Bool
    let time: ClientClock
    let transport: Transport

    /// - Parameters:
    ///   - node: the scheme, host and port of a node, or of a proxy in front of the nodes.
    ///   - others: further nodes, in case that one is down.
    ///   - key: an API key, for calls that need one.
    ///   - timeLimit: how long a call may take, including retries.
    ///   - strict: makes the cluster refuse the fields that it would otherwise ignore, such as a
    ///     holder whose email address is malformed.
    public init(
        node: URL, others: [URL] = [], key: String? = nil, timeLimit: Duration = .seconds(30),
        strict: Bool = false
    ) {
        self.init(
            nodes: [node] + others, key: key, timeLimit: timeLimit, strict: strict,
            transport: WebRoundTrip.send)
    }

    init(
        nodes: [URL], key: String?, timeLimit: Duration, strict: Bool = false,
        time: ClientClock = .system, transport: @escaping Transport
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
    /// Lists events by their start time, 50 at a time from each group.
    /// - Parameters:
    ///   - text: prefixes of words in the events' names. Empty matches all.
    ///   - cursor: the previous page's `next`.
    public func events(named text: String = "", after cursor: String? = nil) async throws
        -> EventPage
    {
        var query = [URLQueryItem(name: "q", value: text)]
        if let cursor { query.append(URLQueryItem(name: "cursor", value: cursor)) }
        return EventPage(merging: try await documentsOfAllGroups(["events"], query))
    }

    /// Holds seats, all or none.
    /// - Parameters:
    ///   - seats: their ids, such as `STALLS-A-1`.
    ///   - event: its id.
    ///   - user: your id for the user that the hold is for.
    ///   - key: unique to this hold, such as a UUID. Repeating the call returns the same hold.
    ///   - seconds: how long the hold lasts. Nil uses the event's default.
    ///   - queueTicket: an admitted ticket, if the event has a waiting room.
    ///   - tickets: the ticket type of each seat that isn't of the event's first type.
    ///   - reference: your own id for the hold and its order.
    ///   - metadata: up to 20 strings of your own.
    ///   - holder: the person that the tickets are for.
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

    /// Releases a hold's seats.
    public func release(_ hold: String) async throws {
        _ = try await answer(to: Call("DELETE", ["reservations", hold]))
    }

    /// Pays for a hold.
    /// - Parameters:
    ///   - token: the token from the payment provider's page.
    ///   - key: unique to this payment. After a decline, use a new key.
    ///   - holder: the person that the tickets are for. Nil keeps the hold's holder.
    /// - Returns: the order. If its status is `pending`, the provider has yet to answer or the
    ///   buyer has yet to act. In that case, repeat the call or read the order.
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

    /// Cancels an order, and refunds its money. Needs an organizer's key.
    /// - Parameters:
    ///   - seats: the seats to cancel, or nil for all.
    ///   - refund: the amount to refund, in minor units. Nil refunds the seats' price.
    public func cancel(
        _ order: String, seats: [String]? = nil, refund: Int64? = nil
    ) async throws -> Order {
        let body = CancellationRequest(seatIDs: seats, refund: refund)
        return try await document(Call("POST", ["orders", order, "cancel"], body))
    }
}
