import Primitives

/// Finds the columns of a seat list that have prices, currencies and categories, and reads a line's
/// price. Anything that could be another amount or another currency is an error.
struct PriceColumns {
    private static let priceStems = ["price", "preis", "prix", "precio", "prezzo", "prijs", "cena"]
    private static let priceWords: Set = ["cost", "amount", "fare", "tarif", "betrag"]
    /// Beside "price", these make the column one of names or keys, as in `Price level`.
    private static let categoryStems = [
        "categ", "kateg", "class", "klasse", "band", "group", "gruppe", "tier",
    ]
    private static let keyWords: Set = ["level", "zone", "stufe", "code", "type", "name", "id"]
    private static let currencyWords: Set = ["currency", "ccy", "wahrung", "devise", "moneda"]
    private static let minorWords: Set = ["cent", "cents", "pence", "paise", "minor"]
    /// Codes of ISO 4217 that count in any case. Others only count in capitals beside small
    /// letters, as in `Price (KES)`, because `New price` and `PRICE INC FEE` name no currency.
    private static let commonCodes =
        "usd eur gbp chf cad aud nzd jpy cny inr sek nok dkk pln czk huf brl mxn zar sgd hkd"
        .split(separator: " ").map(String.init)
    private static let shortWords: Set = ["vat", "tax", "net", "ttc", "gst", "tva", "iva", "vip"]
    /// The currencies that each sign may mean. `$` also means all codes that end in D.
    private static let signs = [
        "€": "EUR", "euro": "EUR", "euros": "EUR", "£": "GBP EGP", "pounds": "GBP EGP",
        "$": "MXN ARS CLP COP", "dollars": "", "us$": "USD", "r$": "BRL", "¥": "JPY CNY",
        "₹": "INR", "₦": "NGN", "₩": "KRW", "zł": "PLN", "kč": "CZK", "ft": "HUF", "fr": "CHF",
        "kr": "SEK NOK DKK ISK",
    ]

    let price: Int
    let category: Int?
    private let currencies: [Int]
    private let header: TableHeader
    private let currency: String
    private let decimals: Int

    /// - Parameter chosen: the column of prices, if the user has named it.
    init(of header: TableHeader, chosen: ColumnOverride?, currency: String) throws(PlanErrors) {
        (self.header, self.currency) = (header, currency)
        let names = header.cells.map(\.plainWords)
        let read = names.indices.filter { !header.source.ignored.contains($0) }
        func mentions(_ stems: [String], _ index: Int) -> Bool {
            stems.contains { names[index].joined().contains($0) }
        }
        currencies = read.filter { !Self.currencyWords.isDisjoint(with: names[$0]) }
        let priced = read.filter {
            mentions(Self.priceStems, $0) || !Self.priceWords.isDisjoint(with: names[$0])
        }
        let keyed = priced.filter { !Self.keyWords.isDisjoint(with: names[$0]) }
        let named = read.filter { mentions(Self.categoryStems, $0) } + keyed
        category = named.first { !names[$0].contains("id") }
        let others = named + currencies
        let found = chosen?.matches(in: header.cells) ?? priced.filter { !others.contains($0) }
        guard found.count == 1 else {
            let problem =
                found.isEmpty
                ? "no column is named Price"
                : "\(found.map(header.name).joined(separator: " and ").excerpt) may have the prices"
            throw PlanErrors(
                "\(problem); keep one column of prices with that name", at: header.source.location)
        }
        price = found[0]
        decimals = Self.minorWords.isDisjoint(with: names[price]) ? currencyDecimals(currency) : 0
        try requireCurrency(inName: header.cells[price])
    }

    /// Refuses a name such as `price_usd` or `Price ($)` for an event in EUR.
    private func requireCurrency(inName name: String) throws(PlanErrors) {
        let words = name.lowercased().split { !$0.isLetter }.map(String.init) + name.plainWords
        func isCode(_ word: String) -> Bool {
            let isInCapitals = name.contains(word.uppercased()) && name != name.uppercased()
            return word.utf8.count == 3 && !Self.shortWords.contains(word)
                && (isInCapitals || Self.commonCodes.contains(word))
        }
        let signs = words.filter { Self.signs[$0] != nil || isCode($0) }
        let symbols = name.filter(\.isCurrencySymbol).map(String.init)
        guard let other = (signs + symbols).first(where: { !isOfCurrency($0) }) else { return }
        throw PlanErrors(
            "seems to be in \(other.uppercased()), but the event is in \(currency); if the prices "
                + "are in \(currency), name the column Price", value: name,
            at: header.source.location)
    }

    private func isOfCurrency(_ sign: String) -> Bool {
        let sign = sign.looseForm
        return sign.isEmpty || sign == currency.lowercased()
            || Self.signs[sign]?.contains(currency) == true
            || ["$", "dollars"].contains(sign) && currency.hasSuffix("D")
    }

    /// The line's price in minor units.
    func amount(in line: TableLine) throws(TableLine.LineError) -> Int64 {
        func makeError(_ index: Int, _ message: String) -> TableLine.LineError {
            let location = PlanError.Location(line: line.number, field: header.name(at: index))
            let value = line[at: index].isEmpty ? nil : line[at: index]
            return TableLine.LineError(location: location, value: value, message: message)
        }
        if let index = currencies.first(where: { !isOfCurrency(line[at: $0]) }) {
            throw makeError(index, "isn't the event's currency, \(currency)")
        }
        if line[at: price].isEmpty { throw makeError(price, "is empty; fill in the price") }
        if line.cells.count > header.cells.count, Int(line[at: price + 1]) != nil {
            throw makeError(price, "may go on in the next cell; put a price with a comma in quotes")
        }
        guard let amount = amount(inCell: line[at: price]) else {
            let example = decimals == 0 ? "1200" : "1200." + String(repeating: "0", count: decimals)
            throw makeError(price, "isn't a clear price in \(currency); write it like \(example)")
        }
        return amount
    }

    /// Reads a cell such as `$45.00`, `1 045,50 €` or `45,-`.
    private func amount(inCell cell: String) -> Int64? {
        let before = cell.prefix { !$0.isNumber }
        let number = cell[before.endIndex...].prefix { $0.isNumber || ".,'’ ".contains($0) }
        var after = cell[number.endIndex...]
        var groups = number.split { "'’ ".contains($0) }
        if number.last == "," || number.last == ".", after.first == "-" || after.first == "–" {
            after.removeFirst()
            groups[groups.count - 1].removeLast()
        }
        // A blank or an apostrophe separates thousands only if three digits follow. `.50` isn't 50,
        // but `Fr. 50` is.
        guard isOfCurrency(String(before)), isOfCurrency(String(after)),
            before.last != "." || before.dropLast().last?.isLetter == true,
            groups.dropFirst().allSatisfy({ $0.prefix(while: \.isNumber).count == 3 })
        else { return nil }
        return groups.joined().withoutThousandsSeparators(decimals: decimals)
            .minorUnits(decimals: decimals)
    }
}
