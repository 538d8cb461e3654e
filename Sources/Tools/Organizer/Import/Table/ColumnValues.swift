import CommandSupport
import Primitives
import SeatingPlans

/// A column's different values and their counts, such as `Night: Saturday 5, Friday 1`. The user
/// sees an odd value at a glance, and leaves its lines out with a `LineSkip`.
struct ColumnValues {
    /// More different values than this can't be taken in at a glance.
    private static let shownMax = 12
    private static let charactersMax = 80

    private let name: String
    /// The most frequent value comes first. Case doesn't matter, and an empty cell is "".
    private let values: [(text: String, lines: [OrderTable.Line])]

    init(_ index: Int, of sheet: Spreadsheet<OrderColumn>, in lines: [OrderTable.Line]) {
        name = sheet.header[index].isEmpty ? "column \(index + 1)" : sheet.header[index]
        values = Dictionary(grouping: lines) { $0.text(at: index).lowercased() }.values
            .sorted { ($1.count, $0[0].number) < ($0.count, $1[0].number) }
            .map { ($0[0].text(at: index), $0) }
    }

    private var areFew: Bool { values.count <= Self.shownMax }

    /// Among many values, only the frequent ones and the empty cell are counted, so a "Refund ID"
    /// on some lines still shows. Nil if none stands out, as among barcodes.
    var summary: String? {
        let total = values.reduce(0) { $0 + $1.lines.count }
        let shown = values.filter { areFew || $0.text.isEmpty || $0.lines.count * 10 > total }
        guard !shown.isEmpty else { return nil }
        var parts = shown.map { "\(Self.label($0.text)) \($0.lines.count)" }
        if let rarest = values.last(where: { !$0.text.isEmpty }), !areFew {
            let count = values.count - shown.count
            parts.append("and \(count) other values, such as \(Self.label(rarest.text))")
        }
        return "\(name): \(parts.joined(separator: ", "))".lineForTerminal
    }

    private static func label(_ text: String) -> String {
        text.isEmpty
            ? "empty" : text.prefix(charactersMax) + (text.count > charactersMax ? "…" : "")
    }
}

/// One `--skip COLUMN=VALUE`. Its description is the option as it is typed in a shell.
struct LineSkip: CustomStringConvertible {
    let typed: String
    let index: Int
    private let value: String

    init(name: String, index: Int, value: String) {
        typed = "\(name)=\(value)"
        self.index = index
        self.value = value.normalized.lowercased()
    }

    /// - Parameter typed: has at least one `=`. The column's name and the value may have more.
    init(_ typed: String, in sheet: Spreadsheet<OrderColumn>) throws(PlanErrors) {
        let marks = typed.indices.filter { typed[$0] == "=" }
        let mark = marks.first { (try? sheet.column(named: String(typed[..<$0]))) != nil }
        let name = String(typed[..<(mark ?? marks[0])])
        self.init(
            name: name, index: try sheet.column(named: name),
            value: String(typed.dropFirst(name.count + 1)))
    }

    var description: String { "`--skip \(shellLine([typed]))`" }

    func matches(_ line: OrderTable.Line) -> Bool { line.text(at: index).lowercased() == value }
}

extension OrderTable {
    /// What the ignored columns have on the lines that would be booked.
    var ignoredValues: [ColumnValues] {
        let lines = sales.map(\.line).sorted { $0.number < $1.number }
        return sheet.header.indices.filter { index in
            role(at: index) == nil
                && (!sheet.header[index].isEmpty || lines.contains { $0[index] != nil })
        }.map { ColumnValues($0, of: sheet, in: lines) }
    }

    func skip(_ index: Int, _ value: String) -> LineSkip {
        LineSkip(name: choice(index, nil).name, index: index, value: value)
    }

    func isSkipped(_ line: Line) -> Bool { skips.contains { $0.matches(line) } }

    /// A `--skip` that matches no line is probably mistyped, and its lines would be booked.
    var idleSkips: [PlanError] {
        skips.filter { !sheet.lines.contains(where: $0.matches) }.map {
            let values = ColumnValues($0.index, of: sheet, in: sheet.lines).summary
            return PlanError(
                line: nil,
                "\($0) matches no line" + (values.map { ". The table has \($0)" } ?? ""))
        }
    }

    var skipNotes: [String] {
        let skipped = sheet.lines.filter(isSkipped)
        let numbers = Set(skipped.compactMap { try? number(in: $0, []) })
        let rest = hasTotals ? ", but for its whole total" : ""
        let counts = skips.map { skip in
            let count = skipped.count(where: skip.matches)
            return "\(skip) (leaves out \(count) \(count == 1 ? "line" : "lines"))"
        }
        return counts
            + orders.filter { numbers.contains($0.number) }.map {
                "line \($0.line): order \($0.number) is booked without its skipped lines\(rest)"
            }
    }
}
