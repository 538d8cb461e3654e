import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// A coming show whose start would be at another hour of its venue's clocks than was meant.
///
/// For example, a show was sold for 19:30 in a hall that had the zone Europe/London by mistake. In
/// Europe/Berlin, that moment is 20:30. To stay at 19:30, the show must start an hour earlier.
struct LocalStart {
    let event: EventOverview
    let meant, shown: LocalTime
    private let zone: String

    /// Nil if the start has the same hour in `zone`, or the event had no zone.
    init?(of event: EventOverview, becoming zone: String) {
        guard let start = event.startsAt.wallTime, let shown = LocalTime.all([start], in: zone)?[0]
        else { return nil }
        meant = LocalTime(
            start, in: event.utcOffsetSeconds.flatMap(LocalTime.fixedZone) ?? event.timeZone)
        guard meant.zone != nil, !meant.readsLike(shown) else { return nil }
        (self.event, self.shown, self.zone) = (event, shown, zone)
    }

    /// Those of the venue's shows that can still be changed.
    static func all(in venue: String, becoming zone: String, _ client: OrganizerClient) throws
        -> [LocalStart]
    {
        let now = SystemClock.wallNow()
        let query = [
            ("listed", "any"), ("consistency", "linearizable"), ("limit", "200"),
            ("from", now.text),
        ]
        return try client.listInAllGroups("/events", query).map(EventOverview.init)
            .filter { $0.venue == venue && $0.status?.isOnSaleOrPaused == true }
            .filter { now < $0.startsAt.wallTime ?? now }
            .compactMap { LocalStart(of: $0, becoming: zone) }
    }

    var warning: String {
        "\"\(event.name ?? "")\" (\(event.id ?? "")) was meant for \(meant.text), which is "
            + "\(shown.text) in \(zone)"
    }

    /// Moves the show and its sale's end so that they have their former hours, or else states the
    /// start again, which makes its new hour the one that is meant.
    func settle(keepsHour: Bool, _ client: OrganizerClient) throws {
        let times = [
            ("starts_at", event.startsAt), ("ends_at", event.endsAt),
            ("off_sale_at", event.offSaleAt),
        ]
        let shift = Milliseconds.seconds(keepsHour ? meant.offsetSeconds - shown.offsetSeconds : 0)
        let fields = times.compactMap { name, time in
            time?.wallTime.map { JSONValue.Member(name, .string(($0 + shift).text)) }
        }
        _ = try client.sendWrite(.patch, path("/events", event.id ?? ""), jsonBody(fields))
    }
}
