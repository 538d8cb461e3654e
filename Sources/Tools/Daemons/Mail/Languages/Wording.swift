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
    let tickets, newTickets, newDate, showCancelled, orderCancelled, refund: String
    let newDetails, changed, passedOn, reserved, released: String
    /// Labels.
    let order, open, pay, questions: String
    let keep, issued, replaceEarlier, replaced, givenAway, notValid: String
    let validBelow, othersStay, ask: String
    let payBy, toPay: Sentence
    let moved: @Sendable (_ former: String, _ new: String) -> String
    let movedTo, notMoved, newTimes: Sentence
    let newPlace, checkDetails: String
    let staysValid, staysReserved, notReserved: String
    let money: Money
    var notation: Notation
    /// `Languages` fills these in.
    var page = PageWords()

    func price(_ amount: Int64, in currency: Currency) -> String {
        amount == 0 ? page.free : notation.text(of: amount, in: currency)
    }

    func name(ofSeat id: String, at show: Show) -> String {
        show.seat(id).map(page.name) ?? id.oneLine
    }
}

/// All wordings, each with the words of its page.
struct Languages {
    private var all: [Wording] = [.english, .german, .french, .spanish, .italian]

    init(_ pages: EmbeddedPages) {
        for place in all.indices { all[place].page = PageWords(all[place].language, in: pages) }
    }

    /// - Parameter tag: such as `de-CH`. Unknown languages get English.
    func wording(for tag: String?) -> Wording {
        let parts = (tag ?? "").lowercased().split { !$0.isLetter }.map(String.init)
        var words = all.first { $0.language == parts.first } ?? all[0]
        words.notation.adapt(to: parts.prefix(2).joined(separator: "-"))
        return words
    }
}
