/// Recognises a column of seats that holds codes such as `R01-S01` or `3-1`, `3-2`. They look like
/// bad or overlapping ranges, so each line would get an error with advice that doesn't help.
struct SeatCodes {
    private let header: TableHeader
    private let faults: [PlanFault]
    /// The indexes in `errors`, by line. It has only the errors of the seats' column count.
    private var seatFaults: [Int: Int] = [:]
    /// The refused lines whose seats have the shape of a code.
    private var codes: [(line: Int, code: String, seat: SeatNumber)] = []
    private var previousInRow: [[String]: SeatNumber] = [:]
    /// Whether codes count up from line to line, which ranges wouldn't do.
    private var hasCountingCodes = false

    /// Returns the same errors, but with a single one for all codes.
    static func merge(_ error: PlanFaults, in text: [UInt8], _ header: TableHeader) -> PlanFaults {
        var finder = SeatCodes(header: header, faults: error.faults)
        guard let lastLine = finder.seatFaults.keys.max() else { return error }
        header.source.forEachRecord(in: text) {
            if $0.line <= lastLine { finder.read(TableLine($0, header)) }
        }
        return finder.merged ?? error
    }

    private init(header: TableHeader, faults: [PlanFault]) {
        (self.header, self.faults) = (header, faults)
        let field = header.columns[.seat].map { header.name(at: $0).excerpt }
        for (index, error) in faults.enumerated() where field != nil && error.place.field == field {
            if let line = error.place.line { seatFaults[line] = index }
        }
    }

    private mutating func read(_ line: TableLine) {
        let cell = line[.seat]
        guard let seat = SeatNumber(cell), seat.word.contains(where: \.isNumber),
            !cell.contains(where: ",;".contains), cell == cell.excerpt
        else { return }
        let previous = previousInRow.updateValue(seat, forKey: [line[.section], line[.row]])
        guard seatFaults[line.number] != nil else { return }
        codes.append((line.number, cell, seat))
        // `1-11` above `1-12` is more likely a row of two sections that weren't recognised.
        if let previous, previous.word == seat.word, 1...2 ~= seat.value - previous.value,
            previous.value % 100 <= 1 || isUnreadable(line.number)
        {
            hasCountingCodes = true
        }
    }

    /// Whether the line's cell couldn't be parsed, as opposed to repeating a seat. Only the first
    /// kind of error quotes a value.
    private func isUnreadable(_ line: Int) -> Bool {
        seatFaults[line].map { faults[$0].value != nil } ?? false
    }

    private var merged: PlanFaults? {
        let evident = codes.filter {
            hasCountingCodes
                || isUnreadable($0.line) && $0.code.contains(where: \.isUppercase)
                    && !$0.code.contains(" ") && !$0.code.contains("..")
        }
        guard let first = evident.first, hasCountingCodes || evident.count > 1 else { return nil }
        let lines = Set(evident.map(\.line))
        let label = String(first.code.map { $0.isLetter || $0.isNumber ? $0 : "_" })
        let combined = PlanFault(
            place: faults[seatFaults[first.line] ?? 0].place, value: first.code,
            message: "seems to be a seat's code, like others in this column; on each line, keep "
                + "only the seat's number, such as \(first.seat.value), or write the code as "
                + label)
        let others = faults.filter {
            $0.place.line.map { !lines.contains($0) } == true
                || $0.place.field != combined.place.field
        }
        // The last of too many errors has no line, and only says that there may be more.
        return PlanFaults(inOrderOfLines: [combined] + others.filter { $0.place.line != nil })
    }
}
