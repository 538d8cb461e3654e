package import Inventory
package import Primitives
package import SaleChecks

/// Random clients at a sale of the real inventory, and the history of their answers. Seats are
/// drawn by Zipf's law, so that many clients want the same ones. Some answers are lost, and some
/// requests are retried with their keys.
package struct RandomSale {
    /// The parameters of a sale.
    package struct Plan: Sendable {
        package var seed: UInt64
        package var operationCount: Int
        package var clientCount = 64
        package var seatCount = 2_000
        package var ttlSeconds: UInt32 = 2
        /// Between a client's call, its effect, its return and the next call.
        package var pauseMicroseconds = 20...4_000
        package var maxSeatsPerUser: UInt32?
        /// How long ended holds are remembered; a history must not last longer.
        package var replayWindowSeconds = ExpireDue.replayWindowSecondsDefault
        /// The percentage of answers that are lost.
        package var lostPercent: UInt64 = 5
        /// The percentage of requests that are about other clients' holds and orders.
        package var foreignPercent: UInt64 = 2
        /// The percentage of actions in which the provider reports on an earlier payment.
        package var lateDecisionPercent: UInt64 = 2
        /// Whether every entry is audited, and the inventory restored from its rows now and then.
        package var isAudited = false
        /// How wishes are served. Nil if nobody makes any. A lot is drawn after ten seconds.
        package var wishOrder: WishOrder?
        /// Whether the row changes of the event's shard are kept.
        package var keepsDeltas = false

        package init(seed: UInt64, operationCount: Int) {
            self.seed = seed
            self.operationCount = operationCount
        }
    }

    private enum Request {
        case write(ShardCommand)
        case readHold(HoldID)
        case readSeats([SeatIndex])
    }

    /// A request takes effect between its call and its return.
    private enum Phase {
        case idle
        case called(Request, at: Int64)
        case answered(ShardCommand?, RecordedAnswer)
    }

    private struct Client {
        var phase = Phase.idle
        var holds: [HoldID] = []
        var orders: [OrderID] = []
        /// The request that the client will retry with the same key.
        var retry: ShardCommand?
    }

    private struct Action: Comparable {
        var time: Int64
        var client: Int
        static func < (a: Action, b: Action) -> Bool { (a.time, a.client) < (b.time, b.client) }
    }

    private let plan: Plan
    private let event: EventID
    private var random: PRNG
    /// The sum of all weights up to each seat.
    private let weights: [UInt64]
    private var inventory = Inventory(shardCount: shardCount)
    private var index = LogIndex.zero
    private var audit: SaleAudit
    private var files: [RowTables]
    private var clients: [Client]
    /// Payments that the provider may still report on.
    private var payments: [PaymentDetails] = []
    private var bits: UInt128 = 0
    /// How far offers have been read from the feed.
    private var feedPosition: FeedPosition?
    /// Nanoseconds since 1970.
    private var now: Int64 = 1_800_000_000_000_000_000
    private static let recorder = HistoryRecorder { "S-\($0.rawValue)" }
    private static let entriesBetweenRestarts: UInt64 = 300
    private static let shardCount = 4

    /// The event's shard.
    package static let shard = ShardID(3)

    /// The clients' requests and answers.
    package private(set) var history = History(clockTolerance: .zero)
    /// The changes of the event's shard, entry by entry. Empty unless the plan keeps them.
    package private(set) var deltas: [ShardDelta] = []
    /// The rules that the rows break. Empty unless the plan asks for an audit.
    package private(set) var violations: [Violation] = []
    /// The digest of the final state.
    package var digest: UInt64 { inventory.digest }

    /// Carries out the whole sale.
    package init(_ plan: Plan) {
        self.plan = plan
        random = PRNG(seed: plan.seed)
        event = EventID(group: .first, shard: Self.shard, bits: 1)
        var sum: UInt64 = 0
        weights = (1...plan.seatCount).map { rank in
            sum += 1_000_000_000 / UInt64(rank)
            return sum
        }
        audit = SaleAudit(inventory)
        let empty = inventory
        files = empty.shards.map { RowTables($0, emptyDigest: empty.position(of: $0).digest) }
        clients = Array(repeating: Client(), count: plan.clientCount)
        open()
        var actions = BinaryHeap<Action>()
        for client in clients.indices {
            actions.insert(Action(time: now + Int64(client), client: client))
        }
        while history.operations.count < plan.operationCount, let action = actions.removeMin() {
            now = action.time
            let next = now + Int64(random.next(in: plan.pauseMicroseconds)) * 1_000
            step(action.client, next: History.Instant(nanoseconds: next))
            actions.insert(Action(time: next, client: action.client))
        }
    }

    private mutating func open() {
        let venue = VenueID.derived(owner: "owner", key: "venue", in: .first)
        for step in venue.publication(of: .row(of: plan.seatCount), by: "owner") { apply(step) }
        apply(
            .shard(
                event.shard,
                .createEvent(
                    CreateEvent(
                        event: event, owner: "owner", bodyHash: 2, name: "The Show", venue: venue,
                        startsAt: wallTime + .seconds(plan.wishOrder == nil ? 0 : 3_600),
                        onSaleAt: plan.wishOrder == .lot ? wallTime + .seconds(10) : nil,
                        currency: "EUR",
                        prices: [SectionPrice(section: "*", amount: 500)],
                        ttl: HoldTTL(
                            minSeconds: 1, defaultSeconds: plan.ttlSeconds, maxSeconds: 900),
                        maxSeatsPerUser: plan.maxSeatsPerUser))))
        guard let order = plan.wishOrder else { return }
        let settings = SetWishes(
            event: event, state: .open, order: order, offerSeconds: 3,
            secret: Digest256(high: UInt128(plan.seed), low: 1))
        apply(.shard(event.shard, .feature(.wishes(.set(settings)))))
    }

    /// Somebody makes a wish, or the cluster takes a small step.
    private mutating func playWishes() {
        let party = SeatPick(quantity: UInt32(1 + pick(3)), isTogether: happens(70))
        let wish = MakeWish(
            event: event, user: "u\(pick(4 * clients.count))", pick: party,
            validUntil: happens(30) ? wallTime + .seconds(4) : nil, randomBits: nextBits())
        let command: ShardCommand =
            happens(30) ? .feature(.wishes(.make(wish))) : .expireDue(ExpireDue(limit: 3))
        apply(.shard(event.shard, command))
    }

    /// Records new offers, and hands most of them to any client.
    private mutating func recordOffers() {
        let time = History.Instant(nanoseconds: now)
        let first = feedPosition
        history.operations += Self.recorder.offers(in: inventory, after: &feedPosition) { _ in
            time...time
        }
        for change in inventory.changes(after: first, limit: 1_000)?.changes ?? [] {
            guard let hold = change.offer?.offer.hold, happens(80) else { continue }
            clients[pick(clients.count)].holds.append(hold)
        }
    }

    // MARK: clients

    /// - Parameter next: when the client's next action is.
    private mutating func step(_ client: Int, next: History.Instant) {
        if plan.wishOrder != nil, happens(30) { playWishes() }
        if happens(2) {
            let step = ExpireDue(limit: 100, replayWindowSeconds: plan.replayWindowSeconds)
            apply(.shard(event.shard, .expireDue(step)))
        }
        if happens(plan.lateDecisionPercent), !payments.isEmpty {
            decide(payments.count - 1 - pick(min(4, payments.count)))
        }
        switch clients[client].phase {
        case .idle:
            let request = clients[client].retry.take().map { .write($0) } ?? draw(client)
            clients[client].phase = .called(request, at: now)
        case .called(let request, let time):
            let (action, answer) = carryOut(request, client, returningAt: next)
            history.operations.append(
                History.Operation(
                    process: Int64(client), call: History.Instant(nanoseconds: time),
                    action: action))
            clients[client].phase = answer
        case .answered(let command, let answer):
            if let command { learn(client, command, answer) }
            clients[client].phase = .idle
        }
    }

    private mutating func draw(_ client: Int) -> Request {
        let owner = happens(plan.foreignPercent) ? pick(clients.count) : client
        if let order = clients[owner].orders.last, happens(30) {
            clients[owner].orders.removeLast()
            return .write(
                .cancelOrder(
                    CancelOrder(
                        order: order, refund: RefundID(beside: event, bits: nextBits()))))
        }
        guard let hold = clients[owner].holds.last, happens(80) else {
            return happens(20) ? .readSeats([seat(), seat()]) : .write(.hold(newHold(client)))
        }
        switch random.next(below: 20) {
        case 0...7: return .write(.beginPayment(newPayment(hold)))
        case 8...11:
            clients[owner].holds.removeLast()
            return .write(.releaseHold(hold))
        case 12...13:
            let seat = inventory.hold(hold)?.seats.first ?? seat()
            return .write(
                .amendHold(
                    AmendHold(hold: hold, extendSeconds: nil, releaseSeats: [seat], key: nil)))
        case 14...15:
            return .write(
                .amendHold(
                    AmendHold(
                        hold: hold, extendSeconds: 1, releaseSeats: [],
                        key: happens(50) ? "a\(nextBits())" : nil)))
        default: return .readHold(hold)
        }
    }

    private mutating func newHold(_ client: Int) -> HoldSeats {
        var seats = [seat()]
        if happens(50) {
            let second = seat()
            if second != seats[0] { seats.append(second) }
        }
        let bits = nextBits()
        return HoldSeats(
            event: event, hold: HoldID(beside: event, bits: bits), user: "u\(client)",
            key: "k\(bits)", seats: seats, ttlSeconds: plan.ttlSeconds)
    }

    private mutating func newPayment(_ hold: HoldID) -> BeginPayment {
        let bits = nextBits()
        return BeginPayment(
            hold: hold, key: "p\(bits)", token: "t", provider: "simulated",
            payment: PaymentID(beside: event, bits: bits),
            order: OrderID(beside: event, bits: bits), deadline: .seconds(120))
    }

    private mutating func learn(_ client: Int, _ command: ShardCommand, _ answer: RecordedAnswer) {
        switch (command, answer) {
        case (_, .unknown): if happens(70) { clients[client].retry = command }
        case (.hold, .outcome(.hold(let hold, _))): clients[client].holds.append(hold.id)
        case (.beginPayment, .outcome(.order(let order, _))):
            clients[client].orders.append(order.id)
        case (.beginPayment, .outcome(.payment)): if happens(50) { clients[client].retry = command }
        default: break
        }
    }

    // MARK: the sale

    /// - Returns: the operation, and what the client knows once it has returned.
    private mutating func carryOut(
        _ request: Request, _ client: Int, returningAt returned: History.Instant
    ) -> (History.Action, Phase) {
        let isLost = happens(plan.lostPercent)
        switch request {
        case .write(let command):
            // Half of the lost requests were never received.
            let outcome = isLost && happens(50) ? nil : answer(to: command)
            let answer = isLost ? .unknown : outcome.map { .outcome($0) } ?? RecordedAnswer.unknown
            guard let action = Self.recorder.action(command, answer, at: returned) else {
                invariantFailure("no client asks for \(command)")
            }
            return (action, .answered(command, answer))
        case .readHold(let hold):
            let view = inventory.hold(hold, at: wallTime)
            let outcome = view.map { Outcome.hold($0, .first) } ?? .refused(.notFound(.hold))
            let answer = isLost ? .unknown : RecordedAnswer.outcome(outcome)
            return (
                Self.recorder.read(hold, .linearizable, answer, at: returned),
                .answered(nil, answer)
            )
        case .readSeats(let seats):
            let states = inventory.seatMap(event)?.states ?? []
            let seen = Set(seats).sorted().map { ($0, states[Int($0.rawValue)]) }
            return (
                .readSeats(
                    event: event.text, .linearizable,
                    isLost ? .unknown : .ok(Self.recorder.seats(seen), at: returned)),
                .answered(nil, .unknown)
            )
        }
    }

    /// A payment is mostly decided before its request is answered.
    private mutating func answer(to command: ShardCommand) -> Outcome {
        let outcome = apply(.shard(event.shard, command))
        guard case .payment(let payment, _) = outcome else { return outcome }
        payments.append(payment)
        guard happens(80) else { return outcome }
        decide(payments.count - 1)
        return apply(.shard(event.shard, command))
    }

    /// The provider reports on a payment, possibly again and with a different result.
    private mutating func decide(_ number: Int) {
        let payment = payments[number]
        let statuses = [ObservePayment.Status.succeeded, .succeeded, .declined, .cancelled]
        var report = ObservePayment(
            payment: payment.id, status: statuses[pick(4)],
            amount: payment.amount + (happens(3) ? 1 : 0), currency: payment.currency,
            reference: "r", refund: RefundID(beside: event, bits: nextBits()))
        if report.status == .declined { report.cause = DeclineCause.allCases[number % 6] }
        apply(.shard(event.shard, .observePayment(report)))
        // Now and then a bank reports a dispute, possibly twice or out of order.
        guard number % 16 == 0 else { return }
        let status = Dispute.Status.allCases[Int(truncatingIfNeeded: bits % 3)]
        let dispute = Dispute(reference: "d\(bits % 2)", status: status, amount: payment.amount)
        apply(
            .shard(
                event.shard,
                .observeDispute(ObserveDispute(payment: payment.id, dispute: dispute))))
    }

    @discardableResult
    private mutating func apply(_ command: Command) -> Outcome {
        let predicted = plan.isAudited ? inventory.dryRun(command, at: wallTime, by: .current) : nil
        index = index.next
        inventory.beginEntry(index, stamp: wallTime, level: .current)
        let outcome = inventory.apply(command)
        inventory.endEntry()
        let deltas = inventory.shards.compactMap { inventory.takeDelta(of: $0, idle: .skip) }
        if plan.keepsDeltas { self.deltas += deltas.filter { $0.shard == Self.shard } }
        if plan.wishOrder != nil { recordOffers() }
        guard plan.isAudited else { return outcome }
        // Before a hold is decided, wishes are served, which takes an entry.
        let isAfterWishes = plan.wishOrder != nil && !deltas.isEmpty && command.isHold
        if let predicted, !isAfterWishes, "\(predicted)" != "\(outcome)" {
            violations.append(
                Violation(.linearizability, "\(command) was to be \(predicted), and is \(outcome)"))
        }
        violations += audit.take([command], deltas, inventory)
        for delta in deltas {
            for slot in files.indices where files[slot].shard == delta.shard {
                files[slot].applyDelta(delta)
            }
        }
        let isDue = index.rawValue % Self.entriesBetweenRestarts == 0
        if isDue || deltas.contains(where: { $0.changes.features.wishes.count > 0 }) { restart() }
        return outcome
    }

    /// A crash between two entries loses nothing and changes nothing.
    private mutating func restart() {
        var restored = Inventory(shardCount: Self.shardCount)
        do {
            // The system shard goes first, because events refer to venues.
            for file in files.reversed() { try restored.restore(file.image()) }
        } catch {
            return violations.append(Violation(.durability, "\(error)"))
        }
        if restored.digest != inventory.digest {
            violations.append(Violation(.equalDigests, "restored at \(index)"))
        }
        inventory = restored
    }

    // MARK: randomness

    private var wallTime: WallTime { WallTime(now / 1_000_000) }

    private mutating func nextBits() -> UInt128 {
        bits += 1
        return bits << 64 | bits
    }

    private mutating func happens(_ percent: UInt64) -> Bool { random.next(below: 100) < percent }

    private mutating func pick(_ count: Int) -> Int { Int(random.next(below: UInt64(count))) }

    private mutating func seat() -> SeatIndex {
        let weight = random.next(below: weights[weights.count - 1])
        var (low, high) = (0, weights.count - 1)
        while low < high {
            let middle = (low + high) / 2
            if weights[middle] > weight { high = middle } else { low = middle + 1 }
        }
        return SeatIndex(UInt32(low))
    }
}

extension Command {
    fileprivate var isHold: Bool { if case .shard(_, .hold) = self { true } else { false } }
}
