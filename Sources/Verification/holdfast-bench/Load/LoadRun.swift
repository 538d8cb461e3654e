import Primitives
import SystemIO

/// Runs a load: it sends a `Workload`'s requests on many connections, and measures the answers.
///
/// In a *paced* run, requests are due at a fixed rate. Otherwise, each connection sends its next
/// request when the last one is answered. A run measures one or more consecutive *spans* of time.
final class LoadRun {
    /// An arrow names the phase that follows.
    private enum Phase {
        /// → measuring
        case warmingUp
        /// → draining
        case measuring
        /// No new requests are sent. Outstanding answers still count, except towards the rate.
        case draining
    }

    /// A connection, and what it is doing.
    private final class Client {
        let caller: Caller
        /// When the current request was due.
        var dueAt = MonotonicTime.zero
        /// How long it had to wait for a connection.
        var waited = Nanoseconds.zero
        init(_ caller: Caller) { self.caller = caller }
    }

    private let driver: Driver
    private var loop: EventLoop { driver.loop }
    private var nodes: ClusterNodes { driver.nodes }
    private let options: LoadOptions
    private let workload: any Workload
    private var clients: [Client] = []
    /// Connections that only stay open, to put a burden on the nodes. They send no load.
    private var idleCallers: [Caller] = []
    /// In a paced run, the connections that wait for the next request to be due.
    private var freeClients: [Int] = []
    private var schedule: ArrivalSchedule?
    private var phase = Phase.warmingUp
    private var figures = LoadFigures()
    private var requests: [UInt8] = []
    /// Where each request ends.
    private var ends: [Int] = []
    private var cpuAtStart: UInt64 = 0
    private var watchedAtStart: [Nanoseconds?] = []
    /// The spans left to measure, including this one.
    private var spansLeft: Int
    private var reports: [LoadReport] = []

    private static var drainLimit: Milliseconds { .seconds(20) }

    init(_ driver: Driver, options: LoadOptions, workload: any Workload) {
        self.driver = driver
        self.options = options
        spansLeft = options.spans
        self.workload = workload
    }

    /// Runs to the end and reports each span as soon as it is over.
    func run(_ show: (LoadReport) -> Void) {
        openIdleConnections()
        for number in 0..<options.connections {
            let caller = Caller(loop: loop, nodes: nodes)
            caller.handler = { [unowned self] in handleAnswer($0, $1, on: number) }
            clients.append(Client(caller))
        }
        begin()
        while isBusy, !hasDrainTimedOut {
            loop.iterate(waitingAtMost: Milliseconds(schedule == nil ? 100 : 1))
            sendDueRequests(at: SystemClock.monotonicNow())
            driver.progress.tick {
                "\(grouped($0.perSecond(figures.good))) \(workload.goal) a second"
            }
            for report in reports { show(report) }
            reports = []
        }
        stopMeasuring()
        for client in clients where client.caller.isCalling {
            figures.recordUnanswered(Nanoseconds(from: client.dueAt, to: loop.now))
            client.caller.abandon()
        }
        show(report)
    }

    private var report: LoadReport {
        LoadReport(
            goal: workload.goal, figures: figures, connections: options.connections,
            tally: nodes.tally)
    }

    /// Opens the connections that stay idle, a thousand at a time, because a server's backlog is
    /// limited.
    private func openIdleConnections() {
        while idleCallers.count < options.idleConnections {
            let missing = options.idleConnections - idleCallers.count
            let group = (0..<min(missing, 1_000)).map { _ in Caller(loop: loop, nodes: nodes) }
            for (number, caller) in group.enumerated() {
                caller.call(.node(nodes.indices[number % nodes.indices.count])) {
                    $0.appendRequest("GET", "/healthz")
                }
            }
            while group.contains(where: \.isCalling) {
                loop.iterate(waitingAtMost: Milliseconds(10))
            }
            idleCallers += group
            driver.progress.tick { _ in "\(grouped(idleCallers.count)) idle connections" }
        }
    }

    private func begin() {
        switch options.length {
        case .count:
            startMeasuring()
        case .seconds(let seconds):
            loop.schedule(after: .seconds(Int64(LoadOptions.warmUpSeconds))) { [unowned self] in
                startMeasuring()
                endSpan(after: .seconds(Int64(seconds)))
            }
        }
        switch options.pace {
        case .asAnswered:
            for number in clients.indices {
                sendNextRequest(number, dueAt: SystemClock.monotonicNow())
            }
        case .perSecond(let rate):
            schedule = ArrivalSchedule(perSecond: rate, from: SystemClock.monotonicNow())
            freeClients = Array(clients.indices)
        }
    }

    private func endSpan(after length: Milliseconds) {
        loop.schedule(after: length) { [unowned self] in
            spansLeft -= 1
            guard spansLeft > 0, case .measuring = phase else { return stopMeasuring() }
            finishFigures(at: SystemClock.monotonicNow())
            reports.append(report)
            startFigures()
            endSpan(after: length)
        }
    }

