import Inventory
import NodeCore
import Primitives
import SaleChecks

/// A simulated shop that sells several orders for one charge. It cancels some of them, and reports
/// a dispute over the charge, with its states in any order.
///
/// `Books` judges each payment's money, and `SeasonCheck` how the dispute is spread.
struct SeasonShop: Participant {
    static let dispute = "season"
    private static let shop = Requester(
        name: "seasons", organization: Agency.organization, maySell: true, mayOrganize: false)
    private static let stepsPerSeason = 24

    let interval = Milliseconds(20)
    private var random: PRNG
    private var inbox = Inbox()
    private var step = 0
    private var bought: Set<HoldID> = []
    /// The first report about each charge. Later ones have the same payment and amount.
    private var reports: [String: ObserveDispute] = [:]

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        inbox.collect(from: cluster)
        step += 1
        let isSelling = step % Self.stepsPerSeason < Self.stepsPerSeason / 2
        let operation = isSelling ? sale(at: sales.suffix(3).pick(&random)) : news()
        if let operation { inbox.expect(cluster.submit(.by(Self.shop, operation), by: &random)) }
    }

    private var charge: String { "season \(step / Self.stepsPerSeason)" }
    private var bits: UInt128 { NodeSale.bits(1 << 51 + step) }

    private mutating func sale(at sale: NodeSale) -> WriteOperation {
        if let hold = inbox.holds.last, bought.insert(hold.id).inserted {
            let form = PurchaseForm.paid(
                method: "card", reference: charge, amount: hold.amount, currency: "EUR")
            return .purchase(
                NewPayment(hold: hold.id, key: "s\(step)", form, paymentBits: bits, orderBits: bits)
            )
        }
        var options = NewHoldOptions()
        options.pick = SeatPick(quantity: 1)
        var hold = NewHold(
            event: sale.event, user: "s\(step)", key: "s\(step)", seats: [], ttlSeconds: 2,
            options: options, holdBits: bits)
        hold.isBySeller = true
        return .hold(hold)
    }

    private mutating func news() -> WriteOperation? {
        let orders = inbox.orders.filter { $0.payments.contains { $0.reference == charge } }
        guard let last = orders.last else { return nil }
        // Cancelling also gives the seats back, so that there are some for the next season.
        if random.next(below: 3) == 0 {
            return .cancelOrder(orders.pick(&random).id, refundBits: bits)
        }
        let amounts = orders.flatMap(\.payments).reduce(into: [:]) { $0[$1.id] = $1.amount }
        let amount = amounts.values.reduce(0, +) - Int64(random.next(below: 2))
        var report =
            reports[charge]
            ?? ObserveDispute(
                payment: last.payments[0].id,
                dispute: Dispute(reference: Self.dispute, status: .open, amount: max(1, amount)),
                charge: "")
        reports[charge] = report
        report.dispute.status = [.open, .open, .lost, .lost, .lost, .won].pick(&random)
        return .reportDispute(report)
    }
}

extension WriteOperation {
    /// Nil unless this is `SeasonShop`'s report of a dispute, which may take several commands.
    var seasonsDispute: ObserveDispute? {
        if case .by(_, let write) = self { return write.seasonsDispute }
        guard case .reportDispute(let report) = self, report.dispute.reference == SeasonShop.dispute
        else { return nil }
        return report
    }
}

/// Checks that the shares of each acknowledged loss add up to it, and that none is more than its
/// payment.
struct SeasonCheck {
    private(set) var violations: [Violation] = []

    init(_ history: NodeHistory, _ inventory: Inventory) {
        var (lost, won) = ([PaymentID: Int64](), Set<PaymentID>())
        var paymentsByCharge: [String: [PaymentID]] = [:]
        for call in history.calls {
            guard case .write(.by(_, let write)) = call.operation else { continue }
            if case .purchase(let new) = write, case .paid(_, let charge, _, _) = new.form {
                paymentsByCharge[charge, default: []].append(
                    PaymentID(beside: new.hold, bits: new.paymentBits))
            }
            guard let report = write.seasonsDispute else { continue }
            if report.dispute.status == .won { won.insert(report.payment) }
            if report.dispute.status == .lost, case .outcome(.done)? = call.answer {
                lost[report.payment] = report.dispute.amount
            }
        }
        for ids in paymentsByCharge.values {
            guard let named = ids.first(where: { lost[$0] != nil && !won.contains($0) }) else {
                continue
            }
            let payments = ids.compactMap { id in
                inventory.payment(id).flatMap { inventory.order($0.order) }?.payments
                    .first { $0.id == id }
            }
            let shares = payments.map { $0.disputes.first { $0.status == .lost }?.amount ?? 0 }
            // A forgotten event takes its share along.
            let isWhole = payments.count < ids.count || shares.reduce(0, +) == lost[named]
            guard !isWhole || zip(payments, shares).contains(where: { $0.amount < $1 }) else {
                continue
            }
            let what = "\(named.text) has lost \(shares) of \(lost[named] ?? 0)"
            violations.append(Violation(.disputeIsSpread, what))
        }
        violations.sort { $0.what < $1.what }
    }
}
