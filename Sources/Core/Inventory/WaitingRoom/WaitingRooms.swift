import Primitives

/// The waiting rooms of a shard's events. For an event without one, a lookup only checks a number.
struct WaitingRooms: Sendable {
    /// When a room is removed, the last room moves to its position. `EventShard.changeQueue`
    /// changes the rooms.
    var rooms: [WaitingRoom] = []
    /// For each event, its room's position in `rooms` plus 1, or 0 for none. The array ends with
    /// the last event that has had a room.
    private var places: [UInt32] = []

    /// The position of the event's room in `rooms`. Nil if it has none.
    func place(ofEvent index: Int) -> Int? {
        guard index < places.count, places[index] > 0 else { return nil }
        return Int(places[index]) - 1
    }

    /// Whether buyers must be admitted by the event's room before they can hold seats.
    func areNeeded(atEvent index: Int) -> Bool {
        guard let place = place(ofEvent: index) else { return false }
        return rooms[place].row.state != .off
    }

    mutating func add(_ room: WaitingRoom) {
        let event = room.eventIndex
        if event >= places.count {
            places += Array(repeating: 0, count: event + 1 - places.count)
        }
        rooms.append(room)
        places[event] = UInt32(rooms.count)
    }

    mutating func remove(at place: Int) {
        places[rooms[place].eventIndex] = 0
        rooms.swapAt(place, rooms.count - 1)
        rooms.removeLast()
        if place < rooms.count { places[rooms[place].eventIndex] = UInt32(place + 1) }
    }
}

extension WaitingRoom {
    fileprivate var eventIndex: Int { Int(row.eventNumber) - 1 }
}
