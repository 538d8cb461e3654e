package import Primitives

/// How many guests are inside.
package struct Attendance: Sendable {
    package static let duplicatesMax = 500

    package var layout: Layout
    /// In the layout's order.
    package var sections: [(tickets: Int, admitted: Int)]
    /// The tickets that were most recently admitted twice.
    package var duplicates: [CheckInRow]

    package init(
        layout: Layout, sections: [(tickets: Int, admitted: Int)], duplicates: [CheckInRow]
    ) {
        self.layout = layout
        self.sections = sections
        self.duplicates = duplicates
    }
}

/// Some of an event's valid tickets, in the order of their seats.
package struct TicketPage: Sendable {
    package typealias Ticket = (
        seat: SeatIndex, code: TicketCode, type: String?, inside: CheckIn?
    )

    package var layout: Layout
    package var tickets: [Ticket]
    /// The seat at which the next page begins. Nil at the end.
    package var next: Int?

    package init(layout: Layout, tickets: [Ticket], next: Int?) {
        self.layout = layout
        self.tickets = tickets
        self.next = next
    }
}

extension Inventory {
    /// Nil unless the event is live.
    package func attendance(at id: EventID) -> Attendance? {
        live(id).map { eventShards[$0.shard].attendance(ofEvent: $0.event, $0.layout) }
    }

    /// Nil unless the event is live.
    package func tickets(of id: EventID, from seat: Int, limit: Int) -> TicketPage? {
        live(id).map {
            eventShards[$0.shard].tickets(ofEvent: $0.event, $0.layout, from: seat, limit: limit)
        }
    }

    private func live(_ id: EventID) -> (shard: Int, event: Int, layout: Layout)? {
        guard stage(of: id) == .live, let shard = place(id.shard),
            let event = eventShards[shard].eventIndex(id), let view = self.event(id)
        else { return nil }
        return (shard, event, view.content.layout)
    }
}

extension EventShard {
    fileprivate func attendance(ofEvent index: Int, _ layout: Layout) -> Attendance {
        let (event, door) = (events[index], doors[events[index].row.number])
        let guests = door?.guests ?? []
        let sections = layout.sections.indices.map { section in
            var counts = (tickets: 0, admitted: 0)
            for number in event.isCancelled ? 0..<0 : layout.seats(ofSection: section) {
                let seat = SeatIndex(UInt32(number))
                guard event.state(of: seat) == .booked else { continue }
                counts.tickets += 1
                if !guests.isEmpty, event.claim(of: seat) == Int(guests[number]) {
                    counts.admitted += 1
                }
            }
            return counts
        }
        let latest = door?.duplicates.suffix(Attendance.duplicatesMax) ?? []
        return Attendance(
            layout: layout, sections: sections, duplicates: latest.compactMap { door?[$0.seat] })
    }

    fileprivate func tickets(
        ofEvent index: Int, _ layout: Layout, from first: Int, limit: Int
    ) -> TicketPage {
        var page = TicketPage(layout: layout, tickets: [], next: nil)
        let (event, door) = (events[index], doors[events[index].row.number])
        for number in (0..<layout.seatCount).dropFirst(event.isCancelled ? .max : first) {
            let seat = SeatIndex(UInt32(number))
            guard event.state(of: seat) == .booked,
                let order = order(booking: seat, ofEvent: index)
            else { continue }
            guard page.tickets.count < limit else {
                page.next = number
                break
            }
            let (id, orderNumber) = (orders[order].row.id, orders[order].row.number)
            let row = door?[seat]
            page.tickets.append(
                (
                    seat, TicketCode(order: id, number: orderNumber, seat: seat),
                    ticketType(of: seat, inOrder: order),
                    row?.orderNumber == orderNumber ? row?.inside : nil
                ))
        }
        return page
    }
}
