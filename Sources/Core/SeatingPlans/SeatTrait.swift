/// A property of seats that matters to their sale, such as a restricted view, as a cell or a
/// column's name mentions it. A seating plan can only store `wheelchair` and `aisle`, so ignored
/// traits lead to notes for the user.
enum SeatTrait: CaseIterable {
    /// In order of precedence: a "wheelchair companion" needs no wheelchair place.
    case companion, wheelchair, view, availability, aisle, price

    /// The beginnings of words. Those with up to four letters count only as whole words.
    private var stems: String {
        switch self {
        case .companion: "companion carer begleit accompagn acompan begeleid"
        case .wheelchair:
            "wheelchair accessib accesib handicap ada rollstuhl barrierefrei behindert pmr "
                + "ufr roulant ruedas rotelle disabil rolstoel wozek vozick kerekesszek"
        case .view: "view restrict obstruct pillar sicht eingeschrankt saule visib"
        case .availability:
            "status avail unavail blocked reserv sold sale sellable bookable kill killed hold held "
                + "house broken disabled active inactive gesperrt verkauf verfugbar bloqu "
                + "enabled locked deleted removed hidden booked occupied taken forsale onsale"
        case .aisle: "aisle gang gangway gangplatz gap allee pasillo corridoio gangpad"
        case .price:
            "price pricing preis prix precio prezzo prijs cena cost tarif categ cat kateg kat pk "
                + "class klasse band type typ kind art platzart platzkateg fee surcharge "
                + "amount fare zuschlag"
        }
    }

    private static let allStems = allCases.map { ($0, $0.stems.split(separator: " ")) }
    /// Words that add no meaning beside a trait, as in "wheelchair space".
    private static let fillers = Set(
        ("is seat seats space spaces place places spot position bay user access platz fauteuil "
            + "silla de sedia a has flag").split(separator: " ").map(String.init))

    /// The trait that a text mentions, if any. `isPlain` is true if the text says nothing else:
    /// true for "wheelchair space", and false for "not accessible".
    static func mentioned(in text: String) -> (trait: SeatTrait, isPlain: Bool)? {
        // Strip prefixes such as "is", because PostgreSQL turns `isBlocked` into `isblocked`.
        let words = text.plainWords.replacing(["wheel", "chair"], with: ["wheelchair"]).map {
            word in
            let prefix = ["is", "has", "seat"].first { word.hasPrefix($0) }?.count ?? 0
            return word.count > prefix + 3 ? String(word.dropFirst(prefix)) : word
        }
        // German joins "wheelchair companion" into one word, which begins like "wheelchair".
        if words.contains(where: { $0.hasPrefix("rollstuhlbegleit") }) { return (.companion, true) }
        for (trait, stems) in allStems {
            // The words that don't mention this trait.
            let others = words.filter { word in
                !stems.contains { $0.utf8.count > 4 ? word.hasPrefix($0) : word == $0 }
            }
            guard others.count < words.count else { continue }
            return (trait, others.allSatisfy(fillers.contains) && !text.contains(where: \.isNumber))
        }
        return text.unicodeScalars.first == "♿" ? (.wheelchair, words.isEmpty) : nil
    }

    /// What happens to a sale without this trait, and how to keep it.
    var loss: String {
        switch self {
        case .companion: "anybody can buy companions' seats; block them in the event to keep them"
        case .wheelchair: "it marks no wheelchair place; write yes in a column named Accessible"
        case .view: "buyers aren't told about the view; put such seats in a section that says so"
        case .availability: "all seats go on sale; remove the others, or block them in the event"
        case .aisle: "all seats of a row are neighbours; write aisle between seats that aren't"
        case .price:
            "the whole row has one price; give its seats their own prices in the event, "
                + "such as Stalls-C-5..12, or use this file for the event's prices"
        }
    }
}
