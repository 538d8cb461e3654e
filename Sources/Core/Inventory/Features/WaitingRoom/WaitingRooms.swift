import Primitives

/// The waiting rooms of a shard's events. For an event without one, a lookup only checks a number.
struct WaitingRooms: Feature {
    /// When a room is removed, the last room moves to its position.
    var rooms = ArrayTable<QueueIndex, WaitingRoom>()
    /// Ends with the last event that has had a room.
    private var places = ArrayTable<EventIndex, QueueIndex?>()
    /// By `KeyHash`, the users who have handed over an order that they bought. Also kept for events
    /// without a room, because they may get one.
    var givers: [EventIndex: Set<UInt128>] = [:]
    var changes = QueueChanges()
    var digestChange: UInt64 = 0

    var loadingBytes: Int {
        rooms.indices.reduce(0) { $0 + rooms[$1].joinedCount } * MemoryLayout<QueuePlaceRow>.stride
    }

    /// The position of the event's room in `rooms`. Nil if it has none.
    func position(ofEvent index: EventIndex) -> QueueIndex? {
        index < places.endIndex ? places[index] : nil
    }

    /// Whether buyers must be admitted by the event's room before they can hold seats.
    func areNeeded(atEvent index: EventIndex) -> Bool {
        guard let place = position(ofEvent: index) else { return false }
        return rooms[place].row.state != .off
    }

    func hasLobby(atEvent index: EventIndex) -> Bool {
        position(ofEvent: index).map { !rooms[$0].isDrawn } ?? false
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

protocol WaitingRoomKernel: DrawKernel, PresaleView {
    var ordersByUser: NumbersByUser<OrderIndex> { get }
    /// Whether the sale's time has come, but something else has to happen before the public buys.
    func isSaleDelayed(atEvent index: EventIndex) -> Bool
    mutating func keepStock(ofEvent index: EventIndex)
}

struct QueueIndex: TableIndex { let position: Int }
struct QueuePlaceIndex: TableIndex { let position: Int }

extension WaitingRoom { var eventIndex: EventIndex { EventIndex(number: row.eventNumber) } }
