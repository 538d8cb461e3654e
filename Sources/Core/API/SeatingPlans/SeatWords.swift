/// Words that people write around seat numbers, in lower case and in the languages that `Column`
/// knows.
enum SeatWords {
    /// Before the first number of a range.
    static let from = words("from von vom de du des del desde da dal dalla od van vanaf")
    /// Between the ends of a range.
    static let to = words("to through thru till bis à au a al hasta alla do až az po tot t/m tm")
    /// Longer ways to write a range, and what they come down to.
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
        "left right centre center middle links rechts mitte li re gauche droite bis ter")
    /// Before a number, these make it a count, a limit or a remark.
    static let remarks = words(
        "ca circa approx about max min ab up je total gesamt anzahl seats places plätze sitze "
            + "miejsca except without not ohne außer nur only sauf bez around etwa "
            + "reserved reserviert restricted")

    private static func words(_ text: String) -> Set<String> {
        Set(text.split(separator: " ").map(String.init))
    }
}
