import HTTPProtocol
import Primitives

/// The role of a column in a table of seats, recognised by the names that people give it. For
/// example, `Row`, `Reihe` and `row_number` all name `.row`.
enum Column: String, CaseIterable {
    case section
    case sectionName = "section_name"
    case row, seat, accessible, standing, quantity, color

    /// The usual names in English and German, in lower case, without accents, blanks and
    /// punctuation.
    private var names: [StaticString] {
        switch self {
        case .section:
            [
                "section", "sections", "block", "area", "sector", "zone", "bereich", "sektor",
                "abschnitt",
            ]
        case .sectionName: ["sectionname", "blockname", "areaname", "bereichsname", "bezeichnung"]
        case .row: ["row", "rows", "rowname", "rownumber", "reihe", "reihen", "table", "tisch"]
        case .seat:
            [
                "seat", "seats", "seatnumber", "seatnumbers", "seatno", "place", "places", "chair",
                "platz", "platze", "plaetze", "platznummer", "platznr", "sitz", "sitze", "sitznr",
                "sitznummer", "sitzplatz", "sitzplatze", "sitzplaetze",
            ]
        case .accessible:
            [
                "accessible", "accessibility", "wheelchair", "wheelchairs", "rollstuhl",
                "rollstuhlplatz", "rollstuhlplatze", "rollstuhlplaetze", "barrierefrei",
            ]
        case .standing:
            [
                "standing", "standingplaces", "generaladmission", "stehplatz", "stehplatze",
                "stehplaetze",
            ]
        case .quantity: ["capacity", "quantity", "count", "anzahl", "kapazitat", "kapazitaet"]
        case .color: ["color", "colour", "farbe"]
        }
    }

    /// The names in French, Spanish, Italian, Dutch, Polish, Czech, Slovak and Hungarian.
    private var translations: String {
        switch self {
        case .section:
            "secteur bloc seccion zona bloque sezione settore vak sekcja strefa sekce sekcia blok "
                + "szektor"
        case .row: "rangee fila mesa tavolo rij tafel rzad rada rad sor"
        case .seat:
            "siege sieges fauteuil fauteuils asiento asientos butaca butacas posto posti stoel "
                + "stoelen plaats plaatsen miejsce miejsca sedadlo sedadla misto mista miesto szek"
        case .sectionName, .accessible, .standing, .quantity, .color: ""
        }
    }

    /// Names that may also mean something else.
    private var ambiguousNames: String {
        switch self {
        case .section: "category level tier kategorie ebene rang categorie categoria kategoria"
        case .seat: "number numbers no nummer nummern nr numero numer cislo"
        case .sectionName, .row, .accessible, .standing, .quantity, .color: ""
        }
    }

    /// Names made of two words: `seat_row`, `Row No.`.
    private var compounds: [String] {
        guard [.section, .row, .seat].contains(self) else { return [] }
        let endings = ["no", "nr", "num", "number", "nummer", "label", "name", "letter"]
        return names.map { "\($0)" }.flatMap { name in
            endings.map { name + $0 } + (self == .seat ? [] : ["seat" + name, "sitz" + name])
        }
    }

    /// Names that only databases use.
    private var databaseNames: String {
        switch self {
        case .section: "sec sect"
        case .sectionName: "sectiontitle sectiondisplayname"
        case .standing: "isstanding standingcapacity gacapacity isgeneraladmission"
        case .quantity: "qty seatcount numseats numberofseats noofseats maxcapacity"
        case .color: "sectioncolor sectioncolour"
        case .row, .seat, .accessible: ""
        }
    }

    /// How certain it is that a name means its role, from the most certain to the least. So a lower
    /// rank is better. If several columns suggest one role, `TableHeader` picks the lowest rank.
    enum Rank: Comparable {
        /// `usual` is one of `names`. `other` is a translation or a compound.
        case usual, other
        /// A database's name, such as `section_code` or `num_fila`.
        case databaseName
        /// A database's key, such as `section_id`, which may be a number that only the database
        /// knows.
        case key
        /// One of `ambiguousNames`, such as `level`.
        case ambiguous
        /// A database's code that may mean something else, such as `zone_code` or `seat_code`.
        case ambiguousCode
        /// A database's key that may mean something else, such as `level_id` or `seat_id`.
        case ambiguousKey

