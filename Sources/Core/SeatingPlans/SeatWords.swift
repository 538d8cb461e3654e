/// Words that people write around seat numbers, in lower case and in the languages that `Column`
/// knows.
enum SeatWords {
    /// Before the first number of a range.
    static let from = words("from von vom de du des del desde da dal dalla od van vanaf")
    /// Between the ends of a range.
    static let to = words("to through thru till bis à au a al hasta alla do až az po tot t/m tm")
    /// In the name of a column with the last number of a range, without accents.
    static let last = words(
        "last end until final ende letzter letzte dernier derniere fin ultimo ultima fine laatste "
            + "ostatni ostatnie posledni utolso")
    /// Longer ways to write a range, and their short forms.
    static let phrases = [
        (" tot en met ", " to "), (" fino a ", " to "), (" jusqu'à ", " to "), (" a la ", " to "),
        (" all'", " to "), (" de la ", " "), (" dall'", " "), (" n. ", " "), (" n°", " "),
        (" N°", " "),
    ]
    static let and = words("and und u. et y e i en és oraz")
    static let odd = words(
        "odd ungerade impair impairs impaires impares dispari oneven nieparzyste liché lichá "
            + "páratlan")
    static let even = words("even gerade pair pairs paires pares pari parzyste sudé sudá páros")
    static let aisle = words(
        "aisle gang mittelgang allée couloir pasillo corridoio gangpad przejście ulička folyosó")
    /// Part of a seat's name, alone or after its number. In French, `12 bis` follows seat 12.
    static let positions = words(
        "left right centre center middle links rechts mitte li re gauche droite bis ter dx sx "
            + "destra sinistra centro izq izda izquierda der dcha derecha lewy prawy vlevo vpravo "
            + "bal jobb")
    /// Kinds of seats. They are part of a label, even in lower case or before a range.
    static let kinds = words("seat chair place platz sitz strapontin notsitz klappsitz sofa")
    /// Short words after a number that make it a count.
    static let units = words("x pl pax ppl pcs stk szt 席")
    /// Before a number, these make it a count, a limit or a remark.
    static let remarks = words(
        "ca cca circa approx about max min ab up je anzahl seats places plätze sitze miejsca "
            + "except without not ohne außer nur only sauf bez around etwa environ unos reserved "
            + "reserviert restricted")
    /// In a text without a number, these show that it names no seat.
    static let placeholders = words(
        "réservé reservado riservato blocked gesperrt sold closed free frei libre libero empty "
            + "leer unknown unbekannt unavailable available missing same all alle tous todos tutti "
            + "keine nicht entfällt standing stehplatz stehplätze unreserved unnumbered stage "
            + "bühne pillar säule na ga xx xxx"
    ).union(remarks).union(odd).union(even)

    private static func words(_ text: String) -> Set<String> {
        Set(text.split(separator: " ").map(String.init))
    }
}

/// Reads the yes and no of a table's cells, and the names of price categories, to find the seats
/// that are accessible by wheelchair.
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

    /// True for a word such as `yes` or `x`, false for `no` or an empty cell, and nil for other
    /// words.
    static func yesOrNo(_ cell: String) -> Bool? {
        let word = cell.lowercased()
        return yes.contains(word) ? true : no.contains(word) ? false : nil
    }

    /// Whether a price category's name says that its seats are accessible.
    static func isAccessible(category: String) -> Bool {
        // Searching characters instead of bytes takes quadratic time in a text of flags.
        let name = Array(category.lowercased().utf8)
        return ["wheelchair", "accessible", "rollstuhl", "rollstühl", "barrierefrei"]
            .contains { name.contains(Array($0.utf8)) }
    }
}
