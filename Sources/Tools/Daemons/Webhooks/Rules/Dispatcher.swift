import API
import CommandSupport
import HTTPProtocol
import Primitives

/// All decisions of `holdfast webhooks`: what to read, what to post, which cursor to save, and when
/// to stop. `WebhookDaemon` carries them out.
///
/// No change is skipped, because `cursor` moves only past changes that the receiver has accepted,
/// from this sender or from another one with the same receiver.
///
/// With `--standby`, several senders run, and an `Election` chooses the one that sends. They see
/// each other's reports and cursors on the *board*, which is a list in the nodes' `GET /health`.
struct Dispatcher {
    /// The cluster's answer to a read.
    enum Reading {
        case page(ChangePage)
        /// The cluster was restored to this cursor, and the operator wants to go on.
        case restored(String, at: WallTime)
        /// The same for a sender that has no cursor, and leaves out the earlier changes.
        case beginningAtRestore(String, at: WallTime)
        case gone
    }

    /// The health board, as one node has shown it.
    struct BoardView {
        var reports: [StandbyReport]
        /// The other senders' cursors that would change this sender's, and that the cluster can
        /// continue from.
        var cursors: [ChangeCursor]
        /// The reports' ages were measured after this time.
        var askedAt: MonotonicTime
    }

    enum Ending: Equatable {
        /// A signal, or an error that concerns only this sender.
        case leaving
        /// The receiver has answered 410 to this message.
        case refused(id: String)
        /// The cluster no longer has the changes after the cursor.
        case gap
        /// Another standby has ended with `refused` or `gap`.
        case stopped(by: String)
    }

    /// The cursor to save.
    private(set) var cursor: ChangeCursor
    private(set) var ending: Ending?
    /// The feed's position after the last change in the queue, where the next read begins.
    private var readCursor: ChangeCursor
    private var queue: DeliveryQueue
    /// The last change of the latest page, if that page was full. It stands in for the unread
    /// changes, so that the problem `webhooks_behind` doesn't clear whenever the queue is empty for
    /// a moment.
    private var lastOfBacklog: ChangePage.Change?
    /// Nil without `--standby`.
    private var election: Election?
    /// A change that has failed, and isn't accepted yet.
    private var failing: (id: String, since: MonotonicTime, incident: String?)?
    /// The first of the latest attempts that all got no response.
    private var unansweredSince: MonotonicTime?

    /// How long a change may fail before that is reported to `/health`. A receiver that restarts is
    /// away for less than this.
    private static let failureGrace = Milliseconds.seconds(60)
    /// After this time without any response, the sender counts as stalled, because its own machine
    /// may be cut off.
    private static let unansweredMax = Milliseconds.seconds(10)

    init(from cursor: ChangeCursor, atOnce: Int, election: Election?) {
        self.cursor = cursor
        readCursor = cursor
        self.election = election
        queue = DeliveryQueue(atOnce: atOnce)
    }

    var isSending: Bool { election?.isSending ?? true }
    var isFinished: Bool { ending != nil && !queue.hasAttemptsInFlight }
    var isFailing: Bool { failing != nil }
    var isQueueEmpty: Bool { queue.isEmpty }
    /// For `/health`.
    var incident: String? { failing?.incident }
    var oldestChangeTime: WallTime? { (queue.oldest ?? lastOfBacklog)?.at }

    /// Begins no more attempts. The first reason counts.
    mutating func end(_ reason: Ending) { ending = ending ?? reason }

    // MARK: reading

    /// Where to read next. Nil if there is no need.
    var wantedRead: ChangeCursor? {
        guard ending == nil else { return nil }
        // A waiting standby reads only to resolve `--from latest`, which means the time of its
        // startup, and not that of a later takeover.
        guard isSending else { return cursor == .latest ? .latest : nil }
        // After a restore, nothing is read until the message `cluster.restored` is accepted,
        // because the cluster may be restored again meanwhile.
        let isRestoring =
            readCursor.end == nil || cursor == .oldest || !readCursor.sharesHistory(with: cursor)
        return (isRestoring ? queue.isEmpty : queue.wantsChanges) ? readCursor : nil
    }

