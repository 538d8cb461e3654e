import CommandSupport
import Inventory
import Primitives
import SeatingPlans

// Reads a single cell as a state, a time or an amount.

/// What a cell says about its ticket. The cases are named after their `Vocabulary`.
enum TicketState {
    case cancelled, unpaid, failed, pending, paid, uneventful
    /// Partly paid, or partly refunded.
    case partial

    var isUnsold: Bool { [.cancelled, .unpaid, .failed, .pending].contains(self) }

    private static let vocabularies: [(state: Self, words: Vocabulary)] = [
        (.partial, .partly), (.cancelled, .cancelled), (.unpaid, .unpaid), (.failed, .failed),
        (.pending, .pending), (.paid, .paid), (.uneventful, .uneventful),
    ]

    /// Reads a phrase such as "Not paid" or "Cancelled by customer". Nil if a word is unknown.
    init?(_ text: String) {
        let all = String(text.replacing(" - ", with: "(").prefix { !"(:,".contains($0) }).plainWords
            .prefix { $0 != "by" }.filter {
                !Vocabulary.filler.has($0) && !Vocabulary.state.has($0)
            }
        func isKnown(_ word: String) -> Bool { Self.vocabularies.contains { $0.words.has(word) } }
        let isOneWord = !all.allSatisfy(isKnown) && isKnown(all.joined())
        let words = isOneWord ? [all.joined()] : all.filter { !Vocabulary.no.has($0) }
        guard words.allSatisfy(isKnown),
            let state = Self.vocabularies.first(where: { $0.words.isIn(words) })?.state
        else { return nil }
        // "Confirmed (unpaid)" isn't paid.
        let remark = text.drop { !"(:,-".contains($0) }.dropFirst().prefix(40)
        if state == .paid, !remark.isEmpty, let other = Self(String(remark)), other != .uneventful {
            self = other
            return
        }
        let opposite: Self = state == .paid ? .unpaid : .uneventful
        self = !isOneWord && Vocabulary.no.isIn(all) ? opposite : state
    }

    /// The state that each of a column's values stands for, where an empty cell is "". A header may
    /// itself be a state, as with "yes" under "Cancelled", or a date under "Refunded at".
    static func all(in values: Set<String>, under header: String) -> [String: Self] {
        func answer(_ text: String) -> Bool? {
            let word = text.contains(where: \.isNumber) ? text : text.plainWords.joined()
            if word == "1" || Vocabulary.yes.has(word) { return true }
            return word == "0" || text.isEmpty || Vocabulary.no.has(word) ? false : nil
        }
        let isReason = header.plainWords.contains("reason") || header.hasSuffix("ed by")
        let subject = header.plainWords == ["returned"] ? .cancelled : Self(header)
        let answers = subject == .paid ? Set(values.map(answer)) : [nil]
        var states: [String: Self] = [:]
        for value in values {
            // Skipping codes and addresses saves time in a large table.
            let isCode = value.prefix(values.count > 200 ? .max : 4).contains(where: \.isNumber)
            let state = isCode ? nil : Self(value)
            if subject == .cancelled || subject == .unpaid {
                let isSo =
                    answer(value)
                    ?? (isReason || state == .paid || CellTime(value)?.days.first != nil)
                let isOwnState = state == .cancelled || state == .partial
                states[value] = isSo ? subject : isOwnState ? state : .uneventful
            } else if !answers.contains(nil), !value.isEmpty || answers.contains(true) {
                states[value] = answer(value) == true ? .paid : .unpaid
            } else {
                states[value] = state
            }
        }
        return states
    }
}

/// A date, a time of day, or both, in an unknown time zone. It lets `show:VALUE` match two
/// spellings of one start, and recognizes the date under "Cancelled at".
struct CellTime {
    /// Days since 1970. `01/02/2031` has two readings, and `19:30` has none.
    let days: [Int64]
    /// Minutes since midnight.
    private(set) var minute: Int64?

    static let months = [
        "jan ene gen", "feb fev", "mar mrz maa mrt", "apr avr abr", "may mai mag mei",
        "jun juin giu", "jul juil lug", "aug aou ago", "sep set", "oct okt ott out", "nov",
        "dec dez dic",
    ].map { $0.split(separator: " ") }

