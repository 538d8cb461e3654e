import CommandSupport
import HTTPProtocol
import Primitives

/// What a message says, in the buyer's language and the venue's time.
struct Letter {
    struct Venue {
        let id, name: String
        /// Their names, by their ids.
        let sections: [String: String]

        init(_ venue: JSONValue) {
            (id, name) = (venue["venue_id"]?.text ?? "", venue["name"]?.text ?? "")
            sections = Dictionary(
                venue.list("sections").map { ($0["id"]?.text ?? "", $0["name"]?.text ?? "") }
            ) { first, _ in first }
        }

        /// `Stalls A-1` for `STALLS-A-1`.
        fileprivate func name(ofSeat id: String) -> String {
            let section = id.prefix { $0 != "-" }
            guard let name = sections[String(section)], !name.isEmpty else { return id }
            return "\(name) \(id.dropFirst(section.count + 1))"
        }
    }

    let notice: Notice
    let recipient: Correspondent
    let wording: Wording
    private(set) var subject = ""
    private(set) var paragraphs: [String] = []
    private(set) var calendar: CalendarEntry?

    /// Nil if the notice is out of date.
    /// - Parameter document: the order or the wish, as it is now.
    init?(
        _ notice: Notice, to recipient: Correspondent, about document: JSONValue,
        _ event: JSONValue, _ venue: Venue, shop: String
    ) {
        guard let start = event.time("starts_at") else { return nil }
        let words = Wording(language: document["holder"]?["language"]?.text)
        (self.notice, self.recipient, wording) = (notice, recipient, words)
        let (title, zone) = (event["name"]?.text ?? "", event["time_zone"]?.text)
        let show = [title, words.text(of: start, in: zone), venue.name].map(\.oneLine).joined(
            separator: "\n")
        let seats = document.list("seat_ids").compactMap(\.text).map(venue.name).joined(
            separator: "\n")
        let isCancelled = event["status"]?.text == "cancelled"
        let isValid = document["status"]?.text == "confirmed" && !isCancelled
        let hasRefund = notice.kind != .newDate && notice.number > 0
        let currency = Currency(event["currency"]?.text ?? "")
        let refund = hasRefund ? words.back(words.text(of: notice.number, in: currency)) : ""
        switch notice.kind {
        case .offer:
            guard document["state"]?.text == "offered", let end = document.time("expires_at")
            else { return nil }
            let link = "\(shop)/#event/\(notice.event)/wish/\(notice.subject)"
            subject = words.offer
            paragraphs = [words.payBy(words.text(of: end, in: zone)), show, seats, link, words.ask]
        case .tickets where isValid, .newTickets where isValid, .newDate where isValid:
            if notice.kind == .newDate {
                // The show has moved back since.
                guard notice.number != start.rawValue else { return nil }
                (subject, paragraphs) = (words.newDate, [words.moved])
            } else if notice.kind == .newTickets {
                (subject, paragraphs) = (words.tickets, [words.changed, refund])
            } else if document["exchange"] != nil {
                (subject, paragraphs) = (words.newTickets, [words.replaced])
            } else {
                subject = words.tickets
            }
            let link = "\(shop)/#order/\(notice.subject)"
            let tickets = document.list("tickets").map {
                "\(venue.name(ofSeat: $0["seat_id"]?.text ?? "")): \($0["code"]?.text ?? "")"
            }
            paragraphs += [
                show, document["holder"]?["name"]?.text?.oneLine ?? "", "\(words.open)\n\(link)",
                tickets.joined(separator: "\n"), words.keep,
            ]
            calendar = CalendarEntry(
                event: notice.event, title: title, place: venue.name, link: link, start: start,
                end: event.time("ends_at"), changedAt: notice.at)
        case .cancellation, .replacement:
            subject = isCancelled ? words.showCancelled : words.orderCancelled
            paragraphs = [words.notValid, show, seats, refund]
        case .refund, .tickets, .newTickets, .newDate:
            guard hasRefund else { return nil }
            (subject, paragraphs) = (words.refund, [refund, show])
        }
        paragraphs = [subject] + paragraphs.filter { !$0.isEmpty }
        subject += ": \(title)"
    }
}
