package import Primitives

// Reads money in a table's cells and headers, for price lists, orders and providers' exports alike.

extension Currency {
    /// Codes of ISO 4217 that count in any case. Others only count in capitals beside small
    /// letters, as in `Price (KES)`, because `PRICE FEE` names no currency.
    private static let commonCodes =
        "usd eur gbp chf cad aud nzd jpy cny inr sek nok dkk pln czk huf brl mxn zar sgd hkd"
        .split(separator: " ").map(String.init)
    private static let shortWords: Set = [
        "vat", "tax", "fee", "net", "ttc", "gst", "tva", "iva", "vip",
    ]
    /// The currencies that each sign may mean. `$` also means all codes that end in D.
    private static let signs = [
        "€": "EUR", "euro": "EUR", "euros": "EUR", "£": "GBP EGP", "pounds": "GBP EGP",
        "$": "MXN ARS CLP COP", "dollars": "", "us$": "USD", "r$": "BRL", "¥": "JPY CNY",
        "₹": "INR", "₦": "NGN", "₩": "KRW", "zł": "PLN", "kč": "CZK", "ft": "HUF", "fr": "CHF",
        "kr": "SEK NOK DKK ISK", "lei": "RON",
    ]

    /// Whether a text such as `€` or `eur` can mean this currency. An empty one can.
    package func isMeant(by sign: String) -> Bool {
        let sign = sign.looseForm
        return sign.isEmpty || sign == code.lowercased() || Self.signs[sign]?.contains(code) == true
            || ["$", "dollars"].contains(sign) && code.hasSuffix("D")
    }

    /// Whether one of a header's `plainWords` names a currency.
    static func isNamed(by word: String, in header: String) -> Bool {
        let isInCapitals = header.contains(word.uppercased()) && header != header.uppercased()
        return signs.keys.contains { $0 == word || Column.letters(of: $0) == word }
            || word.utf8.count == 3 && !shortWords.contains(word)
                && (isInCapitals || commonCodes.contains(word))
    }

    /// The other currency that a header such as `price_usd` or `Price ($)` names.
    package func other(in header: String) -> String? {
        let words = header.lowercased().split { !$0.isLetter }.map(String.init) + header.plainWords
        let named = words.filter {
            Self.signs[$0] != nil || $0.utf8.count == 3 && Self.isNamed(by: $0, in: header)
        }
        return (named + header.filter(\.isCurrencySymbol).map(String.init))
            .first { !isMeant(by: $0) }?.uppercased()
    }

    /// Reads a cell such as `$45.00`, `1 045,50 €` or `45,-`. The cells `-45.00`, `45.00-` and
    /// `(45.00)` are negative. Nil for another currency, and for `1,200`, which has two readings.
    /// - Parameter isMinor: whether 4500 means 45.00.
    package func amount(inCell cell: String, isMinor: Bool = false) -> Int64? {
        let before = cell.prefix { !$0.isNumber }
        let number = cell[before.endIndex...].prefix {
            $0.isNumber || $0.isWhitespace || ".,'’".contains($0)
        }
        var after = cell[number.endIndex...]
        var groups = number.split { $0.isWhitespace || "'’".contains($0) }
        if number.last == "," || number.last == ".", after.first == "-" || after.first == "–" {
            after.removeFirst()
            groups[groups.count - 1].removeLast()
        }
        let minus = (before + after).filter("-−–()".contains)
        let decimals = isMinor ? 0 : decimals
        // A blank or an apostrophe separates thousands only if three digits follow. `.50` isn't 50,
        // but `Fr. 50` is.
        guard ["", "-", "−", "–", "()"].contains(minus),
            [before, after].allSatisfy({ isMeant(by: $0.filter { !minus.contains($0) }) }),
            before.last != "." || before.dropLast().last?.isLetter == true,
            groups.dropFirst().allSatisfy({ $0.prefix(while: \.isNumber).count == 3 }),
            let amount = groups.joined().withoutThousandsSeparators(decimals: decimals)
                .minorUnits(decimals: decimals)
        else { return nil }
        return minus.isEmpty ? amount : -amount
    }
}
