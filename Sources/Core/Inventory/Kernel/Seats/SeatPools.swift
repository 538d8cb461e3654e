import Primitives

/// A *pool* is a set of seats that are kept for some buyers, for example for a presale. Each seat
/// is in one pool, and pool 0 is the public's. While a seat of another pool is free, its state is
/// `blocked`, and only holds with access to that pool can take it. A feature decides which holds
/// have access.
struct SeatPools: Sendable {
    /// How many seats a pool has, and how many of them can still be held.
    struct Counts: Sendable {
        var seats = 0
        var free = 0
    }

    /// The pool of seats that were taken out while they were held or sold. No hold has access to
    /// it, so such a seat stays valid, and is blocked once it is free.
    static let withdrawn = UInt8.max
    /// The pool of seats that are off sale until `BookOrders` brings their order. No hold has
    /// access to it either.
    static let awaited = UInt8.max - 1

    /// Each seat's pool number, or 0 for the public. Empty if no seat has ever left pool 0.
    private(set) var numbers: [UInt8] = []
    /// Indexed by pool number. Empty if no seat has ever left pool 0.
    private var counts: [Counts] = []
    /// The pools that awaited seats return to, except for the public's.
    private var homes: [SeatIndex: UInt8] = [:]

    /// The free seats that are kept for some buyers.
    var keptCount: Int { counts.dropFirst().dropLast(2).reduce(0) { $0 + $1.free } }

    /// The number of the seat's pool, or 0 for the public.
    func number(of seat: SeatIndex) -> UInt8 {
        numbers.isEmpty ? 0 : numbers[Int(seat.rawValue)]
    }

    func place(of seat: SeatIndex) -> SeatPlace {
        let number = number(of: seat)
        return number == Self.awaited
            ? SeatPlace(pool: homes[seat] ?? 0, isAwaited: true) : SeatPlace(pool: number)
    }

    func counts(of number: UInt8) -> Counts {
        counts.isEmpty ? Counts() : counts[Int(number)]
    }

    /// Moves the seat to another pool.
    /// - Parameter isFree: whether the seat is neither held nor booked.
    mutating func give(_ seat: SeatIndex, to place: SeatPlace, isFree: Bool, seatCount: Int) {
        let number = place.isAwaited ? Self.awaited : place.pool
        homes[seat] = place.isAwaited && place.pool > 0 ? place.pool : nil
        if numbers.isEmpty {
            numbers = Array(repeating: 0, count: seatCount)
            counts = Array(repeating: Counts(), count: Int(UInt8.max) + 1)
        }
        let former = Int(self.number(of: seat))
        let change = isFree ? 1 : 0
        counts[former].seats -= 1
        counts[former].free -= change
        counts[Int(number)].seats += 1
        counts[Int(number)].free += change
        numbers[Int(seat.rawValue)] = number
    }

    /// The new seats are the public's.
    mutating func addSeats(_ count: Int) {
        if !numbers.isEmpty { numbers += repeatElement(0, count: count) }
    }

    /// Updates the counts when a seat is taken or given back.
    mutating func updateFreeCount(_ seat: SeatIndex, wasFree: Bool, isFree: Bool) {
        guard !counts.isEmpty, wasFree != isFree else { return }
        counts[Int(numbers[Int(seat.rawValue)])].free += isFree ? 1 : -1
    }
}

/// Where a seat belongs. The default is the public's pool.
struct SeatPlace: Equatable {
    /// The organizer's choice.
    var pool: UInt8 = 0
    /// Whether the seat is in the pool `awaited` until its order is booked.
    var isAwaited = false
}

extension EventShard {
    /// Moves the seat to another pool. If the seat is free, the caller must also block it or put it
    /// on sale.
    mutating func move(_ seat: SeatIndex, ofEvent index: EventIndex, to place: SeatPlace) {
        let state = events[index].state(of: seat)
        let count = events[index].states.count
        events[index].pools.give(seat, to: place, isFree: state == .blocked, seatCount: count)
        events[index].updateVacancies(of: seat)
    }

    func pool(ofHold number: UInt64) -> UInt8 { holdTerms[forRules: number]?.pool ?? 0 }
}
