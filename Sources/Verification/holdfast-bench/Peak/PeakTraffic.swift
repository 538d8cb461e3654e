import Primitives
import SystemIO

/// The people of a peak: it sends their requests, and counts the answers. `PeakRun` decides when
/// they arrive.
final class PeakTraffic {
    private struct Hold {
        let dueAt: MonotonicTime
        let buyer: Int
    }

    private struct Payment {
        let hold: Hold
        let holdID: String
        let heldAt: MonotonicTime
    }

    private struct Read {
        let dueAt: MonotonicTime
        let isList: Bool
    }

    var figures = PeakFigures()
    /// Whether the measurement is over. Later answers count, except towards the rates.
    var isLate = false

    private let loop: EventLoop
    private let nodes: ClusterNodes
    private let workload: HoldWorkload
    private let browsers: Browsers
    private let connections: Int
    private let now: () -> MonotonicTime
    private var (buyerCount, readCount) = (0, 0)
    /// Payments that will be sent again, earliest first.
    private var pausing: ArraySlice<(payment: Payment, until: MonotonicTime)> = []

    /// The buyer's page waits this long before it repeats a commit.
    private static var paymentPause: Milliseconds { .seconds(1) }

    private lazy var holds = Lane<Hold>(loop: loop, nodes: nodes, connections: connections) {
        [unowned self] hold, caller in
        invariant(hold.buyer == workload.nextBuyer, "buyer \(hold.buyer) is out of turn")
        caller.call(.leader) { _ = workload.next(on: 0, to: &$0) }
    } answered: { [unowned self] in
        holdAnswered($0, $1, $2)
    }

    private lazy var payments = Lane<Payment>(loop: loop, nodes: nodes, connections: connections) {
        [browsers] payment, caller in
        caller.call(.leader) {
            browsers.appendCommit(of: payment.holdID, buyer: payment.hold.buyer, to: &$0)
        }
    } answered: { [unowned self] payment, status, _ in
        paymentAnswered(payment, status)
    }

    /// One lane for each node.
    private lazy var reads = nodes.places.map(readLane)

    /// - Parameters:
    ///   - workload: must have seats for every buyer.
    ///   - connections: the most for each of holds, payments and reads.
    init(
        loop: EventLoop, nodes: ClusterNodes, workload: HoldWorkload, browsers: Browsers,
        connections: Int, now: @escaping () -> MonotonicTime = SystemClock.monotonicNow
    ) {
        (self.loop, self.nodes, self.workload) = (loop, nodes, workload)
        (self.browsers, self.connections, self.now) = (browsers, connections, now)
    }

    var isCalling: Bool { !(holds.isIdle && payments.isIdle && reads.allSatisfy(\.isIdle)) }
    var isFinished: Bool { !isCalling && pausing.isEmpty }

    func addBuyer(dueAt: MonotonicTime) {
        holds.add(Hold(dueAt: dueAt, buyer: buyerCount))
        buyerCount += 1
    }

    /// Each node gets a list of events and a seat map in turn.
    func addReader(dueAt: MonotonicTime) {
        let (round, node) = readCount.quotientAndRemainder(dividingBy: reads.count)
        reads[node].add(Read(dueAt: dueAt, isList: round % 2 == 0))
        readCount += 1
    }

    func repeatDuePayments() {
        while let first = pausing.first, first.until <= now() {
            payments.add(pausing.removeFirst().payment)
        }
    }

    /// Counts everybody who still waits as unanswered.
    func abandon() {
        for hold in holds.abandon() {
            figures.holds.recordUnanswered(time(since: hold.dueAt))
            guard PeakMix.pays(buyer: hold.buyer) else { continue }
            figures.checkouts.recordUnanswered(time(since: hold.dueAt))
        }
        for payment in payments.abandon() + pausing.map(\.payment) {
            figures.payments.recordUnanswered(time(since: payment.heldAt))
            figures.checkouts.recordUnanswered(time(since: payment.hold.dueAt))
        }
        for read in reads.flatMap({ $0.abandon() }) {
            figures.reads.recordUnanswered(time(since: read.dueAt))
        }
    }

    private func readLane(to node: NodePlace) -> Lane<Read> {
        Lane(loop: loop, nodes: nodes, connections: max(connections / nodes.places.count, 1)) {
            [workload] read, caller in
            caller.call(.node(node)) {
                if read.isList { return Browsers.appendListRead(to: &$0) }
                Browsers.appendSeatMapRead(of: workload.eventOnSale, to: &$0)
            }
        } answered: { [unowned self] read, status, _ in
            record(status, isGood: status == 200, since: read.dueAt, in: &figures.reads)
        }
    }

    private func holdAnswered(_ hold: Hold, _ status: UInt16, _ body: Span<UInt8>) {
        record(status, isGood: status == 201, since: hold.dueAt, in: &figures.holds)
        guard status == 201, PeakMix.pays(buyer: hold.buyer) else { return }
        guard let answer = HoldAnswer(body) else {
            return record(status, isGood: false, since: hold.dueAt, in: &figures.checkouts)
        }
        payments.add(Payment(hold: hold, holdID: answer.id, heldAt: now()))
    }

    private func paymentAnswered(_ payment: Payment, _ status: UInt16) {
        // 202 and 409 say that the payment is still in progress.
        if status == 202 || status == 409 || TryResult.status(status).isBusy {
            return pausing.append((payment, now() + Self.paymentPause))
        }
        record(status, isGood: status == 200, since: payment.heldAt, in: &figures.payments)
        record(status, isGood: status == 200, since: payment.hold.dueAt, in: &figures.checkouts)
    }

    private func record(
        _ status: UInt16, isGood: Bool, since start: MonotonicTime, in kind: inout LoadFigures
    ) {
        let judgement: Judgement =
            isGood ? .good : TryResult.status(status).isBusy ? .refused : .wrong
        if isLate { return kind.recordLate(judgement, status, time(since: start)) }
        kind.record(judgement, status, time(since: start))
    }

    private func time(since start: MonotonicTime) -> Nanoseconds {
        Nanoseconds(from: start, to: now())
    }
}
