import Primitives

/// Gives the columns of a table of seats their roles, such as section, row or seat, by the names in
/// the header line. The type `Column` is such a role. `Column.named(by:)` says which role a name
/// suggests, and how certain that is (its rank).
///
/// For example, in `Level,Block,Row,Seat`, both `Level` and `Block` suggest the section. `Block` is
/// the more certain name, so it gets the role, and `Level` is unread.
///
/// A table that was exported from a database has names such as `section_id`. Its values may be
/// numbers that mean nothing to buyers, so `TableReader` may take such a role away again.
struct TableHeader {
    let source: HeaderLine
    /// For each role, the index of the column that has it.
    private(set) var columns: [Column: Int] = [:]
    /// The names of the columns that have no role.
    private(set) var unread: [String] = []
    /// The indexes of unread columns whose names suggest the last seat of a range, such as `To`.
    private(set) var rangeEnds: [Int] = []
    /// Whether lines whose section is a placeholder such as `NULL` form a section without a name.
    var allowsMissingSections = false

    private static let rangeEndWords = SeatWords.to.union(SeatWords.last).map(Column.letters)

    var cells: [String] { source.cells }
    var hasSections: Bool { columns[sectionColumn] != nil }
    /// The role that supplies the sections' ids. Their names serve as ids if no column has ids.
    var sectionColumn: Column { columns[.section] == nil ? .sectionName : .section }

    func name(at index: Int) -> String {
        cells[index].isEmpty ? "column \(index + 1)" : cells[index]
    }

    /// Whether the column with this role has a database's name, such as `section_id`.
    func isFromDatabase(_ column: Column) -> Bool {
        columns[column].flatMap { Column.named(by: cells[$0]) }?.rank.isFromDatabase ?? false
    }

    /// Whether the role was guessed from a database's name, and not chosen by the user.
    func isDoubtful(_ column: Column) -> Bool {
        isFromDatabase(column) && source.chosen[column] == nil
    }

    /// Reports to the user how each column is read.
    /// - Parameter filled: the indexes of columns that have values. A column without a name or a
    ///   role is reported only if it is among them.
    /// - Parameter marking: the indexes of columns without a role in which `DescribingColumns` has
    ///   found wheelchair places.
    func readings(filled: Set<Int> = [], marking: [Int] = []) -> [ColumnReading] {
        cells.indices.compactMap { index in
            var column = Column.allCases.first { columns[$0] == index }
            if column == sectionColumn { column = .section }
            if marking.contains(index) { column = .accessible }
            guard column != nil || !cells[index].isEmpty || filled.contains(index) else {
                return nil
            }
            return ColumnReading(
                number: index + 1, name: cells[index].excerpt, role: column?.rawValue)
        }
    }

    /// Takes this role away from its column. A column with an ambiguous name for the role, such as
    /// `Level` for the section, gets it instead.
    func ignoring(_ column: Column) -> TableHeader {
        guard let index = columns[column] else { return self }
        var header = self
        header.columns[column] = ambiguousColumnIndex(for: column)
        header.unread.append(cells[index])
        if let other = header.columns[column] { header.unread.removeAll { $0 == cells[other] } }
        return header
    }

    /// The index of a column without a role whose name may mean this role, such as `Level`.
    private func ambiguousColumnIndex(for column: Column) -> Int? {
        cells.indices.first {
            let name = Column.named(by: cells[$0])
            return name?.column == column && name?.rank == .ambiguous
                && !columns.values.contains($0)
                && !source.isOverridden($0)
        }
    }

    /// Warns the user that tickets may show a database's ids as the section, row or seat.
    var notes: [String] {
        [(Column.section, "Section"), (.row, "Row"), (.seat, "Seat")].compactMap { column, name in
            guard isDoubtful(column), let cell = columns[column].map({ cells[$0] }),
                column != .section || columns[.sectionName] == nil,
                [.key, .ambiguousCode, .ambiguousKey].contains(Column.named(by: cell)?.rank)
            else { return nil }
            return "tickets show \(cell.excerpt) as the \(name.lowercased()); if the signs in the "
                + "hall differ, add a column named \(name)"
        }
    }

    /// Whether a column has the Czech or Slovak name for a row. If so, `TableLine` refuses seats
    /// such as `1 a 12`, because "a" means "and" in these languages, but "to" in others.
    let isCzech: Bool

