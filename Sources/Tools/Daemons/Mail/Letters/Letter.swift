import Inventory
import Primitives

/// The content of one mail to a buyer, in the buyer's language and the venue's time. All of it is
/// plain text. `LetterWriter` writes it, and `MailMessage` encodes it.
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
    let wording: Wording
    /// The show that the subject names.
    let title: String
    var heading = ""
    var paragraphs: [String] = []
    var sections: [Section] = []
    var calendar: [CalendarEntry] = []
    /// What the letter tells its reader, so that `SentMailCache` can prevent a repetition.
    var statements: [SentMailCache.Statement] = []
    /// The shows' start times that the letter gives, by `KnownStart.key`.
    var starts: [String: KnownStart] = [:]

    var subject: String { "\(heading): \(title)" }
    var tickets: [Ticket] { sections.flatMap(\.tickets) }

    var footer: [String] {
        (tickets.isEmpty ? [] : [wording.keep])
            + [([wording.questions, seller.name] + seller.contact).joined(separator: "\n")]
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

/// Remembers in memory what the latest letters have said, so that a buyer isn't told the same thing
/// twice. A late letter describes the present, so the jobs behind it may have nothing new to say.
/// If the cache forgets a letter, the only cost is a repeated letter.
struct SentMailCache {
    /// Something that a letter says: the `state` of a `topic`, such as a refund's id.
    struct Statement {
        let topic, state: String
        fileprivate var digest: UInt128 { SHA256.first128(Array(state.utf8)) }
    }

    private var latest: [String: (jobID: String, digest: UInt128)] = [:]

    private static let topicsMax = 200_000

    /// Whether the statement differs from the last one on its topic. It also counts as changed if
    /// the same job made the last one, because that job is being retried.
    func hasChanged(_ statement: Statement, in job: MailJob) -> Bool {
        guard let last = latest[statement.topic] else { return true }
        return last.jobID == job.id || last.digest != statement.digest
    }

    mutating func record(_ letter: Letter, for job: MailJob) {
        if latest.count > Self.topicsMax { latest = [:] }
        for statement in letter.statements {
            latest[statement.topic] = (job.id, statement.digest)
        }
    }
}
