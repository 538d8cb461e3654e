import CommandSupport

/// The texts of one of the buyer's page's languages.
struct Wording {
    typealias Sentence = @Sendable (String) -> String

    struct Money {
        /// Only these say that money has gone back.
        let refunded, refundedToCard, chargedBack: Sentence
        let underWay, delayed, disputed, failed, collect, owed, due, owedInAll: Sentence
        let surcharge, toPayer, bounced: Sentence
        let surplus, renewed, nothing: String
    }

    let language: String
    /// Headings.
    let tickets, newTickets, offer, newDate, showCancelled, orderCancelled, refund: String
    let changed, passedOn, reserved, released: String
    /// Labels.
    let order, total, open, pay, questions: String
    let keep, issued, replaced, givenAway, notValid, validBelow, othersStay, ask: String
    let payBy, toPay: Sentence
    let moved: @Sendable (_ former: String, _ new: String) -> String
    let staysValid, staysReserved, notReserved: String
    let money: Money
    /// From Sunday, and from January.
    let weekdays, months: String
    let date:
        @Sendable (_ weekday: Substring, _ day: Int32, _ month: Substring, _ year: Int32) -> String

    func text(of time: LocalTime) -> String {
        let day = date(
            weekdays.split(separator: " ")[time.weekday], time.day,
            months.split(separator: " ")[time.month], time.year)
        let clock = [time.hour, time.minute].map { "\($0 / 10)\($0 % 10)" }.joined(separator: ":")
        return "\(day), \(clock) (\(time.zone))"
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
