import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Reads the times that are typed in a command about one event. A time without an offset is the
/// venue's local time.
final class EventTimes {
    private let arguments: ParsedArguments
    /// The path of the event, or of the venue of a new event. Both have the time zone.
    private let subject: String
    /// Read only when a time needs it.
    private var knownZone: String?

    /// For a command whose first word is the event.
    init(_ arguments: ParsedArguments) {
        self.arguments = arguments
        subject = path("/events", arguments.positionals[0])
    }

    init(_ arguments: ParsedArguments, atVenue venue: String) {
        self.arguments = arguments
        subject = path("/venues", venue)
    }

    func time(_ text: String, _ option: String) throws(CommandError) -> WallTime {
        guard let reading = Self.clockReading(text), let zone = try zone() else {
            return try WallTime(typed: text, for: option)
        }
        let times = Self.times(reading: reading, in: zone)
        guard times.count == 1, let time = times.first else {
            let fate = times.isEmpty ? "is skipped" : "comes twice"
            let reason =
                LocalTime.all([reading], in: zone) == nil
                ? "needs the zone \(zone), which this machine doesn't know"
                : "\(fate) when the clocks change in \(zone)"
            throw CommandError("\(option) \(text) \(reason); add an offset such as +01:00")
        }
        return time
    }

    /// The time in the API's format, or null for `none`.
    func timeOrNull(_ text: String, _ option: String) throws(CommandError) -> JSONValue {
        text == "none" ? .null : .string(try time(text, option).text)
    }

    /// The time by the clock of the node that answers, which may differ from this machine's.
    func clusterNow() throws(CommandError) -> WallTime {
        try readSubject().fields.text("date").flatMap(WallTime.init(httpDate:))
            ?? SystemClock.wallNow()
    }

    private func zone() throws(CommandError) -> String? {
        if knownZone == nil { knownZone = try readSubject().document?["time_zone"]?.text }
        return knownZone
    }

    private func readSubject() throws(CommandError) -> ClusterClient.Answer {
        try OrganizerClient(arguments).read(subject + "?consistency=linearizable")
    }

    /// A date and a time without an offset, as if it were in UTC. Nil for any other text.
    private static func clockReading(_ text: some StringProtocol) -> WallTime? {
        try? WallTime(typed: text + "Z", for: "")
    }

    /// When the zone's clocks show this reading. Near a change of the clocks, that may be never or
    /// twice, so this tries the offsets of the day before and of the day after.
    private static func times(reading: WallTime, in zone: String) -> Set<WallTime> {
        func offset(at time: WallTime) -> Milliseconds? {
            LocalTime.all([time], in: zone).map { .seconds($0[0].offsetSeconds) }
        }
        let offsets = [-86_400, 86_400].compactMap { offset(at: reading + .seconds($0)) }
        let candidates = offsets.map { WallTime(reading.rawValue - $0.rawValue) }
        return Set(
            candidates.filter { WallTime.rfc3339Range ~= $0 && offset(at: $0) == reading - $0 })
    }
}

extension WallTime {
    /// Reads a `Date` header, such as `Sun, 22 Nov 2026 10:15:30 GMT`.
    fileprivate init?(httpDate: String) {
        let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")
        let words = httpDate.split(separator: " ")
        guard words.count == 6, let index = months.firstIndex(of: words[2]) else { return nil }
        let month = "0\(index + 1)".suffix(2)
        self.init(rfc3339: Array("\(words[3])-\(month)-\(words[1])T\(words[4])Z".utf8))
    }
}
