// Rebuilds the waiting rooms of a shard from their stored rows at startup, and checks that the rows
// agree with each other.

import Primitives

extension WaitingRooms {
    /// Restores waiting rooms from their rows. Each buyer has a *place*, and a *number* by which
    /// they are admitted. Whether a buyer still waits isn't stored, but follows from that number,
    /// so places and admissions must have no gaps.
    mutating func loadQueues(_ image: QueueImage, _ kernel: inout some WaitingRoomKernel)
        throws(InventoryRestoreError)
    {
        for row in image.rows {
            let event = EventIndex(number: row.eventNumber)
            guard kernel.events.contains(event), position(ofEvent: event) == nil,
                !kernel.events[event].isArchived
            else { throw .inconsistent("a waiting room of event \(row.eventNumber)") }
            add(WaitingRoom(row: row, event: kernel.events[event].row.content.event))
            kernel.startCountingByPrice(ofEvent: event)
        }
        for row in image.places {
            let queue = try queue(ofEvent: row.eventNumber, kernel)
            // Places count arrivals from 0, and a ticket's last 32 bits are its place. A user has
            // only one place in a room from an earlier version, where `allowsRejoin` is nil.
            guard row.place == rooms[queue].joinedCount,
                UInt32(truncatingIfNeeded: row.ticketBits) == row.place,
                rooms[queue].row.allowsRejoin != nil
                    || rooms[queue].place(ofUser: row.user) == nil
            else { throw .inconsistent("place \(row.place) of event \(row.eventNumber)") }
            rooms[queue].load(
                row, isInDraw: row.place < rooms[queue].row.lobbyCount)
        }
        for row in image.admissions {
            let queue = try queue(ofEvent: row.eventNumber, kernel)
            // Each group of admitted numbers follows the previous one, and doesn't end before it.
            func followsPrevious() -> Bool {
                guard let previous = rooms[queue].admissions.rows.last else { return true }
                return previous.last + 1 == row.first && previous.until <= row.until
            }
            // `ordered` lists the group's numbers whose buyers have their order.
            guard row.first <= row.last, followsPrevious(),
                row.ordered.allSatisfy({ row.first...row.last ~= $0 })
            else { throw .inconsistent("admission \(row.first) of event \(row.eventNumber)") }
            rooms[queue].load(row)
        }
        for queue in rooms.indices {
            let row = rooms[queue].row
            // `serving` is the highest admitted number, so the last group must end with it.
            let lastAdmitted = rooms[queue].admissions.rows.last?.last ?? row.serving
            guard row.lobbyCount <= rooms[queue].joinedCount,
                row.serving <= rooms[queue].joinedCount,
                lastAdmitted == row.serving
            else { throw .inconsistent("the waiting room of event \(row.eventNumber)") }
            // Derive what isn't stored: the draw's order, and the users who joined again but then
            // paid for a hold from their earlier turn, which costs them the new place.
            rooms[queue].settleLobby()
            placeCount += rooms[queue].joinedCount
            loadForfeits(queue, kernel)
        }
    }

    private func queue(ofEvent number: UInt32, _ kernel: some WaitingRoomKernel)
        throws(InventoryRestoreError) -> QueueIndex
    {
        let event = EventIndex(number: number)
        guard kernel.events.contains(event), let queue = position(ofEvent: event) else {
            throw .inconsistent("event \(number) has no waiting room")
        }
        return queue
    }
}
