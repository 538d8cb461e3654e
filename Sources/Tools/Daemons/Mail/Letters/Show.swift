import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// An event with its venue and its seller, as the mail to buyers describes it.
struct Show {
    struct Venue {
        let name: String
        let sections: [JSONValue]

        init(_ venue: JSONValue) {
            (name, sections) = (venue.line("name") ?? "", venue.list("sections"))
        }
    }

    struct Seat {
        let section, label: String
        /// Nil for a standing place.
        var row: String?
        var isAccessible = false
    }

    let id, title: String
    let start: WallTime
    let localStart: LocalTime
    let end: WallTime?
    var localEnd: LocalTime?
    let zone: String?
    let currency: Currency
    let isCancelled: Bool
    /// The venue's name, and the lines of its address.
    let venueLines: [String]
    let typeNames: [String: String]
    let seller: Seller
    private let venue: Venue

    init?(_ event: JSONValue, _ localStart: LocalTime, _ venue: Venue, _ seller: Seller) {
        guard let id = event["event_id"]?.text, let start = event.time("starts_at") else {
            return nil
        }
        (self.id, self.start, self.venue, self.seller) = (id, start, venue, seller)
        (title, end) = (event.line("name") ?? "", event.time("ends_at"))
        (zone, self.localStart) = (event["time_zone"]?.text, localStart)
        currency = event.currency
        isCancelled = event.eventStatus == .cancelled
        venueLines = [venue.name] + event.lines("venue_address")
        typeNames = event.names(in: "ticket_types")
    }

    /// Two hours if the show has no end, because calendars would otherwise give it no length.
    var length: Milliseconds { end.map { $0 - start } ?? .seconds(7_200) }

    /// Finds a seat in the venue. A seat's id joins its section, its row and its label with `-`.
    func seat(_ id: String) -> Seat? {
        // Strips the id of a section or a row from the front. Nil if the seat is in another one.
        func rest(of id: String, after part: JSONValue) -> String? {
            guard let own = part["id"]?.text, !own.isEmpty else { return id }
            guard id.utf8.starts(with: "\(own)-".utf8) else { return nil }
            return String(decoding: id.utf8.dropFirst(own.utf8.count + 1), as: UTF8.self)
        }
        for section in venue.sections {
            guard let inSection = rest(of: id, after: section), let name = section.line("name")
            else { continue }
            if let number = Int64(inSection), number <= section["standing"]?.integer ?? 0 {
                return Seat(section: name, label: inSection)
            }
            for row in section.list("rows") {
                guard let label = rest(of: inSection, after: row),
                    let seat = row.list("seats").first(where: { ($0["id"] ?? $0).text == label })
                else { continue }
                return Seat(
                    section: name, label: label.visible.oneLine, row: row.line("id"),
                    isAccessible: seat["accessible"] != nil)
            }
        }
        return nil
    }
}

/// The shop that signs the letter. If the shop has set no name or contact, the mail's sender is
/// used.
struct Seller {
    let name: String
    let contact: [String]
    /// The first address in the contact that is ASCII. With any other, every message would need
    /// SMTPUTF8 (RFC 6532).
    let replyAddress: EmailAddress?
    let color: UInt32
    let language, priceNote: String?
    let languages: Languages

    init(_ shop: JSONValue, _ sender: MailSender, _ venue: Show.Venue, _ languages: Languages) {
        self.languages = languages
        name = shop.line("name") ?? sender.name ?? venue.name
        let lines = shop.lines("contact")
        contact = lines.isEmpty ? [sender.address] : lines
        // Split the contact into words, skip URLs, and drop the punctuation after an address.
        replyAddress =
            lines.flatMap { $0.split { $0.isWhitespace || "<>()[],;:|\"“”„«»".contains($0) } }
            .filter { !$0.contains("/") }
            .compactMap {
                EmailAddress(String($0.last?.isPunctuation == true ? $0.dropLast() : $0))
            }
            .first { $0.inHeader.allSatisfy(\.isASCII) }
        color = shop.line("color").flatMap { UInt32($0.dropFirst(), radix: 16) } ?? 0x1F2937
        (language, priceNote) = (shop.line("language"), shop.line("price_note"))
    }
}

extension JSONValue {
    /// Nil if the text is empty.
    func line(_ key: String) -> String? {
        self[key]?.text.flatMap { $0.isEmpty ? nil : $0.visible.oneLine }
    }

    fileprivate func lines(_ key: String) -> [String] {
        (self[key]?.text ?? "").split(whereSeparator: \.isNewline).map { String($0).oneLine }
    }

    fileprivate func names(in key: String) -> [String: String] {
        Dictionary(list(key).map { ($0["id"]?.text ?? "", $0.line("name") ?? "") }) { one, _ in one
        }
    }
}
