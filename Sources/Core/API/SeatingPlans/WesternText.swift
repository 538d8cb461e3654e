/// Tells whether text that was decoded as Windows-1252 was written in it. A file doesn't name its
/// code page, but the wrong one puts letters where no Western language has them: the Czech
/// "Přízemí" becomes "Pøízemí", and the Polish "Łódź" becomes "£ódŸ".
enum WesternText {
    /// Whether a word has a letter that is another letter in Windows-1250 and ISO 8859-2.
    static func isUncertain(_ word: String) -> Bool {
        word.lowercased().contains(where: "àãåæèêìïñòõøùûœ".contains)
    }

    static func isPlausible(_ word: String) -> Bool {
        let text = Array(" \(word.lowercased()) ")
        return text.indices.dropFirst().dropLast().allSatisfy { index in
            // Words in Cyrillic or Greek have no ASCII letter at all.
            let run = text[index...].prefix(4).count { $0.isLetter && !$0.isASCII }
            return text[index].isASCII
                || run < 4 && fits(text[index], after: text[index - 1], before: text[index + 1])
        }
    }

    /// The comments name what each character is in Central Europe.
    private static func fits(_ character: Character, after a: Character, before b: Character)
        -> Bool
    {
        switch character {
        case "è":  // č
            a.isLetter || a.isNumber
                ? !isVowel(b) && b != "k" && (!isVowel(a) || "iu".contains(a) && b != "n")
                : b == " "
        case "ø": !isVowel(a) && (!isVowel(b) || b == "y")  // ř
        case "ì": "dslr".contains(a) && !b.isLetter  // ě
        case "ù": "oistr".contains(a) && !b.isLetter  // ů
        case "ò", "æ": !isVowel(a) || a == "i" && character == "ò"  // ň, ć
        case "ê": !"izj".contains(a) && !"bdgk".contains(b)  // ę
        case "ñ": isVowel(b)  // ń
        case "œ": "ui".contains(b)  // ś
        case "õ": b == "e"  // ő
        case "û": a == "o" || "rt".contains(b)  // ű
        case "ã": "oe".contains(b) || "hçmf".contains(a)  // ă
        case "ï": isVowel(a)  // ď
        case "ð", "þ", "ÿ", "\u{80}"..."\u{9F}": false  // đ, ţ, ź; Ť, Ź, ť
        case "º", "ª": a.isNumber || "n.".contains(a) && !b.isLetter  // ş, Ş
        case "«", "„", "‚": !a.isLetter  // Ť; letters of DOS
        case "“", "‘": !a.isLetter || !b.isLetter
        case "»", "”", "®", "™", "€": !b.isLetter  // ť, Ž
        case "’", "´", "–", "—", "·", "…", "°", "²", "×", "\u{A0}", "\u{AD}": true
        case _: character.isLetter && character != "µ" || !a.isLetter && !b.isLetter  // ł, ą, ż
        }
    }

    private static func isVowel(_ letter: Character) -> Bool { "aeiouyáéíóúý".contains(letter) }
}
