import Primitives

/// The waiting rooms of a shard's events. A waiting room admits buyers to a sale at a set rate.
/// Every hold asks whether its event has one, so that lookup is only an array access.
struct WaitingRooms: Feature {
    /// When a room is removed, the last room moves to its position.
    var rooms = ArrayTable<QueueIndex, WaitingRoom>()
    /// Each event's position in `rooms`. The table ends with the last event that has had a room.
    private var positionsByEvent = ArrayTable<EventIndex, QueueIndex?>()
    /// By `KeyHash`, the users who have handed over an order that they bought. `hasBought` needs
    /// them, because such an order is listed only under its new holder. They are also kept for
    /// events without a room, which may get one.
    var buyersWhoHandedOver: [EventIndex: Set<UInt128>] = [:]
    /// The places in all rooms together.
    var placeCount = 0
    var changes = QueueChanges()
    var digestChange: UInt64 = 0

    /// The memory that the rows of all places take while startup reads them.
    var loadingBytes: Int { placeCount * MemoryLayout<QueuePlaceRow>.stride }

    /// The position of the event's room in `rooms`. Nil if it has none.
    func position(ofEvent index: EventIndex) -> QueueIndex? {
        index < positionsByEvent.endIndex ? positionsByEvent[index] : nil
    }

    /// Whether buyers must be admitted by the event's room before they can hold seats.
    func requiresAdmission(atEvent index: EventIndex) -> Bool {
        guard let queue = position(ofEvent: index) else { return false }
        return rooms[queue].row.state != .off
    }

    /// Whether the event's room has a draw that hasn't taken place yet.
    func hasLobby(atEvent index: EventIndex) -> Bool {
        position(ofEvent: index).map { !rooms[$0].isDrawn } ?? false
    }

    mutating func add(_ room: WaitingRoom) {
        while positionsByEvent.endIndex <= room.eventIndex { positionsByEvent.append(nil) }
        positionsByEvent[room.eventIndex] = rooms.endIndex
        rooms.append(room)
    }

    mutating func remove(at queue: QueueIndex) {
        positionsByEvent[rooms[queue].eventIndex] = nil
        placeCount -= rooms[queue].joinedCount
        let last = rooms.remove(at: rooms.endIndex.advanced(by: -1))
        if queue < rooms.endIndex {
            rooms[queue] = last
            positionsByEvent[last.eventIndex] = queue
        }
    }
}

/// What waiting rooms need from the kernel and from other features.
protocol WaitingRoomKernel: DrawKernel, PresaleView {
    var ordersByUser: NumbersByUser<OrderIndex> { get }
    /// Whether the public must still wait after the opening time, because the seats are first
    /// offered to buyers who made a wish for them before the sale.
    func isSaleDelayed(atEvent index: EventIndex) -> Bool
    /// Begins to count the event's free seats at each price, which a waiting room shows.
    mutating func startCountingByPrice(ofEvent index: EventIndex)
}

struct QueueIndex: TableIndex { let position: Int }
struct QueuePlaceIndex: TableIndex { let position: Int }

extension WaitingRoom { var eventIndex: EventIndex { EventIndex(number: row.eventNumber) } }
