import SeatingPlans

/// What a cell in a column with the role `status` says about its ticket.
enum TicketState {
    case paid, cancelled, pending, failed

    /// Each system has words of its own, so only a few are known. The user decides about others.
    private static let byWord: [String: Self] = [
        "paid": .paid, "confirmed": .paid, "sold": .paid, "booked": .paid, "completed": .paid,
        "valid": .paid, "cancelled": .cancelled, "canceled": .cancelled, "refunded": .cancelled,
        "void": .cancelled, "pending": .pending, "unpaid": .pending, "failed": .failed,
        "expired": .failed,
    ]
    private static let answers = [
        "yes": true, "y": true, "true": true, "1": true, "no": false, "n": false, "false": false,
        "0": false, "": false,
    ]

    /// Nil if the text isn't known. An empty cell is paid, unless the header asks whether it is.
    /// - Parameter header: may itself be a state, as with `yes` under `Cancelled`.
    init?(_ text: String, under header: String) {
        let subject = Self.byWord[header.plainWords.filter { $0 != "is" }.joined(separator: " ")]
        if let subject, let isSo = Self.answers[text.lowercased()] {
            self = isSo ? subject : subject == .paid ? .pending : .paid
        } else {
            guard let state = text.isEmpty ? .paid : Self.byWord[text.lowercased()] else {
                return nil
            }
            self = state
        }
    }

    static func isAnswer(_ text: String) -> Bool { answers[text.lowercased()] != nil }
}
