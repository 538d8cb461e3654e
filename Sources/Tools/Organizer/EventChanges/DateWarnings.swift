import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Finds dates in a command that the API accepts, but that are probably mistakes.
struct DateWarnings {
    private let arguments: ParsedArguments
    private let client: OrganizerClient

    /// How long a show without an end time is assumed to occupy its hall.
    private static let lengthMin = Milliseconds.seconds(3_600)
    /// A time up to this far in the past causes no warning, because the user means "now".
    private static let tolerance = Milliseconds.seconds(600)
    /// The default of `archive_after_days`.
    private static let archiveAge = Milliseconds.seconds(30 * 86_400)

    init(_ arguments: ParsedArguments, _ client: OrganizerClient) {
        (self.arguments, self.client) = (arguments, client)
    }

    /// Warnings about times in the past. Such a time opens or closes a sale at once, or starts a
    /// draw.
    var pastTimes: [String] {
        ["--starts", "--ends", "--on-sale", "--off-sale", "--closes-at"].compactMap {
            guard let time = typed($0), SystemClock.wallNow() - time > Self.tolerance else {
                return nil
            }
            return "\($0) \(time.text) is in the past"
        }
    }

    /// Warnings for `holdfast event add`.
    /// - Parameter id: the new event's, if it already exists.
    func ofNewEvent(_ id: String?) -> [String] {
        guard let start = typed("--starts"), let venue = arguments.value("--venue") else {
            return []
        }
        return pastTimes + otherShows(in: venue, from: start, to: typed("--ends"), than: id)
    }

    /// Warnings for `holdfast event set`, such as an end that stays although the start moves.
    func ofChange(to id: String) throws(CommandError) -> [String] {
        guard arguments.hasAny(["--starts", "--ends"]), let event = try read(id),
            let former = event.time("starts_at"), let venue = event["venue_id"]?.text
        else { return pastTimes }
        let start = typed("--starts") ?? former
        let end = arguments.hasAny(["--ends"]) ? typed("--ends") : event.time("ends_at")
        var warnings = pastTimes
        for (option, field, warning) in [
            ("--ends", "ends_at", "the show still ends"),
            ("--off-sale", "off_sale_at", "sales still close"),
        ] where start != former && !arguments.hasAny([option]) {
            guard let time = event.time(field) else { continue }
            warnings.append(
                "\(warning) at \(time.text). To move that, too, use "
                    + "\(option) \((time + (start - former)).text)")
        }
        return warnings + otherShows(in: venue, from: start, to: end, than: id)
    }

    /// Warns if resuming a long-past show would get it archived. Recent shows cause no warning,
    /// because they are all resumed after a restore.
    func ofResuming(_ id: String) throws(CommandError) -> [String] {
        guard let event = try read(id), event.eventStatus == .paused,
            let end = event.time("ends_at") ?? event.time("starts_at"),
            SystemClock.wallNow() - end >= Self.archiveAge
        else { return [] }
        return [
            "this show's date was \(end.text), so it will be archived for good at most 30 days "
                + "after its sale resumes. If it is postponed, set its new date first"
        ]
    }

    /// Warns of other shows in the same venue at the same time. If the list of events can't be
    /// read, there are no warnings, and the command goes on.
    private func otherShows(
        in venue: String, from start: WallTime, to end: WallTime?, than id: String?
    ) -> [String] {
        let end = end ?? min(start + Self.lengthMin, WallTime.rfc3339Range.upperBound)
        var query = [
            ("listed", "any"), ("consistency", "linearizable"), ("limit", "200"),
            ("from", max(.zero, start + (.zero - Self.lengthMin)).text), ("to", end.text),
        ]
        if let group = GroupID(ofID: venue.utf8), group != .first {
            query.append(("group", "\(group.rawValue)"))
        }
        return ((try? client.list("/events", query)) ?? []).compactMap { show in
            guard let other = show["event_id"]?.text, other != id, show["venue_id"]?.text == venue,
                show.eventStatus != .cancelled, let from = show.time("starts_at"),
                from < end, start < show.time("ends_at") ?? from + Self.lengthMin
            else { return nil }
            return "\"\(show["name"]?.text ?? "")\" (\(other)) is in the same venue at "
                + "\(from.text), so each seat can be sold in both shows"
        }
    }

    private func read(_ id: String) throws(CommandError) -> JSONValue? {
        try client.read(path("/events", id, "?consistency=linearizable")).document
    }

    private func typed(_ option: String) -> WallTime? {
        arguments.value(option).flatMap { try? WallTime(typed: $0, for: option) }
    }
}
