import Inventory
import Primitives
import Synchronization

/// Limits the bytes that a node sends to clients that stream an event's seats. Its threads share
/// the budget, and supply the time. A *piece* is one message of a stream.
///
/// A token bucket sets the hard limit. But streams shouldn't stay near that limit, because they
/// take their time from the sale, and a caching proxy serves a busy event's map for less. So when
/// changes keep taking more than a quarter of the budget, the most expensive events become *hot*,
/// and have no streams for a while.
final class StreamBudget: Sendable {
    private struct State {
        /// The tokens in the bucket. Negative after a piece that was larger than what was left.
        var bytes: Int
        var filledAt = MonotonicTime.zero
        /// The bytes of each event's recent changes, times its subscribers. They are halved every
        /// second, so a steady 1 MB a second adds up to 2 MB (1 + ½ + ¼ + …).
        var demands: [EventID: Int] = [:]
        /// The events whose demand was too large at the last review, each with its demand after the
        /// halving. An event becomes hot if it is still too large, and has grown, at the next.
        var suspects: [EventID: Int] = [:]
        var hotUntil: [EventID: MonotonicTime] = [:]
        var reviewedAt = MonotonicTime.zero
    }

    /// Counted for each piece, for the headers of its chunk and its packet.
    private static let overheadBytes = 128
    /// Only a piece up to this size may empty the bucket. Larger pieces leave a quarter of the
    /// bucket to events with few changes, and new streams leave half of it.
    private static let quietBytesMax = 1_024
    private static let hotTime = Milliseconds.seconds(30)

    private let bytesPerSecond: Int
    private let burstBytes: Int
    private let state: Mutex<State>

    init(bytesPerSecond: Int) {
        self.bytesPerSecond = bytesPerSecond
        burstBytes = bytesPerSecond / 5
        state = Mutex(State(bytes: bytesPerSecond / 5))
    }

    func isHot(_ event: EventID, at now: MonotonicTime) -> Bool {
        use(at: now) { $0.hotUntil[event] != nil }
    }

    func hasSpaceForStream(at now: MonotonicTime) -> Bool {
        use(at: now) { $0.bytes > burstBytes / 2 }
    }

    /// Pays for the first piece of a stream that was admitted.
    func spend(_ bytes: Int, at now: MonotonicTime) {
        use(at: now) { $0.bytes -= bytes + Self.overheadBytes }
    }

    /// Records that `count` clients are due a piece of this size.
    func demand(_ bytes: Int, times count: Int, for event: EventID, at now: MonotonicTime) {
        use(at: now) { $0.demands[event, default: 0] += (bytes + Self.overheadBytes) * count }
    }

    /// Pays for sending a piece to at most `count` clients.
    /// - Returns: how many may get it now, or nil if the event is hot.
    func grant(_ bytes: Int, times count: Int, for event: EventID, at now: MonotonicTime) -> Int? {
        use(at: now) { state in
            guard state.hotUntil[event] == nil else { return nil }
            let spare = state.bytes - (bytes > Self.quietBytesMax ? burstBytes / 4 : 0)
            let cost = bytes + Self.overheadBytes
            // While anything is spare, at least one client gets the piece, however large it is.
            let granted = spare > 0 ? min(count, max(1, spare / cost)) : 0
            state.bytes -= granted * cost
            return granted
        }
    }

    /// Refills the bucket, and then runs `body` under the lock.
    private func use<Value: Sendable>(
        at now: MonotonicTime, _ body: (inout State) -> Value
    ) -> Value {
        state.withLock { state in
            // Another thread's time may be ahead of this one's.
            if now > state.filledAt {
                let span = now.milliseconds(since: state.filledAt)
                let earned = Int(min(span, .seconds(3_600)).rawValue) * bytesPerSecond / 1_000
                state.bytes = min(burstBytes, state.bytes + earned)
                state.filledAt = state.filledAt + span
            }
            if now >= state.reviewedAt + .seconds(1) { review(&state, at: now) }
            return body(&state)
        }
    }

    /// Once a second, finds the events that become hot, and halves all demands.
    private func review(_ state: inout State, at now: MonotonicTime) {
        let idleSeconds = now.milliseconds(since: state.reviewedAt).rawValue / 1_000 - 1
        state.reviewedAt = now
        state.hotUntil = state.hotUntil.filter { $0.value > now }
        // Halve once more for each second in which there was no review.
        var demands = state.demands.mapValues { $0 >> idleSeconds }
        for event in state.hotUntil.keys { demands[event] = nil }
        // Changes may take a quarter of the budget. Demands add up two seconds of them, so their
        // limit is half of `bytesPerSecond`.
        var excess = demands.values.reduce(0, +) - bytesPerSecond / 2
        let suspects = exchange(&state.suspects, with: [:])
        if excess > 0 {
            let ranked = demands.sorted { ($0.value, $0.key) > ($1.value, $1.key) }
            for (event, bytes) in ranked where excess > 0 {
                // A suspect becomes hot only if it has had new demand since the last review. So one
                // large change, such as a block of many seats, doesn't make an event hot.
                if let carriedOver = suspects[event], bytes > carriedOver + carriedOver / 4 {
                    state.hotUntil[event] = now + Self.hotTime
                }
                state.suspects[event] = bytes / 2
                excess -= bytes
            }
        }
        state.demands = demands.compactMapValues { $0 > Self.overheadBytes ? $0 / 2 : nil }
    }
}
