extension HoldfastClient {
    /// Lists events by their start time, 50 at a time from each group.
    /// - Parameters:
    ///   - text: prefixes of words in the events' names. Empty matches all.
    ///   - cursor: the previous page's `next`.
    public func events(named text: String = "", after cursor: String? = nil) async throws
        -> EventPage
    {
        let call = Call("GET", ["events"], query: ["q": text, "cursor": cursor])
        return EventPage(merging: try await inEachGroup { try await document(call.to(group: $0)) })
    }

    public func event(_ id: String) async throws -> Event {
        try await document(Call("GET", ["events", id]))
    }

    public func seatMap(
        of event: String, withLayout: Bool = true, allotment: String? = nil, code: String? = nil
    ) async throws -> SeatMap {
        let include = withLayout ? nil : "availability"
        let query = ["include": include, "allotment": allotment, "code": code]
        return try await document(Call("GET", ["events", event, "seatmap"], query: query))
    }

    public func waitingRoom(of event: String) async throws -> WaitingRoom {
        try await document(Call("GET", ["events", event, "queue"]))
    }

    /// A client with a buyer's token needs no `user`.
    public func joinQueue(of event: String, for user: String? = nil) async throws -> QueueTicket {
        let body = user.map { ["user_id": $0] } ?? [:]
        return try await document(Call("POST", ["events", event, "queue"], body))
    }

    public func queueTicket(_ id: String, of event: String) async throws -> QueueTicket {
        try await document(Call("GET", ["events", event, "queue", id]))
    }
}
