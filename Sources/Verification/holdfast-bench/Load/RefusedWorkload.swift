/// Requests holds on seats that are taken, as buyers do at a sold-out event.
final class RefusedWorkload: Workload {
    let goal = "holds refused"
    private var writer: HoldWriter
    private let seats: [SeatNumber]
    private var asked = 0

    /// - Parameter seats: the first seat of each group. All groups are already held.
    init(_ offer: Offer, eventID: String, run: String, seats: [SeatNumber]) {
        writer = HoldWriter(offer, eventIDs: [eventID], run: run)
        self.seats = seats
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        writer.append(number: asked, event: 0, seat: seats[asked % seats.count], to: &bytes)
        asked += 1
        return .leader
    }

    func judge(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> Judgement {
        status == 409 ? .good : .wrong
    }
}
