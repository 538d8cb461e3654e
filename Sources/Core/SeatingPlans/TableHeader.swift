import Primitives

/// Decides which column of a table has the sections, the rows, the seats and so on, from the names
/// in its header line.
///
/// For example, in `Level,Block,Row,Seat`, both `Level` and `Block` may name the section. `Block`
/// is the more certain name, so it wins, and `Level` is unread.
struct TableHeader {
    let source: HeaderLine
    /// The index of each column.
    private(set) var columns: [Column: Int] = [:]
    /// Cells that name no column, or a column that another cell names better.
    private(set) var unread: [String] = []
    /// The indices of unread columns whose names suggest the last seat of a range.
    private(set) var rangeEnds: [Int] = []
    /// Whether lines with a missing value as their section form a section without a name.
    var allowsMissingSections = false

    private static let rangeEndWords = SeatWords.to.union(SeatWords.last).map(Column.letters)

    var cells: [String] { source.cells }
    var hasSections: Bool { columns[sectionColumn] != nil }
    /// The column that the sections' ids come from.
    var sectionColumn: Column { columns[.section] == nil ? .sectionName : .section }

    func name(at index: Int) -> String {
        cells[index].isEmpty ? "column \(index + 1)" : cells[index]
    }

    /// Whether the column has a database's name, so the table may not be written for this reader.
    func isFromDatabase(_ column: Column) -> Bool {
        columns[column].flatMap { Column.named(by: cells[$0]) }?.rank.isFromDatabase ?? false
    }

    /// Whether the column was chosen only for its database's name, so it may be given up again.
    func isDoubtful(_ column: Column) -> Bool {
        isFromDatabase(column) && source.chosen[column] == nil
    }

    /// How each column is read. Columns without a name or a role appear only if they are `filled`.
    /// - Parameter marking: the indexes of other columns that marked wheelchair places.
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

    /// The header without this column. A cell such as `Level` may take its place.
    func ignoring(_ column: Column) -> TableHeader {
        guard let index = columns[column] else { return self }
        var header = self
        header.columns[column] = ambiguousCell(for: column)
        header.unread.append(cells[index])
        if let other = header.columns[column] { header.unread.removeAll { $0 == cells[other] } }
        return header
    }

    /// The index of an unused cell with an ambiguous name for the column, such as `Level`.
    private func ambiguousCell(for column: Column) -> Int? {
        cells.indices.first {
            let name = Column.named(by: cells[$0])
            return name?.column == column && name?.rank == .ambiguous
                && !columns.values.contains($0)
                && !source.isOverridden($0)
        }
    }

    /// Notes about sections, rows and seats that may be named by a database's keys.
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

    /// Whether the rows' column has its Czech or Slovak name. In these languages, "a" means "and".
    let isCzech: Bool

    init(_ source: HeaderLine) throws(PlanErrors) {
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
                errors.append(makeError(cell, "is unknown; did you mean \"\(name)\"?"))
            } else {
                unread.append(cell)
                if endsRange(cell, followsSeats: columns[.seat] == index - 1) {
                    rangeEnds.append(index)
                }
            }
        }
        if errors.isEmpty, let missingColumnMessage {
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

    /// Gives each column to the cell that names it best. Returns errors for cells that tie.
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
            // An `area_id` beside a `section_id` is a group of sections.
            let section = indexes.first { Column.letters(of: cells[$0]).contains("section") }
            columns[column] = section ?? indexes[0]
            let advice =
                "means the same as \"\(cells[indexes[0]].excerpt)\"; rename or remove one of them"
            // A tie is only an error between names that people write, not between a database's.
            for index in indexes.dropFirst() where rank < .derived {
                errors.append(makeError(cells[index], advice))
            }
        }
        // "Rang" is a tier in German, but a row in French. Use it as the row if the seats' column
        // has a French name, and there is no better row.
        let words = cells.map(Column.letters)
        let hasRow = columns[.row].map { names[$0]?.rank != .key } ?? false
        if !hasRow, let rang = words.firstIndex(of: "rang"), !source.isOverridden(rang),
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
        // Prices and seat ids use the section's id, so a `section_name` is better than a key.
        if isDoubtful(.section), columns[.sectionName] != nil, !isFromDatabase(.sectionName) {
            columns[.section] = ambiguousCell(for: .section)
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
