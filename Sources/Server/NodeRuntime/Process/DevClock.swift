import API
import HTTPConnections
import HTTPProtocol
import NodeCore
package import Primitives
package import SystemIO

/// The process around the node of `holdfast dev`. All calls are made on the node's thread.
package protocol DevHost: AnyObject {
    /// The socket for clients. It is bound first, because the configuration must name its port.
    func takeListener() -> ListeningSocket?
    /// - Parameter isReady: whether the node can answer any request.
    func didIterate(isReady: Bool)
    /// Stores how far the clock is ahead, for the next startup.
    func save(lead: Milliseconds) throws
    /// Makes the simulated provider do what is due, and answer the calls that it keeps waiting.
    func runDueProviderWork()
    /// Starts to wait for the webhooks of all changes so far.
    func beginWebhookFlush()
    var areWebhooksFlushed: Bool { get }
}

/// Carries out `POST /dev/clock`, one request after the other. With that call, a test sets the
/// clock of `holdfast dev` forward, for example to let a hold expire.
///
/// It sets the wall clock of the node's loop forward. The node is its cluster's only member, so the
/// time in the log follows that clock. The monotonic clock stays as it is, so no timeout fires, and
/// the core sees no gap. The clock moves in jumps, and the work that has become due is done after
/// each. The request is answered once that work is in the log, and its webhooks are sent.
package final class DevClock {
    private struct Advance {
        let request: PendingRequest
        /// How far the clock is ahead afterwards.
        let lead: Milliseconds
        let deadline: MonotonicTime
        /// The wall clock when the request began, and then after the latest jump.
        var reached: WallTime?
        var hasJumped = false
        var hasPolledProvider = false
        /// Nil until only the webhooks are left.
        var webhookDeadline: MonotonicTime?
    }

    /// The log's clock counts nanoseconds in 64 bits, so it must stay well before the year 2262.
    package static let leadMax = Milliseconds.seconds(Int64(ClockAdvance.secondsMax))
    /// After this time, a request gives up waiting, because work may be stuck, as on a full disk.
    private static let timeout = Milliseconds.seconds(60)
    /// The wait for webhooks is short, because a single-threaded test may also be their receiver,
    /// and can't answer them until its own call has returned.
    private static let webhookTimeout = Milliseconds.seconds(3)
    private static let recentCallsMax = 1_024

    unowned let host: any DevHost
    /// How far the clock is ahead once all accepted requests are done.
    private(set) var lead: Milliseconds
    private var advances: [Advance] = []
    /// The ids of recent calls. A client repeats a call that takes long, and that must not advance
    /// the clock again.
    private var recentCalls: [CallID] = []

    package init(lead: Milliseconds, host: any DevHost) {
        self.lead = lead
        self.host = host
    }

    /// Accepts a request to advance the clock.
    /// - Returns: the refusal, or nil if `drive` will answer the request.
    func begin(advancingBy span: Milliseconds, for request: PendingRequest) -> HTTPResponse? {
        let call = request.attempt?.call
        let isRetry = recentCalls.contains { $0 == call }
        if !isRetry {
            guard lead + span <= Self.leadMax else {
                let seconds = (Self.leadMax.rawValue - lead.rawValue) / 1_000
                return request.incoming.clockRefusal(secondsLeft: seconds)
            }
            do {
                try host.save(lead: lead + span)
            } catch {
                return request.incoming.clockRefusal(reason: "\(error)")
            }
            lead = lead + span
            if let call { recentCalls = recentCalls.suffix(Self.recentCallsMax - 1) + [call] }
        }
        request.incoming.timing.enter(.core, at: request.startedAt)
        advances.append(
            Advance(request: request, lead: lead, deadline: request.startedAt + Self.timeout))
        return nil
    }

    /// Call this once in each iteration, before the effects are carried out.
    func drive(_ node: Node) {
        host.didIterate(isReady: node.core.isReadyToLead)
        while let handler = node.handler, let advance = advances.first {
            let request = advance.request
            let isDone = proceed(&advances[0], node)
            guard isDone || node.loop.now >= advance.deadline else { return }
            advances.removeFirst()
            if isDone {
                let response = request.incoming.clockResponse(now: node.loop.instant.wall)
                handler.finish(response, request.incoming, request.origin, since: request.startedAt)
            } else {
                // The request has timed out. Move the clock anyway, because its lead has been
                // saved.
                jump(to: advance.lead, node)
                handler.respond(to: request, with: .outcomeUnknown)
            }
        }
    }

    /// - Returns: whether the clock has arrived, and everything that became due has happened.
    private func proceed(_ advance: inout Advance, _ node: Node) -> Bool {
        if advance.webhookDeadline == nil, doDueWork(&advance, node) {
            host.beginWebhookFlush()
            advance.webhookDeadline = min(node.loop.now + Self.webhookTimeout, advance.deadline)
        }
        guard let deadline = advance.webhookDeadline else { return false }
        return host.areWebhooksFlushed || node.loop.now >= deadline
    }

    /// - Returns: whether the clock has arrived, and the log has everything that became due.
    private func doDueWork(_ advance: inout Advance, _ node: Node) -> Bool {
        let loop = node.loop
        let start = advance.reached ?? loop.instant.wall
        advance.reached = start
        // First finish what was due before the clock moves. Each `return false` below means that
        // work is in flight, and a later iteration continues here.
        guard node.catchUp(to: start) else { return false }
        if !advance.hasJumped, loop.wallLead != advance.lead {
            // Refunds that are due already must begin before the jump, or they would end after it.
            guard settleProvider(&advance, node) else { return false }
            advance.hasJumped = true
            advance.hasPolledProvider = false
        }
        // Jump from stop to stop. Usually the first stop is the goal. But a waiting room admits at
        // most one second's worth of buyers per jump, so `nextClockStop` then returns a stop for
        // each second with admissions.
        while loop.wallLead != advance.lead {
            let (now, real) = (loop.instant.wall, loop.realWall)
            let stop = node.core.nextClockStop(from: now, to: real + advance.lead)
            jump(to: stop - real, node)
            advance.reached = stop
            guard node.catchUp(to: stop) else { return false }
        }
        return settleProvider(&advance, node)
    }

    /// - Returns: whether the log has the provider's current answer about each payment and refund.
    private func settleProvider(_ advance: inout Advance, _ node: Node) -> Bool {
        host.runDueProviderWork()
        // Once no call is in flight, poll the provider one more time, because its earlier answers
        // may be out of date.
        if node.core.isProviderIdle, !advance.hasPolledProvider {
            node.core.pollProvider()
            advance.hasPolledProvider = true
        }
        return node.core.isProviderIdle
    }

    private func jump(to lead: Milliseconds, _ node: Node) {
        node.loop.wallLead = lead
        node.handler?.server?.updateDate()
        host.runDueProviderWork()
        node.handle(.iteration)
    }
}
