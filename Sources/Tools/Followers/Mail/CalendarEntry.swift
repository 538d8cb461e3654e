import Primitives

/// A show in the iCalendar format (RFC 5545). A later entry for the same show replaces it.
struct CalendarEntry {
    let event, title, place, link: String
    let start: WallTime
    let end: WallTime?
    let changedAt: WallTime

    /// Seconds since 2020, because it must fit 31 bits (§3.3.8).
    private var sequence: Int64 { max(0, changedAt.rawValue / 1_000 - 1_577_836_800) }

    func bytes(domain: String) -> [UInt8] {
        let lines =
            [
                "BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Holdfast//Tickets//EN",
                "METHOD:PUBLISH", "BEGIN:VEVENT", "UID:\(event)@\(domain)",
                "SEQUENCE:\(sequence)", "DTSTAMP:\(Self.text(changedAt))",
                "DTSTART:\(Self.text(start))",
            ] + (end.map { ["DTEND:\(Self.text($0))"] } ?? []) + [
                "SUMMARY:\(Self.escaped(title))", "LOCATION:\(Self.escaped(place))", "URL:\(link)",
                "END:VEVENT", "END:VCALENDAR",
            ]
        // A line has at most 75 bytes, and goes on after a space (§3.1).
        return lines.flatMap { ($0.pieces(bytesMax: 74).joined(separator: "\r\n ") + "\r\n").utf8 }
    }

    private static func text(_ time: WallTime) -> String {
        time.text.prefix(19).filter { $0 != "-" && $0 != ":" } + "Z"
    }

    private static func escaped(_ text: String) -> String {
        text.oneLine.unicodeScalars.map { "\\;,".unicodeScalars.contains($0) ? "\\\($0)" : "\($0)" }
            .joined()
    }
}
