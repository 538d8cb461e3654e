extension HoldfastClient {
    /// Admits a ticket once. Each scan needs its own key.
    public func admit(_ code: String, to event: String, gate: String? = nil, key: String)
        async throws -> Admission
    {
        let body = ["code": code, "gate": gate, "scan_id": key]
        return try await document(Call("POST", ["events", event, "admissions"], body))
    }

    /// Lets a guest go out, so that the ticket admits them again.
    public func checkOut(_ code: String, of event: String) async throws {
        _ = try await answer(to: Call("DELETE", ["events", event, "admissions", code]))
    }

    public func attendance(of event: String) async throws -> Attendance {
        try await document(Call("GET", ["events", event, "admissions"]))
    }

    public func findTickets(of event: String, matching text: String) async throws -> [FoundTicket] {
        try await rows(Call("GET", ["events", event, "admissions", "search"], query: ["q": text]))
    }
}
