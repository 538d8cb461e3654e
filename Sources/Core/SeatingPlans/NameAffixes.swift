/// The words that databases put around a column's name: `sectionId`, `fk_row`, `seats.number`.
enum NameAffixes {
    private static let keys = ["id", "key", "ref", "fk", "pk", "uuid", "guid"]
    private static let numbers = [
        "no", "nr", "num", "nbr", "number", "nummer", "numer", "numero", "numerode", "numerodi",
    ]
    private static let labels = [
        "code", "cd", "label", "name", "naam", "nom", "nome", "letter", "slug",
    ]
    private static let tables = ["venue", "hall", "seat", "seats", "seating", "ticket", "sections"]
    private static let prefixes = [""] + keys + numbers + labels + tables
    /// German joins words with an s, as in `Bereichs-ID`.
    private static let suffixes = [""] + (keys + numbers + labels).flatMap { [$0, "s" + $0] }
    /// Plurals of rows and seats end like this.
    private static let plurals = ["s", "posti", "ze", "hen", "len", "sen"]

    /// All that a name may be without its affixes, and whether those call it a key.
    /// - Parameter name: in lower case, and without punctuation.
    static func stems(of name: String) -> [(stem: String, isKey: Bool)] {
        let endings = suffixes.filter(name.hasSuffix)
        return prefixes.filter(name.hasPrefix).flatMap { prefix in
            endings.compactMap { suffix in
                let stem = String(name.dropFirst(prefix.count).dropLast(suffix.count))
                let isKey = keys.contains(prefix) || keys.contains(where: suffix.hasSuffix)
                // `num_rows` and `hall_seats` are counts.
                return !isKey && plurals.contains(where: stem.hasSuffix) ? nil : (stem, isKey)
            }
        }
    }
}
