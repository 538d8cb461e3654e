import Glibc
package import Primitives

// Time on this machine: its clocks, and the pacing of transfers.

/// The machine's two clocks. Each reading is a vDSO call, which doesn't enter the kernel.
package enum SystemClock {
    /// Time since an arbitrary start, never set back (`CLOCK_MONOTONIC`). It stands still while the
    /// machine is suspended.
    package static func monotonicNow() -> MonotonicTime {
        MonotonicTime(nanoseconds: nanoseconds(of: CLOCK_MONOTONIC))
    }

    /// Reads both clocks within a millisecond of each other. If the thread is delayed between the
    /// two readings, it reads again, because its wall clock would seem wrong by that delay.
    package static func now() -> Instant {
        while true {
            let before = monotonicNow()
            let wall = wallNow()
            let after = monotonicNow()
            if after.milliseconds(since: before) == .zero {
                return Instant(monotonic: after, wall: wall)
            }
        }
    }

    /// This machine's wall clock (`CLOCK_REALTIME`), which may jump.
    package static func wallNow() -> WallTime {
        WallTime(Int64(nanoseconds(of: CLOCK_REALTIME) / 1_000_000))
    }

    /// Blocks this thread until the monotonic clock has reached `time`.
    package static func sleep(until time: MonotonicTime) {
        var wake = timespec()
        wake.tv_sec = Int(time.nanoseconds / 1_000_000_000)
        wake.tv_nsec = Int(time.nanoseconds % 1_000_000_000)
        while clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &wake, nil) == EINTR {}
    }
}

/// The reading of a clock_gettime(2) clock in nanoseconds.
func nanoseconds(of clock: Int32) -> UInt64 {
    var time = timespec()
    let result = clock_gettime(clock, &time)
    invariant(result == 0, "clock \(clock) is not readable: errno \(errno)")
    return UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)
}

/// Paces a transfer, so that it doesn't exceed a number of bytes per second.
package struct Pacer: Sendable {
    private let bytesPerSecond: Int
    /// When the next piece may be moved.
    package private(set) var dueAt = MonotonicTime.zero

    package init(bytesPerSecond: Int) { self.bytesPerSecond = bytesPerSecond }

    /// Records a transfer, and delays `dueAt` by the time that it is worth. Unused time isn't saved
    /// up.
    package mutating func record(_ bytes: Int, at now: MonotonicTime) {
        let span = UInt64(bytes) * 1_000_000_000 / UInt64(bytesPerSecond)
        dueAt = MonotonicTime(nanoseconds: max(dueAt, now).nanoseconds + span)
    }
}
