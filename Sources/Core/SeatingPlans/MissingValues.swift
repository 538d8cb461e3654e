/// Finds the cells in which an export has a placeholder such as `NULL` instead of a name.
struct MissingValues {
    private let header: TableHeader
    /// By the column's index: its first placeholder, and how many it has.
    private var found: [Int: (text: String, line: Int, count: Int)] = [:]

    init(in text: [UInt8], _ header: TableHeader) {
        self.header = header
        // Besides the columns in use, check one such as `Level`. It supplies the sections if
        // `TableReader` later drops a column such as `section_id`.
        let indexes = Set(
            [Column.section, .sectionName, .row, .color].compactMap { header.columns[$0] }
                + [header.ignoring(.section).columns[.section]].compactMap(\.self))
        // The last cell of each column that wasn't a placeholder. Most cells repeat the one above,
        // so they needn't be checked again.
        var above: [Int: String] = [:]
        header.source.forEachRecord(in: text) { record in
            for index in indexes where index < record.cells.count {
                let cell = record.cells[index]
                guard cell != above[index] else { continue }
                guard cell.cellText.isMissingValue else {
                    above[index] = cell
                    continue
                }
                // A line of dashes only draws a rule, and is skipped.
                if TableLine(record, header).isEmpty { return }
                found[index, default: (cell.cellText, record.line, 0)].count += 1
            }
        }
    }

    /// Whether the sections come from a database's column that has placeholders.
    func areInSectionKeys(of header: TableHeader) -> Bool {
        header.isFromDatabase(header.sectionColumn)
            && header.columns[header.sectionColumn].flatMap { found[$0] } != nil
    }

    /// A note for the user on each column that has placeholders.
    /// - Parameter final: the header with which the table was read in the end.
    func notes(for final: TableHeader) -> [String] {
        found.sorted { $0.key < $1.key }.map { index, first in
            let result =
                if !final.columns.values.contains(index) {
                    "the column is ignored"
                } else if final.allowsMissingSections, final.columns[final.sectionColumn] == index {
                    "those seats form a section without a name"
                } else {
                    "it is kept as it is written"
                }
            let others = first.count > 1 ? " and \(first.count - 1) more" : ""
            return "\(header.name(at: index).excerpt) has the missing value \"\(first.text)\" in "
                + "line \(first.line)\(others), and \(result); fill it in on each line"
        }
    }
}
