import Inventory
import Primitives

/// Checks at startup that three records of who owns a seat agree: the table `booked_seats`, the
/// states of the seats, and the orders.
///
/// Every seat whose state is `booked` must have a row in `booked_seats`, and no other seat may have
/// one. That row must name the confirmed order that lists the seat. Pass each piece of the shard to
/// `check`, and then call `finish`.
struct BookedSeatsCheck {
    /// Archived and purged events that still have rows in `booked_seats`. Earlier versions wrote
    /// those rows again when one of the event's orders changed. They are ignored, because the seats
    /// are no longer for sale.
    let eventsWithStaleRows: Set<UInt32>
    private let connection: Connection
    private let liveEvents: Set<UInt32>
    /// The rows of `booked_seats`, sorted by event and seat. A row's order number is set to zero
    /// once that order has been seen.
    private var booked: [BookedSeat]
    /// The index in `booked` of the first row whose seat hasn't been seen.
    private var next = 0

    init(of image: ShardImage, _ connection: Connection) throws(StoreError) {
        var booked = try OrderTable.loadBooked(connection)
        let live = Set(image.events.lazy.filter { $0.archivedAt == nil }.map(\.number))
        let known = Set(image.events.lazy.map(\.number))
        // A row is stale if its event is archived or purged. A purged event is no longer known, but
        // its number is at most `retired.event`. Rows of any other unknown event are damage.
        let staleEvents = Set(booked.lazy.map(\.address.eventNumber)).filter {
            !live.contains($0) && (known.contains($0) || $0 <= image.retired.event)
        }
        if !staleEvents.isEmpty {
            booked.removeAll { staleEvents.contains($0.address.eventNumber) }
        }
        self.eventsWithStaleRows = staleEvents
        self.liveEvents = live
        self.booked = booked
        self.connection = connection
    }

    /// Checks the seats and orders in a piece of the shard. Pieces of seats must come in event
    /// order.
    mutating func check(_ piece: ShardImage) throws(StoreError) {
        for (eventNumber, images) in piece.seats {
            for (position, image) in images.enumerated() where image.state == .booked {
                let address = SeatAddress(
                    eventNumber: eventNumber, seat: SeatIndex(UInt32(position)))
                // Seats and rows come in the same order, so this seat's row must be the next one.
                let row = next < booked.count ? booked[next].address : nil
                if let row, row.key < address.key { throw notBooked(row) }
                guard row == address else {
                    throw connection.damaged("\(address) is booked, but not in booked_seats")
                }
                next += 1
            }
        }
        for order in piece.orders
        where order.status == .confirmed && liveEvents.contains(order.eventNumber) {
            for seat in order.seats {
                let address = SeatAddress(eventNumber: order.eventNumber, seat: seat)
                let index = booked.partitionIndex { $0.address.key >= address.key }
                guard index < booked.count,
                    booked[index] == BookedSeat(address: address, orderNumber: order.number)
                else { throw connection.damaged("order \(order.number) does not own \(address)") }
                booked[index].orderNumber = 0
            }
        }
    }

    /// Called after the last piece.
    func finish() throws(StoreError) {
        if next < booked.count { throw notBooked(booked[next].address) }
        if let row = booked.first(where: { $0.orderNumber != 0 }) {
            throw connection.damaged("\(row.address) is in booked_seats, but has no order")
        }
    }

    private func notBooked(_ address: SeatAddress) -> StoreError {
        connection.damaged("\(address) is in booked_seats, but not booked")
    }
}
