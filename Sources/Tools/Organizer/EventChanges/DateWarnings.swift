import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SystemIO

/// Finds dates in a command that the API accepts, but that are probably mistakes.
struct DateWarnings {
    private let arguments: ParsedArguments
    private let client: OrganizerClient
    private let times: EventTimes

    /// How long an event without an end time is assumed to occupy its hall.
    private static let lengthMin = Milliseconds.seconds(3_600)
    /// A time up to this far in the past causes no warning, because the user means "now".
    private static let tolerance = Milliseconds.seconds(600)
    /// The default of `archive_after_days`.
    private static let archiveAge = Milliseconds.seconds(30 * 86_400)

    init(_ arguments: ParsedArguments, _ client: OrganizerClient, _ times: EventTimes) {
        self.arguments = arguments
        self.client = client
        self.times = times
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
    /// - Parameter key: the idempotency key. The event that an earlier run has created with it is
    ///   no second show, so a script can be repeated.
    func ofNewEvent(key: String) -> [String] {
        guard let start = typed("--starts"), let venue = arguments.value("--venue") else {
            return []
        }
        return pastTimes
            + overlappingEvents(in: venue, from: start, to: typed("--ends")) {
                wasCreated($0, with: key)
            }
    }

    /// An event's id is derived from its idempotency key and its creator, whom its log names.
    private func wasCreated(_ id: String, with key: String) -> Bool {
        let log = try? client.list(path("/events", id, "/log"), [("type", "event.created")])
        guard let creation = log?.first, let name = creation["key_name"]?.text else { return false }
        let owner = Owner(name: name, organization: creation["organization"]?.text)
        let derived = EventID.derived(owner: owner.text, key: key, in: .first, shardCount: 1)
        return derived.bits == EventID(id)?.bits
    }

    /// Warnings for `holdfast event set`, such as an end that stays although the start moves.
    func ofChange(to id: String) throws(CommandError) -> [String] {
        guard arguments.hasAny(["--starts", "--ends"]), let event = try read(id),
            let former = event.startsAt.wallTime, let venue = event.venue
        else { return pastTimes }
        let start = typed("--starts") ?? former
        let end = arguments.hasAny(["--ends"]) ? typed("--ends") : event.endsAt?.wallTime
        var warnings = pastTimes
        if start != former, let time = event.offSaleAt?.wallTime, !arguments.hasAny(["--off-sale"])
        {
            throw CommandError(
                "sales close at \(time.text), so --starts needs --off-sale. To move that, too, "
                    + "use --off-sale \((time + (start - former)).text)")
        }
        if start != former, let time = end, !arguments.hasAny(["--ends"]) {
            warnings.append(
                "the show still ends at \(time.text). To move that, too, use "
                    + "--ends \((time + (start - former)).text)")
        }
        return warnings
            + overlappingEvents(in: venue, from: start, to: end) { $0 == id }
    }

    /// Warns if resuming a long-past event would get it archived. Recent events cause no warning,
    /// because they are all resumed after a restore.
    func ofResuming(_ id: String) throws(CommandError) -> [String] {
        guard let event = try read(id), event.status == .paused,
            let end = event.endsAt?.wallTime ?? event.startsAt.wallTime,
            SystemClock.wallNow() - end >= Self.archiveAge
        else { return [] }
        return [
            "this show's date was \(end.text), so it will be archived for good at most 30 days "
                + "after its sale resumes. If it is postponed, set its new date first"
        ]
    }

    /// Warns of other events in the same venue at the same time. If the list of events can't be
    /// read, there are no warnings, and the command goes on.
    private func overlappingEvents(
        in venue: String, from start: WallTime, to end: WallTime?,
        except isSameShow: (String) -> Bool
    ) -> [String] {
        let end = end ?? min(start + Self.lengthMin, WallTime.rfc3339Range.upperBound)
        var query = [
            ("listed", "any"), ("consistency", "linearizable"), ("limit", "200"),
            ("from", max(.zero, start + (.zero - Self.lengthMin)).text), ("to", end.text),
        ]
        if let group = GroupID(ofID: venue.utf8), group != .first {
            query.append(("group", "\(group.rawValue)"))
        }
        let events = ((try? client.list("/events", query)) ?? []).map(EventOverview.init)
        return events.compactMap { event in
            guard let other = event.id, event.venue == venue,
                event.status != .cancelled, let from = event.startsAt.wallTime, from < end,
                start < (event.endsAt?.wallTime ?? from + Self.lengthMin), !isSameShow(other)
            else { return nil }
            return "\"\(event.name ?? "")\" (\(other)) is in the same venue at "
                + "\(from.text), so each seat can be sold in both shows"
        }
    }

    private func read(_ id: String) throws(CommandError) -> EventOverview? {
        try client.read(path("/events", id, "?consistency=linearizable")).document
            .map(EventOverview.init)
    }

    private func typed(_ option: String) -> WallTime? {
        arguments.value(option).flatMap { try? times.time($0, option) }
    }
}
