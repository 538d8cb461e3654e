import Primitives

/// Reads a table that isn't a seating plan, such as a list of orders to import. `Role` is the
/// caller's type for the meanings of columns.
///
/// Titles above the header, repeated headers and empty lines are skipped.
package struct Spreadsheet<Role: Hashable> {
    package struct Line {
        package let number: Int
        /// The cells by their column's role. Empty cells have no entry.
        package let cells: [Role: String]
        /// Whether its first cell is a word such as "Total".
        package let beginsLikeTotal: Bool
        fileprivate let allCells: [String]

        /// Any column's cell as it is written, so also `-` and `N/A`.
        package func text(at index: Int) -> String { index < allCells.count ? allCells[index] : "" }

        /// Any column's cell. Nil if it is empty, or has a program's word for that.
        package subscript(index: Int) -> String? {
            text(at: index).isBlankCell ? nil : text(at: index)
        }
    }

    /// What a header's cell means. If several cells have the same role, the lowest rank wins.
    package typealias Meaning = (role: Role, rank: Int)

    package let header: [String]
    package private(set) var columns: [Role: Int] = [:]
    /// The column that each of the user's choices names.
    package private(set) var chosenColumns: [Int] = []
    package private(set) var lines: [Line] = []
    /// An error for each line that is left out of `lines`, because its cells don't fit the header.
    package private(set) var errors: [PlanError] = []
    /// Whether Holdfast has written the table, so that its cells mean exactly what they say.
    package let isExport: Bool

    /// All lines are kept, each with many times its size. A stadium has 80,000 lines.
    private static var linesMax: Int { 320_000 }
    private static var cellsMax: Int { 8_000_000 }

    /// - Parameters:
    ///   - choices: the roles that the user gives to columns, by their names or their numbers from
    ///     1. They beat any meaning. A column with the role nil isn't read.
    ///   - exportColumns: the names by which Holdfast's own export is known.
    ///   - meaning: gets a header's cell as lower-case letters, and as it is written.
    package init(
        _ file: [UInt8], choices: [(name: String, role: Role?)], exportColumns: Set<String>,
        meaning: (_ letters: String, _ cell: String) -> Meaning?
    ) throws(PlanErrors) {
        let text = try FileText(file)
        guard !text.isBlank else { throw PlanErrors("the file is empty") }
        let overrides = choices.map { ColumnOverride(name: $0.name.cellText, column: nil) }
        func meanings(of cells: [String]) -> [Meaning?] {
            cells.map {
                $0.isEmpty ? nil : meaning(Column.letters(of: String($0.prefix { $0 != "(" })), $0)
            }
        }
        let found = try DelimitedText.header(in: text.bytes) { cells in
            let chosen = overrides.count { $0.matches(in: cells).contains { cells[$0] != "" } }
            let count = Set(meanings(of: cells).compactMap { $0?.role }).count + chosen
            return count > 0 ? count : nil
        }
        header = found?.record.cells.map(\.excerpt.cellText) ?? []
        isExport = exportColumns.isSubset(of: header)
        var meanings = meanings(of: header)
        let location = PlanError.Location(line: found?.record.line ?? 1, field: "header")
        for (position, override) in overrides.enumerated() {
            let index = try override.column(in: header, besides: chosenColumns, at: location)
            chosenColumns.append(index)
            meanings[index] = choices[position].role.map { ($0, position - choices.count) }
        }
        // Give each role to the cell with the lowest rank. A tie is an error.
        for (index, meaning) in meanings.enumerated() {
            guard let (role, rank) = meaning,
                !meanings.contains(where: { $0?.role == role && $0?.rank ?? rank < rank })
            else { continue }
            guard let other = columns.updateValue(index, forKey: role) else { continue }
            throw PlanErrors(
                "means the same as \"\(header[other])\"; add `--column \(index + 1)=ignore` or "
                    + "`--column \(other + 1)=ignore`", value: header[index], at: location)
        }
        var (body, cellCount) = (found?.body, 0)
        while errors.count < PlanLimits.errorCount, let record = body?.next() {
            if read(record) { cellCount += max(header.count, record.cells.count) }
            guard lines.count <= Self.linesMax, cellCount <= Self.cellsMax else {
                throw PlanErrors(
                    "the table has more than \(Self.linesMax) lines or \(Self.cellsMax) cells")
            }
        }
    }

    /// - Returns: whether the line is kept.
    private mutating func read(_ record: DelimitedText.Record) -> Bool {
        let cells = record.cells.map { cell in
            if isExport { return cell.withoutFormulaGuards }
            // `cellText` removes a leading apostrophe, which people type to stop a spreadsheet from
            // changing a cell. A name such as 't Hooft must keep it.
            let isName =
                cell.hasPrefix("'") && cell.contains(" ")
                && cell.dropFirst().first?.isLetter == true
            return isName ? cell.normalized : cell.cellText
        }
        guard let first = cells.first(where: { !$0.isEmpty }), cells != header else { return false }
        if record.hasUnclosedQuote {
            errors.append(PlanError(line: record.line, "has a quote that is never closed"))
            return false
        }
        if cells.dropFirst(header.count).contains(where: { !$0.isEmpty }) {
            guard !first.isTotalLabel else { return false }
            let advice = "put quotes around a cell that contains the separator"
            errors.append(PlanError(line: record.line, "has more cells than the header; \(advice)"))
            return false
        }
        let known = columns.compactMapValues { index -> String? in
            guard index < cells.count else { return nil }
            return (isExport ? cells[index].isEmpty : cells[index].isBlankCell) ? nil : cells[index]
        }
        lines.append(
            Line(
                number: record.line, cells: known, beginsLikeTotal: first.isTotalLabel,
                allCells: cells))
        return true
    }

    /// The column that the user means by a name, or by a number from 1.
    package func column(named name: String) throws(PlanErrors) -> Int {
        try ColumnOverride(name: name.cellText, column: nil)
            .column(in: header, besides: [], at: PlanError.Location(field: "header"))
    }

    /// The column's name in the header.
    package func name(of role: Role) -> String? { columns[role].map { header[$0] } }

    package func makeError(_ line: Line, _ role: Role, _ message: String) -> PlanError {
        let location = PlanError.Location(line: line.number, field: name(of: role))
        return PlanError(location: location, value: line.cells[role], message: message)
    }

    package func makeError(_ line: Line, at index: Int, _ message: String) -> PlanError {
        let name = header[index].isEmpty ? "column \(index + 1)" : header[index]
        let location = PlanError.Location(line: line.number, field: name)
        return PlanError(location: location, value: line[index], message: message)
    }

    /// A cell with an id. Throws if a spreadsheet has damaged it, as in `1.2E+11`.
    package func id(_ line: Line, _ role: Role) throws(PlanError) -> String? {
        if isExport { return line.cells[role] }
        if let damage = line.cells[role]?.damageMessage { throw makeError(line, role, damage) }
        return line.cells[role]?.idText
    }

    /// A cell with a serial number, which a spreadsheet may have written as `1,001` or `1 001`. A
    /// point stays, because `26.001` is a common form of such numbers.
    package func serialNumber(_ line: Line, _ role: Role) throws(PlanError) -> String? {
        guard let id = try id(line, role), let text = line.cells[role] else { return nil }
        if isExport { return id }
        let groups = text.split(omittingEmptySubsequences: false, whereSeparator: ",. ".contains)
        guard groups.allSatisfy(\.isDigits), 1...3 ~= groups[0].count,
            groups.dropFirst().allSatisfy({ $0.count == 3 })
        else { return id }
        return text.contains(".") ? text : groups.joined()
    }

    /// Returns the role of a header's cell if it clearly names a section, a row or a seat, by the
    /// same names as in a seating plan (`Column`).
    package static func meaning(of cell: String, section: Role, row: Role, seat: Role) -> Meaning? {
        guard let name = Column.named(by: cell), name.rank < .ambiguous else { return nil }
        let roles: [Column: Role] = [
            .section: section, .sectionName: section, .row: row, .seat: seat,
        ]
        // The lowest rank wins: a usual name, then any other, and last a column of sections' names.
        return roles[name.column].map {
            ($0, name.column == .sectionName ? 2 : name.rank == .usual ? 0 : 1)
        }
    }
}

extension PlanError: Error {
    package init(line: Int?, _ message: String) {
        self.init(location: Location(line: line), message: message)
    }
}

extension String {
    /// The text without the apostrophes that the API's tables put wherever a formula could begin.
    fileprivate var withoutFormulaGuards: String {
        guard utf8.contains(UInt8(ascii: "'")) else { return self }
        var text = String.UnicodeScalarView()
        var isStart = true
        let following = Array(unicodeScalars.dropFirst()) + [" "]
        for (character, next) in zip(unicodeScalars, following) {
            if isStart, character == "'", "=+-@\t\r＝＋－＠".unicodeScalars.contains(next) { continue }
            text.append(character)
            isStart = (isStart ? ";|\t\r\n\" " : ";|\t\r\n").unicodeScalars.contains(character)
        }
        return String(text)
    }

    /// Whether the cell is empty, or has a program's word for an empty cell.
    fileprivate var isBlankCell: Bool {
        ["", "-", "NULL", "null", "NaN", "N/A", "n/a", #"\N"#].contains(self)
    }
}
