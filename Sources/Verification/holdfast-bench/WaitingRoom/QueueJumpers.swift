import Primitives
import SystemIO

/// People at the end of a waiting room's line who try to buy before they are admitted: with their
/// own ticket, with the ticket of the first person in line, or with no ticket. Every attempt must
/// be rejected.
final class QueueJumpers {
    private let loop: EventLoop
    private let crowd: Crowd
    private let writer: SaleWriter
    private let caller: Caller
    private var isOver = false
    private(set) var attempts = 0
    private(set) var findings = Findings()

    private static var interval: Milliseconds { Milliseconds(100) }

    init(loop: EventLoop, edges: ClusterNodes, crowd: Crowd, writer: SaleWriter) {
        self.loop = loop
        self.crowd = crowd
        self.writer = writer
        caller = Caller(loop: loop, nodes: edges)
        caller.handler = { [unowned self] status, body in
            let answer = SaleAnswer(status, [UInt8](copying: body), .hold, writer.stadium)
            if answer != .problem(status: 403, code: "admission_required"), !isOver {
                findings.add("somebody was not rejected before their turn", "\(answer)")
            }
            loop.schedule(after: Self.interval) { [weak self] in self?.tryNext() }
        }
    }

    func begin() { tryNext() }

    /// Stops the attempts, because some of these people may have been admitted by now.
    func end() { isOver = true }

    private func tryNext() {
        guard !isOver, let last = crowd.line.last, let first = crowd.line.first else { return }
        var visitor = crowd.visitor(last)
        switch attempts % 3 {
        case 0: break
        case 1: visitor.ticket = crowd.ticket(first)
        default: visitor.ticket = nil
        }
        attempts += 1
        // A negative number keeps the idempotency keys apart from those of the sale's buyers.
        let plan = SessionPlan(
            number: -attempts, seats: [SeatNumber(0)], intent: .buy, think: .zero)
        let session = BuyerSession(
            plan, of: visitor, stadium: writer.stadium, ttl: .zero,
            startingAt: SystemClock.monotonicNow())
        caller.call(.leader) { writer.append(.hold, of: session, to: &$0) }
    }
}