        var isFromDatabase: Bool {
            [.databaseName, .key, .ambiguousCode, .ambiguousKey].contains(self)
        }
    }

    private static let byName: [String: (column: Column, rank: Rank)] = {
        var all: [String: (column: Column, rank: Rank)] = [:]
        for column in allCases {
            for name in column.translations.split(separator: " ").map(String.init)
                + column.compounds
            {
                all[name] = (column, .other)
            }
            for name in column.ambiguousNames.split(separator: " ") {
                all[String(name)] = (column, .ambiguous)
            }
            for name in column.databaseNames.split(separator: " ") {
                all[String(name)] = (column, .databaseName)
            }
            for name in column.names { all["\(name)"] = (column, .usual) }
        }
        return all
    }()

    /// The column that a header's cell names. The cell may use two languages (`Reihe / Row`) or
    /// have a note (`Row (A to Z)`).
    static func named(by text: String) -> (column: Column, rank: Rank)? {
        let meanings = text.prefix { $0 != "(" }.split { "/|".contains($0) }.map {
            let name = letters(of: String($0))
            return byName[name] ?? namedWithAffixes(name)
        }
        // All languages in the cell must name the same column. The least certain rank counts.
        guard meanings.allSatisfy({ $0?.column == meanings[0]?.column }) else { return nil }
        return meanings.compactMap(\.self).max { $0.rank < $1.rank }
    }

    /// Recognises a section, row or seat whose name has a database's prefix or suffix.
    private static func namedWithAffixes(_ name: String) -> (column: Column, rank: Rank)? {
        for (stem, isKey) in NameAffixes.stems(of: name) {
            guard let (column, rank) = byName[stem], [.section, .row, .seat].contains(column)
            else { continue }
            // An ambiguous stem such as `number` means a seat only after "seat": `seats.number`
            // does, but `id_number` doesn't.
            if column == .seat, rank == .ambiguous, !name.hasPrefix("seat") { continue }
            // A `seat_category` or a `ticket_tier` is a price, or a kind of seat.
            if ["categ", "kateg", "tier"].contains(where: stem.hasPrefix) { continue }
            let ambiguousRank: Rank = isKey ? .ambiguousKey : .ambiguousCode
            // A `zone_id` may be a price zone instead of a part of the hall, so it gets a poor
            // rank.
            if stem == "zone" { return (column, ambiguousRank) }
            // So does a `seat_code`, because it often includes the section and the row: `S1-A-12`.
            let isCode = isKey || name.contains("code") || name.contains("slug")
            if rank == .ambiguous || isCode && column == .seat { return (column, ambiguousRank) }
            return (column, isKey ? .key : .databaseName)
        }
        return nil
    }

    /// Whether the word is a known name for this role, as `Reihe` is for `.row`.
    static func isName(_ word: String, of column: Column) -> Bool {
        byName[letters(of: word)]?.column == column
    }

    /// The known name of which the text is probably a misspelling.
    func similar(to text: String) -> StaticString? {
        similarName(to: Self.letters(of: text), among: names)
    }

    /// The text's letters in lower case and without accents: `Plätze (Nr.)` becomes `platzenr`.
    static func letters(of text: String) -> String {
        String(
            String.UnicodeScalarView(
                text.lowercased().decomposed.unicodeScalars.filter {
                    $0.properties.isAlphabetic
                        && $0.properties.canonicalCombiningClass == .notReordered
                }))
    }
}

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
    /// The endings of plurals such as seats, posti, Plätze, Reihen, stoelen and plaatsen.
    private static let plurals = ["s", "posti", "ze", "hen", "len", "sen"]

    /// Each way to read a name as a stem with affixes, and whether those affixes make it a key. For
    /// `sectionid`, the results include the stem `section` as a key.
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
