import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// An event, as letters describe it.
struct Show {
    struct Venue {
        let name: String
        /// Their names, by their ids.
        let sections: [String: String]

        init(_ venue: JSONValue) {
            (name, sections) = (venue.line("name") ?? "", venue.names(in: "sections"))
        }
    }

    let id, title: String
    let start: WallTime
    let localStart: LocalTime
    let end: WallTime?
    let zone: String?
    let currency: Currency
    let isCancelled: Bool
    /// The venue's name, and the lines of its address.
    let place: [String]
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
        currency = Currency(event["currency"]?.text ?? "")
        isCancelled = event["status"]?.text == "cancelled"
        place = [venue.name] + event.lines("venue_address")
        typeNames = event.names(in: "ticket_types")
    }

    /// `Stalls A-1` for `STALLS-A-1`.
    func name(ofSeat id: String) -> String {
        let section = id.prefix { $0 != "-" }
        guard let name = venue.sections[String(section)], !name.isEmpty else { return id.oneLine }
        return "\(name) \(id.dropFirst(section.count + 1))".oneLine
    }

    func names(ofSeats ids: [String]) -> String { ids.map(name).joined(separator: ", ") }
}

/// A time as the venue's clocks show it.
struct LocalTime {
    let year, day, hour, minute: Int32
    /// 0 for January, and for Sunday.
    let month, weekday: Int
    let zone: String
}

/// The shop. The sender stands in for the facts that it lacks.
struct Seller {
    let name: String
    let contact: [String]
    /// The first address in the contact.
    let replyAddress: EmailAddress?
    let color: UInt32
    let language, priceNote: String?

    init(_ shop: JSONValue, _ sender: Correspondent, _ venue: Show.Venue) {
        name = shop.line("name") ?? sender.name ?? venue.name
        let lines = shop.lines("contact")
        contact = lines.isEmpty ? [sender.address] : lines
        replyAddress =
            lines.flatMap { $0.split { $0.isWhitespace || "<>()[],;:|\"“”„«»".contains($0) } }
            .filter { !$0.contains("/") }
            .compactMap {
                EmailAddress(String($0.last?.isPunctuation == true ? $0.dropLast() : $0))
            }
            .first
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
