import Primitives
import SystemIO

/// Implements `holdfast-bench peak`. It lets buyers and readers arrive at fixed rates, regardless
/// of the answers, and measures for some seconds after a warm-up.
struct PeakRun {
    let loop: EventLoop
    let traffic: PeakTraffic
    let audience: Audience?
    let mix: PeakMix
    let seconds: Int
    let watched: [ProcessNumber]

    /// Long enough for all visitors to load their maps.
    static func warmUpSeconds(for mix: PeakMix) -> Int {
        mix.visitors > 0 ? Int(Audience.pollEvery.rawValue / 1_000) : 2
    }

    func run() -> PeakReport {
        let start = SystemClock.monotonicNow()
        var buyers = ArrivalSchedule(perSecond: mix.holdsPerSecond, from: start)
        var readers = ArrivalSchedule(perSecond: mix.readsPerSecond, from: start)
        var latecomers = ArrivalSchedule(perSecond: mix.latecomersPerSecond, from: start)
        func arrive(untilSecond second: Int) {
            let end = start + .seconds(Int64(second))
            var now = start
            while now < end {
                iterate()
                now = min(SystemClock.monotonicNow(), end)
                while let dueAt = buyers.next(at: now) { traffic.addBuyer(dueAt: dueAt) }
                while let dueAt = readers.next(at: now) { traffic.addReader(dueAt: dueAt) }
                while let dueAt = latecomers.next(at: now) { traffic.addLatecomer(dueAt: dueAt) }
                audience?.sendDueRequests()
            }
        }
        arrive(untilSecond: Self.warmUpSeconds(for: mix))
        traffic.figures = PeakFigures()
        audience?.startMeasuring()
        let (startedAt, before) = (SystemClock.monotonicNow(), processorTimes())
        arrive(untilSecond: Self.warmUpSeconds(for: mix) + seconds)
        let (endedAt, after) = (SystemClock.monotonicNow(), processorTimes())
        if let audience { traffic.figures.audience = audience.measure() }

        // Wait for outstanding answers. A request that takes longer has missed the latency limit.
        traffic.isAfterMeasurement = true
        while !traffic.isFinished, loop.now <= endedAt + PeakReport.latencyMax { iterate() }
        traffic.abandon()
        return PeakReport(
            mix: mix, figures: traffic.figures, span: Nanoseconds(from: startedAt, to: endedAt),
            processorTimes: zip(before, after).compactMap { before, after in
                guard let start = before.time, let end = after.time else { return nil }
                return (after.name, Nanoseconds(end.rawValue - start.rawValue))
            })
    }

    /// One second's buyers hold their seats. Then all pay at once, and only that is timed.
    func runAtOnce() -> PeakReport {
        let deadline = SystemClock.monotonicNow() + .seconds(Int64(seconds))
        traffic.defersPayments = true
        // The buyer's page repeats a pending payment only once a second. That pause would add up to
        // a second to the result, so use a shorter one.
        traffic.paymentPause = Milliseconds(200)
        for _ in 0..<mix.holdsPerSecond { traffic.addBuyer(dueAt: loop.now) }
        loop.run(until: deadline) { traffic.isCalling }
        let startedAt = SystemClock.monotonicNow()
        while !traffic.isFinished, loop.now < deadline { iterate() }
        let span = Nanoseconds(from: startedAt, to: SystemClock.monotonicNow())
        traffic.abandon()
        return PeakReport(mix: mix, figures: traffic.figures, span: span, isAtOnce: true)
    }

    private func iterate() {
        loop.iterate(waitingAtMost: Milliseconds(1))
        traffic.repeatDuePayments()
    }

    private func processorTimes() -> [(name: String, time: Nanoseconds?)] {
        [("generator", Nanoseconds(ProcessUsage.processCPUNanoseconds()))]
            + watched.map { ("process_\($0.rawValue)", $0.processorTime) }
            + watched.map { ("main_thread_\($0.rawValue)", $0.mainThreadTime) }
    }
}
