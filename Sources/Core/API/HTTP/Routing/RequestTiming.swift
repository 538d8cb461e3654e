package import Primitives

/// Measures how long a request spends in each phase of its handling. A request is in one phase at a
/// time, so the phases add up to the whole.
package struct RequestTiming: Sendable {
    package enum Phase: Int, Sendable {
        /// The body is arriving.
        case receive
        /// Another thread decodes a large body.
        case decode
        /// A large read waits for its turn, or a new stream waits for the streams' budget.
        case queue
        /// The node waits for a leader to be elected.
        case election
        /// The leader has the request.
        case forward
        /// The core has the request. It commits a write, or confirms and answers a read.
        case core
        /// A purchase waits until the payment provider's answer is in the log.
        case provider
        /// A long poll waits for a change, as its caller asked.
        case poll
        /// The response is being built.
        case respond
    }

    /// When the request's head arrived.
    package private(set) var arrivedAt = MonotonicTime.zero
    /// The latest node that the request was forwarded to.
    package var leader: NodeID?
    private var phase = Phase.receive
    private var phaseStart = MonotonicTime.zero
    private var totals = InlineArray<9, UInt64>(repeating: 0)

    package init() {}

    package mutating func begin(at arrival: MonotonicTime) {
        (arrivedAt, phaseStart) = (arrival, arrival)
    }

    /// The time in a phase, up to the latest `enter`.
    package func nanoseconds(in phase: Phase) -> UInt64 { totals[phase.rawValue] }

    /// Ends the current phase and begins `next`. A phase may be entered several times.
    package mutating func enter(_ next: Phase, at time: MonotonicTime) {
        if time > phaseStart {
            totals[phase.rawValue] += time.nanoseconds - phaseStart.nanoseconds
            phaseStart = time
        }
        phase = next
    }

    /// Counts the last `span` of the current phase as `other`, and then enters `respond`.
    package mutating func attribute(last span: Milliseconds, to other: Phase, at now: MonotonicTime)
    {
        let nanoseconds = min(now.nanoseconds, UInt64(span.rawValue) * 1_000_000)
        enter(other, at: MonotonicTime(nanoseconds: now.nanoseconds - nanoseconds))
        enter(.respond, at: now)
    }
}
