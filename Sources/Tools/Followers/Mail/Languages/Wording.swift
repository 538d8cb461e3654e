import CommandSupport
import Glibc
import Primitives
import SystemIO

/// The texts of one of the buyer's page's languages.
struct Wording {
    typealias Sentence = @Sendable (String) -> String

    struct Money {
        /// Only these say that money has gone back.
        let refunded, refundedToCard, chargedBack: Sentence
        let underWay, delayed, disputed, failed, collect, owed, due, owedInAll: Sentence
        let surcharge, toPayer, bounced: Sentence
        let surplus, nothing: String
    }

    let language: String
    /// Headings.
    let tickets, newTickets, offer, newDate, showCancelled, orderCancelled, refund: String
    let changed, passedOn: String
    /// Labels.
    let order, total, open, pay, questions: String
    let keep, issued, replaced, givenAway, notValid, validBelow, othersStay, ask: String
    let payBy: Sentence
    let moved: @Sendable (_ former: String, _ new: String) -> String
    let staysValid, staysReserved, notReserved: String
    let money: Money
    /// From Sunday, and from January.
    let weekdays, months: String
    let date:
        @Sendable (_ weekday: Substring, _ day: Int32, _ month: Substring, _ year: Int32) -> String

    /// Use it before other threads start. Adding a variable can crash their `getenv`, but changing
    /// one can't.
    static let machineZone = {
        setenv("TZ", ":/etc/localtime", 0)
        return String(cString: getenv("TZ"))
    }()

    /// The time in the zone, or in UTC if this machine doesn't know the zone.
    func text(of time: WallTime, in zone: String?) -> String {
        let file = zone.flatMap(Self.file(ofZone:))
        // The C library has only one zone at a time, and only this thread uses it.
        setenv("TZ", file.map { ":\($0)" } ?? "UTC0", 1)
        defer { setenv("TZ", Self.machineZone, 1) }
        tzset()
        var (seconds, parts) = (Int(time.rawValue / 1_000), tm())
        localtime_r(&seconds, &parts)
        let day = date(
            weekdays.split(separator: " ")[Int(parts.tm_wday)], parts.tm_mday,
            months.split(separator: " ")[Int(parts.tm_mon)], parts.tm_year + 1_900)
        let clock = [parts.tm_hour, parts.tm_min].map { "\($0 / 10)\($0 % 10)" }.joined(
            separator: ":")
        return "\(day), \(clock) (\(file != nil ? zone ?? "" : "UTC"))"
    }

    /// Browsers still use old names such as Asia/Calcutta. Debian 13 and Ubuntu 24.04 have no files
    /// for them, but `tzdata.zi` lists each as a line `L NEW OLD`.
    private static func file(ofZone name: String) -> String? {
        let folder = getenv("TZDIR").map { String(cString: $0) } ?? "/usr/share/zoneinfo"
        if FileSystem.isFile("\(folder)/\(name)") { return "\(folder)/\(name)" }
        let lines = ((try? readFile("\(folder)/tzdata.zi")) ?? []).split(separator: 0x0A)
        for line in lines where line.first == UInt8(ascii: "L") {
            let words = String(decoding: line, as: UTF8.self).split(separator: " ")
            guard words.count == 3, words[2] == name else { continue }
            if FileSystem.isFile("\(folder)/\(words[1])") { return "\(folder)/\(words[1])" }
        }
        return nil
    }

    func text(of amount: Int64, in currency: Currency) -> String {
        let digits = currency.text(amount)
        return "\(language == "en" ? digits : digits.replacing(".", with: ",")) \(currency.code)"
    }
}

extension Wording {
    /// - Parameter language: a tag such as `de-CH`. Unknown languages get English.
    init(language: String?) {
        let wanted = language?.prefix(while: \.isLetter).lowercased()
        self = [.german, .french, .spanish, .italian].first { $0.language == wanted } ?? .english
    }
}
