import Inventory
import Primitives

import struct SystemIO.LocalTime

// The letters about a show's new time or venue. A job only says that these may have changed. The
// letter compares the show as it is now with what its reader was last told (`KnownStart`). So
// several changes lead to one letter, and a change that was taken back leads to none.
extension LetterWriter {
    /// How long a letter waits after a hall's time zone has changed. An organizer who corrects the
    /// zone often corrects the shows' times next. Until then, the shows have an hour that nobody
    /// means.
    private static let zoneDelay = Milliseconds.seconds(900)
    /// If the show begins within this time, the letter is sent without that delay.
    private static let urgency = Milliseconds.seconds(6 * 3_600)

    func showChange(_ order: Booking) throws(TooEarly) -> Letter? {
        guard isComing(order), var letter = Letter(\.newDetails, to: order) else { return nil }
        let words = letter.wording
        let show = order.show
        let known = facts.knownStarts[order.id]
        // The same instant with another local time means that the zone has changed. See
        // `zoneDelay`.
        if let known, known.start.time == show.start, !known.local.readsLike(show.localStart),
            let changedAt = pending(.newDetails, about: order).map(\.at).max(),
            now < changedAt + Self.zoneDelay, now + Self.urgency < show.start
        {
            let pause = min(changedAt + Self.zoneDelay - now, Self.zoneDelay)
            throw TooEarly(awaited: "a correction of the start", pause: pause)
        }
        let (heading, paragraphs) = changes(since: order, in: words)
        guard !paragraphs.isEmpty else { return nil }
        (letter.heading, letter.paragraphs) = (heading, paragraphs)
        letter.paragraphs.append(order.isValid ? words.staysValid : words.staysReserved)
        addWithCalendar(order, to: &letter)
        return letter
    }

    /// Says how the show differs from the latest letter about the order.
    ///
    /// If that letter had 19:30 at the Globe, and the show is now at 20:00 at the Rose, the result
    /// is "New date", with one paragraph about each change.
    func changes(since order: Booking, in words: Wording) -> (heading: String, paragraphs: [String])
    {
        let show = order.show
        let known = facts.knownStarts[order.id]
        let start = words.notation.text(of: show.localStart)
        var (heading, paragraphs) = (words.newDetails, [String]())
        if let known, !known.local.readsLike(show.localStart) {
            heading = words.newDate
            paragraphs = [words.moved(words.notation.text(of: known.local), start)]
        } else if let known, known.start.time != show.start {
            // The hall's zone was corrected. Only the calendar entry is wrong, because it has UTC.
            if !order.isReserved {
                (heading, paragraphs) = (words.tickets, [words.notMoved(start)])
            }
        } else if known?.start.isAnnounced != true,
            let move = pending(.newDate, about: order).min(by: { $0.at < $1.at }),
            move.formerStart != show.start
        {
            // No other former date is on record, so give only the new date. A move that was taken
            // back doesn't get here, because the show has its former start again.
            (heading, paragraphs) = (words.newDate, [words.movedTo(start)])
        }
        guard let former = known?.start.details else {
            // The former length and venue are unknown, so just ask the reader to check them.
            if !pending(.newDetails, about: order).isEmpty { paragraphs.append(words.checkDetails) }
            return (heading, paragraphs)
        }
        let countAboutStart = paragraphs.count
        if former.length != show.length, heading != words.newDate {
            let times = words.notation.text(of: show.localStart, until: show.localEnd)
            paragraphs.append(words.newTimes(times))
        }
        if former.venueDigest != KnownStart(show).details?.venueDigest {
            paragraphs.append(([words.newPlace] + show.venueLines).joined(separator: "\n"))
        }
        let hasNewDetails = paragraphs.count > countAboutStart
        if hasNewDetails, heading != words.newDate { heading = words.newDetails }
        return (heading, paragraphs)
    }

    /// The start times that readers know once the job is done, by `KnownStart.key`.
    func knownStarts(after letter: Letter?) -> [String: KnownStart] {
        var starts = letter?.starts ?? [:]
        for order in facts.orders.values {
            guard let address = order.holder.address else { continue }
            let key = KnownStart.key(of: order, for: address)
            let known = facts.knownStarts[order.id]
            if announcesChanges(to: order), job.isAboutShowChange || starts[key] != nil {
                // A show in the past gets no letter, so the former start stays on record. That
                // happens if its year was mistyped.
                starts[key] = isComing(order) ? KnownStart(order.show) : known?.start
                starts[key]?.isAnnounced = true
            } else if let known, let former = known.start.details {
                // If the letter shows new details without announcing them, it is unclear which ones
                // the reader believes. Forget them, so that the next letter asks the reader to
                // check.
                let hasOtherZone =
                    known.start.time == order.show.start
                    && !known.local.readsLike(order.show.localStart)
                if hasOtherZone || starts[key]?.details != former { starts[key]?.details = nil }
            } else if !pending(.newDetails, about: order).isEmpty {
                starts[key]?.details = nil
            }
        }
        return starts
    }

    /// Whether the job's letter has the `changes` since the latest letter about this order.
    private func announcesChanges(to order: Booking) -> Bool {
        if job.kind == .tickets, let new = facts[job.subject] {
            // The letter about an exchange within one show has the changes since the old order.
            return new.formerID == order.id && new.show.id == order.show.id
        }
        return job.isAboutShowChange && order.id == job.subject
    }

    private func isComing(_ order: Booking) -> Bool {
        (order.isValid || order.isReserved) && now < order.show.start + order.show.length
    }

    /// The order's unsent jobs of this kind, including the current job.
    private func pending(_ kind: MailJob.Kind, about order: Booking) -> [MailJob] {
        facts.unsent.filter { $0.kind == kind && $0.subject == order.id }
    }
}
