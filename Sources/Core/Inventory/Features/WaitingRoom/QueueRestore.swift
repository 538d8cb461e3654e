import Primitives

extension EventShard {
    /// Restores waiting rooms from their rows. Places and admissions must have no gaps, because a
    /// place's state is derived from its number.
    mutating func loadQueues(_ image: QueueImage) throws(InventoryRestoreError) {
        for row in image.rows {
            let event = EventIndex(number: row.eventNumber)
            guard events.contains(event), waitingRooms.place(ofEvent: event) == nil,
                !events[event].isArchived
            else { throw .inconsistent("a waiting room of event \(row.eventNumber)") }
            waitingRooms.add(WaitingRoom(row: row, event: events[event].row.content.event))
            events[event].keepStock()
        }
        for row in image.places {
            let queue = try queue(ofEvent: row.eventNumber)
            guard row.place == waitingRooms.rooms[queue].joinedCount,
                UInt32(truncatingIfNeeded: row.ticketBits) == row.place,
                waitingRooms.rooms[queue].row.allowsRejoin != nil
                    || waitingRooms.rooms[queue].place(ofUser: row.user) == nil
            else { throw .inconsistent("place \(row.place) of event \(row.eventNumber)") }
            waitingRooms.rooms[queue].load(
                row, isInDraw: row.place < waitingRooms.rooms[queue].row.lobbyCount)
        }
        for row in image.admissions {
            let queue = try queue(ofEvent: row.eventNumber)
            let last = waitingRooms.rooms[queue].admissions.rows.last
            guard row.first <= row.last, last.map({ $0.last + 1 == row.first }) ?? true,
                last.map({ $0.until <= row.until }) ?? true,
                row.ordered.allSatisfy({ row.first...row.last ~= $0 })
            else { throw .inconsistent("admission \(row.first) of event \(row.eventNumber)") }
            waitingRooms.rooms[queue].load(row)
        }
        for queue in waitingRooms.rooms.indices {
            let row = waitingRooms.rooms[queue].row
            guard row.lobbyCount <= waitingRooms.rooms[queue].joinedCount,
                row.serving <= waitingRooms.rooms[queue].joinedCount,
                waitingRooms.rooms[queue].admissions.rows.last.map({ $0.last == row.serving })
                    ?? true
            else { throw .inconsistent("the waiting room of event \(row.eventNumber)") }
            waitingRooms.rooms[queue].settleLobby()
            loadForfeits(queue)
        }
    }

    private func queue(ofEvent number: UInt32) throws(InventoryRestoreError) -> QueueIndex {
        let event = EventIndex(number: number)
        guard events.contains(event), let queue = waitingRooms.place(ofEvent: event) else {
            throw .inconsistent("event \(number) has no waiting room")
        }
        return queue
    }
}
