import Primitives
import SystemIO

/// Sends the requests of the buyers and readers in `holdfast-bench peak`, and counts the answers.
/// `PeakRun` decides when these people arrive. A *latecomer* is a buyer at a second, small hall,
/// which is mostly sold out.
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
        let reader: Int
        let resource: Browsers.Resource
        let event: String

        var kind: WritableKeyPath<PeakFigures, LoadFigures> {
            if case .newestMap = resource { \.latecomers } else { \.reads }
        }
    }

    var figures = PeakFigures()
    /// Whether the measurement is over. Later answers count, except towards the rates.
    var isAfterMeasurement = false
    /// Whether buyers pay only when `repeatDuePayments` is called.
    var defersPayments = false
    /// The buyer's page waits this long before it repeats a commit.
    var paymentPause = Milliseconds.seconds(1)
    /// Called with the event's revision after each hold.
    var changeHandler: ((_ revision: Int) -> Void)?

    private let loop: EventLoop
    private let nodes: ClusterNodes
    private let mix: PeakMix
    private let workload: HoldWorkload
    private let smallHall: HoldWorkload?
    private let browsers: Browsers
    private let connections: Int
    private let now: () -> MonotonicTime
    private var (buyerCount, readCount) = (0, 0)
    /// Payments that will be sent again, earliest first.
    private var pausing: ArraySlice<(payment: Payment, until: MonotonicTime)> = []

    private lazy var holds = ConnectionPool<Hold>(
        loop: loop, nodes: nodes, connections: connections
    ) {
        [unowned self] hold, caller in
        // `workload` numbers the buyers itself. The payment must have the same buyer's token.
        invariant(hold.buyer == workload.nextBuyer, "buyer \(hold.buyer) is out of turn")
        caller.call(.leader) { _ = workload.next(on: 0, to: &$0) }
    } answered: { [unowned self] in
        holdAnswered($0, $1, $2)
    }

    private lazy var payments = ConnectionPool<Payment>(
        loop: loop, nodes: nodes, connections: connections
    ) {
        [browsers] payment, caller in
        caller.call(.leader) {
            browsers.appendCommit(of: payment.holdID, buyer: payment.hold.buyer, to: &$0)
        }
    } answered: { [unowned self] payment, status, _ in
        paymentAnswered(payment, status)
    }

    private lazy var latecomers = ConnectionPool<MonotonicTime>(
        loop: loop, nodes: nodes, connections: max(connections / 10, 1)
    ) { [smallHall] _, caller in
        caller.call(.leader) { _ = smallHall?.next(on: 0, to: &$0) }
    } answered: { [unowned self] dueAt, status, _ in
        latecomerAnswered(dueAt: dueAt, status)
    }

    /// One pool for each node.
    private lazy var reads = nodes.indices.map(readPool)

    /// - Parameters:
    ///   - workload: must have seats for every buyer.
    ///   - smallHall: the holds of latecomers.
    ///   - connections: the most for each of holds, payments and reads.
    init(
        loop: EventLoop, nodes: ClusterNodes, mix: PeakMix = PeakMix(), workload: HoldWorkload,
        smallHall: HoldWorkload? = nil, browsers: Browsers, connections: Int,
        now: @escaping () -> MonotonicTime = SystemClock.monotonicNow
    ) {
        self.loop = loop
        self.nodes = nodes
        self.workload = workload
        self.mix = mix
        self.smallHall = smallHall
        self.browsers = browsers
        self.connections = connections
        self.now = now
    }

    var isCalling: Bool {
        !(holds.isIdle && payments.isIdle && latecomers.isIdle && reads.allSatisfy(\.isIdle))
    }
    var isFinished: Bool { !isCalling && pausing.isEmpty }

    func addBuyer(dueAt: MonotonicTime) {
        holds.add(Hold(dueAt: dueAt, buyer: buyerCount))
        buyerCount += 1
    }

    func addLatecomer(dueAt: MonotonicTime) { latecomers.add(dueAt) }

    /// Each node gets a list of events and a seat map in turn, unless visitors read the maps.
    func addReader(dueAt: MonotonicTime) {
        let earlierReadsOfNode = readCount / reads.count
        let isList = mix.visitors > 0 || earlierReadsOfNode % 2 == 0
        addRead(isList ? .list : .map(unless: ""), of: workload.eventOnSale, dueAt: dueAt)
    }

    private func addRead(_ resource: Browsers.Resource, of event: String, dueAt: MonotonicTime) {
        reads[readCount % reads.count].add(
            Read(dueAt: dueAt, reader: readCount, resource: resource, event: event))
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
            guard mix.pays(buyer: hold.buyer) else { continue }
            figures.checkouts.recordUnanswered(time(since: hold.dueAt))
        }
        for payment in payments.abandon() + pausing.map(\.payment) {
            figures.payments.recordUnanswered(time(since: payment.heldAt))
            figures.checkouts.recordUnanswered(time(since: payment.hold.dueAt))
        }
        for dueAt in latecomers.abandon() {
            figures.latecomers.recordUnanswered(time(since: dueAt))
        }
        for read in reads.flatMap({ $0.abandon() }) {
            figures[keyPath: read.kind].recordUnanswered(time(since: read.dueAt))
        }
    }

    private func readPool(to node: NodeIndex) -> ConnectionPool<Read> {
        ConnectionPool(
            loop: loop, nodes: nodes, connections: max(connections / nodes.indices.count, 1)
        ) {
            read, caller in
            caller.call(.node(node)) {
                Browsers.appendRead(read.resource, of: read.event, by: read.reader, to: &$0)
            }
        } answered: { [unowned self] read, status, _ in
            let kind = read.kind
            record(status, isGood: status == 200, since: read.dueAt, in: &figures[keyPath: kind])
        }
    }

    private func holdAnswered(_ hold: Hold, _ status: UInt16, _ body: Span<UInt8>) {
        record(status, isGood: status == 201, since: hold.dueAt, in: &figures.holds)
        let pays = mix.pays(buyer: hold.buyer)
        // Parse the answer only if the hold's id or the event's revision is needed.
        guard status == 201, pays || changeHandler != nil else { return }
        guard let answer = HoldAnswer(body) else {
            return record(status, isGood: false, since: hold.dueAt, in: &figures.checkouts)
        }
        changeHandler?(answer.revision)
        guard pays else { return }
        let payment = Payment(hold: hold, holdID: answer.id, heldAt: now())
        if defersPayments { pausing.append((payment, now())) } else { payments.add(payment) }
    }

    /// If the seats are taken, the page loads the newest map to offer others.
    private func latecomerAnswered(dueAt: MonotonicTime, _ status: UInt16) {
        guard status == 409, let smallHall else {
            return record(status, isGood: status == 201, since: dueAt, in: &figures.latecomers)
        }
        if !isAfterMeasurement { figures.soldOut += 1 }
        addRead(.newestMap, of: smallHall.eventOnSale, dueAt: dueAt)
    }

    private func paymentAnswered(_ payment: Payment, _ status: UInt16) {
        // 202 and 409 say that the payment is still in progress.
        if status == 202 || status == 409 || AttemptResult.status(status).isBusy {
            return pausing.append((payment, now() + paymentPause))
        }
        record(status, isGood: status == 200, since: payment.heldAt, in: &figures.payments)
        record(status, isGood: status == 200, since: payment.hold.dueAt, in: &figures.checkouts)
    }

    private func record(
        _ status: UInt16, isGood: Bool, since start: MonotonicTime, in kind: inout LoadFigures
    ) {
        // 410: the cluster was so slow that the hold expired before its payment began.
        let verdict = status == 410 ? .refused : AnswerVerdict(status, isGood: isGood)
        if isAfterMeasurement { return kind.recordLate(verdict, status, time(since: start)) }
        kind.record(verdict, status, time(since: start))
    }

    private func time(since start: MonotonicTime) -> Nanoseconds {
        Nanoseconds(from: start, to: now())
    }
}
