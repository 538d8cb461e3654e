/// Words that mark a seat as accessible by wheelchair.
enum AccessibleWords {
    private static let yes: Set = [
        "yes", "y", "x", "true", "1", "ja", "j", "wahr", "✓", "✔", "☑", "✅", "accessible",
        "wheelchair", "rollstuhl", "barrierefrei", "t", "oui", "vrai", "si", "sí", "sì", "tak",
        "ano", "igen",
    ]
    private static let no: Set = [
        "", "no", "n", "false", "0", "nein", "falsch", "-", "–", "☐", "f", "non", "faux", "nee",
        "nie", "ne", "nem",
    ]

    /// Yes or no. Nil for other words.
    static func answer(_ cell: String) -> Bool? {
        let word = cell.lowercased()
        return yes.contains(word) ? true : no.contains(word) ? false : nil
    }

    /// Whether a price category's name says that its seats are accessible.
    static func areIn(_ category: String) -> Bool {
        // Searching characters instead of bytes takes quadratic time in a text of flags.
        let name = Array(category.lowercased().utf8)
        return ["wheelchair", "accessible", "rollstuhl", "rollstühl", "barrierefrei"]
            .contains { name.contains(Array($0.utf8)) }
    }
}
