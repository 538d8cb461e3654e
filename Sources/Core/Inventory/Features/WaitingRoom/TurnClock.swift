import Primitives

extension TurnClock {
    /// The longest that the clock runs without being wound up. While turns run, the leader winds it
    /// up sooner. So the clock stops while there is no leader, and after a restore.
    private static let runMax = Milliseconds.seconds(10)
    static let advanceInterval = Milliseconds.seconds(5)

    func time(at now: WallTime, _ sale: SaleHours) -> WallTime {
        time + min(sale.span(from: at, to: now), Self.runMax)
    }

    /// `at` is in the future after a restore has set the log's clock back.
    func needsAdvancing(at now: WallTime, _ sale: SaleHours) -> Bool {
        now < at || sale.span(from: at, to: now) >= Self.advanceInterval
    }
}

/// When seats can be taken, according to the organizer's current settings.
struct SaleHours: Sendable {
    var isInterrupted: Bool
    var opensAt: WallTime?
    var closesAt: WallTime?

    init(_ row: EventRow) {
        isInterrupted = row.terms.map { $0.status != .onSale } ?? false
        opensAt = row.content.onSaleAt
        closesAt = row.terms?.offSaleAt
    }

    func areOpen(at time: WallTime) -> Bool {
        !isInterrupted && opensAt ?? time <= time && closesAt.map { time < $0 } ?? true
    }

    /// How long the sale was open between `start` and `end`.
    func span(from start: WallTime, to end: WallTime) -> Milliseconds {
        if Mutant.turnsRunWhilePaused.isPlanted { return end - start }
        let first = max(start, opensAt ?? start)
        let last = min(end, closesAt ?? end)
        return isInterrupted || last <= first ? .zero : last - first
    }
}
