import CommandSupport

/// How a language writes times and money. The pages get this from the browser, whose rules are
/// those of Unicode's CLDR. try_letters.py compares the two.
struct Notation {
    enum SymbolPlace { case before, beforeSpace, after }

    /// From Sunday, and from January.
    var weekdays, months: String
    /// With the word before the time of day.
    var date:
        @Sendable (_ weekday: Substring, _ day: Int32, _ month: Substring, _ year: Int32) -> String
    /// Nil for a 24-hour clock.
    var dayHalves: (morning: String, afternoon: String)?
    var hourMark = ":"
    var colon = ":"
    var decimalMark = ",", groupMark = "."
    var groupedDigitsMin = 4
    /// The size of all groups but the last. India writes 12,34,567.
    var higherGroupDigits = 3
    var symbolPlace = SymbolPlace.after
    /// Such as `EUR=€ GBP=£`. A currency's last entry counts. Without one, its code is written.
    var symbols: String

    /// Names no zone if the time is the venue's, because guests go by the clocks there.
    func text(of time: LocalTime, until end: LocalTime? = nil) -> String {
        var text = "\(day(of: time)) \(clock(of: time))"
        if let end {
            text += (day(of: end) == day(of: time) ? "–" : " – \(day(of: end)) ") + clock(of: end)
        }
        return time.zone == nil ? "\(text) UTC" : text
    }

    /// Names the zone, because the reader may be elsewhere.
    func deadline(_ time: LocalTime) -> String {
        "\(day(of: time)) \(clock(of: time)) \(time.zone ?? "UTC")"
    }

    /// A whole amount has no decimals.
    func text(of amount: Int64, in currency: Currency) -> String {
        let parts = currency.text(amount).split(separator: ".")
        let isGrouped = parts[0].count >= groupedDigitsMin
        var number = ""
        for (place, digit) in parts[0].reversed().enumerated() {
            let endsGroup = place >= 3 && (place - 3) % higherGroupDigits == 0
            number = "\(digit)\(isGrouped && endsGroup ? groupMark : "")\(number)"
        }
        if parts.count > 1, Int(parts[1]) != 0 { number += decimalMark + parts[1] }
        let entry = symbols.split(separator: " ").last { $0.hasPrefix("\(currency.code)=") }
        let symbol = entry.map { String($0.dropFirst(4)) } ?? currency.code
        guard symbolPlace != .after else { return "\(number)\u{A0}\(symbol)" }
        let hasSpace = symbolPlace == .beforeSpace || symbol.last?.isLetter == true
        return symbol + (hasSpace ? "\u{A0}" : "") + number
    }

    private func day(of time: LocalTime) -> String {
        date(
            weekdays.split(separator: " ")[time.weekday], time.day,
            months.split(separator: " ")[time.month], time.year)
    }

    private func clock(of time: LocalTime) -> String {
        let minute = "\(time.minute / 10)\(time.minute % 10)"
        guard let (morning, afternoon) = dayHalves else {
            return "\(time.hour)\(hourMark)\(minute)"
        }
        return "\((time.hour + 11) % 12 + 1):\(minute) \(time.hour < 12 ? morning : afternoon)"
    }
}
