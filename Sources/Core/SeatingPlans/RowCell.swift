import Primitives

/// Parses a cell in a table's Row column into the rows that it names: `A`, `1-20`, `A,B,C`, `Table
/// 1-10`, `Box 1, left`.
struct RowCell {
    private(set) var ids: [LabelRun] = []

    private static let plurals = ["rows", "reihen", "tables", "tische"]

    init(_ cell: String) throws(SeatCell.ParseError) {
        let entries = cell.split { ",;".contains($0) }.map { String($0).normalized }
        // If an entry is a word of more than three characters, the cell is no list but a name,
        // which may contain a comma.
        guard entries.allSatisfy({ $0.count <= 3 || $0.allSatisfy { !$0.isLetter } }) else {
            ids = try Self.rows(inWords: cell)
            return
        }
        for entry in try LabelList.expand(entries) {
            switch entry {
            case .continuation(let labels): ids.append(labels)
            case .text(let text):
                if let damage = text.damageMessage { throw SeatCell.ParseError(damage) }
                ids.append(try LabelRange(text)?.labels ?? LabelRun(text))
            }
        }
    }

    /// Parses a cell with words, such as `Rows 1-5` or `Box 1`. Throws if it is unclear whether
    /// that is one row or several.
    private static func rows(inWords cell: String) throws(SeatCell.ParseError) -> [LabelRun] {
        let ambiguous = SeatCell.ParseError(
            "may be one row or several; write a range such as 1-5, or give each row its own line")
        let words = cell.split(separator: " ")
        let rest = words.dropFirst().joined(separator: " ")
        let lead = String(words.first ?? "")
        guard !LabelRange.isOfLetters(Column.isName(lead, of: .row) ? rest : cell) else {
            throw LabelRange.letterRangeError
        }
        if plurals.contains(lead.lowercased()), let range = try LabelRange(rest) {
            return [range.labels]
        }
        if let range = try? LabelRange(cell) {
            let prefix = range.lonePrefix
            if prefix.isEmpty || Column.isName(prefix, of: .row) { return [range.labels] }
            // `B1-2` is a usual name, but `Box 1-4` may be four boxes.
            guard prefix.last != " ", !cell.contains(" ") else { throw ambiguous }
        }
        guard !mayBeSeveral(words) else { throw ambiguous }
        return [LabelRun(cell)]
    }

    /// Whether the words may name several rows: `1-5 (front)`, `5 rows`, `A and B`, or a range in
    /// an unknown language.
    private static func mayBeSeveral(_ words: [Substring]) -> Bool {
        guard words.count > 1 else { return false }
        // `A and B`
        if words.count == 3, words[0].count <= 2, words[2].count <= 2,
            words[1] == "&" || SeatWords.and.contains(String(words[1]))
        {
            return true
        }
        // `1-5 (front)`
        let numbers = words[0].split { "-–.".contains($0) }
        if numbers.count == 2, numbers.allSatisfy(\.isDigits) { return true }
        // `5 rows`, or two numbers with a lower-case word between them.
        return words[0].isDigits
            && (plurals.contains(words[1].lowercased())
                || words.count > 2 && words[2].isDigits && words[1].first?.isUppercase == false)
    }
}
