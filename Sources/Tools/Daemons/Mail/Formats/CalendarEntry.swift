import Inventory
import Primitives

/// The calendar attachment of a buyer's mail: a show in the iCalendar format (RFC 5545). A later
/// entry for the same show with a higher sequence number replaces or cancels it (RFC 5546 §3.2.1
/// and §3.2.5).
///
/// It has no link to the tickets. People share calendars, and `CLASS` only states a wish that no
/// calendar has to follow (RFC 5545 §3.8.1.3).
struct CalendarEntry {
    let show: Show
    let isCancelled: Bool

    var method: String { isCancelled ? "CANCEL" : "PUBLISH" }

    func text(from sender: MailSender, at time: WallTime) -> String {
        // The sequence number is the seconds since 2020, because it must fit 31 bits (RFC 5545
        // §3.3.8).
        let sequence = max(0, time.rawValue / 1_000 - 1_577_836_800)
        // A parameter has no escapes, and RFC 6868 gives `^` a meaning.
        let name = show.seller.name.unicodeScalars.filter { !"\"\\^".unicodeScalars.contains($0) }
        let lines =
            [
                "BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Holdfast//Tickets//EN",
                "METHOD:\(method)", "BEGIN:VEVENT", "UID:\(show.id)@\(sender.domain)",
                "SEQUENCE:\(sequence)", "DTSTAMP:\(Self.text(time))",
                "ORGANIZER;CN=\"\(String(name))\":mailto:\(sender.address)",
                "DTSTART:\(Self.text(show.start))",
                "DTEND:\(Self.text(show.start + show.length))",
                "SUMMARY:\(Self.escaped(show.title))",
                "LOCATION:\(Self.escaped(show.venueLines.joined(separator: ", ")))",
                "CLASS:PRIVATE", "STATUS:\(isCancelled ? "CANCELLED" : "CONFIRMED")",
                "END:VEVENT", "END:VCALENDAR",
            ]
        // A line has at most 75 bytes, and goes on after a space (§3.1).
        return lines.map { $0.pieces(bytesMax: 74).joined(separator: "\n ") + "\n" }.joined()
    }

    private static func text(_ time: WallTime) -> String {
        time.text.prefix(19).filter { $0 != "-" && $0 != ":" } + "Z"
    }

    private static func escaped(_ text: String) -> String {
        text.oneLine.unicodeScalars.map { "\\;,".unicodeScalars.contains($0) ? "\\\($0)" : "\($0)" }
            .joined()
    }
}

/// Chooses the times of calendar entries. An entry's sequence number is its time in seconds, so
/// each entry for one address must be at least a second later than the one before.
struct CalendarClock {
    private var latest: [String: WallTime] = [:]

    mutating func next(for address: EmailAddress, at now: WallTime) -> WallTime {
        let key = EmailAddress.key(of: address.text)
        latest = latest.filter { $0.value + .seconds(1) > now }
        let time = latest[key].map { $0 + .seconds(1) } ?? now
        latest[key] = time
        return time
    }
}
