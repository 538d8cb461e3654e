// The stored form of allotments. Each row has a hash, and nodes compare their states by the sum of
// all such hashes, the shard's *digest*.

package import Primitives

/// A group of an event's seats that are reserved for buyers who name the allotment.
package struct AllotmentRow: Hashable, Sendable {
    package var eventNumber: UInt32
    /// Counts from 1 within the event.
    package var number: UInt8
    package var name: String
    /// The code that buyers must give along with the name.
    package var code: String?
    /// Nil if the allotment opens when the event goes on sale.
    package var opensAt: WallTime?
    package var closesAt: WallTime?
    /// What happens to the free seats at `closesAt`. Nil if they stay in the allotment.
    package var afterClosing: AllotmentEnd?
    package init(
        eventNumber: UInt32, number: UInt8, name: String, code: String? = nil,
        opensAt: WallTime? = nil, closesAt: WallTime? = nil
    ) {
        self.eventNumber = eventNumber
        self.number = number
        self.name = name
        self.code = code
        self.opensAt = opensAt
        self.closesAt = closesAt
    }
}

/// The allotment that a seat belongs to.
package struct AllottedSeatRow: Hashable, Sendable {
    package var eventNumber: UInt32
    package var seat: SeatIndex
    /// 0 if the seat no longer belongs to an allotment, and 255 if it was taken out.
    package var allotment: UInt8
    /// Whether the seat is off sale until `BookOrders` brings its order.
    package var isAwaited = false
    package init(eventNumber: UInt32, seat: SeatIndex, allotment: UInt8) {
        self.eventNumber = eventNumber
        self.seat = seat
        self.allotment = allotment
    }

    /// Such a row isn't stored.
    package var isPublic: Bool { storedNumber == 0 }

    /// The allotment's number, plus 256 while the seat is awaited.
    package var storedNumber: UInt32 {
        get { UInt32(allotment) + (isAwaited ? 256 : 0) }
        set { (allotment, isAwaited) = (UInt8(truncatingIfNeeded: newValue), newValue >= 256) }
    }

    var place: SeatPlace {
        get { SeatPlace(pool: allotment, isAwaited: isAwaited) }
        set { (allotment, isAwaited) = (newValue.pool, newValue.isAwaited) }
    }
}

/// Changed allotment rows. An archived event's rows are deleted together with its seats.
package struct AllotmentChanges: Sendable {
    package var rows: [AllotmentRow] = []
    package var seats: [AllottedSeatRow] = []
    package init() {}
    package var count: Int { rows.count + seats.count }
}

/// All rows of a shard's allotments.
package struct AllotmentImage: Sendable {
    /// Sorted by event number, then by allotment number.
    package var rows: [AllotmentRow] = []
    /// Sorted by event number, then by seat.
    package var seats: [AllottedSeatRow] = []
    package init() {}
    package var count: Int { rows.count + seats.count }

    var digest: UInt64 {
        rows.reduce(0) { $0 &+ RowHash.allotment($1) }
            &+ seats.reduce(0) { $0 &+ RowHash.allottedSeat($1) }
    }

    /// Applies the changes to these in-memory rows, as SQLite's tables would.
    package mutating func applyAllotmentChanges(_ changes: RowChanges) {
        for row in changes.features.allotments.rows {
            rows.removeAll { ($0.eventNumber, $0.number) == (row.eventNumber, row.number) }
            rows.append(row)
        }
        for row in changes.features.allotments.seats {
            seats.removeAll { ($0.eventNumber, $0.seat) == (row.eventNumber, row.seat) }
            if !row.isPublic { seats.append(row) }
        }
        for event in changes.events where event.archivedAt != nil {
            rows.removeAll { $0.eventNumber == event.number }
            seats.removeAll { $0.eventNumber == event.number }
        }
        rows.sort { ($0.eventNumber, $0.number) < ($1.eventNumber, $1.number) }
        seats.sort { ($0.eventNumber, $0.seat) < ($1.eventNumber, $1.seat) }
    }
}

extension RowHash {
    /// The first argument of `start` is a fixed number for each kind of row.
    static func allotment(_ row: AllotmentRow) -> UInt64 {
        var hash = start(23, UInt64(row.eventNumber) << 8 | UInt64(row.number))
        hash.combine(row.name)
        hash.combine(row.code == nil ? 0 : 1 as UInt64)
        hash.combine(row.code ?? "")
        hash.combine(row.opensAt)
        hash.combine(row.closesAt)
        if let ending = row.afterClosing { hash.combine(UInt64(ending.rawValue)) }
        return hash.value &+ row.addedFieldsHash
    }

    /// Zero for one of the public's seats.
    static func allottedSeat(_ row: AllottedSeatRow) -> UInt64 {
        guard !row.isPublic else { return 0 }
        var hash = start(24, UInt64(row.eventNumber) << 32 | UInt64(row.seat.rawValue))
        hash.combine(UInt64(row.storedNumber))
        return hash.value
    }
}
