// The check-ins at an event's door: which ticket has let a guest in, and when.
//
// A scanner without a network admits guests by itself and reports its scans later. That can reveal
// two kinds of *conflict*. A *duplicate* is a second guest on a ticket that was in use. A *void* is
// a guest whose ticket had been cancelled.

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

    /// An exit without a known entry, perhaps because the entry's scan isn't reported yet.
    init(exitWithoutEntryAt time: WallTime) {
        // No scan has an empty id, so an empty id marks such an exit.
        self.init(at: time, gate: nil, scanID: "")
        leftAt = time
    }

    package var isInside: Bool { leftAt == nil && !isDuplicate }
    var isExitWithoutEntry: Bool { scanID == "" }
}

/// The check-ins of one seat. If the seat is sold again, the new ticket starts without check-ins,
/// and only the `voids` stay.
package struct CheckInRow: Hashable, Sendable {
    /// The most check-ins, and the most voids, that a seat keeps.
    static let checkInsMax = 8

    package var eventNumber: UInt32
    package var seat: SeatIndex
    /// Zero if the row has only `voids`.
    package var orderNumber: UInt64
    /// The ticket's latest check-ins, in the sequence in which they were reported. At most one of
    /// their guests is inside.
    package var checkIns: [CheckIn] = []
    /// The latest guests whom a scanner without a network let in with a ticket that is cancelled.
    package var voids: [CheckIn] = []
    var eventIndex: EventIndex { EventIndex(number: eventNumber) }
    var orderIndex: OrderIndex { OrderIndex(number: orderNumber) }

    package init(eventNumber: UInt32, seat: SeatIndex, orderNumber: UInt64) {
        self.eventNumber = eventNumber
        self.seat = seat
        self.orderNumber = orderNumber
    }

    package var inside: CheckIn? { checkIns.first(where: \.isInside) }

    /// The latest check-in that let somebody in, even if they have left.
    var lastVisit: CheckIn? { checkIns.last { !$0.isExitWithoutEntry } }

    /// The duplicates, and before each one the check-in that it clashed with.
    package var conflicting: [CheckIn] {
        checkIns.indices.filter(isInConflict).map { checkIns[$0] }
    }

    /// Whether this check-in or the next one is a duplicate.
    private func isInConflict(_ index: Int) -> Bool {
        checkIns[index...].prefix(2).contains(where: \.isDuplicate)
    }

    /// Adds a check-in. If the row is full, it drops the oldest one whose guest isn't inside. The
    /// staff need to see conflicts, so a check-in without one is dropped first, unless it is the
    /// newest.
    mutating func append(_ checkIn: CheckIn, _ level: FeatureLevel) {
        if checkIns.count == Self.checkInsMax {
            let ended = checkIns.indices.filter { !checkIns[$0].isInside }
            let oldestWithoutConflict =
                level.keepsDoorRecords ? ended.dropLast().first { !isInConflict($0) } : nil
            if let oldest = oldestWithoutConflict ?? ended.first { checkIns.remove(at: oldest) }
        }
        checkIns.append(checkIn)
    }

    mutating func appendVoid(_ checkIn: CheckIn) {
        if voids.count == Self.checkInsMax { voids.removeFirst() }
        voids.append(CheckIn(at: checkIn.at, gate: checkIn.gate, scanID: checkIn.scanID))
    }

    /// The row for the seat's next ticket. It keeps the voids. The duplicates become voids too,
    /// because their ticket is no longer valid.
    func passed(toOrder number: UInt64, _ level: FeatureLevel) -> CheckInRow {
        var row = CheckInRow(eventNumber: eventNumber, seat: seat, orderNumber: number)
        row.voids = voids
        for checkIn in checkIns where checkIn.isDuplicate && level.keepsDoorRecords {
            row.appendVoid(checkIn)
        }
        return row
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
        for checkIn in voids {
            hash.combine("void")
            hash.combine(checkIn.at)
            hash.combine(checkIn.gate ?? "")
            hash.combine(checkIn.scanID ?? "")
        }
        return hash.value &+ addedFieldsHash
    }

    /// The row's key in the door's sorted list of duplicates. Nil if it has no duplicate.
    fileprivate var duplicate: Door.Conflict? {
        checkIns.last(where: \.isDuplicate).map { ($0.at, seat) }
    }

    fileprivate var void: Door.Conflict? { voids.last.map { ($0.at, seat) } }
}

