// Wall-clock time as text, YYYY-MM-DDTHH:MM:SS.mmmZ (RFC 3339 §5.6).

extension WallTime {
    /// The times that can be written: 1970-01-01T00:00:00.000Z to 9999-12-31T23:59:59.999Z.
    package static let rfc3339Range = WallTime.zero...WallTime(253_402_300_799_999)

    /// Reads a date and time with `Z` or a numeric offset, and an optional fraction of 1 to 9
    /// digits. Digits beyond milliseconds are dropped. Letters may be lower case, and a space may
    /// replace the `T` (§5.6). This clock has no leap seconds, so a leap second reads as the next
    /// second. Nil for anything else, for dates that don't exist, and outside `rfc3339Range`.
    package init?(rfc3339 text: some Collection<UInt8>) {
        self.init(text, plus: ["+"])
        guard Self.rfc3339Range.contains(self) else { return nil }
    }

    /// Reads one end of a time range in a query. Years start at 1. A space may replace the offset's
    /// `+`, because an unescaped plus sign in a query decodes to a space.
    package init?(bound text: some Collection<UInt8>) { self.init(text, plus: ["+", " "]) }

    private init?(_ text: some Collection<UInt8>, plus: [Unicode.Scalar]) {
        var scanner = DateTimeScanner(text.prefix(DateTimeScanner.longestText + 1), plus: plus)
        guard let milliseconds = scanner.dateTime() else { return nil }
        self.init(milliseconds)
    }

    /// As the API writes it.
    package var text: String {
        guard Self.rfc3339Range.contains(self) else { return "\(rawValue) ms" }
        var text: [UInt8] = []
        appendRFC3339(to: &text)
        return String(decoding: text, as: UTF8.self)
    }

    /// Appends the 24 characters of this time, which must be in `rfc3339Range`.
    package func appendRFC3339(to text: inout [UInt8]) {
        text.appendText(countMax: 24) { $0.put(self) }
    }
}

extension TextCursor {
    /// Writes the 24 characters of a time, which must be in `rfc3339Range`.
    package mutating func put(_ time: WallTime) {
        invariant(WallTime.rfc3339Range.contains(time), "\(time.rawValue) ms has no RFC 3339 text")
        let (days, rest) = UInt64(time.rawValue).quotientAndRemainder(dividingBy: 86_400_000)
        let date = CivilDate(daysSinceEpoch: Int(days))
        let milliseconds = UInt32(rest)
        let text = next(24)
        text.put("0000-00-00T00:00:00.000Z", at: 0)
        text.put(twoDigits: UInt32(date.year) / 100, at: 0)
        text.put(twoDigits: UInt32(date.year) % 100, at: 2)
        text.put(twoDigits: UInt32(date.month), at: 5)
        text.put(twoDigits: UInt32(date.day), at: 8)
        text.put(twoDigits: milliseconds / 3_600_000, at: 11)
        text.put(twoDigits: milliseconds / 60_000 % 60, at: 14)
        text.put(twoDigits: milliseconds / 1_000 % 60, at: 17)
        text.put(twoDigits: milliseconds / 10 % 100, at: 20)
        // The last digit of the milliseconds is added to the template's `0`.
        text[22] += UInt8(truncatingIfNeeded: milliseconds % 10)
    }
}

/// Reads one date and time, character by character. Nil at the first character that doesn't fit.
private struct DateTimeScanner {
    /// The length of a text with nine fraction digits and a numeric offset.
    static let longestText = 35

    private var rest: ArraySlice<UInt8>
    /// The characters accepted as the sign of an offset east of Greenwich.
    private let plus: [Unicode.Scalar]

    init(_ text: some Collection<UInt8>, plus: [Unicode.Scalar]) {
        rest = Array(text)[...]
        self.plus = plus
    }

    /// Milliseconds since 1970; negative for earlier times.
    mutating func dateTime() -> Int64? {
        guard let year = number(digits: 4), accept("-"),
            let month = number(digits: 2), accept("-"),
            let day = number(digits: 2), accept(anyOf: ["T", "t", " "]),
            let date = CivilDate(year: year, month: month, day: day),
            let minutes = hoursAndMinutes(), accept(":"),
            let seconds = number(digits: 2), seconds <= 60,
            let milliseconds = fraction(),
            let offsetMinutes = offset(), rest.isEmpty
        else { return nil }
        let allMinutes = date.daysSinceEpoch * 1_440 + minutes - offsetMinutes
        // Only the last minute of a UTC day can have a leap second (§5.7).
        guard seconds < 60 || (allMinutes + 1).isMultiple(of: 1_440) else { return nil }
        return Int64((allMinutes * 60 + seconds) * 1_000 + milliseconds)
    }

    /// `HH:MM`, 00:00 to 23:59, in minutes.
    private mutating func hoursAndMinutes() -> Int? {
        guard let hours = number(digits: 2), hours < 24, accept(":"),
            let minutes = number(digits: 2), minutes < 60
        else { return nil }
        return hours * 60 + minutes
    }

    /// An optional `.` and 1 to 9 digits, in milliseconds.
    private mutating func fraction() -> Int? {
        guard accept(".") else { return 0 }
        var nanoseconds = 0
        var digitWorth = 100_000_000
        guard var digit = number(digits: 1) else { return nil }
        while true {
            nanoseconds += digit * digitWorth
            digitWorth /= 10
            guard digitWorth > 0, let next = number(digits: 1) else { break }
            digit = next
        }
        return nanoseconds / 1_000_000
    }

    /// Minutes east of Greenwich. `-00:00` means that the local offset is unknown, but the time is
    /// still in UTC (§4.3).
    private mutating func offset() -> Int? {
        if accept(anyOf: ["Z", "z"]) { return 0 }
        if accept(anyOf: plus) { return hoursAndMinutes() }
        guard accept("-"), let minutes = hoursAndMinutes() else { return nil }
        return -minutes
    }

    private mutating func number(digits: Int) -> Int? {
        guard rest.count >= digits else { return nil }
        var number = 0
        for character in rest.prefix(digits) {
            guard (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(character) else { return nil }
            number = number * 10 + Int(character - UInt8(ascii: "0"))
        }
        rest.removeFirst(digits)
        return number
    }

    private mutating func accept(_ character: Unicode.Scalar) -> Bool {
        guard rest.first == UInt8(ascii: character) else { return false }
        rest.removeFirst()
        return true
    }

    private mutating func accept(anyOf characters: [Unicode.Scalar]) -> Bool {
        characters.contains { accept($0) }
    }
}
