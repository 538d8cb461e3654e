import Inventory
import NodeCore
import PaymentProtocol
import Primitives

/// A simulated buyer that sends one request at a time to any node. If the outcome is unknown, it
/// retries with the same idempotency key.
struct NodeClient {
    /// A request that the client wants to make. Each attempt proposes new ids for what it creates.
    private enum Intent {
        case hold(NodeSale, seats: [Int], key: String, ttlSeconds: UInt32)
        case purchase(HoldID, key: String, PurchaseForm, PaymentProof? = nil)
        case release(HoldID)
        case amend(HoldID, extendSeconds: UInt32?, drop: Int?, key: String?)
        case read(HoldID, Consistency)
        case seatMap(NodeSale)
        case ownOrders
        case cancel(OrderID)
        /// Requests of sellers and organizers.
        case settle(PaymentID, isPaid: Bool)
        case cancelSeat(OrderID, Int)
        case setBlocked(NodeSale, seat: Int, SetBlocked.Target)

        /// Any node answers reads.
        var isRead: Bool {
            switch self {
            case .read, .seatMap, .ownOrders: true
            case .hold, .purchase, .release, .amend, .cancel, .settle, .cancelSeat, .setBlocked:
                false
            }
        }
    }

    private struct PendingRequest {
        var intent: Intent
        var request: RequestID
        /// The number of attempts so far.
        var count: Int
    }

    private static let triesMax = 6
    private static let timeout = Milliseconds(900)
    private static let salesMax = 3
    private static let tokens = [
        "tok_visa", "tok_visa", "tok_visa", "tok_declined", "tok_slow_100", "tok_slow_1000",
        "tok_never", "tok_invalid",
    ]
    /// Tokens for refunds that fail, and for payments that the buyer must approve at their bank.
    /// `NodeProvider` explains each token.
    private static let newTokens = ["tok_refund_fails", "tok_3ds_30", "tok_3ds_1500", "tok_3ds_"]

    private let number: Int
    private let thinkMicroseconds: ClosedRange<Int>
    private let ttlSeconds: UInt32
    private let misroutedPermille: UInt64
    /// Whether it is also an organizer and a seller.
    private let blocksSeats: Bool
    private let paysInWindow: Bool
    private var random: PRNG
    private var pending: PendingRequest?
    private var lastKey = 0
    private var requestCount = 0
    private var holds: [HoldID] = []
    private var orders: [OrderID] = []
    /// The last known prices of its holds.
    private var amounts: [HoldID: Int64] = [:]
    /// Payments for which it takes the money as a seller, and must report the result.
    private var ownPayments: [PaymentID] = []
    /// The hold that it reads next, to check that every node reflects the last answer.
    private var readBack: HoldID?

    init(_ number: Int, _ scenario: Scenario, _ random: PRNG) {
        let clientLoad = scenario.clientLoad
        paysInWindow = scenario.limits.paysInWindow
        self.number = number
        ttlSeconds = clientLoad.ttlSeconds
        misroutedPermille = UInt64(clientLoad.misroutedPermille)
        blocksSeats = clientLoad.blocksSeats
        let mean = clientLoad.clients * 1_000_000 / clientLoad.operationsPerSecond
        thinkMicroseconds = mean / 2...mean * 3 / 2
        self.random = random
    }

    func awaits(_ request: RequestID) -> Bool { pending?.request == request }