    mutating func didRead(_ reading: Reading, after origin: ChangeCursor) {
        guard origin == readCursor, isSending || origin == .latest else { return }
        switch reading {
        case .page(let page):
            // No cursor precedes the feed's first change, so remember that change by its id.
            if origin == .oldest, let first = page.changes.first { cursor = .first(first.id) }
            if origin == .latest, election != nil { cursor = .between(page.next, page.next) }
            for change in page.changes { queue.append(change, cursor: change.cursor) }
            queue.extend(to: page.next)
            if queue.isEmpty { cursor = cursor.advanced(to: page.next) }
            readCursor = .after(page.next)
            lastOfBacklog =
                page.changes.count < ChangeReader.pageChangesMax ? nil : page.changes.last
        case .restored(let moment, let time):
            let resumption = cursor.resumption(afterRestoreTo: moment)
            restart(at: resumption.map(ChangeCursor.after) ?? .oldest)
            queue.append(.restore(to: moment, at: time), cursor: resumption)
            failing = nil
        case .beginningAtRestore(let moment, let time):
            restart(at: .after(moment))
            queue.append(.restore(to: moment, at: time), cursor: moment)
        case .gone: end(.gap)
        }
    }

    private mutating func restart(at origin: ChangeCursor) {
        queue.removeAll()
        readCursor = origin
        lastOfBacklog = nil
    }

    // MARK: posting

    mutating func beginAttempts(at now: MonotonicTime) -> [DeliveryQueue.Attempt] {
        ending == nil ? queue.beginAttempts(at: now) : []
    }

    mutating func didEnd(
        _ attempt: DeliveryQueue.Attempt, with verdict: WebhookReply.Verdict, isAnswered: Bool,
        at now: MonotonicTime
    ) {
        unansweredSince = isAnswered ? nil : unansweredSince ?? now
        switch verdict {
        case .accepted:
            if let end = queue.accept(attempt.number) {
                // A standby that begins at a restore must not claim the earlier changes, because
                // another one may have a cursor, and deliver them.
                let beginsHere = cursor == .oldest && election != nil
                cursor = beginsHere ? .between(end, end) : cursor.advanced(to: end)
            }
            if failing?.id == attempt.change.id { failing = nil }
        case .stop:
            queue.pause(attempt.number, until: now)
            end(.refused(id: attempt.change.id))
        case .retry(let reason, let span):
            let isDropped = !queue.contains(attempt.number)
            queue.pause(attempt.number, until: now + span)
            guard !isDropped else { return }
            failing = failing ?? (attempt.change.id, now, nil)
            if let since = failing?.since, now + span > since + Self.failureGrace {
                failing?.incident = "Webhooks are not delivered: \(reason). Repair the receiver."
            }
        }
    }

    // MARK: standing by

    /// Nil without `--standby`.
    func standbyReport(at now: MonotonicTime) -> StandbyReport? {
        guard let election else { return nil }
        let state: StandbyReport.State =
            switch isFinished ? ending : nil {
            case .refused?, .gap?: .stopped
            // A sender that was stopped by another reports `left`. If it reported `stopped` too,
            // senders that restart would stop each other for ever.
            case .leaving?, .stopped?: .left
            case nil where !isSending: .waiting
            case nil: isStalled(at: now) ? .stalled : .sending
            }
        return StandbyReport(
            name: election.name, receiver: election.receiver, state: state, cursor: cursor.reported,
            start: cursor.start)
    }

    private func isStalled(at now: MonotonicTime) -> Bool {
        unansweredSince.map { now >= $0 + Self.unansweredMax } ?? false
    }

    /// - Parameter view: nil if no node has shown the board.
    mutating func didSeeBoard(_ view: BoardView?, at now: MonotonicTime) {
        guard var election, ending == nil, cursor != .latest else { return }
        defer { self.election = election }
        guard let view else { return election.didMissBoard() }
        // Check for a stall first. Adopting a successor's cursor ends the stall, but this sender
        // must still give way to that successor.
        let wasStalled = isStalled(at: now)
        adopt(cursor.merged(with: view.cursors))
        let peers = election.peers(among: view.reports, cursor: cursor)
        if let stopper = election.stopper(among: peers, at: view.askedAt) {
            return end(.stopped(by: stopper.name))
        }
        election.observe(
            peers, hasCursor: cursor.reported != nil, isStalled: wasStalled,
            at: view.askedAt)
        if !election.isSending { restart(at: cursor) }
    }

    private mutating func adopt(_ merged: ChangeCursor) {
        if merged.reported != cursor.reported {
            restart(at: merged)
            failing = nil
            unansweredSince = nil
        }
        cursor = merged
    }
}
