import Primitives

/// Seats or rows that a file names by the first and the last: `1-24`, `A1..A12`, `1-23 odd`,
/// `von 1 bis 12`.
struct LabelRange {
    let labels: LabelRun
    /// The prefix that only the first end has, such as `Box ` in `Box 1-4`. May be empty.
    let lonePrefix: String

    /// The error for a range of letters, which is refused because many halls have no row I or O.
    static let letterRangeError = SeatCell.ParseError("may skip some letters; write A,B,C")

    /// Nil if the text is a label and not a range, such as `L-12`. Throws if the range's labels
    /// can't be determined.
    init?(_ text: String) throws(SeatCell.ParseError) {
        let (ends, remainder) = Self.split(text)
        guard !Self.isOfLetters(ends) else { throw Self.letterRangeError }
        guard ends.count(where: { $0.contains(where: \.isNumber) }) > 1 else { return nil }
        // Both ends need the same stem (the text before the number), or only the first has one.
        guard ends.count == 2, let first = SeatNumber(ends[0]), let last = SeatNumber(ends[1]),
            first.stem == last.stem || last.stem.isEmpty && first.stem.first?.isNumber != true
        else {
            throw ends.dropFirst().contains(where: SeatLabel.hasRemark)
                ? SeatLabel.remarkError : SeatLabel.unknownRangeError
        }
        let distance = try first.distance(to: last)
        let direction = distance < 0 ? -1 : 1
        // `remainder` is 1 for "odd" and 0 for "even". If the first number doesn't fit, skip it:
        // `2-9 odd` begins at 3.
        let skipsFirst = remainder.map { $0 != first.value % 2 } ?? false
        guard !skipsFirst || distance != 0 else {
            throw SeatCell.ParseError("has no seats; correct its ends")
        }
        labels = first.run(
            from: first.value + (skipsFirst ? direction : 0), to: last.value,
            step: remainder == nil ? direction : 2 * direction)
        lonePrefix = last.stem.isEmpty ? String(first.stem) : ""
    }

    /// Whether the text is a range such as `A to F`.
    static func isOfLetters(_ text: String) -> Bool { isOfLetters(split(text).ends) }

    private static func isOfLetters(_ ends: [String]) -> Bool {
        ends.count > 1 && ends.allSatisfy { 1...2 ~= $0.utf8.count && $0.allSatisfy(\.isLetter) }
    }

    /// Splits a range into its ends, without the words around them. `remainder` is 1 if the text
    /// says "odd", 0 if it says "even", and otherwise nil. For example, `from 1 to 23 odd` gives
    /// `["1", "23"]` and 1.
    private static func split(_ text: String) -> (ends: [String], remainder: Int?) {
        var words = Self.words(of: text)
        var remainder: Int?
        for (parity, names) in [SeatWords.even, SeatWords.odd].enumerated() where remainder == nil {
            guard let index = words.firstIndex(where: { names.contains(bare($0)) }) else {
                continue
            }
            words.remove(at: index)
            remainder = parity
        }
        // Drop the words that aren't a part of the labels, as in `from seat 1 to seat 12`.
        if words.count > 1, !beginsWithPrefix(words) {
            if SeatWords.from.contains(bare(words[0])) { words.removeFirst() }
            words.removeAll { $0.allSatisfy { !$0.isNumber } && Column.isName($0, of: .seat) }
        }
        // Replace a word such as "to" or the French "a" with dots. The capital A in `A 1 - A 12`
        // doesn't count, because it is a prefix.
        let link = words.indices.dropFirst().dropLast().first {
            words[$0] != words[0]
                && SeatWords.to.contains(words[$0].count == 1 ? words[$0] : words[$0].lowercased())
        }
        if let link { words[link] = ".." }
        let joined = String(words.joined(separator: " ").map { "–—−~〜→".contains($0) ? "-" : $0 })
        // Try the plain dash last, because a label may contain one, as in `L-1..L-12`.
        let mark = ["...", "…", "..", "->", "--", "-"].first { joined.contains($0) } ?? "-"
        let ends = joined.split(separator: mark, omittingEmptySubsequences: false)
        return (ends.map { String($0).normalized }, remainder)
    }

    /// Whether the first word is part of each label: `Seat 1-5`, `DA 1-5`, `Nr. 1-Nr. 5`.
    private static func beginsWithPrefix(_ words: [String]) -> Bool {
        let lead = words[0]
        guard !lead.contains(where: \.isNumber), words[words.count - 1].last?.isNumber == true
        else { return false }
        let isRepeated = words.count > 2 && words[words.count - 2].hasSuffix(lead)
        let hasLink = words.contains { SeatWords.to.contains($0.lowercased()) }
        let isCode = lead.count == 2 && lead.allSatisfy(\.isUppercase) && !hasLink
        let isKind = SeatWords.kinds.contains(lead.lowercased())
        return isRepeated || isCode || isKind && !SeatWords.from.contains(words[1])
    }

    private static func words(of text: String) -> [String] {
        // Split a range without blanks, such as `1bis12`. Leave `1a12` alone, which may be a label.
        let middle = text.drop(while: \.isNumber).prefix(while: \.isLetter)
        if middle != "a", SeatWords.to.contains(String(middle)), text.first?.isNumber == true,
            middle.endIndex < text.endIndex, text[middle.endIndex...].isDigits
        {
            return [text[..<middle.startIndex], middle, text[middle.endIndex...]].map(String.init)
        }
        guard text.contains(where: { " °".contains($0) }) else { return [text] }
        return SeatWords.phrases.reduce(" " + text) { $0.replacing($1.0, with: $1.1) }
            .split(separator: " ").map(String.init)
    }

    /// The word in lower case, without brackets and colons.
    private static func bare(_ word: String) -> String {
        word.lowercased().filter { !"():".contains($0) }
    }
}
