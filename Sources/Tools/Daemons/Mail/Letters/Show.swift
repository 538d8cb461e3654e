import CommandSupport
import Inventory
import Primitives

import struct SystemIO.LocalTime

/// An event with its venue and its seller, as the mail to buyers describes it.
struct Show {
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
    let localEnd: LocalTime?
    let zone: String?
    /// The zone that shows the start as it was meant, whatever has happened to `zone` since.
    let startZone: String?
    let currency: Currency
    let isCancelled: Bool
    /// The venue's name, and the lines of its address.
    let venueLines: [String]
    let typeNames: [String: String]
    let seller: Seller
    private let venue: APIVenue

    init?(_ event: APIEvent, _ venue: APIVenue, _ seller: Seller) {
        guard let id = event.id else { return nil }
        self.id = id
        title = event.name
        self.venue = venue
        self.seller = seller
        start = event.start
        end = event.end
        zone = event.zone
        startZone = event.meantZone ?? event.zone
        let (meant, shown) = (LocalTime(start, in: startZone), LocalTime(start, in: zone))
        let isAsMeant = shown.zone != nil && shown.readsLike(meant)
        localStart = isAsMeant ? shown : meant
        localEnd = event.end.map { LocalTime($0, in: isAsMeant ? event.zone : event.meantZone) }
        currency = event.currency
        typeNames = event.typeNames
        isCancelled = event.status == .cancelled
        venueLines = [venue.name] + event.addressLines
    }

    /// Two hours if the show has no end, because calendars would otherwise give it no length.
    var length: Milliseconds { end.map { $0 - start } ?? .seconds(7_200) }

    /// Finds a seat in the venue. A seat's id joins its section, its row and its label with `-`.
    func seat(_ id: String) -> Seat? {
        // Strips the id of a section or a row from the front. Nil if the seat is in another one.
        func rest(of id: String, after prefix: String?) -> String? {
            guard let prefix else { return id }
            guard id.utf8.starts(with: "\(prefix)-".utf8) else { return nil }
            return String(decoding: id.utf8.dropFirst(prefix.utf8.count + 1), as: UTF8.self)
        }
        for section in venue.sections {
            guard let inSection = rest(of: id, after: section.id), let name = section.name
            else { continue }
            // Standing places have a number and no row, as in `PIT-17`.
            if let number = Int64(inSection), number <= section.standingCount {
                return Seat(section: name, label: inSection)
            }
            for row in section.rows {
                guard let label = rest(of: inSection, after: row.id),
                    let seat = row.seats.first(where: { $0.label == label })
                else { continue }
                return Seat(
                    section: name, label: label.visible.oneLine, row: row.name,
                    isAccessible: seat.isAccessible)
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

    init(_ shop: APIShop?, _ sender: MailSender, _ venue: APIVenue, _ languages: Languages) {
        self.languages = languages
        name = shop?.name ?? sender.name ?? venue.name
        let lines = shop?.contact ?? []
        contact = lines.isEmpty ? [sender.address] : lines
        // Split the contact into words, skip URLs, and drop the punctuation after an address.
        replyAddress =
            lines.flatMap { $0.split { $0.isWhitespace || "<>()[],;:|\"“”„«»".contains($0) } }
            .filter { !$0.contains("/") }
            .compactMap {
                EmailAddress(String($0.last?.isPunctuation == true ? $0.dropLast() : $0))
            }
            .first { $0.inHeader.allSatisfy(\.isASCII) }
        color = shop?.color ?? 0x1F2937
        language = shop?.language
        priceNote = shop?.priceNote
    }
}