    /// - Parameter needsSeats: false for a list of prices, which may name only sections or rows.
    init(_ source: HeaderLine, needsSeats: Bool = true) throws(PlanErrors) {
        self.source = source
        isCzech = source.cells.contains { ["rada", "rad"].contains(Column.letters(of: $0)) }
        var errors = assignColumns()
        for (index, cell) in cells.enumerated()
        where !columns.values.contains(index) && !cell.isEmpty {
            if source.ignored.contains(index) {
                unread.append(cell)
            } else if Column.named(by: cell) == nil,
                let name = Column.allCases.lazy.filter({ [columns] in columns[$0] == nil })
                    .compactMap({ $0.similar(to: cell) }).first
            {
                // The name is probably a misspelling of a role that no column has.
                errors.append(makeError(cell, "is unknown; did you mean \"\(name)\"?"))
            } else {
                unread.append(cell)
                if endsRange(cell, followsSeats: columns[.seat] == index - 1) {
                    rangeEnds.append(index)
                }
            }
        }
        if errors.isEmpty, needsSeats, let missingColumnMessage {
            errors = [makeError(nil, missingColumnMessage)]
        }
        guard errors.isEmpty else { throw PlanErrors(errors).with(columns: readings()) }
    }

    /// Whether a column's name suggests the last seat of a range: `Last`, `Last seat`, `seat_to`. A
    /// word such as `To` or `A` counts only directly after the seats' column.
    private func endsRange(_ cell: String, followsSeats: Bool) -> Bool {
        let name = Column.letters(of: cell)
        return Self.rangeEndWords.contains { word in
            guard name != word else { return followsSeats || SeatWords.last.contains(word) }
            return name.hasPrefix(word) && Column.isName("\(name.dropFirst(word.count))", of: .seat)
                || name.hasSuffix(word) && Column.isName("\(name.dropLast(word.count))", of: .seat)
        }
    }

    /// Gives each role to the column whose name has the most certain rank. Returns an error for
    /// each tie, such as two columns named `Row`.
    private mutating func assignColumns() -> [PlanError] {
        var errors: [PlanError] = []
        let names = cells.indices.map {
            source.isOverridden($0) ? nil : Column.named(by: cells[$0])
        }
        columns = source.chosen
        for column in Column.allCases where columns[column] == nil {
            guard let rank = names.compactMap({ $0?.column == column ? $0?.rank : nil }).min()
            else { continue }
            let indexes = names.indices.filter {
                names[$0]?.column == column && names[$0]?.rank == rank
            }
            // In a tie, prefer a name with "section", because an `area_id` beside a `section_id` is
            // a group of sections.
            let section = indexes.first { Column.letters(of: cells[$0]).contains("section") }
            columns[column] = section ?? indexes[0]
            let advice =
                "means the same as \"\(cells[indexes[0]].excerpt)\"; rename or remove one of them"
            // A tie is an error only between certain names that people write, which are the first
            // two ranks.
            for index in indexes.dropFirst() where rank <= .other {
                errors.append(makeError(cells[index], advice))
            }
        }
        // "Rang" is a tier in German, so it usually names the section. But it is a row in French.
        // Use it as the row if the seats' column has a French name, and the rows have no column
        // yet, or only one such as `row_id`.
        let words = cells.map(Column.letters)
        let hasGoodRowColumn = columns[.row].map { names[$0]?.rank != .key } ?? false
        if !hasGoodRowColumn, let rang = words.firstIndex(of: "rang"), !source.isOverridden(rang),
            let seat = columns[.seat],
            ["place", "siege", "fauteuil", "numero"].contains(where: words[seat].hasPrefix)
        {
            columns[.row] = rang
            if columns[.section] == rang {
                columns[.section] = names.indices.first {
                    $0 != rang && names[$0]?.column == .section
                }
            }
        }
        // A section's id becomes a part of each seat's id, so it should be readable. If the table
        // has both `section_id` and `section_name`, drop `section_id`. The ids then come from a
        // column such as `Level`, or else from the names (see `sectionColumn`).
        if isDoubtful(.section), columns[.sectionName] != nil, !isFromDatabase(.sectionName) {
            columns[.section] = ambiguousColumnIndex(for: .section)
        }
        return errors
    }

    /// The error message if a column that every plan needs is missing.
    private var missingColumnMessage: String? {
        let hasStanding = columns[.standing] != nil || columns[.quantity] != nil
        if columns[.seat] == nil, !(hasStanding && columns[.section] != nil) {
            return
                "no column is named Seat; give this name to a column with seats such as 12 or 1-24"
        }
        guard columns[.seat] != nil, columns[.row] == nil else { return nil }
        return "no column is named Row; add one, and split a code such as 12A into its row and seat"
    }

    private func makeError(_ cell: String?, _ message: String) -> PlanError {
        PlanError(location: source.location, value: cell, message: message)
    }
}
