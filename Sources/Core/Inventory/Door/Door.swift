package import Primitives

/// A scan that has let somebody in. The API calls it an admission.
package struct CheckIn: Hashable, Sendable {
    package var at: WallTime
    package var gate: String?
    package var scanID: String?
    package var leftAt: WallTime?
    /// A scanner without a network let somebody in, although the ticket was in use.
    package var isDuplicate = false

    package init(at: WallTime, gate: String?, scanID: String?) {
        self.at = at
        self.gate = gate
        self.scanID = scanID
    }

    package var isInside: Bool { leftAt == nil && !isDuplicate }
}

/// The check-ins of one seat. If the seat is sold again, its new ticket replaces the row.
package struct CheckInRow: Hashable, Sendable {
    static let checkInsMax = 8

    package var eventNumber: UInt32
    package var seat: SeatIndex
    package var orderNumber: UInt64
    /// The latest ones, in the order in which the cluster learned of them. At most one is inside.
    package var checkIns: [CheckIn] = []

    package init(eventNumber: UInt32, seat: SeatIndex, orderNumber: UInt64) {
        self.eventNumber = eventNumber
        self.seat = seat
        self.orderNumber = orderNumber
    }

    package var inside: CheckIn? { checkIns.first(where: \.isInside) }

    /// The duplicates, and before each one the check-in that it clashed with.
    package var conflicting: [CheckIn] {
        checkIns.indices.filter { place in
            checkIns[place...].prefix(2).contains(where: \.isDuplicate)
        }.map { checkIns[$0] }
    }

    mutating func append(_ checkIn: CheckIn) {
        if checkIns.count == Self.checkInsMax,
            let oldest = checkIns.firstIndex(where: { !$0.isInside })
        {
            checkIns.remove(at: oldest)
        }
        checkIns.append(checkIn)
    }

    var hash: UInt64 {
        var hash = RowHash.start(73, orderNumber)
        hash.combine(UInt64(eventNumber) << 32 | UInt64(seat.rawValue))
        for checkIn in checkIns {
            hash.combine(checkIn.at)
            hash.combine(checkIn.gate ?? "")
            hash.combine(checkIn.scanID ?? "")
            hash.combine(checkIn.leftAt)
            hash.combine(UInt64(checkIn.isDuplicate ? 1 : 0))
        }
        return hash.value
    }

    /// Its place among the duplicates. Nil if it has none.
    fileprivate var duplicate: Door.Duplicate? {
        checkIns.last(where: \.isDuplicate).map { ($0.at, seat) }
    }
}

extension [CheckInRow] {
    /// Applies changes to rows that stand in for a shard's file.
    mutating func applyCheckIns(_ changes: RowChanges) {
        for row in changes.features.checkIns {
            let place = partitionIndex { ($0.eventNumber, $0.seat) >= (row.eventNumber, row.seat) }
            let isThere = place < count && self[place].eventNumber == row.eventNumber
            replaceSubrange(
                place..<place + (isThere && self[place].seat == row.seat ? 1 : 0), with: [row])
        }
        for event in changes.events where event.archivedAt != nil {
            removeAll { $0.eventNumber == event.number }
        }
    }
}

/// One event's check-ins. An event has no door until its first guest is admitted.
struct Door: Sendable {
    typealias Duplicate = (at: WallTime, seat: SeatIndex)

    /// By seat. An array, because a dictionary would stall the node each time that it grows.
    private var places: [UInt32]
    private var rows = ChunkedArray<CheckInRow>()
    /// By seat: the slot of the hold whose guest is inside. If another hold claims the seat now,
    /// the ticket was cancelled since. This way, counting guests needs no look at their orders.
    private(set) var guests: [Int32]
    /// Rising.
    private(set) var duplicates: [Duplicate] = []
    private(set) var hash: UInt64 = 0

    init(seatCount: Int) {
        places = Array(repeating: .max, count: seatCount)
        guests = Array(repeating: -1, count: seatCount)
    }

    subscript(seat: SeatIndex) -> CheckInRow? {
        let place = places[Int(seat.rawValue)]
        return place == .max ? nil : rows[Int(place)]
    }

    /// - Returns: the change of the digest.
    mutating func put(_ row: CheckInRow, ofHold slot: Int) -> UInt64 {
        let (seat, former) = (Int(row.seat.rawValue), self[row.seat])
        if former == nil {
            places[seat] = UInt32(rows.count)
            rows.append(row)
        } else {
            rows[Int(places[seat])] = row
        }
        guests[seat] = row.inside == nil ? -1 : Int32(slot)
        if let old = former?.duplicate {
            duplicates.remove(at: duplicates.partitionIndex { $0 >= old })
        }
        if let new = row.duplicate {
            duplicates.insert(new, at: duplicates.partitionIndex { $0 >= new })
        }
        let change = row.hash &- (former?.hash ?? 0)
        hash &+= change
        return change
    }
}

extension EventShard {
    /// - Returns: the change of the digest.
    @discardableResult
    mutating func put(_ row: CheckInRow) -> UInt64 {
        let seatCount = Int(events[Int(row.eventNumber) - 1].row.seatCount)
        let slot = holdSlot(ofOrder: Int(row.orderNumber) - 1)
        return doors[row.eventNumber, default: Door(seatCount: seatCount)].put(row, ofHold: slot)
    }

    mutating func forgetDoor(ofEvent index: Int) {
        digest &-= doors.removeValue(forKey: events[index].row.number)?.hash ?? 0
    }

    mutating func loadCheckIns(_ rows: [CheckInRow]) throws(InventoryRestoreError) {
        for row in rows {
            let (event, order) = (Int(row.eventNumber) - 1, Int(row.orderNumber) - 1)
            guard events.contains(event), !events[event].isArchived, orders.contains(order),
                orders[order].row.eventNumber == row.eventNumber, orders[order].holdSlot != nil,
                row.seat.rawValue < events[event].row.seatCount
            else { throw .inconsistent("a check-in for order \(row.orderNumber)") }
            put(row)
        }
    }
}
