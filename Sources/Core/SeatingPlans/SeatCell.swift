import Primitives

/// Parses a cell in a table's Seat column into the seats that it names: `12`, `1-24`, `1..24`,
/// `1,3,5`, `1-6, aisle, 7-12`.
struct SeatCell {
    /// Why a cell names no seats, and how to correct it.
    struct ParseError: Error {
        let message: String
        init(_ message: String) { self.message = message }
    }

    private(set) var places = RowDraft()
    /// The first label that may also be a remark.
    private(set) var doubtfulLabel: String?

    var firstLabel: String? { places.runs.first?.labels.first }
    var lastLabel: String? { places.runs.last?.labels.last }

    /// Whether the cell is a single number. In a row's only line, that may be the number of seats.
    let isLoneNumber: Bool

    init(_ cell: String) throws(ParseError) {
        // The fast path for a short number, which most lines of most files have.
        if 1...4 ~= cell.utf8.count, cell.isDigits {
            places = RowDraft(LabelRun(cell))
            isLoneNumber = true
            return
        }
        if let damage = cell.damageMessage {
            throw ParseError("\(damage); seats are 12, 1-24 or 1,3,5")
        }
        guard !cell.looksLikeDate else {
            throw ParseError(
                "may be a range that a spreadsheet turned into a date; write 1..12 to prevent this"
            )
        }
        var parts = cell.split(omittingEmptySubsequences: false) { ",;".contains($0) }.map {
            String($0).normalized
        }
        if parts.count > 1, parts.last?.isEmpty == true { parts.removeLast() }
        // `12,0` and `1,234` may each be one number, with a decimal comma or a thousands separator.
        // `99,100` is two seats because they are close, and so is anything with a blank after the
        // comma.
        if parts.count == 2, !cell.contains(", "), let first = Int(parts[0]),
            let second = Int(parts[1]),
            second == 0 || parts[1].utf8.count == 3 && second - first >= 100
        {
            throw ParseError("may be one number; write two seats as \(first), \(second)")
        }
        isLoneNumber = parts.count == 1 && parts[0].idText.isDigits
        for entry in try LabelList.expand(parts) where places.seatCount <= PlanLimits.seats {
            switch entry {
            case .text(let part): try append(part)
            case .continuation(let labels): try append(labels)
            }
        }
        guard places.seatCount <= PlanLimits.seats else {
            throw ParseError("has more than \(PlanLimits.seats) seats")
        }
        // `left` is a seat in `left, right`, but not in `1-12, left`.
        if parts.count > 1, cell.contains(where: \.isNumber),
            places.runs.contains(where: { SeatWords.positions.contains($0.labels[0].lowercased()) })
        {
            throw SeatLabel.remarkError
        }
    }

    private mutating func append(_ part: String) throws(ParseError) {
        guard !part.isEmpty else { throw ParseError("has an empty entry between two commas") }
        if SeatWords.aisle.contains(part.lowercased().filter { !"()".contains($0) }) {
            return places.appendAisle()
        }
        if let damage = part.damageMessage {
            throw ParseError("has \(part.excerpt), which \(damage)")
        }
        guard !Self.lacksCommas(part) else {
            throw ParseError("needs commas between seats, such as 1,3,5")
        }
        let labels = try LabelRange(part)?.labels ?? LabelRun(part.idText)
        // Checking the first label is enough, because the others differ only in their numbers.
        if try SeatLabel.check(labels[0]) == .doubtful {
            doubtfulLabel = doubtfulLabel ?? labels[0]
        }
        try append(labels)
    }

    private mutating func append(_ labels: LabelRun) throws(ParseError) {
        if let reason = PlanLimits.invalidReason(in: labels) {
            throw ParseError("the seat \(reason)")
        }
        places.append(labels)
    }

    /// Whether the text seems to be a list without commas: `1 3 5`, `A1 A2`, `1-6 and 8-12`.
    private static func lacksCommas(_ part: String) -> Bool {
        let words = part.lowercased().split { " +&|".contains($0) }.map(String.init).filter {
            !SeatWords.and.contains($0) && !SeatWords.aisle.contains($0)
        }
        return words.count > 1 && words.allSatisfy { $0.last?.isNumber == true }
            && Set(words.map { $0.prefix { !$0.isNumber } }).count == 1
    }
}

extension SeatCell {
    /// Marks seats as accessible, according to the line's cell in the Accessible column: all, none,
    /// or those that the cell lists.
    mutating func markAccessible(by cell: String, _ budget: inout RangeBudget) throws(ParseError) {
        let count = places.seatCount
        // Accept a plain yes or no. `1` means yes only for a single seat, because in a line with
        // several seats, it may be a seat's label or a count.
        if let answer = AccessibleWords.yesOrNo(cell), count == 1 || Int(cell) ?? 0 == 0 {
            if answer { places.markAllAccessible() }
            return
        }
        let invalidCell = ParseError(
            "must be yes, no or seats of this line such as 1,2; a single seat needs a line of its "
                + "own")
        guard count > 1, !cell.isDigits, let listed = try? SeatCell(cell).places else {
            throw invalidCell
        }
        try budget.spend(seats: count + listed.seatCount)
        // Every listed seat must be one of this line's seats.
        let own = labels(of: places)
        guard listed.runs.allSatisfy({ !own.containsEach(of: $0.labels).contains(false) }) else {
            throw invalidCell
        }
        places = places.marked(accessible: labels(of: listed))
    }

    private func labels(of places: RowDraft) -> SeatSet {
        var set = SeatSet()
        for run in places.runs { set.insert(run.labels) }
        return set
    }
}
