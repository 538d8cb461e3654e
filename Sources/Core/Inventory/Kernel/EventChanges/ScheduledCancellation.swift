package import Primitives

/// A cancellation that can still be taken back. Until its time, the sale is paused or has ended,
/// and the event isn't archived.
///
/// For example, an organizer sets `cancelAt` to 18:00, which pauses the sale at once. If they
/// remove it at 17:30, the sale resumes. Otherwise the event is cancelled at 18:00, and its orders
/// are refunded.
package struct ScheduledCancellation: Hashable, Sendable {
    package var at: WallTime
    /// Whether only this cancellation has paused the sale, so that taking it back resumes the sale.
    package var resumesSale: Bool
    package init(at: WallTime, resumesSale: Bool) {
        self.at = at
        self.resumesSale = resumesSale
    }
}

extension ScheduledCancellation: FieldValue {
    package static var blank: Self { ScheduledCancellation(at: .zero, resumesSale: false) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("cancel_at", &at)
        try visitor.field("resumes_sale", &resumesSale)
    }
}

extension AmendEvent {
    /// Schedules the cancellation, moves it, or takes it back.
    /// - Parameter row: already has the status that the command names.
    func applyCancellation(to row: inout EventRow) {
        let former = row.scheduledCancellation
        let current = row.terms?.status ?? .onSale
        guard current != .cancelled else { return row.scheduledCancellation = nil }
        // The command sets a time, removes the time, or doesn't mention it.
        switch cancelAt {
        case .some(let time?):
            // A client that sends the whole event back also sends the pause that this cancellation
            // has caused. That must not count as the organizer's own pause.
            let resumesSale =
                current == .onSale || current == .paused && former?.resumesSale == true
            row.scheduledCancellation = ScheduledCancellation(at: time, resumesSale: resumesSale)
            if current == .onSale { row.terms?.status = .paused }
        case .some(nil):
            row.scheduledCancellation = nil
            if former?.resumesSale == true, status == nil { row.terms?.status = .onSale }
        case .none:
            // The organizer has set a status of their own, which a later removal must not undo.
            if status != nil { row.scheduledCancellation?.resumesSale = false }
        }
    }
}

extension EventRow {
    /// Whether the event is cancelled, or will be by the leader's next step.
    func isBeyondRecall(at now: WallTime) -> Bool {
        if terms?.status == .cancelled { return true }
        guard let scheduledCancellation else { return false }
        return scheduledCancellation.at <= now
    }

    /// Why the event can't have its scheduled cancellation after a change.
    func cancellationError(at now: WallTime) -> EventChangeError? {
        guard let scheduledCancellation else { return nil }
        if terms?.status == .onSale { return .cancellationScheduled }
        return scheduledCancellation.at <= now ? .cancellationInThePast : nil
    }
}

extension EventShard {
    /// Keeps `eventsToCancel` and `nextCancellation` up to date. Called when the event is loaded or
    /// changed.
    mutating func indexScheduledCancellation(ofEvent index: EventIndex) {
        let wasScheduled = eventsToCancel.remove(index) < 0
        let isScheduled = events[index].row.scheduledCancellation != nil
        if isScheduled { _ = eventsToCancel.insert(index) }
        if wasScheduled || isScheduled { nextCancellation = earliestCancellation }
    }

    private var earliestCancellation: (at: WallTime, event: EventIndex)? {
        var next: (at: WallTime, event: EventIndex)?
        for index in eventsToCancel.numbers {
            guard let at = events[index].row.scheduledCancellation?.at else { continue }
            if at < next?.at ?? WallTime(.max) { next = (at, index) }
        }
        return next
    }

    /// Cancels one event whose time has come, as its organizer would. The leader proposes further
    /// steps while others are due.
    mutating func cancelDueEvent(at now: WallTime) {
        guard let next = nextCancellation, next.at <= now else { return }
        var change = AmendEvent(event: events[next.event].row.content.event)
        change.status = .cancelled
        endSchedule(ofEvent: next.event, as: .cancelled, at: now)
        didApplyScheduled(change, at: now)
    }

    /// - Parameter status: nil to leave the event paused or ended.
    fileprivate mutating func endSchedule(
        ofEvent index: EventIndex, as status: EventStatus?, at now: WallTime
    ) {
        var row = events[index].row
        row.scheduledCancellation = nil
        if let status { row.terms?.status = status }
        _ = performEventChange(EventPlan(index: index, row: row), at: now)
    }
}

extension Inventory {
    /// Removes every scheduled cancellation without a log entry, even if its time has passed. A
    /// restored cluster doesn't know whether it was taken back after the backup. The events stay
    /// paused or ended. Readers of `/changes` who have read up to the last change are notified.
    ///
    /// Use this only on shards that are saved and reloaded before they answer any request.
    package mutating func clearScheduledCancellations() -> [(id: EventID, name: String)] {
        var cleared: [(id: EventID, name: String)] = []
        for shard in eventShards.indices {
            let scope = EntryScope(
                index: eventShards[shard].appliedIndex, level: appliedLevel, venues: system.venues)
            for index in Array(eventShards[shard].eventsToCancel.numbers) {
                let now = eventShards[shard].clock
                eventShards[shard].begin(scope)
                eventShards[shard].endSchedule(ofEvent: index, as: nil, at: now)
                let content = eventShards[shard].events[index].row.content
                cleared.append((content.event, content.name))
            }
        }
        return cleared
    }
}
