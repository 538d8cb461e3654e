extension HoldfastClient {
    /// Lists events by their start time, 50 at a time from each group.
    /// - Parameters:
    ///   - text: prefixes of words in the events' names. Empty matches all.
    ///   - cursor: the previous page's `next`.
    public func events(named text: String = "", after cursor: String? = nil) async throws
        -> EventPage
    {
        let call = Call(
            "GET", ["events"], query: ["q": text.isEmpty ? nil : text, "cursor": cursor])
        return EventPage(merging: try await inEachGroup { try await document(call.to(group: $0)) })
    }

    /// Reads an event with its prices and its status.
    public func event(_ id: String) async throws -> Event {
        try await document(Call("GET", ["events", id]))
    }

    /// Finds the best seats that are free on all these dates, and holds nothing.
    /// - Returns: the seats' ids.
    public func suggestSeats(for events: [String], pick: HoldFields.Pick) async throws -> [String] {
        let query: [String: String?] = [
            "event_ids": events.joined(separator: ","), "quantity": "\(pick.quantity)",
            "sections": pick.sections?.joined(separator: ","), "category": pick.category,
            "price_min": pick.priceMin?.description, "price_max": pick.priceMax?.description,
            "together": pick.together?.description, "accessible": pick.accessible?.description,
        ]
        let group = events.first.map(Self.group(of:))
        let call = Call("GET", ["seat-suggestions"], query: query).to(
            group: group == 0 ? nil : group)
        return (try await document(call) as [String: [String]])["seat_ids"] ?? []
    }

    /// Reads which seats of an event are available. The map may lag behind the latest holds.
    /// - Parameters:
    ///   - event: the event's id.
    ///   - withLayout: whether to include the sections, rows and seats. They rarely change, so
    ///     pass `false` when you refresh a map.
    ///   - allotment: the name of an allotment, to see which of its seats are available.
    ///   - code: the allotment's code, if it has one.
    public func seatMap(
        of event: String, withLayout: Bool = true, allotment: String? = nil, code: String? = nil
    ) async throws -> SeatMap {
        let include = withLayout ? nil : "availability"
        let query = ["include": include, "allotment": allotment, "code": code]
        return try await document(Call("GET", ["events", event, "seatmap"], query: query))
    }

    /// Reads the state of an event's waiting room.
    public func waitingRoom(of event: String) async throws -> WaitingRoom {
        try await document(Call("GET", ["events", event, "queue"]))
    }

    /// Takes a place in an event's waiting room, and returns the ticket that proves it.
    /// - Parameters:
    ///   - event: the event's id.
    ///   - user: your id for the user. A client with a buyer's token needs none.
    public func joinQueue(of event: String, for user: String? = nil) async throws -> QueueTicket {
        let body = user.map { ["user_id": $0] } ?? [:]
        return try await document(Call("POST", ["events", event, "queue"], body))
    }

    /// Reads a place in a waiting room. Poll it until the buyer is admitted.
    public func queueTicket(_ id: String, of event: String) async throws -> QueueTicket {
        try await document(Call("GET", ["events", event, "queue", id]))
    }
}
