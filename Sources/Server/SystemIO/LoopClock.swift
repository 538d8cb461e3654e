package import Primitives

/// An event loop's source of time.
package enum LoopClock {
    /// The machine's clocks.
    case system
    /// For tests. Time moves only when the test moves it.
    case manual(ManualClock)

    var now: Instant {
        switch self {
        case .system: SystemClock.now()
        case .manual(let clock): clock.now
        }
    }

    /// The monotonic clock alone, which costs a third of `now`.
    var monotonicNow: MonotonicTime {
        switch self {
        case .system: SystemClock.monotonicNow()
        case .manual(let clock): clock.now.monotonic
        }
    }

    /// How long epoll_wait(2) may sleep when nothing is due before `limit`. With a manual clock, no
    /// time passes in a wait, so it only polls.
    func wait(atMost limit: Milliseconds) -> Milliseconds {
        switch self {
        case .system: return limit
        case .manual(let clock):
            clock.lastWait = limit
            return .zero
        }
    }
}

/// A clock that stands still until it is advanced. A loop with this clock never sleeps. Its owner
/// advances the time between iterations, and due timers fire in the next iteration. Descriptors are
/// real.
package final class ManualClock {
    package private(set) var now: Instant
    /// How long the loop could have slept in its last wait, by its timers and the iteration's
    /// limit.
    package fileprivate(set) var lastWait = Milliseconds.zero

    package init(at now: Instant = Instant(monotonic: .zero, wall: .zero) + .seconds(3_600)) {
        self.now = now
    }

    /// Moves both clocks.
    package func advance(by span: Milliseconds) {
        invariant(span >= .zero, "time goes back by \(span.rawValue) ms")
        now = now + span
    }
}
