import Primitives

/// Where a table begins, how its cells are separated, and what its columns mean.
struct TableHeader {
    let separator: UInt8
    /// The header's line in the file.
    let line: Int
    let cells: [String]
    /// The index of each column.
    private(set) var columns: [Column: Int] = [:]
    /// Cells that name no column, or a column that another cell names better.
    private(set) var unread: [String] = []
    /// The indices of unread columns whose names suggest the last seat of a range.
    private(set) var rangeEnds: [Int] = []

    private static let separators = [",", ";", "\t", "|"].map { UInt8(ascii: $0) }
    /// How many lines of notes may precede the header.
    private static let linesMax = 100
    /// As many as a spreadsheet has.
    private static let columnsMax = 16_384
    private static let rangeEndWords = SeatWords.to.union(SeatWords.last).map(Column.letters)

    var hasSections: Bool { columns[.section] != nil || columns[.sectionName] != nil }

    /// Whether the column has a database's name, so the table may not be written for this reader.
    func isFromDatabase(_ column: Column) -> Bool {
        let rank = columns[column].flatMap { Column.named(by: cells[$0])?.rank }
        return [.derived, .key, .lesserCode, .lesserKey].contains(rank)
    }

    /// The header without this column. A cell such as `Level` may take its place.
    func ignoring(_ column: Column) -> TableHeader {
        guard let index = columns[column] else { return self }
        var header = self
        header.columns[column] = lesserCell(for: column)
        header.unread.append(cells[index])
        if let other = header.columns[column] { header.unread.removeAll { $0 == cells[other] } }
        return header
    }

    private func lesserCell(for column: Column) -> Int? {
        cells.indices.first {
            let name = Column.named(by: cells[$0])
            return name?.column == column && name?.rank == .lesser && !columns.values.contains($0)
        }
    }

    /// Notes about sections, rows and seats that may be named by a database's keys.
    var notes: [String] {
        [(Column.section, "Section"), (.row, "Row"), (.seat, "Seat")].compactMap { column, name in
            guard let cell = columns[column].map({ cells[$0] }),
                column != .section || columns[.sectionName] == nil,
                [.key, .lesserCode, .lesserKey].contains(Column.named(by: cell)?.rank)
            else { return nil }
            return "tickets show \(cell.excerpt) as the \(name.lowercased()); if the signs in the "
                + "hall differ, add a column named \(name)"
        }
    }

    /// Whether the rows' column has its Czech or Slovak name.
    let isCzech: Bool

    /// Finds the line that names the most columns, with any separator.
    static func find(in text: [UInt8]) throws(PlanFaults) -> TableHeader {
        var best: (score: (Int, Int), record: DelimitedText.Record, separator: UInt8)?
        for separator in separators {
            var records = DelimitedText(text, separator: separator)
            for _ in 0..<linesMax {
                guard let record = records.next() else { break }
                // `Row 1,Seat 1` is a seat, not a header.
                let names = record.cells.prefix(columnsMax).map(\.cellText)
                    .filter { !$0.prefix { $0 != "(" }.contains(where: \.isNumber) }
                    .compactMap(Column.named)
                // A single name may be a title. The header is then the line with more cells.
                let count = Set(names.map(\.column)).count
                let score = (count, count == 1 ? record.cells.count : 0)
                if names.contains(where: { $0.rank < .lesser }), score > best?.score ?? (0, 0) {
                    best = (score, record, separator)
                }
            }
        }
        guard let best else {
            throw PlanFaults(
                "no line names the columns with known words and commas between them; begin the "
                    + "table with a line such as Section,Row,Seat")
        }
        return try TableHeader(best.record, best.separator)
    }

    private init(_ record: DelimitedText.Record, _ separator: UInt8) throws(PlanFaults) {
        guard record.cells.count <= Self.columnsMax else {
            throw PlanFaults(
                "has \(record.cells.count) columns; the limit is \(Self.columnsMax)",
                at: .init(line: record.line, field: "header"))
        }
        self.separator = separator
        line = record.line
        cells = record.cells.map(\.cellText)
        isCzech = cells.contains { ["rada", "rad"].contains(Column.letters(of: $0)) }
        var faults = assignColumns()
        for (index, cell) in cells.enumerated()
        where !columns.values.contains(index) && !cell.isEmpty {
            if Column.named(by: cell) == nil,
                let name = Column.allCases.lazy.filter({ [columns] in columns[$0] == nil })
                    .compactMap({ $0.similar(to: cell) }).first
            {
                faults.append(fault(cell, "is unknown; did you mean \"\(name)\"?"))
            } else {
                unread.append(cell)
                if endsRange(cell, followsSeats: columns[.seat] == index - 1) {
                    rangeEnds.append(index)
                }
            }
        }
        if faults.isEmpty, let missing { faults = [fault(nil, missing)] }
        guard faults.isEmpty else { throw PlanFaults(faults) }
    }

    /// `Last`, `Last seat`, `seat_to`. A word such as `To` or `A` counts only beside the seats.
    private func endsRange(_ cell: String, followsSeats: Bool) -> Bool {
        let name = Column.letters(of: cell)
        return Self.rangeEndWords.contains { word in
            guard name != word else { return followsSeats || SeatWords.last.contains(word) }
            return name.hasPrefix(word) && Column.isName("\(name.dropFirst(word.count))", of: .seat)
                || name.hasSuffix(word) && Column.isName("\(name.dropLast(word.count))", of: .seat)
        }
    }

    /// Gives each column to the cell that names it best. Returns faults for cells that tie.
    private mutating func assignColumns() -> [PlanFault] {
        var faults: [PlanFault] = []
        let names = cells.map(Column.named)
        for column in Column.allCases {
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
            for index in indexes.dropFirst() where rank < .derived {
                faults.append(fault(cells[index], advice))
            }
        }
        // A Rang is a tier in German, but a row in French.
        let words = cells.map(Column.letters)
        let hasRow = columns[.row].map { names[$0]?.rank != .key } ?? false
        if !hasRow, let rang = words.firstIndex(of: "rang"), let seat = columns[.seat],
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
        if isFromDatabase(.section), columns[.sectionName] != nil, !isFromDatabase(.sectionName) {
            columns[.section] = lesserCell(for: .section)
        }
        return faults
    }

    /// A column that every plan needs and that is missing.
    private var missing: String? {
        let hasStanding = columns[.standing] != nil || columns[.quantity] != nil
        if columns[.seat] == nil, !(hasStanding && columns[.section] != nil) {
            return
                "no column is named Seat; give this name to a column with seats such as 12 or 1-24"
        }
        guard columns[.seat] != nil, columns[.row] == nil else { return nil }
        return "no column is named Row; add one, and split a code such as 12A into its row and seat"
    }

    private func fault(_ cell: String?, _ message: String) -> PlanFault {
        PlanFault(place: .init(line: line, field: "header"), value: cell, message: message)
    }
}
