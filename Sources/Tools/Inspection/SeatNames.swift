import Inventory
import Primitives

/// Names seats as the API does, such as `S-A-1`. If the node's state lacks the event, its venue or
/// the hold, a seat is shown as `#` and its place in the layout.
struct SeatNames {
    private let inventory: Inventory?

    init(_ inventory: Inventory?) { self.inventory = inventory }

    func names(_ seats: [SeatIndex], of event: EventID) -> [String] {
        name(seats, in: inventory?.event(event)?.content.layout)
    }

    func names(_ seats: [SeatIndex], of hold: HoldID) -> [String] {
        name(seats, in: inventory?.hold(hold)?.event.content.layout)
    }

    func names(_ seats: [SeatIndex], ofOrder order: OrderID) -> [String] {
        name(seats, in: inventory?.order(order)?.event.content.layout)
    }

    private func name(_ seats: [SeatIndex], in layout: Layout?) -> [String] {
        seats.map { seat in
            guard let layout, seat.rawValue < layout.seatCount else { return "#\(seat.rawValue)" }
            return layout.seatName(seat)
        }
    }
}
