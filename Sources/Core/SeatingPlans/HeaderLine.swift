import Primitives

/// Finds the line of a table that names its columns, and the separator, and applies the user's
/// `ColumnOverride`s. `TableHeader` then decides what the other names mean.
struct HeaderLine {
    let separator: UInt8
    /// The line's number from 1, or 0 if the table has no header.
    let number: Int
    let cells: [String]
    /// For each role that the user has assigned, the index of its column.
    private(set) var chosen: [Column: Int] = [:]
    /// The indexes of the columns that aren't read at all.
    private(set) var ignored: Set<Int> = []
    /// Whether the table has prices for a venue that exists. The reader then returns its lines, and
    /// doesn't ask whether they would make a good hall.
    var keepsLines = false

    /// - Parameter isPrice: whether a cell names the prices, in a table that must have them.
    init(
        in text: [UInt8], overrides: [ColumnOverride], isPrice: (String) -> Bool = { _ in false }
    ) throws(PlanErrors) {
        // The index of the seats' column, if the user gave it by number. Then no header is needed.
        let seatsIndex = [Column.seat, .standing, .quantity].lazy.compactMap { column in
            overrides.first { $0.column == column }
        }.first?.index
        let named = try DelimitedText.header(in: text) {
            Self.score(of: $0, overrides, mayBeAbsent: seatsIndex != nil, isPrice)
        }
        guard
            let (record, separator) = named.map({ ($0.record, $0.body.separator) })
                ?? seatsIndex.flatMap({ Self.byPosition(in: text, ofSeats: $0) })
        else {
            let names = overrides.filter { $0.index == nil }.map { "\"\($0.name.excerpt)\"" }
            throw PlanErrors(
                "no line names the columns with \(names.first ?? "known words") and commas between "
                    + "them; begin the table with a line such as Section,Row,Seat")
        }
        self.separator = separator
        number = record.line
        cells = record.cells.map(\.cellText)
        for override in overrides { try apply(override) }
    }

    var location: PlanError.Location {
        number == 0 ? .init() : .init(line: number, field: "header")
    }

    func isOverridden(_ index: Int) -> Bool {
        ignored.contains(index) || chosen.values.contains(index)
    }

    /// The same line, with more columns ignored. The user's choices stay.
    func ignoring(_ indexes: [Int]) -> HeaderLine {
        var line = self
        line.ignored.formUnion(indexes.filter { !isOverridden($0) })
        return line
    }

    /// Calls `visit` for each record below the header.
    func forEachRecord(in text: [UInt8], _ visit: (DelimitedText.Record) -> Void) {
        var records = DelimitedText(text, separator: separator)
        while let record = records.next() {
            if record.line > number { visit(record) }
        }
    }

    /// The indexes of header cells that are remarks rather than columns' names. In
    /// `Row,Seat,,Total: 120`, that is the last cell. A remark has nothing below it, and either has
    /// a number (`120 seats`), ends in a colon, stands before a number, or stands beyond an empty
    /// cell.
    func remarks(in text: [UInt8]) -> [Int] {
        let firstGap =
            cells.indices.drop { cells[$0].isEmpty }.first { cells[$0].isEmpty } ?? cells.count
        var remarks = Set(
            cells.indices.filter { index in
                let next = cells.dropFirst(index + 1).first ?? ""
                return !cells[index].isEmpty && !isOverridden(index)
                    && (index > firstGap || cells[index].hasNumberInName || cells[index].last == ":"
                        || !next.isEmpty && next.isDigits)
            })
        // A candidate is a real name after all if its column has other text below it.
        guard !remarks.isEmpty else { return [] }
        forEachRecord(in: text) { record in
            for (index, cell) in record.cells.enumerated()
            where remarks.contains(index) && !["", cells[index]].contains(cell.cellText) {
                remarks.remove(index)
            }
        }
        return remarks.sorted()
    }

    private mutating func apply(_ override: ColumnOverride) throws(PlanErrors) {
        let taken = Array(ignored) + chosen.values
        let index = try override.column(in: cells, besides: taken, at: location)
        if let column = override.column { chosen[column] = index } else { ignored.insert(index) }
    }

    private static func firstRecords(of text: [UInt8], _ separator: UInt8) -> [DelimitedText.Record]
    {
        var records = DelimitedText(text, separator: separator)
        return (0..<DelimitedText.titleLinesMax).compactMap { _ in records.next() }
    }

    /// The line that names the most columns is the header.
    /// - Parameter mayBeAbsent: whether the table may have no header.
    private static func score(
        of cells: [String], _ overrides: [ColumnOverride], mayBeAbsent: Bool,
        _ isPrice: (String) -> Bool
    ) -> Int? {
        // `Row 1,Seat 1` is a seat, not a header.
        let names = cells.filter { !$0.isEmpty && !$0.hasNumberInName }.compactMap(Column.named)
        let given = overrides.filter {
            $0.index == nil && !$0.name.isEmpty && !$0.matches(in: cells).isEmpty
        }
        let count = Set(names.map(\.column) + given.compactMap(\.column)).count
        guard count > 0,
            !given.isEmpty || names.contains(where: { $0.rank < .ambiguous })
                || cells.contains(where: isPrice)
        else { return nil }
        // In a table that may have no header, `A,1,wheelchair` is a seat too, although `wheelchair`
        // is a known name.
        if mayBeAbsent, count < 2, given.isEmpty, cells.contains(where: \.hasNumberInName) {
            return nil
        }
        // A line with only one role may be a title such as "Seats", so among those, the line with
        // the most cells wins.
        return count == 1 ? cells.count : count * (PlanLimits.columns + 1)
    }

    /// Finds the header of a table without known names, given the index of the seats' column. The
    /// first entry in that column is a name if it is a word. Otherwise the table has no header, and
    /// gets one of empty cells.
    private static func byPosition(in text: [UInt8], ofSeats index: Int)
        -> (DelimitedText.Record, UInt8)?
    {
        // Choose the separator that splits the most lines. `max` keeps the first of equals, so
        // reversing makes the comma lose a tie, as it should in `A;1,3,5`.
        let tables = DelimitedText.separators.reversed().map { separator in
            (separator, firstRecords(of: text, separator).filter { $0.cells.count > 1 })
        }
        guard let (separator, records) = tables.max(by: { $0.1.count < $1.1.count }),
            let width = records.map(\.cells.count).max()
        else { return nil }
        for record in records where record.cells.indices.contains(index) {
            let cell = record.cells[index].cellText
            if cell.count > 2, !cell.hasNumberInName { return (record, separator) }
            if !cell.isEmpty { break }
        }
        return (.init(line: 0, cells: Array(repeating: "", count: width)), separator)
    }
}

extension String {
    /// Whether the cell has a number outside of a note such as `Seat (1 to 24)`.
    fileprivate var hasNumberInName: Bool { prefix { $0 != "(" }.contains(where: \.isNumber) }
}
