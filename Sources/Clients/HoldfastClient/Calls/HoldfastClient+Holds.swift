extension HoldfastClient {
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
        let fields = HoldFields(
            user: user, seats: seats, seconds: seconds, queueTicket: queueTicket, tickets: tickets,
            reference: reference, metadata: metadata, holder: holder)
        return try await hold(fields: fields, of: event, key: key)
    }

    /// Holds seats in any of the ways that the API offers.
    public func hold(fields: HoldFields, of event: String, key: String) async throws -> Hold {
        let body = KeyedRequest(fields: fields, name: .hold, key: key)
        return try await document(Call("POST", ["events", event, "reservations"], body))
    }

    /// Reads a hold with its seats, its price and its status.
    public func readHold(_ id: String) async throws -> Hold {
        try await document(Call("GET", ["reservations", id]))
    }

    /// Lists the holds of an event that haven't ended.
    ///
    /// If `user` is nil, a buyer's token gets its own holds, and an organizer's key gets all holds.
    public func liveHolds(of event: String, for user: String? = nil) async throws -> [Hold] {
        try await rows(Call("GET", ["events", event, "reservations"], query: ["user_id": user]))
    }

    /// Extends a hold, or changes its seats or fields. Each change needs its own key.
    public func change(_ hold: String, fields: ChangeFields, key: String) async throws -> Hold {
        try await document(Call("PATCH", ["reservations", hold], fields, key: key))
    }

    /// Releases a hold's seats.
    public func release(_ hold: String) async throws {
        _ = try await answer(to: Call("DELETE", ["reservations", hold]))
    }
}
