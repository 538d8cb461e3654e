import Primitives

/// One line of a table of seats. `line[.row]` is its cell in the column to which `TableHeader` has
/// given that role. In this file, a row is always a row of seats.
struct TableLine {
    /// Why a line can't be read.
    struct LineError: Error {
        let location: PlanError.Location
        let value: String?
        let message: String
    }

    /// The advice for errors that a table may have because its sections weren't recognised.
    static let sectionAdvice = "if the hall has sections, put them in a column named Section"
    private static let totalMessage = "is a total, not a part of the hall; remove this line"

    let number: Int
    let cells: [String]
    private let header: TableHeader
    private let hasUnclosedQuote: Bool

    init(_ record: DelimitedText.Record, _ header: TableHeader) {
        number = record.line
        cells = record.cells.map(\.cellText)
        hasUnclosedQuote = record.hasUnclosedQuote
        self.header = header
    }

    /// Whether the line has no text, or only characters that draw a line.
    var isEmpty: Bool {
        !cells.contains { $0.contains { $0.isLetter || $0.isNumber } || $0.isOmission }
    }

    /// The text in a column. Empty if there is none.
    subscript(column: Column) -> String {
        guard let index = header.columns[column], index < cells.count else { return "" }
        return cells[index]
    }

    /// The text in the column with this index. Empty if there is none.
    subscript(at index: Int) -> String { index < cells.count ? cells[index] : "" }

    /// The text in a column, or nil if there is none.
    func text(_ column: Column) -> String? { self[column].isEmpty ? nil : self[column] }

    /// Whether the line names no seats, but has a value that may be a price.
    func isPricedArea() throws(LineError) -> Bool {
        guard text(.seat) == nil, text(.quantity) == nil, try standingPlaces() == nil else {
            return false
        }
        return cells.indices.contains { cells[$0] != "" && !header.columns.values.contains($0) }
    }

    /// Whether all known columns except these are empty.
    func hasOnly(_ columns: Set<Column>) -> Bool {
        Column.allCases.allSatisfy { columns.contains($0) || self[$0].isEmpty }
    }

    func location(_ column: Column) -> PlanError.Location {
        PlanError.Location(line: number, field: header.columns[column].map(header.name))
    }

    func makeError(_ column: Column, _ message: String) -> LineError {
        LineError(location: location(column), value: text(column), message: message)
    }

    /// Refuses lines whose cells aren't aligned with their columns, and lines of totals.
    func requireShape() throws(LineError) {
        let location = PlanError.Location(line: number)
        guard !hasUnclosedQuote else {
            throw LineError(
                location: location, value: nil,
                message: "the quote that begins here is never closed")
        }
        // The label of a line of totals is in the first column, even if that column is ignored.
        if !header.columns.values.contains(0), cells[0].isTotalLabel {
            throw LineError(location: location, value: cells[0], message: Self.totalMessage)
        }
        if let extra = cells.dropFirst(header.cells.count).first(where: { !$0.isEmpty }) {
            throw LineError(
                location: location, value: extra,
                message: "is past the last column; name every column, and put a list of seats in "
                    + "quotes, such as \"1,3,5\""
            )
        }
    }

    /// The cell's text as a valid id, such as a section's.
    func id(_ column: Column) throws(LineError) -> String {
        try checked(try requiredID(column), column)
    }

    /// The rows that the line describes: `A`, `1-20` or `A,B,C`.
    func rows(_ budget: inout RangeBudget) throws(LineError) -> [String] {
        let cell = try requiredID(.row)
        let runs: [LabelRun]
        do { runs = try RowCell(cell).ids } catch { throw makeError(.row, error.message) }
        let count = runs.reduce(0) { $0 + $1.count }
        // The usual case: the cell is one row's name.
        if count == 1, runs[0][0] == cell { return [try checked(cell, .row)] }
        guard count <= PlanLimits.rows else {
            throw makeError(.row, "has more than \(PlanLimits.rows) rows")
        }
        if let reason = runs.lazy.compactMap({ PlanLimits.invalidReason(in: $0) }).first {
            throw makeError(.row, "the row \(reason)")
        }
        // Only the rows that ranges add count, because the others have their own text in the file.
        do { try budget.spend(rows: count - runs.count) } catch {
            throw makeError(.row, error.message)
        }
        return runs.flatMap(\.self)
    }

    /// The cell's text as an id. Throws if it is empty, damaged, or the label of a total.
    private func requiredID(_ column: Column) throws(LineError) -> String {
        let text = self[column].idText
        guard !text.isEmpty else { throw makeError(column, "is empty; fill it in on each line") }
        if let damage = text.damageMessage { throw makeError(column, damage) }
        guard !text.isTotalLabel else { throw makeError(column, Self.totalMessage) }
        if column == .row, text.looksLikeDate {
            throw makeError(column, "may be a row name that a spreadsheet turned into a date")
        }
        return text
    }

    /// The text of an optional column, such as a name or a colour.
    func detail(_ column: Column) throws(LineError) -> String? {
        try text(column).map { text throws(LineError) in try checked(text, column) }
    }

    private func checked(_ text: String, _ column: Column) throws(LineError) -> String {
        if let reason = PlanLimits.invalidReason(in: text) { throw makeError(column, reason) }
        return text
    }

