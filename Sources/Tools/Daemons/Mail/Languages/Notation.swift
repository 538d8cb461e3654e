import CommandSupport
import Primitives

import struct SystemIO.LocalTime

/// How a language writes times and money in the mail to buyers. The web pages get their formats
/// from the browser, whose rules are those of Unicode's CLDR. try_letters.py checks that the mail
/// and the pages agree.
struct Notation {
    enum SymbolPosition { case before, beforeSpace, after }

    /// The names with spaces between them, beginning with Sunday and with January.
    var weekdays, months: String
    /// Formats a date, including the word that leads to the time of day, such as "at".
    var date:
        @Sendable (_ weekday: Substring, _ day: Int32, _ month: Substring, _ year: Int32) -> String
    /// Nil for a 24-hour clock.
    var dayHalves: (morning: String, afternoon: String)?
    var hourMark = ":"
    var colon = ":"
    var decimalMark = ",", groupMark = "."
    /// Shorter numbers get no thousands separator.
    var groupedDigitsMin = 4
    /// The size of all groups but the last. India writes 12,34,567.
    var higherGroupDigits = 3
    var symbolPosition = SymbolPosition.after
    /// Such as `EUR=€ GBP=£`. A currency's last entry counts. Without one, its code is written.
    var symbols: String

    /// Formats a show's time. It names no zone if the time is the venue's, because guests go by the
    /// clocks there.
    func text(of time: LocalTime, until end: LocalTime? = nil) -> String {
        var text = "\(day(of: time)) \(clock(of: time))"
        if let end {
            text += (day(of: end) == day(of: time) ? "–" : " – \(day(of: end)) ") + clock(of: end)
        }
        return time.zone == nil ? "\(text) UTC" : text
    }

    /// Formats a deadline. It names the zone, because the reader may be elsewhere.
    func deadline(_ time: LocalTime) -> String {
        "\(day(of: time)) \(clock(of: time)) \(time.zone ?? "UTC")"
    }

    /// Formats an amount. A whole amount gets no decimals.
    func text(of amount: Int64, in currency: Currency) -> String {
        let parts = currency.text(amount).split(separator: ".")
        let isGrouped = parts[0].count >= groupedDigitsMin
        var number = ""
        for (index, digit) in parts[0].reversed().enumerated() {
            let endsGroup = index >= 3 && (index - 3) % higherGroupDigits == 0
            number = "\(digit)\(isGrouped && endsGroup ? groupMark : "")\(number)"
        }
        if parts.count > 1, Int(parts[1]) != 0 { number += decimalMark + parts[1] }
        let entry = symbols.split(separator: " ").last { $0.hasPrefix("\(currency.code)=") }
        let symbol = entry.map { String($0.dropFirst("EUR=".count)) } ?? currency.code
        guard symbolPosition != .after else { return "\(number)\u{A0}\(symbol)" }
        let hasSpace = symbolPosition == .beforeSpace || symbol.last?.isLetter == true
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
        let hourFrom1To12 = (time.hour + 11) % 12 + 1
        return "\(hourFrom1To12):\(minute) \(time.hour < 12 ? morning : afternoon)"
    }
}
