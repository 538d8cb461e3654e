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
}

extension ReadTurns {
    /// Linearizable reads have lanes of their own, because they also wait for a leader.
    static var forEndpoints: ReadTurns {
        ReadTurns(limits: Endpoint.allCases.flatMap { [$0.readsAtOnceMax, $0.readsAtOnceMax] })
    }
}

extension Incoming {
    fileprivate var lane: Int { Int(endpoint.rawValue) * 2 + (consistency == .local ? 0 : 1) }
}

/// Many large reads at once must not keep the sale waiting.
extension RequestHandler {
    func takeTurn(_ read: LongRead) {
        let lane = read.request.incoming.lane
        if turns.begin(in: lane, at: loop.now) { return begin(read) }
        if !turns.wait(read, in: lane, at: loop.now) { refuse(read) }
    }

    /// Unread answers to slow clients may take a share of the spare memory. Their arrays may have
    /// twice the capacity that they use.
    var hasRoomForOutput: Bool {
        let bytes = server?.outputBytes ?? 0
        return bytes < 1 << 20 || memory.hasRoom(for: 4 * bytes)
    }

    /// Called at the end of each turn of the loop.
    func beginWaitingReads() {
        guard turns.waitingCount > 0 else { return }
        let (begun, refused) = turns.next(at: loop.now)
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
        for read in turns.next(at: MonotonicTime(nanoseconds: .max)).refused { refuse(read) }
    }

    /// Ends a read's turn with `answer`, which makes the response.
    func endTurn(of request: consuming PendingRequest, _ answer: (PendingRequest) -> Void) {
        request.hasTurn = false
        let (lane, start) = (request.incoming.lane, loop.exactNow)
        answer(request)
        turns.spend(from: start, to: loop.exactNow, in: lane)
        turns.end(in: lane)
    }

    private func begin(_ read: LongRead) {
        var request = read.request
        guard let operation = read.operation else { return endTurn(of: request, sendMetrics) }
        request.hasTurn = true
        let (lane, start) = (request.incoming.lane, loop.exactNow)
        submit(operation, for: request)
        turns.spend(from: start, to: loop.exactNow, in: lane)
    }

    private func refuse(_ read: LongRead) {
        respond(to: read.request, with: .unavailable(.overloaded))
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
