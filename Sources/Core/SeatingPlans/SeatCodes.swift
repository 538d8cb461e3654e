/// Improves the errors for a refused table whose seats are codes such as `R01-S01`, or `3-1` and
/// `3-2` for row 3. `SeatCell` takes these for bad or overlapping ranges, so each line gets an
/// error with advice that doesn't help. This type replaces them with one error.
struct SeatCodes {
    private let header: TableHeader
    private let errors: [PlanError]
    /// By line: the index in `errors` of the error in the seats' column.
    private var seatErrors: [Int: Int] = [:]
    /// The refused lines whose seats have the shape of a code.
    private var codes: [(line: Int, code: String, seat: SeatNumber)] = []
    private var previousInRow: [[String]: SeatNumber] = [:]
    /// Whether codes count up from line to line, which ranges wouldn't do.
    private var hasCountingCodes = false

    /// Returns the same errors, but with a single one for all codes.
    static func merge(_ error: PlanErrors, in text: [UInt8], _ header: TableHeader) -> PlanErrors {
        var finder = SeatCodes(header: header, errors: error.errors)
        guard let lastLine = finder.seatErrors.keys.max() else { return error }
        header.source.forEachRecord(in: text) {
            if $0.line <= lastLine { finder.read(TableLine($0, header)) }
        }
        return finder.merged ?? error
    }

    private init(header: TableHeader, errors: [PlanError]) {
        self.header = header
        self.errors = errors
        let field = header.columns[.seat].map { header.name(at: $0).excerpt }
        for (index, error) in errors.enumerated()
        where field != nil && error.location.field == field {
            if let line = error.location.line { seatErrors[line] = index }
        }
    }

    private mutating func read(_ line: TableLine) {
        let cell = line[.seat]
        guard let seat = SeatNumber(cell), seat.stem.contains(where: \.isNumber),
            !cell.contains(where: ",;".contains), cell == cell.excerpt
        else { return }
        let previous = previousInRow.updateValue(seat, forKey: [line[.section], line[.row]])
        guard seatErrors[line.number] != nil else { return }
        codes.append((line.number, cell, seat))
        // Within a row, codes count up by one or two. But `1-11` above `1-12` is more likely two
        // real ranges, of two sections that weren't recognised. So if the cells are valid ranges,
        // the count must also begin at 0 or 1, as in `3-1` or `3-101`.
        if let previous, previous.stem == seat.stem, 1...2 ~= seat.value - previous.value,
            previous.value % 100 <= 1 || isUnreadable(line.number)
        {
            hasCountingCodes = true
        }
    }

    /// Whether the line's cell couldn't be parsed, as opposed to repeating a seat. `TableLine`
    /// quotes the cell as its error's `value`, and `PlanBuilder`'s error for a repeated seat has
    /// none.
    private func isUnreadable(_ line: Int) -> Bool {
        seatErrors[line].map { errors[$0].value != nil } ?? false
    }

    private var merged: PlanErrors? {
        // Without counting, only unreadable cells such as `R01-S01` are clearly codes.
        let evident = codes.filter {
            hasCountingCodes
                || isUnreadable($0.line) && $0.code.contains(where: \.isUppercase)
                    && !$0.code.contains(" ") && !$0.code.contains("..")
        }
        guard let first = evident.first, hasCountingCodes || evident.count > 1 else { return nil }
        let lines = Set(evident.map(\.line))
        let label = String(first.code.map { $0.isLetter || $0.isNumber ? $0 : "_" })
        let combined = PlanError(
            location: errors[seatErrors[first.line] ?? 0].location, value: first.code,
            message: "seems to be a seat's code, like others in this column; on each line, keep "
                + "only the seat's number, such as \(first.seat.value), or write the code as "
                + label)
        let others = errors.filter { error in
            if let line = error.location.line, !lines.contains(line) { return true }
            return error.location.field != combined.location.field
        }
        // The last of too many errors has no line, and only says that there may be more.
        return PlanErrors(inOrderOfLines: [combined] + others.filter { $0.location.line != nil })
    }
}
