import Primitives

/// Finds the columns of a price list that have prices, currencies and categories, and reads a
/// line's price. Only a column's whole name counts, because `extra_price` and `price_multiplier`
/// are no prices. Anything that could be another amount or another currency is an error.
struct PriceColumns {
    /// The roles that `--column` can give beside those of a table of seats.
    enum Role: String, CaseIterable {
        case price, category
        case cents = "price_cents"
    }

    private static let priceNames: Set = [
        "price", "prices", "preis", "prix", "precio", "prezzo", "prijs", "cena",
    ]
    private static let categoryNames: Set<String> = {
        let words = [
            "category", "kategorie", "categorie", "categoria", "kategoria", "class", "klasse",
            "band", "tier",
        ]
        let kinds = words + ["level", "zone", "group", "stufe", "gruppe"]
        let priced = ["price", "pricing", "preis"].flatMap { first in kinds.map { first + $0 } }
        return Set(words).union(priced).union(words.map { "seat\($0)" })
    }()
    private static let currencyNames: Set = ["currency", "ccy", "wahrung", "devise", "moneda"]
    private static let minorWords: Set = ["cent", "cents", "pence", "paise", "minor"]

    let price: Int
    let category: Int?
    private let currencies: [Int]
    private let header: TableHeader
    private let currency: Currency
    private let isMinor: Bool

    /// - Parameter chosen: the columns that the user has given a role.
    init(of header: TableHeader, chosen: [Role: ColumnOverride], currency: String)
        throws(PlanErrors)
    {
        (self.header, self.currency) = (header, Currency(currency))
        let names = header.cells.map(Column.letters)
        let read = names.indices.filter { !header.source.ignored.contains($0) }
        currencies = read.filter {
            Self.currencyNames.contains(String(names[$0].trimmingSuffix("code")))
        }
        // Beside a code such as P1, `Tier name` has the words for buyers.
        let categories = read.filter {
            Self.categoryNames.contains(String(names[$0].trimmingSuffix("name")))
        }
        category =
            chosen[.category]?.matches(in: header.cells).first
            ?? categories.first { names[$0].hasSuffix("name") } ?? categories.first
        let found =
            (chosen[.cents] ?? chosen[.price])?.matches(in: header.cells)
            ?? read.filter { Self.isPriceName(header.cells[$0]) }
        guard found.count == 1 else { throw Self.choice(among: found, or: read, header) }
        price = found[0]
        isMinor =
            chosen[.cents] != nil
            || !Self.minorWords.isDisjoint(with: header.cells[price].plainWords)
        try requireCurrency(inName: header.cells[price])
    }

    /// Whether the whole name is one for prices, such as `Ticket price`, `Preis (€)` or
    /// `price_cents`.
    static func isPriceName(_ name: String) -> Bool {
        var words = name.plainWords[...]
        if ["ticket", "seat", "unit"].contains(words.first) { words.removeFirst() }
        guard priceNames.contains(words.popFirst() ?? ""),
            !name.contains(where: { $0.isNumber || "%+*".contains($0) })
        else { return false }
        return words.allSatisfy { word in
            ["in", "en"].contains(word) || minorWords.contains(word)
                || Currency.isNamed(by: word, in: name)
        }
    }

    /// The refusal of a table that hasn't exactly one column of prices.
    private static func choice(among found: [Int], or read: [Int], _ header: TableHeader)
        -> PlanErrors
    {
        let others = read.filter { !header.columns.values.contains($0) && header.cells[$0] != "" }
        let names = (found.isEmpty ? others : found).map(header.name).joined(separator: ", ")
        let problem = found.isEmpty ? "no column is named Price" : "several columns may be prices"
        guard !names.isEmpty else { return PlanErrors(problem, at: header.source.location) }
        return PlanErrors(
            "\(problem). If one of these has each seat's whole price, name only that one Price, or "
                + "price_cents if 4500 means 45.00: \(names.excerpt). A command also takes "
                + "--column NAME=price or NAME=price_cents", at: header.source.location)
    }

    /// Refuses a name such as `price_usd` or `Price ($)` for an event in EUR.
    private func requireCurrency(inName name: String) throws(PlanErrors) {
        guard let other = currency.other(in: name) else { return }
        throw PlanErrors(
            "seems to be in \(other), but the event is in \(currency.code); if the prices "
                + "are in \(currency.code), name the column Price", value: name,
            at: header.source.location)
    }

    /// Tells the user which columns were taken.
    var explanation: String {
        let roles = [("section", header.sectionColumn), ("row", .row), ("seat", .seat)]
        let taken =
            roles.map { ($0, header.columns[$1]) }
            + [(isMinor ? "price in cents" : "price", price)]
            + [("category", category)]
        let parts = taken.compactMap { role, index in
            index.map { "\(header.name(at: $0).excerpt) as the \(role)" }
        }
        return "read the column \(parts.joined(separator: ", "))"
    }

    /// The line's price in minor units.
    func amount(in line: TableLine) throws(TableLine.LineError) -> Int64 {
        func makeError(_ index: Int, _ message: String) -> TableLine.LineError {
            let location = PlanError.Location(line: line.number, field: header.name(at: index))
            let value = line[at: index].isEmpty ? nil : line[at: index]
            return TableLine.LineError(location: location, value: value, message: message)
        }
        if let index = currencies.first(where: { !currency.isMeant(by: line[at: $0]) }) {
            throw makeError(index, "isn't the event's currency, \(currency.code)")
        }
        if line[at: price].isEmpty { throw makeError(price, "is empty; fill in the price") }
        if line.cells.count > header.cells.count, Int(line[at: price + 1]) != nil {
            throw makeError(price, "may go on in the next cell; put a price with a comma in quotes")
        }
        guard let amount = currency.amount(inCell: line[at: price], isMinor: isMinor), amount >= 0
        else {
            let example = isMinor ? "120000" : currency.text(120_000)
            throw makeError(
                price, "isn't a clear price in \(currency.code); write it like \(example)")
        }
        return amount
    }
}

extension String {
    fileprivate func trimmingSuffix(_ suffix: String) -> Substring {
        dropLast(hasSuffix(suffix) ? suffix.count : 0)
    }
}
