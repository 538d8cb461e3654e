import Primitives

// Cleans up the text of a table's cell, and recognises what spreadsheets and databases have done to
// it, such as turning the seats `1-12` into a date.

extension String {
    /// A cell's text without spaces at its ends, with full-width letters and digits of East Asian
    /// keyboards as plain ones, and without the marks that stop spreadsheets from changing a text
    /// (`'1-12`, `="1-12"`). Control characters stay, and are refused where they matter.
    var cellText: String {
        var text = String(String.UnicodeScalarView(unicodeScalars.map(\.halfWidth))).normalized
        if text.hasPrefix("=\""), text.hasSuffix("\""), text.count > 2 {
            text = String(text.dropFirst(2).dropLast())
        } else if text.hasPrefix("'") {
            text.removeFirst()
        } else {
            return text
        }
        return text.normalized
    }

    /// The id in a cell. Whole numbers that a program wrote as `12.0` become `12` again.
    package var idText: String {
        guard let point = firstIndex(of: "."), point > startIndex, self[..<point].isDigits,
            index(after: point) < endIndex, self[point...].dropFirst().allSatisfy({ $0 == "0" })
        else { return self }
        return String(self[..<point])
    }

    /// The text in lower case, without blanks and full stops, which people overlook. If two ids
    /// have the same loose form, such as `Block A.` and `block a`, they are probably the same.
    var looseForm: String { lowercased().filter { !$0.isWhitespace && $0 != "." } }

    /// The text's words in lower case and without accents: `freiePlätze 2` has `freie` and
    /// `platze`. Only the beginning of a very long text is read.
    package var plainWords: [String] {
        var spaced = ""
        for letter in excerpt {
            if letter.isUppercase, spaced.last?.isLowercase == true { spaced.append(" ") }
            spaced.append(letter)
        }
        return spaced.split { !$0.isLetter }.map { Column.letters(of: String($0)) }
    }

    /// A message that says how a spreadsheet or another program has damaged the text, so that it
    /// can't be an id. Nil if the text is intact.
    var damageMessage: String? {
        if hasPrefix("#"), hasSuffix("!") || hasSuffix("?") || hasSuffix("/A") || hasPrefix("##") {
            return "is a spreadsheet error; fix it there and save the file again"
        }
        if DecimalNumber(self) != nil, contains("E+") || contains("E-") {
            return "is a number in scientific notation; write all its digits"
        }
        if contains("\u{FFFD}") { return "has lost a letter to a wrong encoding; type it again" }
        if isOmission { return "stands for entries that are left out; write them all" }
        let lowered = lowercased()
        if dittos.contains(lowered) { return "refers to the line above; repeat that line's text" }
        return wordsForNothing.contains(lowered) ? "is a placeholder for a missing value" : nil
    }

    /// Whether the text is how a database or a program exports a missing value. MySQL and
    /// PostgreSQL write `\N`, and R writes `NA`.
    package var isMissingValue: Bool {
        guard 1...12 ~= utf8.count else { return false }
        let lowered = lowercased().filter { !"()<>[]#".contains($0) }
        return wordsForNothing.contains(lowered)
            || ["\\n", "na", "-", "undefined"].contains(lowered)
    }

    /// Whether the text means "and so on".
    var isOmission: Bool { omissions.contains(lowercased()) }

    /// Whether the text begins a line of totals.
    package var isTotalLabel: Bool {
        sums.contains(lowercased().filter { !":=".contains($0) }.normalized)
    }

    /// Whether a spreadsheet has probably turned a text such as `1-12` into a date: 12-Jan, 01.
    /// Dez, Jan-12, 01.12., 2026-12-01, 1/12/2026, or the number of days since 1900.
    package var looksLikeDate: Bool {
        // These day numbers are the years 2000 to 2049.
        if let days = Int(self), 36_526...54_789 ~= days { return true }
        let parts = lowercased().split { " .-/".contains($0) }
        let numbers = parts.filter(\.isDigits)
        guard 1...3 ~= numbers.count, parts.count <= 3, !contains("..") else { return false }
        let others = parts.filter { !$0.isDigits }
        // A single word among the numbers must be a month. Without one, a date has three numbers,
        // or two and a final point.
        if others.count == 1 {
            let isOneLowerCaseTerm = !contains { $0 == " " || $0.isUppercase }
            return isEnglishOrGermanMonth(others[0])
                || isOneLowerCaseTerm && otherMonths.contains(others[0])
        }
        return others.isEmpty && contains { "./-".contains($0) }
            && (numbers.count == 3 || numbers.count == 2 && hasSuffix("."))
    }
}

private let wordsForNothing: Set = [
    "nan", "n/a", "null", "none", "nil", "inf", "infinity", "-inf", "n.a.", "k.a.", "tbd", "tba",
    "?", "??", "???",
]

private let omissions: Set = ["..", "...", "…", "⋮", "etc", "etc.", "usw", "usw.", "itd.", "atd."]

private let dittos: Set = ["\"", "〃", "ditto", "dito", "dto.", "idem"]

private let sums: Set = [
    "total", "totals", "sum", "subtotal", "grand total", "summe", "gesamt", "insgesamt",
    "zwischensumme", "gesamtsumme", "totale", "totaal", "razem", "suma", "celkem", "összesen",
]

/// In English and German, by their first three letters.
private let months: Set<Substring> = [
    "jan", "feb", "mar", "mär", "mrz", "apr", "may", "mai", "jun", "jul", "aug", "sep", "oct",
    "okt", "nov", "dec", "dez",
]

/// The months as spreadsheets abbreviate them in French, Spanish, Italian, Dutch and Polish. They
/// write these in lower case, which tells `set-12` from a seat called `Set 12`.
private let otherMonths = Set(
    ("janv févr mars avr juin juil août déc ene abr ago dic gen mag giu lug set ott mrt mei sty "
        + "lut kwi maj cze lip sie wrz paź lis gru").split(separator: " "))

private let monthNames: Set<Substring> = [
    "january", "januar", "february", "februar", "march", "märz", "april", "june", "juni", "july",
    "juli", "august", "sept", "september", "october", "oktober", "november", "december", "dezember",
]

private func isEnglishOrGermanMonth(_ lowered: Substring) -> Bool {
    months.contains(lowered) || monthNames.contains(lowered)
}

extension Unicode.Scalar {
    /// The plain version of a full-width character (U+FF01 to U+FF5E).
    fileprivate var halfWidth: Unicode.Scalar {
        guard 0xFF01...0xFF5E ~= value else { return self }
        return Unicode.Scalar(UInt8(value - 0xFF01 + 0x21))
    }
}
