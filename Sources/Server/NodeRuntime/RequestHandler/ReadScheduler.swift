import Primitives

/// Shares a thread between large reads and all other work. The caller supplies the time.
///
/// Each kind of read has a lane, so cheap reads never wait behind expensive ones. A lane starts
/// only as many reads at once as have recently fitted into one time slice. After an expensive read,
/// the thread is left to others for as long as the read took.
struct ReadScheduler<Read> {
    private struct Lane {
        var waiting = Ring<(read: Read, since: MonotonicTime)>(capacity: 1 << 16)
        var inFlight = 0
        var inFlightMax = 1
        /// The cost of one step of a read: the longest recent one, decaying by an eighth with each
        /// step.
        var nanoseconds: UInt64 = 0
        var pausedUntil = MonotonicTime.zero

        func hasSpace(at now: MonotonicTime) -> Bool {
            // The number of reads that fit into one time slice, at their recent cost.
            let fitting = Int(ReadScheduler.sliceNanoseconds / max(1, nanoseconds))
            return inFlight < max(1, min(fitting, inFlightMax)) && now >= pausedUntil
        }
    }

    private static var sliceNanoseconds: UInt64 { 1_000_000 }
    /// A step counts as at most this long, because a longer one means that the process was stopped.
    private static var stepNanosecondsMax: UInt64 { 100_000_000 }
    /// A read that has waited this long is refused.
    static var waitMax: Milliseconds { .seconds(2) }

    private var lanes: [Lane]
    /// When the last pause of any lane ends. A new pause begins no earlier, so the lanes' pauses
    /// add up instead of overlapping.
    private var pausedUntil = MonotonicTime.zero
    private(set) var waitingCount = 0

    /// - Parameter limits: for each lane, how many of its reads may be in flight if they are cheap.
    init(limits: [Int]) { lanes = limits.map { Lane(inFlightMax: $0) } }

    /// Whether a new read may begin. If so, it counts as in flight.
    mutating func begin(in lane: Int, at now: MonotonicTime) -> Bool {
        guard lanes[lane].waiting.isEmpty, lanes[lane].hasSpace(at: now) else { return false }
        lanes[lane].inFlight += 1
        return true
    }

    /// Queues a read. Returns false if too many are waiting.
    mutating func wait(_ read: Read, in lane: Int, at now: MonotonicTime) -> Bool {
        guard lanes[lane].waiting.offer((read, now)) else { return false }
        waitingCount += 1
        return true
    }

    /// Records that a step of a read has kept the thread busy.
    mutating func spend(from start: MonotonicTime, to end: MonotonicTime, in lane: Int) {
        let span = min(end.nanoseconds - start.nanoseconds, Self.stepNanosecondsMax)
        lanes[lane].nanoseconds = max(span, lanes[lane].nanoseconds / 8 * 7)
        pause(from: start, to: end, in: lane)
    }

    /// Makes the lane pause for as long as its work has taken, if that was a time slice or more.
    /// Unlike `spend`, this doesn't change the estimated cost of the lane's next read.
    mutating func pause(from start: MonotonicTime, to end: MonotonicTime, in lane: Int) {
        let span = min(end.nanoseconds - start.nanoseconds, Self.stepNanosecondsMax)
        guard span >= Self.sliceNanoseconds else { return }
        pausedUntil = MonotonicTime(nanoseconds: max(pausedUntil, end).nanoseconds + span)
        lanes[lane].pausedUntil = pausedUntil
    }

    mutating func end(in lane: Int) { lanes[lane].inFlight -= 1 }

    /// Takes the reads that may begin now, which then count as in flight, and those that have
    /// waited for too long.
    mutating func next(at now: MonotonicTime) -> (begun: [Read], refused: [Read]) {
        var (begun, refused) = ([Read](), [Read]())
        for lane in lanes.indices {
            while let first = lanes[lane].waiting.first {
                if now >= first.since + Self.waitMax {
                    refused.append(first.read)
                } else if lanes[lane].hasSpace(at: now) {
                    lanes[lane].inFlight += 1
                    begun.append(first.read)
                } else {
                    break
                }
                _ = lanes[lane].waiting.popFirst()
            }
        }
        waitingCount -= begun.count + refused.count
        return (begun, refused)
    }
}
