/// Checks whether text that was decoded as Windows-1252 really has that encoding. A file doesn't
/// name its code page, but the wrong one puts letters where no Western language has them: the Czech
/// "Přízemí" becomes "Pøízemí", and the Polish "Łódź" becomes "£ódŸ".
enum WesternText {
    /// Characters that Windows-1250 has at the same code, in lower case.
    private static let shared = "áâäçéëíîóôöúüýßšž‘’‚“”„«»´–—…·•°§€™×\u{A0}\u{AD}"
    /// How ří, třed, před, pięt, ńsk, ičk, śr, ści and ść look if they are decoded as Windows-1252.
    private static let garbled = ["øí", "tøed", "pøed", "piêt", "ñsk", "ièk", "œr", "œci", "œæ"]

    /// Whether a word would be spelled differently in Windows-1250.
    static func isUncertain(_ word: String) -> Bool {
        word.contains(where: \.isLetter)
            && word.lowercased().contains { !$0.isASCII && !shared.contains($0) }
    }

    /// Whether a Western language could have this word. It is false only on strong evidence,
    /// because names break most rules of spelling.
    static func isPlausible(_ word: String) -> Bool {
        let text = Array(" \(word) ")
        return !word.lowercased().split { !$0.isLetter }.contains(where: isGarbled)
            && !text.indices.dropFirst().dropLast().contains {
                isMisplaced(text[$0], after: text[$0 - 1], before: text[$0 + 1])
            }
    }

    private static func isGarbled(_ letters: Substring) -> Bool {
        garbled.contains { letters.contains($0) }
            // Czech has č, ě, ň and ů beside these accents. Western words have only one of them.
            || letters.contains(where: "èìòù".contains) && letters.contains(where: "áíýšž".contains)
            // The Hungarian ő. Portuguese has õ only before e, and Estonian never at a word's end
            // or beside these accents.
            || letters.last == "õ"
            || letters.contains("õ") && !letters.contains("õe")
                && letters.contains(where: "áéíóú".contains)
            // The Hungarian ű. French has û only before these letters, and in words such as dû.
            || zip(letters, letters.dropFirst()).contains { $0 == "û" && !"celmnqrt".contains($1) }
            || letters.last == "û" && letters.count > 3
            // Words in Cyrillic or Greek have no ASCII letter at all.
            || letters.count > 3 && !letters.contains(where: \.isASCII)
    }

    /// Whether a sign stands where a letter belongs. The comments name the letters.
    private static func isMisplaced(_ sign: Character, after a: Character, before b: Character)
        -> Bool
    {
        switch sign {
        case "\u{80}"..."\u{9F}": true  // Ť, Ź, ť
        case "³", "¹", "¿", "±", "¶", "¼", "¾": a.isLetter && b.isLetter  // ł, ą, ż, ą, ś, ź, ž
        case "£", "¥", "¯", "¦": b.isLowercase || a.isLetter && b.isLetter  // Ł, Ą, Ż, Ś
        case "©", "®": b.isLowercase  // Š, Ž
        case "„", "”", "‚": a.isLetter && b.isLowercase  // ä, ö and é in DOS
        case "Ÿ": a.isLowercase  // ź
        default: false
        }
    }
}
