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
            guard var text = self[name] else { return nil }
            // Many providers export a refund as a negative amount.
            if self["refund_of"] != nil, text.first == "-" { text.removeFirst() }
            let currency = currency
            do {
                return try currency.minorUnits(inTable: text)
            } catch {
                guard let amount = try? currency.minorUnits(inTable: text.unformatted(currency))
                else { throw error }
                return amount
            }
        }

        func amount() throws(CommandError) -> Int64 {
            guard let amount = try money("amount") else { throw CommandError("no amount") }
            return amount
        }
    }

    private static let titleLinesMax = 20

    /// The columns' names in lower case, with `_` between words.
    let names: [String]
    private let header: [String]
    private let body: DelimitedText

    /// Nil if none of the first lines is a header with an amount.
    init?(_ text: [UInt8]) {
        var readers = ",;\t|".utf8.map { DelimitedText(text, separator: $0) }
        for _ in 0...Self.titleLinesMax {
            for index in readers.indices {
                let cells = readers[index].next()?.cells ?? []
                let names = cells.map(\.asWord)
                guard names.contains("amount") else { continue }
                self.names = names
                header = cells
                body = readers[index]
                return
            }
        }
        return nil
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

    /// An amount without a spreadsheet's formatting: `1 280,50 €` is `1280,50`, and in JPY,
    /// `4500.00` is `4500`.
    fileprivate func unformatted(_ currency: Currency) -> String {
        var text = Substring(self)
        if text.first?.isCurrencySymbol == true { text.removeFirst() }
        if text.last?.isCurrencySymbol == true { text.removeLast() }
        let groups = text.split { $0.isWhitespace || "'’".contains($0) }
            .filter { $0 != currency.code }
        guard groups.dropFirst().allSatisfy({ $0.prefix(while: \.isNumber).count == 3 }) else {
            return self
        }
        let number = groups.joined()
        let zeros = [".0", ",0", ".00", ",00"].first(where: number.hasSuffix) ?? ""
        return String(number.dropLast(currency.decimals == 0 ? zeros.count : 0))
    }

    fileprivate var trimmed: String {
        var rest = unicodeScalars.drop { $0.isBlank }
        while rest.last?.isBlank == true { rest.removeLast() }
        return String(rest)
    }
}
