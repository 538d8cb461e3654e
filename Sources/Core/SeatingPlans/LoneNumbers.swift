/// Finds rows whose only entry in a table is a number. That is ambiguous: `A;20` may mean seat 20
/// of row A, or its 20 seats. The rest of the table decides whether such a line is read as one
/// seat, or refused.
struct LoneNumbers {
    private struct Row {
        /// The row's only line, if its number may be a count of seats.
        var doubtful: TableLine?
        /// The lone numbers of its lines.
        var numbers: [Int] = []

        /// The row's evidence: 1 if its numbers are seats (`1`, `2`, `3`), -1 if they look like
        /// counts (`20` alone), and 0 if it is unclear. `10` and `11` may be two seats, or the
        /// lengths of two halves.
        var vote: Int {
            let sorted = numbers.sorted()
            guard sorted.last ?? 0 > 1 else { return 0 }
            // Seats' numbers are usually 1 or 2 apart, and counts needn't be.
            let closeCount = zip(sorted, sorted.dropFirst()).count { $1 - $0 <= 2 }
            guard closeCount * 2 >= sorted.count else { return -1 }
            return sorted[0] <= 1 || sorted.count > 3 ? 1 : 0
        }
    }

    /// By section and row.
    private var rows: [[String]: Row] = [:]
    /// Whether a line has a range or a list. Such a table describes whole rows, so a lone number in
    /// it is probably a count.
    private var hasLineOfSeveralSeats = false
    /// Whether the column's name, such as `seat_number`, rules counts out.
    private let columnHasLabels: Bool

    init(of header: TableHeader) {
        let name = header.columns[.seat].map { Column.letters(of: header.cells[$0]) } ?? ""
        columnHasLabels = ["number", "nummer", "no", "nr", "num", "nbr", "label", "id", "code"]
            .contains {
                name.hasSuffix($0) && Column.isName("\(name.dropLast($0.count))", of: .seat)
                    && !name.hasPrefix("seats")
            }
    }

    /// - Parameter seats: nil if the line has an error.
    mutating func read(_ line: TableLine, seats: SeatCell?, rows keys: [[String]]) {
        // A cell that differs from its first label is a range or a list.
        if let seats, !seats.isLoneNumber, line[.seat].idText != seats.firstLabel {
            hasLineOfSeveralSeats = true
        }
        let number = seats?.isLoneNumber == true ? Int(line[.seat].idText) : nil
        var mayBeCount = number ?? 0 > 1
        for key in keys {
            // Only a row's first line is doubtful, and a second line removes the doubt.
            let isDoubtful = mayBeCount && rows[key] == nil
            rows[key, default: Row()].doubtful = isDoubtful ? line : nil
            if let number { rows[key]?.numbers.append(number) }
            // One error is enough for a line.
            if isDoubtful { mayBeCount = false }
        }
    }

    /// Whether the lone numbers are seats, as they are in a table with a line for each seat.
    ///
    /// They are never seats if another line has a range or a list. Otherwise they are seats if the
    /// column's name says so, if they run from 1 through the whole hall, or if the rows' votes are
    /// in favour. If the votes tie, no number may be higher than the count of all numbers, as in
    /// `A,1`, `A,2`, `B,3`.
    private var numbersAreSeats: Bool {
        guard !hasLineOfSeveralSeats else { return false }
        let balance = rows.values.map(\.vote).reduce(0, +)
        let numbers = rows.values.flatMap(\.numbers)
        let isNumberedThrough =
            rows.values.contains { $0.numbers.count > 1 }
            && numbers.sorted().elementsEqual(1..<numbers.count + 1)
        return columnHasLabels || isNumberedThrough || balance > 0
            || balance == 0 && numbers.allSatisfy { $0 <= numbers.count }
    }

    var note: String? {
        let lines = rows.values.compactMap(\.doubtful?.number)
        if let first = lines.min() {
            return "rows with a single seat: \(lines.count), from line \(first) on"
        }
        guard !hasLineOfSeveralSeats, !numbersAreSeats else { return nil }
        return "each number was read as one seat, not as a count; for 12 seats, write 1-12"
    }

    /// An error for each line whose number may be a count.
    var errors: [TableLine.LineError] {
        guard !numbersAreSeats else { return [] }
        return rows.values.compactMap(\.doubtful).sorted { $0.number < $1.number }.map { line in
            let number = line[.seat].idText
            return line.makeError(
                .seat,
                "may be one seat or \(number) seats; write \(number)-\(number) or 1-\(number)")
        }
    }
}