    private var isBusy: Bool {
        if schedule != nil, isSending { return true }
        return clients.contains { $0.caller.isCalling }
    }

    private var isSending: Bool {
        if case .draining = phase { return false }
        return true
    }

    private var hasDrainTimedOut: Bool {
        !isSending && figures.endedAt + Self.drainLimit < loop.now
    }

    private func startMeasuring() {
        guard case .warmingUp = phase else { return }
        phase = .measuring
        startFigures()
    }

    private func startFigures() {
        figures = LoadFigures()
        nodes.tally = CallTally()
        figures.startedAt = SystemClock.monotonicNow()
        cpuAtStart = ProcessUsage.processCPUNanoseconds()
        watchedAtStart = options.watched.map(\.processorTime)
    }

    private func stopMeasuring() {
        guard case .measuring = phase else { return }
        let now = SystemClock.monotonicNow()
        sendDueRequests(at: now)
        // Check again, because `sendDueRequests` calls this method if the load runs out of
        // requests.
        guard case .measuring = phase else { return }
        phase = .draining
        figures.unsent = schedule?.countDue(at: now) ?? 0
        finishFigures(at: now)
    }

    private func finishFigures(at now: MonotonicTime) {
        figures.endedAt = now
        figures.generatorCPU = Nanoseconds(ProcessUsage.processCPUNanoseconds() - cpuAtStart)
        for (process, start) in zip(options.watched, watchedAtStart) {
            guard let start, let end = process.processorTime else { continue }
            figures.watched.append((process, Nanoseconds(end.rawValue - start.rawValue)))
        }
    }

    /// Sends the due requests on free connections. The rest wait for a connection, and that wait
    /// counts as latency.
    private func sendDueRequests(at now: MonotonicTime) {
        guard isSending, schedule != nil else { return }
        while !freeClients.isEmpty, let dueAt = schedule?.next(at: now),
            let number = freeClients.popLast()
        {
            clients[number].waited = Nanoseconds(from: dueAt, to: now)
            sendNextRequest(number, dueAt: dueAt)
        }
    }

    private func sendNextRequest(_ number: Int, dueAt: MonotonicTime) {
        requests.removeAll(keepingCapacity: true)
        ends.removeAll(keepingCapacity: true)
        var destination: Destination?
        while ends.count < options.pipelined,
            let next = workload.next(on: number, to: &requests)
        {
            destination = next
            ends.append(requests.count)
        }
        guard let destination else {
            // With nothing left, nothing is due. A timed run ends early, and a counted run ends
            // with its last answer.
            schedule = nil
            if case .seconds = options.length { stopMeasuring() }
            return
        }
        clients[number].dueAt = dueAt
        clients[number].caller.call(destination, endingAt: ends) { $0.append(contentsOf: requests) }
    }

    private func handleAnswer(_ status: UInt16, _ body: Span<UInt8>, on number: Int) {
        let now = SystemClock.monotonicNow()
        let verdict = workload.classify(status, body, on: number)
        if verdict == .preparation {
            // This answer only prepares the measured request, as a hold prepares a payment. Send
            // that request now. After the end, only a paced run does so, because it was already
            // due.
            guard isSending || schedule != nil else { return }
            // Time spent waiting for a connection counts as latency.
            let waited = clients[number].waited.rawValue
            return sendNextRequest(
                number, dueAt: MonotonicTime(nanoseconds: now.nanoseconds - waited))
        }
        let latency = Nanoseconds(from: clients[number].dueAt, to: now)
        switch phase {
        case .warmingUp: break
        case .measuring:
            figures.record(verdict, status, latency)
            // A counted run ends when it has the requested number of answers.
            if case .count(figures.answers) = options.length { stopMeasuring() }
        case .draining: figures.recordLate(verdict, status, latency)
        }
        guard isSending, !clients[number].caller.isCalling else { return }
        if schedule == nil { return sendNextRequest(number, dueAt: now) }
        freeClients.append(number)
        sendDueRequests(at: now)
    }
}

/// The send times of requests at a fixed rate, regardless of their answers. If a slow answer
/// delays a request, the delay counts as that request's latency. Leaving it out would hide stalls,
/// a mistake that is known as coordinated omission.
struct ArrivalSchedule: Sendable {
    private let perSecond: UInt64
    private let startedAt: MonotonicTime
    private var taken: UInt64 = 0

    init(perSecond: Int, from start: MonotonicTime) {
        self.perSecond = UInt64(perSecond)
        startedAt = start
    }

    /// Takes the oldest request that is due by now, if there is one.
    mutating func next(at now: MonotonicTime) -> MonotonicTime? {
        guard countDue(at: now) > 0 else { return nil }
        taken += 1
        return MonotonicTime(
            nanoseconds: startedAt.nanoseconds + taken * 1_000_000_000 / perSecond)
    }

    /// The number of requests that are due.
    func countDue(at now: MonotonicTime) -> Int {
        let elapsedMilliseconds = (now.nanoseconds - startedAt.nanoseconds) / 1_000_000
        return Int(elapsedMilliseconds * perSecond / 1_000) - Int(taken)
    }
}