extension [Door.Conflict] {
    fileprivate mutating func replace(_ old: Door.Conflict?, with new: Door.Conflict?) {
        if let old { remove(at: partitionIndex { $0 >= old }) }
        if let new { insert(new, at: partitionIndex { $0 >= new }) }
    }
}

extension [CheckInRow] {
    /// The index of the seat's row among sorted rows. Inserts `row` if the seat has none.
    package mutating func findOrInsert(for row: CheckInRow) -> Int {
        let position = partitionIndex { ($0.eventNumber, $0.seat) >= (row.eventNumber, row.seat) }
        let isSameEvent = position < count && self[position].eventNumber == row.eventNumber
        if !isSameEvent || self[position].seat != row.seat { insert(row, at: position) }
        return position
    }

    /// Applies the changes to these in-memory rows, as SQLite's table would.
    mutating func applyCheckIns(_ changes: RowChanges) {
        for row in changes.features.checkIns {
            let position = findOrInsert(for: row)
            self[position] = row
        }
        for event in changes.events where event.archivedAt != nil {
            removeAll { $0.eventNumber == event.number }
        }
    }
}

/// One event's check-ins. An event has no `Door` until its first check-in.
struct Door: Sendable {
    typealias Conflict = (at: WallTime, seat: SeatIndex)

    /// For each seat, the position of its row in `rows`, or `.max` for none. This is an array,
    /// because a dictionary would stall the node each time that it grows.
    private var rowPositions: [UInt32]
    private var rows = ChunkedArray<CheckInIndex, CheckInRow>()
    /// For each seat, the slot of the hold that bought the ticket of the guest who is inside, or
    /// -1. A booked seat names its hold too. If the two differ, the guest's ticket was cancelled
    /// since. So `Doors.attendance` can count guests without reading their orders.
    private(set) var holdsInside: [Int32]
    /// The same for guests who have gone out.
    private(set) var holdsCheckedOut: [Int32]
    /// The seats with a duplicate, sorted by the time of their latest one.
    private(set) var duplicates: [Conflict] = []
    /// The same for voids.
    private(set) var voids: [Conflict] = []
    private(set) var hash: UInt64 = 0

    init(seatCount: Int) {
        rowPositions = Array(repeating: .max, count: seatCount)
        holdsInside = Array(repeating: -1, count: seatCount)
        holdsCheckedOut = holdsInside
    }

    mutating func addSeats(_ count: Int) {
        rowPositions += repeatElement(.max, count: count)
        holdsInside += repeatElement(-1, count: count)
        holdsCheckedOut += repeatElement(-1, count: count)
    }

    subscript(seat: SeatIndex) -> CheckInRow? {
        let position = rowPositions[Int(seat.rawValue)]
        return position == .max ? nil : rows[CheckInIndex(packed: position)]
    }

    /// Stores a seat's row.
    /// - Parameter slot: the hold with which the row's order was bought.
    /// - Returns: the amount to add to the shard's digest, which is a sum of row hashes.
    mutating func put(_ row: CheckInRow, ofHold slot: HoldSlot?) -> UInt64 {
        let seat = Int(row.seat.rawValue)
        let former = self[row.seat]
        if former == nil {
            rowPositions[seat] = UInt32(rows.count)
            rows.append(row)
        } else {
            rows[CheckInIndex(packed: rowPositions[seat])] = row
        }
        let noHold: Int32 = -1
        let hold = slot.map { Int32($0.position) } ?? noHold
        let isInside = row.inside != nil
        let hasLeft = !isInside && row.lastVisit != nil
        holdsInside[seat] = isInside ? hold : noHold
        holdsCheckedOut[seat] = hasLeft ? hold : noHold
        duplicates.replace(former?.duplicate, with: row.duplicate)
        voids.replace(former?.void, with: row.void)
        let change = row.hash &- (former?.hash ?? 0)
        hash &+= change
        return change
    }
}

private struct CheckInIndex: TableIndex { let position: Int }
