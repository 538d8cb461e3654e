import Primitives
import SystemIO

/// Implements `holdfast-bench sale`. Buyers come and go until every seat is booked, whatever
/// happens to the cluster meanwhile. Each attempt to buy is a *session*, and each flaw in the
/// cluster's answers is a *finding*.
final class SaleRun {
    /// The answer to a buyer who wants to enter.
    enum Admission {
        case session(BuyerSession)
        /// Every seat is booked or promised, as far as is known.
        case nothingFree
        case over
    }

    private enum Phase {
        case selling
        case over
    }

    let writer: SaleWriter
    private let loop: EventLoop
    private let nodes: ClusterNodes
    private let options: SaleOptions
    private let progress: Progress
    private let progressFile: ProgressFile?
    private let cashBook: CashBook?
    private let visitors: any VisitorSource
    private let mapReader: Caller
    private var buyers: [Buyer] = []
    private var phase = Phase.selling
    /// The seats that buyers believe to be free.
    private var pool: SeatPool
    private var random: PRNG
    private var sessions = 0
    private var nextMapReadAt = MonotonicTime.zero

    private(set) var figures = SaleFigures()
    /// The orders that were confirmed to buyers, for the audit.
    private(set) var acknowledgedOrders: [AcknowledgedOrder] = []
    private(set) var findings = Findings()

    private static var mapReadInterval: Milliseconds { Milliseconds(500) }
    /// The sale is abandoned after this many findings.
    private static var findingsMax: Int { 100 }

    init(
        _ driver: Driver, at nodes: ClusterNodes, options: SaleOptions, writer: SaleWriter,
        visitors: any VisitorSource
    ) throws(BenchError) {
        loop = driver.loop
        self.nodes = nodes
        self.options = options
        self.writer = writer
        progress = driver.progress
        progressFile = try options.progressFile.map(ProgressFile.init)
        cashBook = try options.cashBookFile.map(CashBook.init)
        self.visitors = visitors
        pool = SeatPool(seatCount: options.stadium.seatCount)
        random = PRNG(seed: options.seed)
        mapReader = Caller(loop: loop, nodes: nodes)
        mapReader.handler = { [unowned self] status, body in
            reconcile(status, [UInt8](copying: body))
        }
    }

    /// Runs until all seats are booked and all buyers have left, or until `deadline`.
    func run(until deadline: MonotonicTime) {
        figures.startedAt = SystemClock.monotonicNow()
        let provider = ClusterNodes([options.provider])
        buyers = (0..<options.buyers).map { _ in
            Buyer(loop: loop, nodes: nodes, provider: provider, sale: self)
        }
        for buyer in buyers { buyer.enter() }
        while phase == .selling || buyers.contains(where: \.isInSession), loop.now < deadline {
            loop.iterate(waitingAtMost: Milliseconds(100))
            progress.tick { progressLine(&$0) }
            progressFile?.show(perMille: figures.seatsBooked * 1_000 / options.stadium.seatCount)
            if phase == .selling { reconcileWithSeatMap() }
        }
        end()
        for buyer in buyers { buyer.stop() }
        mapReader.abandon()
        let unsold = options.stadium.seatCount - figures.seatsBooked
        if unsold > 0 {
            findings.add("the sale did not finish in time", "\(unsold) seats are unsold")
        }
    }

    private func progressLine(_ tick: inout Progress.Tick) -> String {
        let booked = figures.seatsBooked
        let total = options.stadium.seatCount
        return "sold \(grouped(booked)) of \(grouped(total)) (\(booked * 100 / total)%), "
            + "held \(grouped(total - pool.count - booked)), "
            + "\(grouped(tick.perSecond(booked))) seats/s, by \(nodes.address(of: nodes.leader))"
    }

    private func end() {
        guard phase == .selling else { return }
        phase = .over
        figures.endedAt = SystemClock.monotonicNow()
        figures.gaps.close(at: figures.endedAt)
    }

    // MARK: reports from buyers

    func admit() -> Admission {
        guard phase == .selling else { return .over }
        guard pool.count > 0, let visitor = visitors.next(),
            let plan = SessionPlan.draw(
                number: sessions + 1, pool, options.stadium, thinkMax: options.thinkMax,
                in: cashBook != nil, &random)
        else { return .nothingFree }
        sessions += 1
        return .session(
            BuyerSession(
                plan, of: visitor, stadium: options.stadium, ttl: options.holdTTL,
                startingAt: SystemClock.monotonicNow()))
    }

    func willCall(_ call: SaleCall, of session: BuyerSession) {
        switch call {
        case .purchase(.cash, _), .reportPaid: takeMoney(of: session)
        case .purchase, .hold, .drop, .release, .readHold, .cancelOrder, .authenticate: break
        }
        if call.demand == .write { figures.gaps.writeDidStart(at: SystemClock.monotonicNow()) }
    }

    func recordAnswer(
        _ call: SaleCall, _ answer: SaleAnswer, _ span: Nanoseconds, at now: MonotonicTime
    ) {
        figures.record(call, answer, span)
        if call.demand != .read, answer.isSuccess { figures.gaps.writeDidSucceed(at: now) }
        if call.demand == .write { figures.gaps.writeDidEnd(at: now) }
    }

    /// Records a change in a session's seats.
    func recordSeats(of session: BuyerSession, from before: [SeatNumber]) {
        let after = session.seats
        guard before != after else { return }
        for seat in before where !after.contains(seat) {
            pool.giveBack(seat, from: session.plan.number)
        }
        for seat in after where !before.contains(seat) {
            pool.take(seat, for: session.plan.number)
        }
        // When few seats are left, stop measuring the gaps between successful writes. From then on,
        // most answers are refusals, which is no fault of the cluster.
        if pool.count < options.buyers * SessionPlan.seatsMax { figures.gaps.close(at: loop.now) }
    }

