import Primitives
import SystemIO

/// One of the concurrent buyers in `holdfast-bench sale`. It has a connection, and runs one
/// `BuyerSession` after another. The session decides what to do, and the buyer makes the calls.
final class Buyer {
    private let loop: EventLoop
    private let caller: Caller
    /// The connection for the payment provider's pages.
    private let browser: Caller
    private unowned let sale: SaleRun
    private var session: BuyerSession?
    private var call = SaleCall.hold

    private static var idleInterval: Milliseconds { Milliseconds(50) }

    init(loop: EventLoop, nodes: ClusterNodes, provider: ClusterNodes, sale: SaleRun) {
        self.loop = loop
        self.sale = sale
        caller = Caller(loop: loop, nodes: nodes)
        browser = Caller(loop: loop, nodes: provider)
        caller.handler = { [unowned self] status, body in takeResponse(status, body) }
        browser.handler = caller.handler
    }

    var isInSession: Bool { session != nil }

    /// Starts a session whenever seats seem to be available.
    func enter() {
        switch sale.admit() {
        case .over:
            return
        case .nothingFree:
            loop.schedule(after: Self.idleInterval) { [weak self] in self?.enter() }
        case .session(let session):
            self.session = session
            perform(session.firstStep)
        }
    }

    /// Stops without cleaning up.
    func stop() {
        session = nil
        caller.abandon()
        browser.abandon()
    }

    private func perform(_ step: SessionStep) {
        guard let session else { return }
        switch step {
        case .call(let call):
            self.call = call
            sale.willCall(call, of: session)
            let caller = if case .authenticate = call { browser } else { caller }
            caller.call(.leader) { sale.writer.append(call, of: session, to: &$0) }
        case .pause(let span):
            loop.schedule(after: span) { [weak self] in self?.resume() }
        case .leave(let ending):
            self.session = nil
            sale.sessionDidEnd(of: session, ending)
            // Refused buyers look at the map again before they try once more.
            loop.schedule(after: ending == .refused ? Self.idleInterval : .zero) { [weak self] in
                self?.enter()
            }
        }
    }

    private func resume() {
        guard let step = session?.resume() else { return }
        perform(step)
    }

    private func takeResponse(_ status: UInt16, _ body: Span<UInt8>) {
        let now = SystemClock.monotonicNow()
        let answer = SaleAnswer(status, [UInt8](copying: body), call.form, sale.writer.stadium)
        sale.recordAnswer(call, answer, Nanoseconds(from: caller.startedAt, to: now), at: now)
        let seatsBefore = session?.seats ?? []
        guard let step = session?.takeAnswer(answer, at: now), let session else { return }
        sale.recordSeats(of: session, from: seatsBefore)
        perform(step)
    }
}
