/// Why a buyer may not hold seats of an event that has a waiting room.
package enum AdmissionFault: Hashable, Sendable {
    case noTicket
    /// The ticket doesn't belong to this user and event.
    case otherTicket
    /// The user's turn hasn't come yet.
    case waiting
    /// The user already has an order, or their turn has expired.
    case over
}

/// Why a waiting room's settings are refused.
package enum QueueFault: Hashable, Sendable {
    case outOfRange
    /// A new waiting room needs a state.
    case noState
}
