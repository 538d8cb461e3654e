import API
import HTTPConnections
import NodeCore
import Primitives
import SystemIO
import Telemetry

/// A request whose answer may take milliseconds to build.
struct LongRead {
    /// Nil for metrics, which need no core.
    var operation: Operation?
    var request: PendingRequest
    var group: SharedLists.Group?
}

extension ReadScheduler {
    static var forEndpoints: ReadScheduler {
        ReadScheduler(limits: Endpoint.allCases.flatMap { [$0.readsAtOnceMax, $0.readsAtOnceMax] })
    }
}

extension PendingRequest {
    /// Each endpoint has a second lane for the reads that would hold up its others: linearizable
    /// ones, which also wait for a leader, searches for events, and new streams.
    fileprivate var lane: Int {
        var isSlow = incoming.consistency != .local || incoming.isSearch
        if incoming.endpoint == .followEvent, case .client = origin { isSlow = true }
        return Int(incoming.endpoint.rawValue) * 2 + (isSlow ? 1 : 0)
    }
}

/// Many large reads at once must not keep the sale waiting.
extension RequestHandler {
    func schedule(_ read: LongRead) {
        if holdsBackStream(read.request) { return }
        let lane = read.request.lane
        if scheduler.begin(in: lane, at: loop.now) { return begin(read) }
        read.request.incoming.enter(.queue, at: loop.now)
        if !scheduler.wait(read, in: lane, at: loop.now) { refuse(read) }
    }

    func shareSlot(_ operation: Operation, for request: PendingRequest) {
        request.incoming.enter(.queue, at: loop.now)
        guard let group = sharedLists.join(request) else { return }
        schedule(LongRead(operation: operation, request: request, group: group))
    }

    /// Answers the requests that have shared this one's slot.
    func answerGroup(of request: PendingRequest, with reply: Reply) {
        guard let group = sharedLists.underWay.removeValue(forKey: reply.id) else { return }
        let start = loop.exactNow
        for other in group.requests { receiveIfSpace(reply, for: other) }
        scheduler.rest(from: start, to: loop.exactNow, in: request.lane)
    }

    /// Unread answers to slow clients may take a share of the spare memory. Their arrays may have
    /// twice the capacity that they use.
    var hasSpaceForOutput: Bool {
        let bytes = server?.outputBytes ?? 0
        return bytes < 1 << 20 || memory.hasSpace(for: 4 * bytes)
    }

    /// Called at the end of each iteration of the loop.
    func beginWaitingReads() {
        guard scheduler.waitingCount > 0 else { return }
        let (begun, refused) = scheduler.next(at: loop.now)
        for read in refused { refuse(read) }
        for read in begun { begin(read) }
        guard !isWakeupScheduled else { return }
        isWakeupScheduled = true
        loop.schedule(after: begun.isEmpty ? Milliseconds(1) : .zero) { [weak self] in
            self?.isWakeupScheduled = false
        }
    }

    /// Refuses the reads that are still waiting.
    func abandonWaitingReads() {
        for read in scheduler.next(at: MonotonicTime(nanoseconds: .max)).refused { refuse(read) }
        let requests = sharedLists.underWay.values.flatMap(\.requests)
        sharedLists.underWay = [:]
        for request in requests { respond(to: request, with: .unavailable(.noLeader)) }
    }

    /// Releases a read's slot after `answer`, which makes the response.
    func releaseSlot(of request: consuming PendingRequest, _ answer: (PendingRequest) -> Void) {
        request.hasSlot = false
        let (lane, start) = (request.lane, loop.exactNow)
        answer(request)
        scheduler.spend(from: start, to: loop.exactNow, in: lane)
        scheduler.end(in: lane)
    }

    private func begin(_ read: LongRead) {
        var request = read.request
        guard let operation = read.operation else { return releaseSlot(of: request, sendMetrics) }
        if holdsBackStream(request) { return scheduler.end(in: request.lane) }
        request.hasSlot = true
        let (lane, start) = (request.lane, loop.exactNow)
        if let group = read.group { sharedLists.close(group) }
        submit(operation, for: request, sharedWith: read.group)
        scheduler.spend(from: start, to: loop.exactNow, in: lane)
    }

    private func refuse(_ read: LongRead) {
        if let group = read.group { sharedLists.close(group) }
        for request in [read.request] + (read.group?.requests ?? []) {
            respond(to: request, with: .unavailable(.overloaded))
        }
    }

    private func sendMetrics(to request: PendingRequest) {
        let incoming = request.incoming
        if incoming.endpoint == .metrics { metrics.process.measure() }
        let response =
            incoming.endpoint == .metrics
            ? incoming.metrics(metrics.prometheusText()) : incoming.lastDay(metrics.lastDay.json())
        finish(response, incoming, request.origin, since: request.startedAt)
    }
}
