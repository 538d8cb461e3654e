import CommandSupport
import Primitives
import SeatingPlans

/// The rows of a provider's export, also after a spreadsheet has saved it with another separator or
/// a title. It reads one row at a time, because a year's export is too large for `Spreadsheet`.
struct ChargeTable {
    struct Row {
        fileprivate let cells: [String]
        fileprivate let columns: [String: Int]
        /// Whether it has more cells than the header, as after a decimal comma without quotes.
        let isTooLong: Bool
        let line: Int

        /// The cell in the first of these columns that the table has. Nil if it is blank.
        subscript(names: String...) -> String? {
            for name in names {
                guard let index = columns[name] else { continue }
                return index < cells.count ? cells[index].trimmed.nonEmpty : nil
            }
            return nil
        }

        var currency: Currency { Currency(self["currency"] ?? "") }
        var status: String { self["status"]?.asWord ?? "" }

        /// Nil if the cell is blank.
        func money(_ name: String) throws(CommandError) -> Int64? {
            guard let text = self[name] else { return nil }
            // A spreadsheet also gives yen two decimals.
            let zeros = [".0", ",0", ".00", ",00"].first(where: text.hasSuffix) ?? ""
            let cell = String(text.dropLast(currency.decimals == 0 ? zeros.count : 0))
            // Many providers export a refund as a negative amount.
            guard let amount = currency.amount(inCell: cell),
                amount >= 0 || self["refund_of"] != nil
            else { throw currency.refusal(of: text) }
            return abs(amount)
        }

        func amount() throws(CommandError) -> Int64 {
            guard let amount = try money("amount") else { throw CommandError("no amount") }
            return amount
        }
    }

    /// The columns' names in lower case, with `_` between words.
    let names: [String]
    private let header: [String]
    private let body: DelimitedText

    /// Nil if none of the first lines is a header with an amount.
    init?(_ text: FileText, _ path: String) throws(CommandError) {
        let found = try InputFile.naming(path) { () throws(PlanErrors) in
            try DelimitedText.header(in: text.bytes) { cells in
                cells.contains { $0.asWord == "amount" } ? cells.count : nil
            }
        }
        guard let found else { return nil }
        header = found.record.cells
        names = header.map(\.asWord)
        body = found.body
    }

    /// Skips blank rows, and the further headers of exports that were joined.
    func forEachRow(of path: String, _ take: (Row) throws -> Void) throws(CommandError) {
        let columns = Dictionary(zip(names, names.indices)) { first, _ in first }
        var body = body
        while let record = body.next() {
            let cells = record.cells
            do {
                guard !record.hasUnclosedQuote else { throw CommandError("unclosed quote") }
                // A further header's first cell may begin with a byte order mark.
                let isHeader = cells.count > 1 && cells.dropFirst() == header.dropFirst()
                guard !isHeader, cells.contains(where: { !$0.trimmed.isEmpty }) else { continue }
                let isTooLong = cells.count > names.count
                try take(
                    Row(cells: cells, columns: columns, isTooLong: isTooLong, line: record.line))
            } catch {
                throw CommandError("\(path), line \(record.line): \(error)")
            }
        }
    }
}

extension String {
    /// A column's name or a status in one spelling: `Charged back` is `charged_back`.
    var asWord: String {
        trimmed.lowercased().split { $0.isWhitespace || $0 == "-" }.joined(separator: "_")
    }

    fileprivate var trimmed: String {
        var rest = unicodeScalars.drop { $0.isBlank }
        while rest.last?.isBlank == true { rest.removeLast() }
        return String(rest)
    }
}
