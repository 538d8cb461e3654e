import Primitives

/// Reads a table that isn't a seating plan, such as a list of orders to import. It accepts the same
/// encodings and separators. `Role` is the caller's type for the meanings of columns.
///
/// Titles above the header, repeated headers and empty lines are skipped.
package struct Spreadsheet<Role: Hashable> {
    package struct Line {
        package let number: Int
        /// The cells by their column's role. Empty cells have no entry.
        package let cells: [Role: String]
        /// A cell for each of the header's, also if it has no role. Empty cells are nil.
        package let allCells: [String?]
        /// The cells as they are written, so also `-` and `N/A`. A short line has fewer.
        package let writtenCells: [String]
        /// Whether its first cell is a word such as "Total".
        package let beginsLikeTotal: Bool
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
    package let encodingNote: String?

    /// - Parameters:
    ///   - choices: the roles that the user gives to columns, by their names or their numbers from
    ///     1. They beat any meaning. A column with the role nil isn't read.
    ///   - meaning: gets a header's cell as lower-case letters, and as it is written.
    package init(
        _ file: [UInt8], choices: [(name: String, role: Role?)] = [],
        meaning: (_ letters: String, _ cell: String) -> Meaning?
    ) throws(PlanErrors) {
        let text = try FileText(file)
        encodingNote = text.note
        let overrides = choices.map { ColumnOverride(name: $0.name.cellText, column: nil) }
        // The header is the line, among the first 100 and with any separator, with the most roles.
        var best = (
            meanings: [Meaning?](), count: 0, cells: [String](), line: 0, separator: UInt8(0)
        )
        for separator in ",;\t|".utf8 {
            var records = DelimitedText(text.bytes, separator: separator)
            while let record = records.next(), record.line <= 100 {
                let cells = record.cells.prefix(1_000).map(\.excerpt.cellText)
                let meanings = cells.map {
                    meaning(Column.letters(of: String($0.prefix { $0 != "(" })), $0)
                }
                let chosen = overrides.count { $0.matches(in: cells).contains { cells[$0] != "" } }
                let count = Set(meanings.compactMap { $0?.role }).count + chosen
                if count > best.count { best = (meanings, count, cells, record.line, separator) }
            }
        }
        header = best.cells
        let location = PlanError.Location(line: max(1, best.line), field: "header")
        for (position, override) in overrides.enumerated() {
            let index = try override.column(in: header, besides: chosenColumns, at: location)
            chosenColumns.append(index)
            best.meanings[index] = choices[position].role.map { ($0, position - choices.count) }
        }
        // Give each role to the cell with the lowest rank. A tie is an error.
        for (index, meaning) in best.meanings.enumerated() {
            guard let (role, rank) = meaning,
                !best.meanings.contains(where: { $0?.role == role && $0?.rank ?? rank < rank })
            else { continue }
            guard let other = columns.updateValue(index, forKey: role) else { continue }
            throw PlanErrors(
                "means the same as \"\(header[other])\"; add `--column \(index + 1)=ignore` or "
                    + "`--column \(other + 1)=ignore`", value: header[index], at: location)
        }
        var records = DelimitedText(text.bytes, separator: best.separator)
        while best.count > 0, let record = records.next() {
            if record.line > best.line { read(record) }
        }
    }

    private mutating func read(_ record: DelimitedText.Record) {
        let cells = record.cells.map { cell in
            // `cellText` removes a leading apostrophe, which people type to stop a spreadsheet from
            // changing a cell. A name such as 't Hooft must keep it.
            let isName =
                cell.hasPrefix("'") && cell.contains(" ")
                && cell.dropFirst().first?.isLetter == true
            return isName ? cell.normalized : cell.cellText
        }
        guard let first = cells.first(where: { !$0.isEmpty }), cells != header else { return }
        if record.hasUnclosedQuote {
            errors.append(PlanError(line: record.line, "has a quote that is never closed"))
        } else if cells.dropFirst(header.count).contains(where: { !$0.isEmpty }) {
            guard !first.isTotalLabel else { return }
            let advice = "put quotes around a cell that contains the separator"
            errors.append(PlanError(line: record.line, "has more cells than the header; \(advice)"))
        } else {
            let all = header.indices.map { index -> String? in
                index < cells.count && !cells[index].isBlankCell ? cells[index] : nil
            }
            lines.append(
                Line(
                    number: record.line, cells: columns.compactMapValues { all[$0] }, allCells: all,
                    writtenCells: cells, beginsLikeTotal: first.isTotalLabel))
        }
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
        return PlanError(location: location, value: line.allCells[index], message: message)
    }

    /// A cell with an id. Throws if a spreadsheet has damaged it, as in `1.2E+11`.
    package func id(_ line: Line, _ role: Role) throws(PlanError) -> String? {
        if let damage = line.cells[role]?.damageMessage { throw makeError(line, role, damage) }
        return line.cells[role]?.idText
    }

    /// A cell with a serial number, which a spreadsheet may have written as `1,001` or `1 001`. A
    /// point stays, because `26.001` is a common form of such numbers.
    package func serialNumber(_ line: Line, _ role: Role) throws(PlanError) -> String? {
        guard let id = try id(line, role), let text = line.cells[role] else { return nil }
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
    /// Whether the cell is empty, or has a program's word for an empty cell.
    fileprivate var isBlankCell: Bool {
        ["", "-", "NULL", "null", "NaN", "N/A", "n/a", #"\N"#].contains(self)
    }
}
