import CommandSupport
import Primitives

/// All texts of the mail to buyers, in one language. `English.swift` shows what each field says. A
/// `Sentence` is a text with a gap for an amount, a date or a show's title.
struct Wording {
    typealias Sentence = @Sendable (String) -> String

    /// Sentences about refunds and other payments.
    struct Money {
        /// Only these say that money has gone back.
        let refunded, refundedToCard, chargedBack: Sentence
        let inProgress, delayed, disputed, failed, collect, owed, due, owedInAll: Sentence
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
    /// The texts that come from the buyer's web page. `Languages` fills them in.
    var page = PageTexts()

    func price(_ amount: Int64, in currency: Currency) -> String {
        amount == 0 ? page.free : notation.text(of: amount, in: currency)
    }

    func name(ofSeat id: String, at show: Show) -> String {
        show.seat(id).map(page.name) ?? id.oneLine
    }
}

/// The wordings of all supported languages.
struct Languages {
    private var all: [Wording] = [.english, .german, .french, .spanish, .italian]

    init(_ pages: EmbeddedPages) {
        for index in all.indices { all[index].page = PageTexts(all[index].language, in: pages) }
    }

    /// - Parameter tag: such as `de-CH`. Unknown languages get English.
    func wording(for tag: String?) -> Wording {
        let parts = (tag ?? "").lowercased().split { !$0.isLetter }.map(String.init)
        var chosen = all.first { $0.language == parts.first } ?? all[0]
        chosen.notation.adapt(to: parts.prefix(2).joined(separator: "-"))
        return chosen
    }
}

/// The web pages' files, which are embedded in the program.
package typealias EmbeddedPages = [(path: String, bytes: [UInt8])]

/// The texts that the mail to buyers shares with the buyer's web page, such as the names of seats.
/// They are parsed from the page's `strings.*.js`, so that both always say the same.
struct PageTexts {
    private(set) var free = "", total = "", offered = ""
    private var accessible = "", standingPlace = "", seatInRow = ""

    init() {}

    init(_ language: String, in pages: EmbeddedPages) {
        let path = "buyer/strings.\(language).js"
        let script = String(decoding: pages.first { $0.path == path }?.bytes ?? [], as: UTF8.self)
        let lines = script.split(separator: "\n")
        // Returns a quoted text from the entry `key:`, which has at most three lines. Splitting at
        // the quotes puts the quoted texts at the odd indexes, and `number` counts them from 0.
        func literal(_ key: String, number: Int = 0, quote: Character = "\"") -> String {
            let entry = lines.drop { !$0.hasPrefix("  \(key):") }.prefix(3).joined()
            let pieces = entry.split(separator: quote)
            invariant(pieces.count > 2 * number + 1, "\(path) lacks \(key)")
            return String(pieces[2 * number + 1])
        }
        free = literal("freeOfCharge")
        total = literal("total")
        offered = literal("offered")
        accessible = literal("legendAccessible")
        standingPlace = literal("seat", quote: "`")
        seatInRow = literal("seat", number: 1, quote: "`")
    }

    func name(of seat: Show.Seat) -> String {
        let values = ["section": seat.section, "row": seat.row ?? "", "seat": seat.label]
        // The templates have gaps such as `${row}`, so each piece is a gap's name or plain text.
        let name = (seat.row == nil ? standingPlace : seatInRow).split { "${}".contains($0) }
            .map { values[String($0)].map(Self.isolated) ?? String($0) }.joined()
        return seat.isAccessible ? "\(name), \(accessible)" : name
    }

    /// Wraps a right-to-left name in Unicode's isolate marks, so that it doesn't reverse the order
    /// of the numbers beside it.
    private static func isolated(_ name: String) -> String {
        let scripts: [ClosedRange<UInt32>] = [0x590...0x8FF, 0xFB1D...0xFDFF, 0xFE70...0xFEFC]
        let isFromRight = name.unicodeScalars.contains { sign in
            scripts.contains { $0 ~= sign.value }
        }
        return isFromRight ? "\u{2068}\(name)\u{2069}" : name
    }
}
