package import Inventory
package import Primitives

/// A request to book orders from their facts.
package struct NewOrders: Sendable {
    /// Each seat's number is its position in `seatNames`, because only the leader has the layout.
    package var command: BookOrders
    package var seatNames: [String]
    /// For each order, the tickets that must stay valid.
    package var tickets: [[(seat: SeatIndex, code: TicketCode)]]

    package init(event: EventID) {
        command = BookOrders(event: event, orders: [])
        (seatNames, tickets) = ([], [])
    }

    /// The number that stands for this seat until the request is planned.
    package mutating func placeholder(for name: String) -> SeatIndex {
        seatNames.append(name)
        return SeatIndex(UInt32(seatNames.count - 1))
    }

    /// The command with the layout's seats, and with the numbers in the tickets' codes.
    package func command(in layout: Layout) throws(Refusal) -> BookOrders {
        var resolved = command
        for position in resolved.orders.indices {
            do throws(StatedOrderError) {
                try resolve(&resolved.orders[position], tickets[position], in: layout)
            } catch {
                throw .factsRefused(position, error)
            }
        }
        return resolved
    }

    private func resolve(
        _ order: inout StatedOrder, _ tickets: [(seat: SeatIndex, code: TicketCode)],
        in layout: Layout
    ) throws(StatedOrderError) {
        func seat(_ placeholder: SeatIndex) throws(StatedOrderError) -> SeatIndex {
            let name = seatNames[Int(placeholder.rawValue)]
            guard let seat = layout.index(ofSeat: name) ?? layout.seat(lookingLike: name) else {
                throw .unknownSeat(name)
            }
            return seat
        }
        for slot in order.seats.indices {
            order.seats[slot].seat = try seat(order.seats[slot].seat)
        }
        if let replaced = order.exchange?.seats { order.exchange?.seats = try replaced.map(seat) }
        guard let number = tickets.first?.code.orderNumber else { return }
        for ticket in tickets
        where try TicketCode(order: order.id, number: number, seat: seat(ticket.seat))
            != ticket.code
        {
            throw .otherTickets
        }
        order.codeNumber = UInt32(number)
    }
}

extension NodeCore {
    mutating func plan(_ request: NewOrders) -> Plan {
        let event = request.command.event
        guard isOurs(event), let layout = inventory.layout(ofEvent: event) else {
            return .refuse(.notFound(.event))
        }
        do throws(Refusal) {
            let command = ShardCommand.bookOrders(try request.command(in: layout))
            guard fitsEntry(command) else { throw .factsRefused(0, .tooLarge) }
            return proposal(command, of: event, .event)
        } catch {
            return .refuse(error)
        }
    }
}