    func sessionDidEnd(of session: BuyerSession, _ ending: SessionResult) {
        figures.record(ending)
        switch ending {
        case .booked(let order):
            acknowledgedOrders.append(AcknowledgedOrder(order: order, ending: .confirmed))
            visitors.leave(session.visitor, with: order)
        case .cancelled(let order):
            acknowledgedOrders.append(AcknowledgedOrder(order: order, ending: .cancelled))
            visitors.leave(session.visitor, with: order)
        case .refused, .released, .lapsed, .wrong:
            giveMoneyBack(to: session)
            visitors.leave(session.visitor, with: nil)
        }
        if case .wrong(let what) = ending {
            findings.add("a buyer got a wrong answer", what)
            if findings.count >= Self.findingsMax { end() }
        }
        if figures.seatsBooked >= options.stadium.seatCount { end() }
    }

    private func takeMoney(of session: BuyerSession) {
        let number = session.plan.number
        updateCashBook { () throws(BenchError) in
            try cashBook?.take(
                options.stadium.price(of: session.seats), reference: writer.reference(of: number),
                session: number)
        }
    }

    private func giveMoneyBack(to session: BuyerSession) {
        updateCashBook { () throws(BenchError) in
            try cashBook?.giveBack(session: session.plan.number)
        }
    }

    /// Writes to the cash book. A failure becomes a finding.
    private func updateCashBook(_ write: () throws(BenchError) -> Void) {
        do { try write() } catch { findings.add("the till's books can't be written", "\(error)") }
    }

    // MARK: the last seats

    /// Reads the seat map if the sale is stuck: it isn't over, but no seat is believed to be free,
    /// and no session is running. An answer may have been lost, or a hold may have lapsed unseen.
    private func reconcileWithSeatMap() {
        guard pool.count == 0, !buyers.contains(where: \.isInSession), !mapReader.isCalling,
            loop.now >= nextMapReadAt
        else { return }
        nextMapReadAt = loop.now + Self.mapReadInterval
        mapReader.call(.leader) { $0.appendSeatMapRequest(eventID: writer.eventID) }
    }

    /// Returns the seats that the map shows as free to the pool, and reports seats that are booked
    /// without an acknowledged order.
    private func reconcile(_ status: UInt16, _ body: [UInt8]) {
        guard status == 200, let map = SeatMap(body, seatCount: options.stadium.seatCount) else {
            return findings.add("the seat map can't be read", "status \(status)")
        }
        for (seat, state) in map.states.enumerated() where state == .available {
            pool.release(SeatNumber(seat))
        }
        let acknowledgedSeats = acknowledgedOrders.reduce(0) {
            $0 + ($1.ending == .confirmed ? $1.order.seats.count : 0)
        }
        let unexpectedSeats = map.count(.booked) - acknowledgedSeats
        if unexpectedSeats > 0, map.count(.available) == 0, map.count(.held) == 0 {
            findings.add(
                "seats are booked without an acknowledged order", "\(unexpectedSeats) seats")
            end()
        }
    }
}

/// The shop's own record of the money that it collects. The file has a line `reference,amount` for
/// each transaction, and refunds are negative.
final class CashBook {
    private var disk = PosixDisk()
    private let path: String
    private let file: FileHandle
    private var size = 0
    /// By session: its reference and what it paid.
    private var taken: [Int: (reference: String, amount: Int64)] = [:]

    /// Creates the file. Fails if it already exists.
    init(_ path: String) throws(BenchError) {
        self.path = path
        do throws(DiskError) {
            file = try disk.open(path, mode: .create)
        } catch {
            throw .file(path, reason: "\(error)")
        }
    }

    /// Takes a buyer's money, once for each session.
    func take(_ amount: Int64, reference: String, session: Int) throws(BenchError) {
        guard taken[session] == nil else { return }
        taken[session] = (reference, amount)
        try appendLine(reference, amount)
    }

    /// Gives the session's money back, if it has paid.
    func giveBack(session: Int) throws(BenchError) {
        guard let (reference, amount) = taken.removeValue(forKey: session) else { return }
        try appendLine(reference, -amount)
    }

    private func appendLine(_ reference: String, _ amount: Int64) throws(BenchError) {
        let line = Array("\(reference),\(amount)\n".utf8)
        do throws(DiskError) {
            try disk.write(file, at: size, line)
        } catch {
            throw .file(path, reason: "\(error)")
        }
        size += line.count
    }
}

/// A prospective buyer.
struct Visitor: Hashable, Sendable {
    var user: String
    /// For an event with a waiting room.
    var ticket: String?
}

/// Supplies a sale's visitors, one at a time.
protocol VisitorSource: AnyObject {
    /// Everybody who may have orders.
    var users: [String] { get }

    /// Returns nil if nobody may buy now.
    func next() -> Visitor?

    /// The visitor leaves with their order. Nil means that they got nothing, and want to try again.
    func leave(_ visitor: Visitor, with order: OrderReceipt?)
}

/// The visitors of a sale without a waiting room. A few people share all sessions, so that a person
/// has several orders.
final class DirectVisitorSource: VisitorSource {
    let users: [String]
    private var visits = 0

    init(_ options: SaleOptions, run: String) {
        users = (0..<max(options.stadium.seatCount / 20, 10)).map { "fan-\(run)-\($0)" }
    }

    func next() -> Visitor? {
        visits += 1
        return Visitor(user: users[visits % users.count])
    }

    func leave(_ visitor: Visitor, with order: OrderReceipt?) {}
}
