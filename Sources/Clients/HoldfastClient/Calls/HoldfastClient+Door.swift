extension HoldfastClient {
    /// Checks a ticket in at the door. Throws `already_admitted` if its guest is already inside.
    /// - Parameters:
    ///   - code: the text of the ticket's QR code.
    ///   - event: the event's id.
    ///   - gate: your name for the entrance. A second scan of the ticket reports it.
    ///   - key: unique to this scan. Repeating the call with the same key gives the same answer.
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

    /// Returns how many guests of the event have been checked in.
    public func attendance(of event: String) async throws -> Attendance {
        try await document(Call("GET", ["events", event, "admissions"]))
    }

    /// Finds a guest's tickets by name, for a guest who can't show them.
    public func findTickets(of event: String, matching text: String) async throws -> [FoundTicket] {
        try await rows(Call("GET", ["events", event, "admissions", "search"], query: ["q": text]))
    }
}
