import Primitives

/// The waiting rooms of a shard's events. For an event without one, a lookup only checks a number.
struct WaitingRooms: Sendable {
    /// When a room is removed, the last room moves to its position. `EventShard.changeQueue`
    /// changes the rooms.
    var rooms = ArrayTable<QueueIndex, WaitingRoom>()
    /// Ends with the last event that has had a room.
    private var places = ArrayTable<EventIndex, QueueIndex?>()

    /// The position of the event's room in `rooms`. Nil if it has none.
    func place(ofEvent index: EventIndex) -> QueueIndex? {
        index < places.endIndex ? places[index] : nil
    }

    /// Whether buyers must be admitted by the event's room before they can hold seats.
    func areNeeded(atEvent index: EventIndex) -> Bool {
        guard let place = place(ofEvent: index) else { return false }
        return rooms[place].row.state != .off
    }

    mutating func add(_ room: WaitingRoom) {
        while places.endIndex <= room.eventIndex { places.append(nil) }
        places[room.eventIndex] = rooms.endIndex
        rooms.append(room)
    }

    mutating func remove(at place: QueueIndex) {
        places[rooms[place].eventIndex] = nil
        let last = rooms.remove(at: rooms.endIndex.advanced(by: -1))
        if place < rooms.endIndex { (rooms[place], places[last.eventIndex]) = (last, place) }
    }
}

extension WaitingRoom { var eventIndex: EventIndex { EventIndex(number: row.eventNumber) } }
