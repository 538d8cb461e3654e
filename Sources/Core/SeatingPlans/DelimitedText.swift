/// A reader of CSV and similar text. It accepts RFC 4180, and also what people type: any line
/// ending, blanks around quotes, and quotes in the middle of a cell.
package struct DelimitedText {
    /// A line of cells. It may take several lines of the file, if it has line breaks in quotes.
    package struct Record: Sendable {
        /// Its first line in the file, from 1.
        package var line: Int
        /// The cells' text, without the quotes around them.
        package var cells: [String]
        /// Whether a cell has an opening quote but no closing one.
        package var hasUnclosedQuote = false
    }

    private let text: [UInt8]
    let separator: UInt8
    private var position = 0
    private var line = 1

    private static let quote = UInt8(ascii: "\"")

    /// - Parameter text: UTF-8.
    init(_ text: [UInt8], separator: UInt8) {
        self.text = text
        self.separator = separator
    }

    /// The next line. Nil at the end.
    package mutating func next() -> Record? {
        guard position < text.count else { return nil }
        var record = Record(line: line, cells: [])
        while true {
            let cell = cell(&record.hasUnclosedQuote)
            // One cell beyond the limit is enough to refuse the line.
            if record.cells.count <= PlanLimits.columns {
                record.cells.append(cell)
            } else if !cell.isEmpty {
                record.cells[PlanLimits.columns] = cell
            }
            guard position < text.count, text[position] == separator else { break }
            position += 1
        }
        skipLineEnd()
        return record
    }

    /// Reads one cell. It is quoted if its first character after any blanks is a quote.
    private mutating func cell(_ hasUnclosedQuote: inout Bool) -> String {
        let start = position
        while position < text.count, text[position] == UInt8(ascii: " "),
            text[position] != separator
        {
            position += 1
        }
        guard position < text.count, text[position] == Self.quote else {
            position = start
            return plainText()
        }
        position += 1
        var quoted: [UInt8] = []
        while position < text.count {
            if text[position] == Self.quote {
                position += 1
                // Two quotes in a row stand for one. A single quote ends the quoted text.
                let isEscapedQuote = position < text.count && text[position] == Self.quote
                if !isEscapedQuote { return String(decoding: quoted, as: UTF8.self) + plainText() }
            } else if isLineEnd(at: position) {
                line += 1
                if text[position] == UInt8(ascii: "\r"), text[position...].starts(with: "\r\n".utf8)
                {
                    position += 1
                }
            }
            quoted.append(text[position])
            position += 1
        }
        hasUnclosedQuote = true
        return String(decoding: quoted, as: UTF8.self)
    }

    /// Reads up to the next separator or the end of the line.
    private mutating func plainText() -> String {
        let start = position
        while position < text.count, text[position] != separator, !isLineEnd(at: position) {
            position += 1
        }
        return String(decoding: text[start..<position], as: UTF8.self)
    }

    private func isLineEnd(at position: Int) -> Bool {
        text[position] == UInt8(ascii: "\n") || text[position] == UInt8(ascii: "\r")
    }

    private mutating func skipLineEnd() {
        guard position < text.count else { return }
        position += text[position...].starts(with: "\r\n".utf8) ? 2 : 1
        line += 1
    }
}

extension DelimitedText {
    static let separators = Array(",;\t|".utf8)
    /// How many lines of titles and notes may precede the header.
    static let titleLinesMax = 100

    /// Finds a table's header and its separator. Every table is opened in this way.
    /// - Parameter score: rates a line's cells as a header, or gives nil. The highest score wins,
    ///   and among equals, the first line with the most usual separator.
    /// - Returns: the header, and a reader of the lines below it. Nil if no line has a score.
    package static func header(in text: [UInt8], score: ([String]) -> Int?) throws(PlanErrors)
        -> (record: Record, body: DelimitedText)?
    {
        let lineCount = zip(text, text.dropFirst()).count {
            $0 > 0x0D && ($1 == 0x0A || $1 == 0x0D)
        }
        guard lineCount <= PlanLimits.lines else {
            throw PlanErrors("the file has \(lineCount) lines; the limit is \(PlanLimits.lines)")
        }
        var best: (score: Int, record: Record, body: DelimitedText)?
        for separator in separators {
            var reader = DelimitedText(text, separator: separator)
            for _ in 0..<titleLinesMax {
                guard let record = reader.next() else { break }
                guard let score = score(record.cells.map(\.excerpt.cellText)),
                    score > best?.score ?? .min
                else { continue }
                best = (score, record, reader)
            }
        }
        guard let (_, record, body) = best else { return nil }
        guard record.cells.count <= PlanLimits.columns else {
            throw PlanErrors(
                "has more than \(PlanLimits.columns) columns",
                at: .init(line: record.line, field: "header"))
        }
        return (record, body)
    }
}
