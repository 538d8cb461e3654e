/// The running calls of one kind, by subject, so that none runs twice at once. A node that times
/// out and asks again waits for the same call.
struct OpenCalls<Place> {
    private(set) var waiting: [String: [UInt64: Place]] = [:]
    private var lastTicket: UInt64 = 0

    /// A waiter for a call.
    struct Ticket {
        let subject: String
        fileprivate let number: UInt64
    }

    func isUnderWay(_ subject: String) -> Bool { waiting[subject] != nil }

    /// Adds a waiter. The first one begins the call.
    mutating func add(_ place: Place, for subject: String) -> Ticket {
        lastTicket += 1
        waiting[subject, default: [:]][lastTicket] = place
        return Ticket(subject: subject, number: lastTicket)
    }

    /// Removes a waiter that has timed out. Returns nil if it was already answered.
    mutating func remove(_ ticket: Ticket) -> Place? {
        waiting[ticket.subject]?.removeValue(forKey: ticket.number)
    }

    /// Ends the call, and returns its waiters.
    mutating func end(_ subject: String) -> [Place] {
        (waiting.removeValue(forKey: subject) ?? [:]).sorted { $0.key < $1.key }.map(\.value)
    }
}
