/// Finds rows whose only entry is a number. `A;20` may mean seat 20 of row A, or its 20 seats.
struct LoneNumbers {
    private struct Row {
        /// The row's only line, if its cell may be a count.
        var doubtful: TableLine?
        var lineCount = 1
        let first: Int?
    }

    /// By section and row.
    private var rows: [[String]: Row] = [:]
    private var hasLineOfSeveralSeats = false
    /// Whether some row is evidently written seat by seat.
    private var listsSeats = false

    /// - Parameter seats: nil if the line has a fault.
    mutating func read(_ line: TableLine, seats: SeatCell?, rows keys: [[String]]) {
        if let seats, !seats.isLoneNumber, line[.seat].idText != seats.labels.first {
            hasLineOfSeveralSeats = true
        }
        let number = seats?.isLoneNumber == true ? Int(line[.seat].idText) : nil
        var mayBeCount = number ?? 0 > 1
        for key in keys {
            guard var row = rows[key] else {
                rows[key] = Row(doubtful: mayBeCount ? line : nil, first: number)
                // One fault is enough for a line.
                mayBeCount = false
                continue
            }
            row.doubtful = nil
            row.lineCount += 1
            rows[key] = row
            // Two larger numbers may be the lengths of a row's two halves.
            guard let number, let first = row.first else { continue }
            if row.lineCount > 2 || min(number, first) <= 2 || abs(number - first) == 1 {
                listsSeats = true
            }
        }
    }

    /// In a table with a line for each seat, a lone number is a seat, too.
    private var areSeats: Bool { listsSeats && !hasLineOfSeveralSeats }

    var note: String? {
        let lines = rows.values.compactMap(\.doubtful?.number)
        return lines.min().map { "rows with a single seat: \(lines.count), from line \($0) on" }
    }

    var faults: [TableLine.Fault] {
        guard !areSeats else { return [] }
        return rows.values.compactMap(\.doubtful).map { line in
            let number = line[.seat].idText
            return line.fault(
                .seat,
                "may be one seat or \(number) seats; write \(number)-\(number) or 1-\(number)")
        }
    }
}
