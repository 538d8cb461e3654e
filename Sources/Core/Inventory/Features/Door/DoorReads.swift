// Reads for the staff at an event's door: how many guests are inside, and the list of valid
// tickets.

package import Primitives

/// How many guests are inside.
package struct Attendance: Sendable {
    package typealias Counts = (tickets: Int, admitted: Int, checkedOut: Int)
    package static let conflictsMax = 500

    package var layout: Layout
    /// In the layout's order.
    package var sections: [Counts]
    /// The latest seats whose ticket an offline scanner accepted while it was already in use.
    package var duplicates: [CheckInRow]
    /// The latest seats whose ticket an offline scanner accepted although it was cancelled.
    package var voids: [CheckInRow]

    package init(
        layout: Layout, sections: [Counts], duplicates: [CheckInRow], voids: [CheckInRow]
    ) {
        self.layout = layout
        self.sections = sections
        self.duplicates = duplicates
        self.voids = voids
    }
}

/// Some of an event's valid tickets.
package struct TicketPage: Sendable {
    package struct Ticket: Sendable {
        package var seat: SeatIndex
        package var code: TicketCode
        package var type: String?
        package var inside: CheckIn?
        /// Also set if the guest has gone out.
        package var lastVisit: CheckIn?
        /// The holder's name. Only a search sets it.
        package var name: String?

        package init(seat: SeatIndex, code: TicketCode) {
            self.seat = seat
            self.code = code
        }
    }

    package var layout: Layout
    package var tickets: [Ticket]
    /// Where the next page begins: a seat's number, or in a search an offset among the event's
    /// orders. Nil on the last page.
    package var next: Int?

    package init(layout: Layout, tickets: [Ticket], next: Int?) {
        self.layout = layout
        self.tickets = tickets
        self.next = next
    }
}

extension Inventory {
    /// Counts the guests in each section. Nil if the event is unknown or archived.
    package func attendance(at id: EventID) -> Attendance? {
        read(live: id) { $0.features.doors.attendance(ofEvent: $1, $2, $0) }
    }

    /// A page of valid tickets, in seat order. Nil if the event is unknown or archived.
    package func tickets(of id: EventID, from seat: Int, limit: Int) -> TicketPage? {
        read(live: id) { shard, event, layout in
            shard.features.doors.tickets(ofEvent: event, layout, from: seat, limit: limit, shard)
        }
    }

    /// The valid tickets of one order. Nil if the event is unknown or archived.
    package func tickets(of id: EventID, inOrder orderID: OrderID) -> TicketPage? {
        read(live: id) { shard, event, layout in
            var page = TicketPage(layout: layout, tickets: [], next: nil)
            guard let order = shard.orderIndex(orderID), !shard.events[event].isCancelled,
                shard.orders[order].row.eventIndex == event
            else { return page }
            page.tickets = shard.orders[order].row.seats.sorted()
                .filter { shard.order(booking: $0, ofEvent: event) == order }
                .map { shard.features.doors.listedTicket(for: $0, inOrder: order, shard) }
            return page
        }
    }
}

extension Doors {
    fileprivate func attendance(
        ofEvent index: EventIndex, _ layout: Layout, _ kernel: some DoorKernel
    ) -> Attendance {
        let event = kernel.events[index]
        let door = byEvent[kernel.events[index].row.number]
        let holdsInside = door?.holdsInside ?? []
        let holdsCheckedOut = door?.holdsCheckedOut ?? []
        let sections = layout.sections.indices.map { section in
            var counts = (tickets: 0, admitted: 0, checkedOut: 0)
            // A cancelled event has no valid tickets.
            for number in event.isCancelled ? 0..<0 : layout.seats(ofSection: section) {
                let seat = SeatIndex(UInt32(number))
                guard event.state(of: seat) == .booked else { continue }
                counts.tickets += 1
                // `claim` is the hold that has booked the seat. The door stores the hold whose
                // guest is inside or has left. If the two differ, that guest's ticket was cancelled
                // and the seat was sold again, so the guest doesn't count.
                guard !holdsInside.isEmpty, let claim = event.claim(of: seat) else { continue }
                if claim.position == Int(holdsInside[number]) { counts.admitted += 1 }
                if claim.position == Int(holdsCheckedOut[number]) { counts.checkedOut += 1 }
            }
            return counts
        }
        func latest(_ conflicts: [Door.Conflict]?) -> [CheckInRow] {
            (conflicts ?? []).suffix(Attendance.conflictsMax).compactMap { door?[$0.seat] }
        }
        return Attendance(
            layout: layout, sections: sections, duplicates: latest(door?.duplicates),
            voids: latest(door?.voids))
    }

    fileprivate func tickets(
        ofEvent index: EventIndex, _ layout: Layout, from first: Int, limit: Int,
        _ kernel: some DoorKernel
    ) -> TicketPage {
        var page = TicketPage(layout: layout, tickets: [], next: nil)
        let event = kernel.events[index]
        // A cancelled event has no valid tickets, so all its seats are skipped.
        for number in (0..<layout.seatCount).dropFirst(event.isCancelled ? .max : first) {
            let seat = SeatIndex(UInt32(number))
            guard event.state(of: seat) == .booked,
                let order = kernel.order(booking: seat, ofEvent: index)
            else { continue }
            guard page.tickets.count < limit else {
                page.next = number
                break
            }
            page.tickets.append(listedTicket(for: seat, inOrder: order, kernel))
        }
        return page
    }

    func listedTicket(for seat: SeatIndex, inOrder order: OrderIndex, _ kernel: some DoorKernel)
        -> TicketPage.Ticket
    {
        let number = order.number
        var ticket = TicketPage.Ticket(seat: seat, code: kernel.orders[order].row.code(of: seat))
        ticket.type = kernel.ticketType(of: seat, inOrder: order)
        // The seat's check-ins may belong to an earlier order, whose ticket was cancelled.
        if let row = byEvent[kernel.orders[order].row.eventNumber]?[seat], row.orderNumber == number
        {
            ticket.inside = row.inside
            ticket.lastVisit = row.lastVisit
        }
        return ticket
    }
}