    /// The seats of each row, with the accessible ones marked.
    func seats(inEachOf rows: [String], _ budget: inout RangeBudget) throws(LineError) -> SeatCell {
        guard let cell = text(.seat) else {
            let advice = text(.quantity).map(\.excerpt).map { "; for \($0) seats, write 1-\($0)" }
            guard header.columns[.seat] != nil else {
                throw makeError(
                    .row, "has no seats, because no column is named Seat\(advice ?? "")")
            }
            if let advice { throw makeError(.seat, "is empty\(advice)") }
            // A long name without seats, such as `Balcony`, may be a heading for a section.
            let mayBeSection = !header.hasSections && self[.row].count > 3
            throw makeError(.seat, "is empty" + (mayBeSection ? "; \(Self.sectionAdvice)" : ""))
        }
        if let reason = PlanLimits.controlCharacterReason(in: cell) {
            throw makeError(.seat, reason)
        }
        if cell.contains(" a "), header.isCzech {
            throw makeError(.seat, "may mean \"and\" or \"to\"; write 1, 12 or 1-12")
        }
        var seats: SeatCell
        do { seats = try SeatCell(cell) } catch { throw makeError(.seat, error.message) }
        try requireNoRangeEnd(after: seats.lastLabel ?? "")
        do { try seats.markAccessible(by: self[.accessible], &budget) } catch {
            throw makeError(.accessible, error.message)
        }
        let seatCount = seats.places.seatCount * rows.count
        guard seatCount <= PlanLimits.seats else {
            throw makeError(.seat, "makes \(seatCount) seats; the limit is \(PlanLimits.seats)")
        }
        if text(.quantity) != nil, try count(.quantity) != seatCount {
            throw makeError(.quantity, "doesn't match this line's number of seats, \(seatCount)")
        }
        // The line's runs of seats are added again for each row after the first.
        do { try budget.spend(seats: seats.places.runs.count * max(0, rows.count - 1)) } catch {
            throw makeError(.seat, error.message)
        }
        return seats
    }

    /// Refuses a line whose seats continue in another column, because they would get lost.
    private func requireNoRangeEnd(after last: String) throws(LineError) {
        for index in header.rangeEnds.prefix(while: { $0 < cells.count }) {
            let end = cells[index].idText
            // The cell looks like a range's end if it is another seat of the same kind.
            guard end != last, (try? SeatCell(end)) != nil,
                end.contains(where: \.isNumber) == last.contains(where: \.isNumber)
            else { continue }
            throw LineError(
                location: .init(line: number, field: header.cells[index]), value: end,
                message: "may end a range; write it in one column, such as 1-24, or name this "
                    + "column Remark to have it ignored")
        }
    }

    /// How many standing places the line adds to its section. Nil if the line has seats.
    func standingPlaces() throws(LineError) -> Int? {
        let places: Int
        switch AccessibleWords.yesOrNo(self[.standing]) {
        // The Standing cell is empty or "no". A quantity without row and seat is still standing.
        case false?:
            guard text(.quantity) != nil, self[.row].isEmpty, self[.seat].isEmpty else {
                return nil
            }
            places = try count(.quantity)
        // The cell says "yes", so the number is in the quantity's column.
        case true?:
            guard text(.quantity) != nil else {
                throw makeError(.standing, "must be a number of places, such as 400")
            }
            places = try count(.quantity)
        // The cell itself is the number.
        case nil:
            places = try count(.standing)
        }
        for column in [Column.row, .seat] where !self[column].isEmpty {
            throw makeError(
                column, "must be empty for standing places, which have no rows or seats")
        }
        return places
    }

    private func count(_ column: Column) throws(LineError) -> Int {
        let text = self[column]
        // 1.000 is a thousand in German, but one elsewhere.
        let isGrouped = text.contains(".") && text.split(separator: ".").last?.count == 3
        guard !isGrouped, let number = DecimalNumber(text)?.wholeNumber else {
            throw makeError(column, "must be a whole number, written as 1200")
        }
        return number
    }
}

/// Limits the work that a table's ranges cause beyond reading their text. A line such as
/// `1-20000,1-2` is carried out once for each row, and nothing else limits how many such lines a
/// table has.
struct RangeBudget {
    /// The budget. It is enough to name each row of the largest venue on five lines, or to list all
    /// its labels in the columns Seat and Accessible.
    private static let stepsMax = 500_000
    /// A row takes about as long as this many runs of seats.
    private static let stepsOfRow = 4

    private var steps = 0

    var isSpent: Bool { steps > Self.stepsMax }

    /// Counts work, and throws once the budget is used up.
    /// - Parameters:
    ///   - rows: the number of rows for which a line is repeated.
    ///   - seats: the number of seats, or runs of them, that are handled one by one.
    mutating func spend(rows: Int = 0, seats: Int = 0) throws(SeatCell.ParseError) {
        steps += rows * Self.stepsOfRow + seats
        guard !isSpent else {
            throw SeatCell.ParseError(
                "the ranges up to here name too many rows and seats; correct their ends, or write "
                    + "all seats of a row in one line")
        }
    }
}
