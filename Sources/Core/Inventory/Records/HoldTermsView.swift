/// A hold's details besides its seats.
package struct HoldTermsView: Hashable, Sendable {
    package var allotment: String?
    package var exchange: SeatExchange?
    package var move: MoveView?
    var firstIssue: UInt64?
    package var isReissue: Bool { firstIssue != nil }
    /// Empty if the seats cost what the event said when the hold was created.
    package var fares: [Fare] = []
    /// Money that was given back for seats without cancelling them.
    package var rebates: [Fare] = []
    package var annotations = Annotations()
    package init(allotment: String? = nil, exchange: SeatExchange?) {
        self.allotment = allotment
        self.exchange = exchange
    }
}

/// Seats of another event that a hold replaces.
package struct MoveView: Hashable, Sendable {
    package var order: OrderID
    package var seats: [String]
    /// Whether they belonged to someone other than the user who has the new seats.
    package var changesHands: Bool
}