    init?(_ text: String) {
        func numbers(in text: Substring) -> [Int64] {
            text.split { !$0.isNumber }.map { Int64(Int32($0) ?? -1) }
        }
        let head = text.prefix { $0 != ":" }
        var date = numbers(in: head)
        guard !date.isEmpty else { return nil }
        if text.count == 8, 20_000_101...20_991_231 ~= date[0] {
            date = [date[0] / 10_000, date[0] / 100 % 100, date[0] % 100]
        }
        let words = text.plainWords
        if let minutes = numbers(in: text[head.endIndex...]).first, var hour = date.popLast() {
            if words.contains("am") || words.contains("pm") { hour %= 12 }
            minute = (hour + (words.contains("pm") ? 12 : 0)) * 60 + minutes
            // Spreadsheets add midnight to a date.
            if minute == 0 { minute = nil }
        }
        // 19.30 and 19h30 have no colon.
        if date.count == 5, head.endIndex == text.endIndex {
            minute = date[3] * 60 + date[4]
            date.removeLast(2)
        }
        let named = words.compactMap { word in
            Self.months.firstIndex { $0.contains { word.hasPrefix($0) } }
        }
        // The positions of the year, the month and the day.
        var layouts = [(0, 1, 2), (2, 1, 0), (2, 0, 1)]
        if let month = named.last, date.count == 2 {
            date.insert(Int64(month) + 1, at: 1)
            layouts.removeLast()
        }
        days = layouts.compactMap { year, month, day in
            guard date.count == 3, year == 2 || date[0] > 31 else { return nil }
            let parts = [date[year] + (date[year] < 100 ? 2_000 : 0), date[month], date[day]]
            let iso = parts.map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: "-")
            return WallTime(rfc3339: Array("\(iso)T00:00:00Z".utf8)).map {
                $0.rawValue / 86_400_000
            }
        }
        if days.isEmpty, minute == nil || !date.isEmpty { return nil }
    }
}

extension Currency {
    private static let symbols = ["EUR": "€", "GBP": "£", "JPY": "¥", "INR": "₹"]

    /// Signs that are words, with the currencies that use them.
    private static let localSigns = [
        "zł": ["PLN"], "kr": ["SEK", "NOK", "DKK", "ISK"], "fr": ["CHF"], "kč": ["CZK"],
        "ft": ["HUF"], "lei": ["RON"],
    ]

    /// Currencies whose code ends in D, such as USD and CAD, are taken to be dollars.
    var signs: [String] { [code, Self.symbols[code] ?? (code.hasSuffix("D") ? "$" : code)] }

    /// Whether a text such as "Price (USD)" names another currency.
    func isContradicted(by text: String) -> Bool {
        let names = ["euro": "€", "euros": "€", "dollar": "$", "dollars": "$", "pounds": "£"]
        let words = text.plainWords
        let symbols = text.filter(\.isCurrencySymbol).map(String.init)
        let bracketed = String(text.drop { $0 != "(" }.filter(\.isLetter)).lowercased()
        if let codes = Self.localSigns[bracketed] { return !codes.contains(code) }
        // If the event's own symbol isn't known, any symbol but the euro's may be it.
        return words.contains { Vocabulary.currency.has($0) && $0 != code.lowercased() }
            || (symbols + words.compactMap { names[$0] }).contains {
                !signs.contains($0) && (signs[1] != code || $0 == "€")
            }
    }

    /// Reads a cell such as `1 045,00 €`. `-45.00`, `45.00-` and `(45.00)` are negative.
    func amount(inCell cell: String, isMinor: Bool = false) -> Int64? {
        var text = cell.uppercased()
        for sign in signs where text.dropFirst().hasPrefix(sign) && text.first == "-" {
            text = sign + "-" + text.dropFirst(1 + sign.count)
        }
        for sign in signs where text.hasPrefix(sign) || text.hasSuffix(sign) {
            text = String(text.replacing(sign, with: "", maxReplacements: 1).trimmingPrefix(" "))
        }
        let isNegative = text.prefix(1).contains(where: "-−–(".contains) || text.last == "-"
        if isNegative { text.removeAll(where: "-−–()".contains) }
        // A blank or an apostrophe separates thousands only if three digits follow.
        let groups = text.split { $0.isWhitespace || "'’".contains($0) }
        if groups.dropFirst().allSatisfy({ $0.prefix(while: \.isNumber).count == 3 }) {
            text = groups.joined()
        }
        guard let amount = isMinor ? Int64(text) : try? minorUnits(inTable: text),
            0...SectionPrice.amountMax ~= amount
        else { return nil }
        return isNegative ? -amount : amount
    }
}
