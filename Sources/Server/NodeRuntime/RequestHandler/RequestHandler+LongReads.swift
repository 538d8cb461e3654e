import API
import HTTPConnections
import HTTPProtocol
import NodeCore
import Primitives
import SystemIO
import Telemetry

/// A request whose answer may take milliseconds to build. Such reads wait for a slot in the
/// `ReadScheduler`, so that many at once don't keep the sale waiting.
struct LongRead {
    /// Nil for metrics, which need no core.
    var operation: Operation?
    var request: PendingRequest
    var group: SharedLists.Group?
}

extension ReadScheduler {
    /// A scheduler with two lanes for each endpoint. See `PendingRequest.lane`.
    static var forEndpoints: ReadScheduler {
        ReadScheduler(limits: Endpoint.allCases.flatMap { [$0.readsAtOnceMax, $0.readsAtOnceMax] })
    }
}

extension PendingRequest {
    /// The request's queue in the scheduler. Each endpoint has two. The second is for the reads
    /// that would hold up the others: linearizable reads, which also wait for a leader, searches
    /// for events, and new streams.
    fileprivate var lane: Int {
        var isSlow = incoming.consistency != .local || incoming.isSearch
        if incoming.endpoint == .followEvent, case .client = origin { isSlow = true }
        return Int(incoming.endpoint.rawValue) * 2 + (isSlow ? 1 : 0)
    }
}

/// Begins, queues and refuses long reads.
extension RequestHandler {
    func schedule(_ read: LongRead) {
        // A new stream of seats for which there is no space is refused or retried there.
        if deferOrRefuseStream(read.request) == .handled { return }
        let lane = read.request.lane
        if scheduler.begin(in: lane, at: loop.now) { return begin(read) }
        read.request.incoming.enter(.queue, at: loop.now)
        if !scheduler.wait(read, in: lane, at: loop.now) { refuse(read) }
    }

    /// Schedules a read of the list of events, or adds the request to an equal read that is
    /// waiting.
    func scheduleOrJoinRead(_ operation: Operation, for request: PendingRequest) {
        request.incoming.enter(.queue, at: loop.now)
        guard let group = sharedLists.join(request) else { return }
        schedule(LongRead(operation: operation, request: request, group: group))
    }

    /// Answers the requests that have shared this one's slot.
    func answerGroup(of request: PendingRequest, with reply: Reply) {
        guard let group = sharedLists.inFlight.removeValue(forKey: reply.id) else { return }
        let start = loop.exactNow
        for other in group.requests { receiveIfMemoryAllows(reply, for: other) }
        scheduler.pause(from: start, to: loop.exactNow, in: request.lane)
    }

    /// Whether there is memory for another large answer. Above 1 MiB, the answers that slow clients
    /// haven't read yet may take half as much as is spare. The factor is 4 because their arrays may
    /// have twice the capacity that they use.
    var hasSpaceForOutput: Bool {
        let bytes = server?.outputBytes ?? 0
        return bytes < 1 << 20 || memory.hasSpace(for: 4 * bytes)
    }

    /// Begins the reads that may begin now. Called at the end of each iteration of the loop.
    func beginWaitingReads() {
        guard scheduler.waitingCount > 0 else { return }
        let (begun, refused) = scheduler.next(at: loop.now)
        for read in refused { refuse(read) }
        for read in begun { begin(read) }
        // Set a timer that only ends the loop's next wait, so that this function soon runs again.
        guard !isWakeupScheduled else { return }
        isWakeupScheduled = true
        loop.schedule(after: begun.isEmpty ? Milliseconds(1) : .zero) { [weak self] in
            self?.isWakeupScheduled = false
        }
    }

    /// Refuses the reads that are still waiting.
    func abandonWaitingReads() {
        for read in scheduler.next(at: MonotonicTime(nanoseconds: .max)).refused { refuse(read) }
        let requests = sharedLists.inFlight.values.flatMap(\.requests)
        sharedLists.inFlight = [:]
        for request in requests { respond(to: request, with: .unavailable(.noLeader)) }
    }

    /// Runs `answer`, which makes the response, records how long that took, and frees the read's
    /// slot.
    func releaseSlot(of request: consuming PendingRequest, _ answer: (PendingRequest) -> Void) {
        request.hasSlot = false
        let lane = request.lane
        let start = loop.exactNow
        answer(request)
        scheduler.spend(from: start, to: loop.exactNow, in: lane)
        scheduler.end(in: lane)
    }

    private func begin(_ read: LongRead) {
        var request = read.request
        // A read without an operation is for metrics, which this thread answers by itself.
        guard let operation = read.operation else { return releaseSlot(of: request, sendMetrics) }
        if deferOrRefuseStream(request) == .handled { return scheduler.end(in: request.lane) }
        request.hasSlot = true
        let lane = request.lane
        let start = loop.exactNow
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
        let response: HTTPResponse
        if incoming.endpoint == .metrics {
            metrics.process.measure()
            let text = metrics.prometheusText(showingMoney: incoming.maySeeMoney)
            response = incoming.metrics(text + health.prometheusText(at: loop.now))
        } else {
            response = incoming.lastDay(metrics.lastDay.json())
        }
        finish(response, incoming, request.origin, since: request.startedAt)
    }
}

/// Lets equal requests for a list of events share one slot in the `ReadScheduler` and one query of
/// the core, so that a crowd needs no more slots than one reader. A request joins only a read that
/// is still waiting, so its answer is as fresh as one of its own.
struct SharedLists {
    /// The requests that have joined a read.
    final class Group {
        fileprivate let query: ArraySlice<UInt8>
        fileprivate(set) var requests: [PendingRequest] = []

        fileprivate init(_ query: ArraySlice<UInt8>) { self.query = query }
    }

    /// The limit on a group's size. A group is answered in one step, which must not keep the sale
    /// waiting.
    private static let groupSizeMax = 256

    /// The groups that requests can still join, by query string.
    private var open: [ArraySlice<UInt8>: Group] = [:]
    /// The groups whose reads are with the core.
    var inFlight: [RequestID: Group] = [:]

    /// Whether the request may share an answer. One with a key that was issued through the API may
    /// not, because that key may see other events than the public does.
    static func mayShare(_ incoming: Incoming) -> Bool {
        incoming.endpoint == .listEvents && incoming.issued == nil && !incoming.hasUnconfirmedKey
    }

    /// - Returns: nil if the request has joined a read. Otherwise, a new group for its own read.
    mutating func join(_ request: PendingRequest) -> Group? {
        let query = request.incoming.head.query ?? []
        if let group = open[query], group.requests.count < Self.groupSizeMax {
            group.requests.append(request)
            return nil
        }
        open[query] = Group(query)
        return open[query]
    }

    /// Lets no more requests join the group, because its read no longer waits.
    mutating func close(_ group: Group) {
        if open[group.query] === group { open[group.query] = nil }
    }
}
