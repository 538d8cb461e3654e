import HTTPProtocol
package import Primitives
import Synchronization

/// A node's activity in each minute of the last day, for operators without Prometheus. It is kept
/// only in memory, so it begins when the process does.
package final class LastDay: Sendable {
    package static let minuteCountMax = 24 * 60

    struct Minute {
        var start: WallTime
        /// How long each node led, as far as this node knew. Nil stands for no leader.
        var leaders: [NodeID?: Int64] = [:]
        var holds: UInt64 = 0
        var refusals: UInt64 = 0
        var payments: UInt64 = 0
        /// The histogram's bound within which 99% of the requests for holds were answered.
        var holdNanoseconds: UInt64?
    }

    private let minutes = Mutex<[Minute]>([])

    package init() {}

    /// Adds a minute, or updates the current one.
    func record(_ minute: Minute) {
        minutes.withLock { minutes in
            if minutes.last?.start == minute.start { minutes.removeLast() }
            if minutes.count == Self.minuteCountMax { minutes.removeFirst() }
            minutes.append(minute)
        }
    }

    /// The minutes of `GET /metrics/day`, oldest first.
    package func json() -> [UInt8] {
        let minutes = minutes.withLock { $0 }
        var bytes: [UInt8] = []
        bytes.appendJSONArray { list in
            for minute in minutes { list.object(minute.write) }
        }
        return bytes
    }
}

extension LastDay.Minute {
    fileprivate func write(to object: inout JSONObjectWriter) {
        var time: [UInt8] = []
        min(max(start, .zero), WallTime.rfc3339Range.upperBound).appendRFC3339(to: &time)
        object.field("at", String(decoding: time, as: UTF8.self))
        object.object("led_ms") { led in
            for node in leaders.keys.compactMap(\.self).sorted() {
                led.field(key: node.description, leaders[node])
            }
        }
        object.field("leaderless_ms", leaders[nil] ?? 0)
        object.field("holds", holds)
        object.field("refusals", refusals)
        object.field("payments", payments)
        object.field("hold_p99_ms", holdNanoseconds.map { ($0 + 999_999) / 1_000_000 })
    }
}

/// Fills `LastDay` from the node's metrics. It belongs to the node's thread.
package struct DayRecorder {
    private static let interval = Milliseconds.seconds(1)
    /// A longer pause means that the process was suspended, and knows nothing about that time.
    private static let pauseMax = Milliseconds.seconds(5)

    private let metrics: NodeMetrics
    private let holdRoute: Int
    private var minute: LastDay.Minute?
    /// The metrics when that minute began.
    private var before = Totals()
    private var leader: NodeID?
    private var recordedAt = MonotonicTime.zero

    private struct Totals {
        var holds: UInt64 = 0
        var refusals: UInt64 = 0
        var payments: UInt64 = 0
        var durations = [UInt64](repeating: 0, count: Histogram.bounds.count + 1)
    }

    /// - Parameter holdRoute: the index of the route that makes holds.
    package init(_ metrics: NodeMetrics, holdRoute: Int) {
        self.metrics = metrics
        self.holdRoute = holdRoute
    }

    /// Call it in every iteration. It does something once a second, and when the leader changes.
    /// - Parameter confirmedAt: when a leader last confirmed this node's state.
    package mutating func observe(leader: NodeID?, confirmedAt: MonotonicTime?, at now: Instant) {
        let elapsed = now.monotonic.milliseconds(since: recordedAt)
        guard minute == nil || leader != self.leader || elapsed >= Self.interval else { return }
        let totals = totals()
        let start = WallTime(now.wall.rawValue / 60_000 * 60_000)
        if var minute {
            if elapsed <= Self.pauseMax {
                minute.leaders[self.leader, default: 0] += elapsed.rawValue
            }
            // A node notices that its leader is gone only after an election timeout. So move the
            // time since that leader was last heard from its count to the time without a leader.
            if leader != self.leader, let last = self.leader, let confirmedAt,
                elapsed <= Self.pauseMax, let led = minute.leaders[last]
            {
                let since = now.monotonic.milliseconds(since: min(confirmedAt, now.monotonic))
                let silence = min(led, since.rawValue)
                minute.leaders[last] = led - silence
                minute.leaders[nil, default: 0] += silence
            }
            count(totals, in: &minute)
            metrics.lastDay.record(minute)
            self.minute = minute
        }
        if minute?.start != start {
            minute = LastDay.Minute(start: start)
            before = totals
        }
        (self.leader, recordedAt) = (leader, now.monotonic)
    }

    private func totals() -> Totals {
        let holds = metrics.holds
        // Time the holds that were decided: 201 is a new hold, and 409 a conflict such as taken
        // seats.
        let answers = [201, 409].map {
            metrics.httpRequests.histogram(route: holdRoute, status: $0).snapshot().cumulativeCounts
        }
        return Totals(
            holds: holds[.accepted].value,
            refusals: holds[.seatsUnavailable].value + holds[.refused].value,
            payments: metrics.payments[.succeeded].value,
            durations: zip(answers[0], answers[1]).map(+))
    }

    private func count(_ totals: Totals, in minute: inout LastDay.Minute) {
        minute.holds = totals.holds - before.holds
        minute.refusals = totals.refusals - before.refusals
        minute.payments = totals.payments - before.payments
        let counts = zip(totals.durations, before.durations).map(-)
        guard let all = counts.last, all > 0 else { return }
        // The counts are cumulative, so this finds the first bucket that covers 99% of the holds.
        let bound = zip(Histogram.bounds, counts).first { $1 * 100 >= all * 99 }?.0
        minute.holdNanoseconds = bound ?? Histogram.bounds.last
    }
}
