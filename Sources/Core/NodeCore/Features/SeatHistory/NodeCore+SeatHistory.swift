package import Inventory
import Primitives

extension ReadOperation {
    package static func seatHistory(seat: String, of event: EventID) -> Self {
        .feature(.seatHistory(seat: seat, of: event))
    }
}

extension NodeCore {
    func read(historyOfSeat name: String, at event: EventID) -> Answer {
        found(event, .event) { history(ofSeat: name, at: event) }
    }

    func seat(named name: String, at id: EventID) -> SeatIndex? {
        let layout = inventory.event(id)?.content.layout
        return layout?.index(ofSeat: name) ?? layout?.seat(lookingLike: name)
    }

    private func history(ofSeat name: String, at id: EventID) -> Answer? {
        guard inventory.event(id) != nil else { return nil }
        guard let seat = seat(named: name, at: id) else { return .unknownSeats([0], .path) }
        return inventory.history(of: seat, at: id).map { .feature(.seatHistory($0)) }
    }
}