    /// Acts after its think time or a timeout.
    /// - Returns: the nanoseconds until it acts again, unless an answer arrives first.
    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) -> UInt64 {
        if let unanswered = pending.take() {
            guard unanswered.count < Self.triesMax else { return think() }
            send(unanswered.intent, unanswered.count + 1, &cluster)
        } else {
            send(intent(sales.suffix(Self.salesMax)), 1, &cluster)
        }
        return UInt64(Self.timeout.rawValue) * 1_000_000
    }

    /// Handles the answer that it was waiting for.
    /// - Returns: the nanoseconds until it acts again.
    mutating func receive(_ answer: Answer, _ cluster: inout NodeCluster) -> UInt64 {
        guard let answered = pending.take() else { return think() }
        switch answer {
        case .outcomeUnknown, .notLeader, .unavailable:
            // `act` retries a request that is still pending.
            pending = answered
            // A short delay, well below its timeout.
            return UInt64(random.next(in: 5...60)) * 1_000_000
        case .outcome(.hold(let hold, _)):
            if case .hold = answered.intent, !holds.contains(hold.id) { holds.append(hold.id) }
            if holds.count > 8 { holds.removeFirst() }
            amounts[hold.id] = hold.amount
            guard !answered.intent.isRead, random.next(below: 4) == 0 else { break }
            readBack = hold.id
            return UInt64(random.next(in: 0...2_000)) * 1_000
        case .outcome(.order(let order, _)), .paymentPending(let order):
            if !orders.contains(order.id) { orders.append(order.id) }
            if orders.count > 8 { orders.removeFirst() }
        // The payment needs an action by the seller or by the buyer.
        case .paymentAwaits(let order, let step):
            if case .seller(let payment, _) = step { ownPayments.append(payment) }
            // A returning buyer retries with the same key.
            if case .buyer = step, random.next(below: 3) == 0 { pending = answered }
            // An empty token means a payment in the provider's window. The retry brings a proof of
            // that payment, which is sometimes forged.
            if case .buyer = step,
                case .purchase(let hold, let key, .token(""), _) = answered.intent
            {
                let proof = PaymentProof(
                    payment: "p", signature: ["valid", "forged"].pick(&random))
                pending?.intent = .purchase(hold, key: key, .token(""), proof)
            }
            if !orders.contains(order.id) { orders.append(order.id) }
        case .outcome, .events, .layout, .seatMap, .orders, .eventOrders, .changes,
            .changesForgotten, .unfinished, .tokenMissing, .status, .unknownSeats, .holds,
            .feature, .transferFailed, .membershipChangeFailed:
            break
        }
        return think()
    }

    private mutating func think() -> UInt64 {
        UInt64(random.next(in: thinkMicroseconds)) * 1_000
    }

    private mutating func send(_ intent: Intent, _ count: Int, _ cluster: inout NodeCluster) {
        let any = NodeID(UInt16(random.next(in: 1...cluster.machines.count)))
        // Usually the node that a redirect would name, but sometimes a deposed leader.
        let isMisrouted = intent.isRead || random.next(below: 1_000) < misroutedPermille
        let node = isMisrouted ? any : cluster.leader ?? any
        requestCount += 1
        // There are fewer than 100 clients, so this makes the request's new ids unique.
        let request = cluster.submit(operation(intent, requestCount * 100 + number), to: node)
        pending = PendingRequest(intent: intent, request: request, count: count)
    }

    private func operation(_ intent: Intent, _ bits: Int) -> Operation {
        switch intent {
        case .hold(let sale, let seats, let key, let ttl):
            .write(
                sale.hold(seats, user: "u\(number)", key: key, ttlSeconds: ttl, number: bits))
        case .purchase(let hold, let key, let form, let proof):
            .write(
                .purchase(
                    NewPayment(
                        hold: hold, key: key, form, proof: proof, paymentBits: NodeSale.bits(bits),
                        orderBits: NodeSale.bits(bits))))
        case .release(let hold):
            .write(.releaseHold(hold))
        case .amend(let hold, let extend, let drop, let key):
            .write(
                .amendHold(
                    HoldAmendment(
                        hold: hold, extendSeconds: extend,
                        releaseSeats: drop.map { [NodeSale.seat($0)] } ?? [], key: key)))
        case .read(let hold, let consistency):
            .read(.hold(hold), consistency)
        case .seatMap(let sale):
            .read(.seatMap(sale.event), .linearizable)
        case .ownOrders:
            .read(
                .orders(OrderQuery(user: "u\(number)", after: nil, limit: 200)), .linearizable)
        case .cancel(let order):
            .write(.cancelOrder(order, refundBits: NodeSale.bits(bits)))
        case .settle(let payment, let isPaid):
            .write(
                .settlePayment(SettlePayment(payment: payment, isPaid: isPaid, reference: "own")))
        case .cancelSeat(let order, let seat):
            .write(
                .cancelOrder(
                    order, seats: [NodeSale.seat(seat)], refundBits: NodeSale.bits(bits)))
        case .setBlocked(let sale, let seat, let target):
            .write(
                .setBlocked(event: sale.event, seats: [NodeSale.seat(seat)], target: target))
        }
    }

    /// Chooses the next request at random. A choice that needs a hold or an order that the client
    /// doesn't have becomes a request for a new hold.
    private mutating func intent(_ sales: ArraySlice<NodeSale>) -> Intent {
        if let hold = readBack.take() { return .read(hold, .linearizable) }
        let hold = holds.isEmpty ? nil : holds.suffix(4).pick(&random)
        // The choices from 24 on add sellers' requests and the rarer payment tokens.
        switch (random.next(below: blocksSeats ? 32 : 24), hold) {
        case (8...11, let hold?) where paysInWindow:
            return .purchase(hold, key: nextKey(), .token(""))
        case (8...12, let hold?):
            return .purchase(hold, key: nextKey(), .token(Self.tokens.pick(&random)))
        case (24...25, let hold?):
            return .purchase(hold, key: nextKey(), .token(Self.newTokens.pick(&random)))
        case (26, let hold?):
            let paid = PurchaseForm.paid(
                method: "cash", reference: "own", amount: amounts[hold] ?? 1, currency: "EUR")
            return .purchase(hold, key: nextKey(), paid)
        case (27...28, let hold?):
            let seconds = UInt32(random.next(in: 1...4))
            return .purchase(hold, key: nextKey(), .paying(seconds: seconds))
        case (29, _) where !ownPayments.isEmpty:
            return .settle(ownPayments.suffix(4).pick(&random), isPaid: random.next(below: 4) > 0)
        case (30...31, _) where !orders.isEmpty:
            return .cancelSeat(orders.suffix(4).pick(&random), anySeat())
        case (13, let hold?):
            return .release(hold)
        case (14, let hold?):
            let key = random.next(below: 2) == 0 ? nil : nextKey()
            return .amend(hold, extendSeconds: 1, drop: nil, key: key)
        case (15, let hold?):
            return .amend(hold, extendSeconds: nil, drop: anySeat(), key: nil)
        case (16, let hold?):
            return .read(hold, .linearizable)
        case (17, _):
            return .ownOrders
        case (18, let hold?):
            return .read(hold, .local)
        case (19, _) where !sales.isEmpty:
            return .seatMap(sales.pick(&random))
        case (20...21, _) where !orders.isEmpty:
            return .cancel(orders.suffix(4).pick(&random))
        case (22, _) where blocksSeats:
            let target = [SetBlocked.Target.blocked, .available].pick(&random)
            return .setBlocked(sales.pick(&random), seat: anySeat(), target)
        default:
            let first = random.next(in: 0...(NodeSale.seatCount - 3))
            return .hold(
                sales.pick(&random), seats: Array(first..<(first + random.next(in: 1...3))),
                key: nextKey(), ttlSeconds: UInt32(random.next(in: 1...Int(ttlSeconds))))
        }
    }

    private mutating func anySeat() -> Int { random.next(in: 0...(NodeSale.seatCount - 1)) }

    /// Returns a new idempotency key, or occasionally the last one again, as a faulty shop would.
    private mutating func nextKey() -> String {
        if lastKey == 0 || random.next(below: 12) > 0 { lastKey += 1 }
        return "\(number).\(lastKey)"
    }
}
