import Primitives

/// An event's allotments and the seats that belong to them.
struct Allotments: Sendable {
    /// How many seats an allotment has, and how many of them can still be held.
    struct Counts: Sendable {
        var seats = 0
        var free = 0
    }

    var rows = ArrayTable<AllotmentIndex, AllotmentRow>()
    /// Each seat's allotment number, or 0 for none. Empty if no seat has ever been allotted.
    private(set) var numbers: [UInt8] = []
    /// Indexed by allotment number. Empty if no seat has ever been allotted.
    private var counts: [Counts] = []
    /// The sum of the hashes of the allotments' rows and of their seats' rows.
    var hash: UInt64 = 0

    /// The number of the seat's allotment, or 0 for none.
    func number(of seat: SeatIndex) -> UInt8 {
        numbers.isEmpty ? 0 : numbers[Int(seat.rawValue)]
    }

    func counts(of number: UInt8) -> Counts {
        counts.isEmpty ? Counts() : counts[Int(number)]
    }

    /// - Parameter isFree: whether the seat is neither held nor booked.
    mutating func give(_ seat: SeatIndex, to number: UInt8, isFree: Bool, seatCount: Int) {
        if numbers.isEmpty {
            numbers = Array(repeating: 0, count: seatCount)
            counts = Array(repeating: Counts(), count: Int(UInt8.max) + 1)
        }
        let (former, change) = (Int(self.number(of: seat)), isFree ? 1 : 0)
        counts[former].seats -= 1
        counts[former].free -= change
        counts[Int(number)].seats += 1
        counts[Int(number)].free += change
        numbers[Int(seat.rawValue)] = number
    }

    /// Updates the counts when a seat is taken or given back.
    mutating func note(_ seat: SeatIndex, wasFree: Bool, isFree: Bool) {
        guard !counts.isEmpty, wasFree != isFree else { return }
        counts[Int(numbers[Int(seat.rawValue)])].free += isFree ? 1 : -1
    }
}
