import CommandSupport

/// How a language writes times and money. The pages get this from the browser, whose rules are
/// those of Unicode's CLDR. try_letters.py compares the two.
struct Notation {
    /// From Sunday, and from January.
    let weekdays, months: String
    /// With the word before the time of day.
    var date:
        @Sendable (_ weekday: Substring, _ day: Int32, _ month: Substring, _ year: Int32) -> String
    var hasTwelveHours = false
    var colon = ":"
    var decimalMark = ",", groupMark = "."
    var groupedDigitsMin = 4
    var isSymbolFirst = false
    /// Such as `EUR=€ GBP=£`. Other currencies are written as their codes.
    let symbols: String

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
        var number = ""
        for (place, digit) in parts[0].reversed().enumerated() {
            let endsGroup = place > 0 && place % 3 == 0 && parts[0].count >= groupedDigitsMin
            number = "\(digit)\(endsGroup ? groupMark : "")\(number)"
        }
        if parts.count > 1, Int(parts[1]) != 0 { number += decimalMark + parts[1] }
        let entry = symbols.split(separator: " ").first { $0.hasPrefix("\(currency.code)=") }
        let symbol = entry.map { String($0.dropFirst(4)) } ?? currency.code
        guard isSymbolFirst else { return "\(number)\u{A0}\(symbol)" }
        return symbol + (symbol.last?.isLetter == true ? "\u{A0}" : "") + number
    }

    private func day(of time: LocalTime) -> String {
        date(
            weekdays.split(separator: " ")[time.weekday], time.day,
            months.split(separator: " ")[time.month], time.year)
    }

    private func clock(of time: LocalTime) -> String {
        let minute = "\(time.minute / 10)\(time.minute % 10)"
        guard hasTwelveHours else { return "\(time.hour):\(minute)" }
        return "\((time.hour + 11) % 12 + 1):\(minute) \(time.hour < 12 ? "AM" : "PM")"
    }
}
