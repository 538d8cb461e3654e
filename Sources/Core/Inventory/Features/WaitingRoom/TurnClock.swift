// The clock by which turns in a waiting room end. A *turn* is the time in which an admitted buyer
// may take seats, and this clock runs only while seats can be taken.
//
// For example, a buyer is admitted at 10:00 for ten minutes, and the sale is paused from 10:04 to
// 10:30. The clock stands still during the pause, so the turn ends at 10:36.

package import Primitives

/// The fields that feature level 9 added to a waiting room.
package struct QueueTerms: Hashable, Sendable {
    /// The clock that ends turns. The times in admissions refer to this clock.
    package var turnClock: TurnClock
    /// The lottery among the people who join before the sale. Nil if there is none, or if an
    /// earlier version began it. Such a draw depends only on the room's secret.
    package var draw: EntryDraw?
    package init(turnClock: TurnClock, draw: EntryDraw? = nil) {
        self.turnClock = turnClock
        self.draw = draw
    }
}

/// A clock that runs only while seats can be taken. Turns end by this clock, so a paused sale
/// doesn't use them up. Nothing has to happen at the moment when the sale opens or closes, because
/// the elapsed time is computed from the event's times when the clock is read.
package struct TurnClock: Hashable, Sendable {
    /// The clock's reading at `at`, which is a time on the log's clock.
    package var time: WallTime
    package var at: WallTime
    package init(time: WallTime, at: WallTime) {
        self.time = time
        self.at = at
    }
}

extension QueueTerms: FieldValue {
    package static var blank: Self { QueueTerms(turnClock: TurnClock(time: .zero, at: .zero)) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("turn_time", &turnClock.time)
        try visitor.field("turn_time_at", &turnClock.at)
        try visitor.field("draw", &draw)
    }
}

extension TurnClock {
    /// The most that the clock advances beyond its stored reading. While turns run, the leader
    /// stores a new reading every `advanceInterval`. So an outage, in which nobody can buy, costs a
    /// turn at most ten seconds. The same holds for the time between a backup and its restore.
    private static let runMax = Milliseconds.seconds(10)
    static let advanceInterval = Milliseconds.seconds(5)

    /// The clock's reading at `now`.
    func time(at now: WallTime, _ sale: SaleHours) -> WallTime {
        time + min(sale.span(from: at, to: now), Self.runMax)
    }

    /// Whether a new reading must be stored. That includes an `at` in the future, which occurs
    /// after a restore has set the log's clock back.
    func needsAdvancing(at now: WallTime, _ sale: SaleHours) -> Bool {
        now < at || sale.span(from: at, to: now) >= Self.advanceInterval
    }
}

/// When seats can be taken, according to the organizer's current settings.
struct SaleHours: Sendable {
    var isInterrupted: Bool
    var opensAt: WallTime?
    var closesAt: WallTime?

    init(_ row: EventRow, _ level: FeatureLevel) {
        isInterrupted = row.terms.map { $0.status != .onSale } ?? false
        opensAt = row.content.onSaleAt
        closesAt = row.content.saleEnd(row.terms?.offSaleAt, level)
    }

    func areOpen(at time: WallTime) -> Bool {
        let hasOpened = (opensAt ?? time) <= time
        let hasClosed = closesAt.map { $0 <= time } ?? false
        return !isInterrupted && hasOpened && !hasClosed
    }

    /// How long the sale was open between `start` and `end`.
    func span(from start: WallTime, to end: WallTime) -> Milliseconds {
        // A planted bug, which only the simulator can switch on.
        if Mutant.turnsRunWhilePaused.isPlanted { return end - start }
        let first = max(start, opensAt ?? start)
        let last = min(end, closesAt ?? end)
        return isInterrupted || last <= first ? .zero : last - first
    }
}
