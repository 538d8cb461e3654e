import Primitives
import SystemIO

/// Lets people arrive at fixed rates, regardless of the answers, and measures for some seconds.
struct PeakRun {
    let loop: EventLoop
    let traffic: PeakTraffic
    let mix: PeakMix
    let seconds: Int
    let watched: [ProcessNumber]

    static var warmUpSeconds: Int { 2 }

    func run() -> PeakReport {
        let start = SystemClock.monotonicNow()
        var buyers = ArrivalSchedule(perSecond: mix.holdsPerSecond, from: start)
        var readers = ArrivalSchedule(perSecond: mix.readsPerSecond, from: start)
        func arrive(untilSecond second: Int) {
            let end = start + .seconds(Int64(second))
            var now = start
            while now < end {
                turn()
                now = min(SystemClock.monotonicNow(), end)
                while let dueAt = buyers.next(at: now) { traffic.addBuyer(dueAt: dueAt) }
                while let dueAt = readers.next(at: now) { traffic.addReader(dueAt: dueAt) }
            }
        }
        arrive(untilSecond: Self.warmUpSeconds)
        traffic.figures = PeakFigures()
        let (startedAt, before) = (SystemClock.monotonicNow(), processorTimes())
        arrive(untilSecond: Self.warmUpSeconds + seconds)
        let (endedAt, after) = (SystemClock.monotonicNow(), processorTimes())

        // A request that is still unanswered after this has missed the limit.
        traffic.isLate = true
        while !traffic.isFinished, loop.now <= endedAt + PeakReport.latencyMax { turn() }
        traffic.abandon()
        return PeakReport(
            mix: mix, figures: traffic.figures, span: Nanoseconds(from: startedAt, to: endedAt),
            processorTimes: zip(before, after).compactMap { before, after in
                guard let start = before.time, let end = after.time else { return nil }
                return (after.name, Nanoseconds(end.rawValue - start.rawValue))
            })
    }

    private func turn() {
        loop.turn(waitingAtMost: Milliseconds(1))
        traffic.repeatDuePayments()
    }

    private func processorTimes() -> [(name: String, time: Nanoseconds?)] {
        [("generator", Nanoseconds(ProcessUsage.processCPUNanoseconds()))]
            + watched.map { ("process_\($0.rawValue)", $0.processorTime) }
            + watched.map { ("main_thread_\($0.rawValue)", $0.mainThreadTime) }
    }
}
