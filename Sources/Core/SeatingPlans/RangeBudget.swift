/// Limits the work that a table's ranges cause beyond reading their text. A line such as
/// `1-20000,1-2` is carried out once for each row, and nothing else limits how many such lines a
/// table has.
struct RangeBudget {
    /// Enough to name each row of the largest venue on five lines, or to list all its labels in
    /// the columns Seat and Accessible.
    private static let stepsMax = 500_000
    /// A row takes about as long as this many runs of seats.
    private static let stepsOfRow = 4

    private var steps = 0

    var isSpent: Bool { steps > Self.stepsMax }

    /// - Parameters:
    ///   - rows: that repeat a line.
    ///   - seats: seats, or runs of them, that are handled one by one.
    mutating func spend(rows: Int = 0, seats: Int = 0) throws(SeatCell.Fault) {
        steps += rows * Self.stepsOfRow + seats
        guard !isSpent else {
            throw SeatCell.Fault(
                "the ranges up to here name too many rows and seats; correct their ends, or write "
                    + "all seats of a row in one line")
        }
    }
}
