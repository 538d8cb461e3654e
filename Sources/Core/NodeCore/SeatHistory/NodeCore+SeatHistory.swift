package import Inventory

extension ReadOperation {
    package static func seatHistory(seat: String, of event: EventID) -> Self {
        .feature(.seatHistory(seat: seat, of: event))
    }
}

extension NodeCore {
    func read(historyOfSeat name: String, at event: EventID) -> Answer {
        found(event, .event) { history(ofSeat: name, at: event) }
    }

    private func history(ofSeat name: String, at id: EventID) -> Answer? {
        guard let layout = inventory.event(id)?.content.layout else { return nil }
        guard let seat = layout.index(ofSeat: name) ?? layout.seat(lookingLike: name) else {
            return .unknownSeats([0], .path)
        }
        return inventory.history(of: seat, at: id).map { .feature(.seatHistory($0)) }
    }
}
