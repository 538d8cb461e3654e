import Inventory

/// What a message says, in the buyer's language and the venue's time. All of it is plain text.
struct Letter {
    /// An order or an offer.
    struct Section {
        let title: String
        var lines: [String]
        var tickets: [Ticket] = []
        var total: String?
        var link: (label: String, url: String)?
    }

    struct Ticket {
        let seat, code: String
        /// Its type and its price.
        let fare: String
    }

    let recipient: EmailAddress
    let seller: Seller
    let words: Wording
    /// The show that the subject names.
    let title: String
    var heading = ""
    var paragraphs: [String] = []
    var sections: [Section] = []
    var calendar: [CalendarEntry] = []
    var statements: [Told.Statement] = []
    /// The starts that it shows, by their keys.
    var starts: [String: KnownStart] = [:]

    var subject: String { "\(heading): \(title)" }
    var tickets: [Ticket] { sections.flatMap(\.tickets) }

    var footer: [String] {
        (tickets.isEmpty ? [] : [words.keep])
            + [([words.questions, seller.name] + seller.contact).joined(separator: "\n")]
    }

    var text: String {
        let middle = sections.flatMap { section in
            [
                [section.title] + section.lines,
                section.link.map { [$0.label, $0.url] } ?? [],
                section.tickets.map { "\($0.seat): \($0.code)\n  \($0.fare)" },
                section.total.map { [$0] } ?? [],
            ].filter { !$0.isEmpty }.map { $0.joined(separator: "\n") }
        }
        return ([seller.name, heading] + paragraphs + middle + footer).joined(separator: "\n\n")
    }
}
