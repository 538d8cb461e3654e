import Inventory
import NodeCore
import Primitives
import SaleChecks

/// A simulated shop that sends its buyers to its own provider's page, and passes on whatever that
/// provider says. It draws each report from a few references and all statuses, so reports come
/// late, twice and out of order. Meanwhile its office pays refunds out, and fails payouts.
///
/// `Books` judges the money, and `ChargeCheck` the answers to reports of charges.
struct HostedCheckout: Participant {
    static let charges = ["pi 1", "pi 2", "pi 3"]
    static let method = "card"
    private static let shop = Requester(
        name: "hosted", organization: Agency.organization, maySell: true, mayOrganize: false)
    static let office = Requester(
        name: "back office", organization: Agency.organization, maySell: true, mayOrganize: true)

    let interval = Milliseconds(10)
    private var random: PRNG
    private var inbox = Inbox()
    /// The latest payments and refunds, whatever has become of them.
    private var payments: [PaymentView] = []
    private var refunds: [OpenRefund] = []
    /// Payments of which the provider says nothing before a step, by which their holds have ended.
    private var silent: [(payment: PaymentView, untilStep: Int)] = []
    private var known: Set<PaymentID> = []
    private var step = 0
    private var staff: BackOffice?

    init(_ random: PRNG, _ staff: BackOffice?) {
        self.random = random
        self.staff = staff
    }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        inbox.collect(from: cluster)
        for order in inbox.orders { remember(order) }
        for request in staff?.requests(sales, at: cluster.safety.sale.inventory.clock) ?? [] {
            inbox.expect(cluster.submit(request, by: &random))
        }
        step += 1
        if silent.first?.untilStep ?? .max <= step { payments.append(silent.removeFirst().payment) }
        let key = random.next(below: 6) == 0 ? Self.office : Self.shop
        let operation: WriteOperation? =
            switch random.next(below: 10) {
            case 0...1: sale(at: sales.suffix(2).pick(&random))
            case 2...4: reportOfCharge()
            case 5: reportOfDispute()
            default: reportOfPayout()
            }
        guard let operation else { return }
        inbox.expect(cluster.submit(.by(key, operation), by: &random))
    }

    private mutating func remember(_ order: OrderView) {
        for payment in order.payments
        where payment.provider == PaymentRow.external && !payment.isSurplus {
            guard known.insert(payment.id).inserted else { continue }
            staff?.notice(payment)
            if random.next(below: 2) == 0 {
                payments.append(payment)
            } else {
                silent.append((payment, step + 150))
            }
        }
        for refund in order.openRefunds where refund.provider == PaymentRow.external {
            guard !refunds.contains(where: { $0.id == refund.id }) else { continue }
            refunds.append(refund)
            staff?.notice(refund, of: order)
        }
    }

    /// A hold, which may be an exchange, its checkout, or a cancellation.
    private mutating func sale(at sale: NodeSale) -> WriteOperation {
        let sold = inbox.orders.last { $0.status == .confirmed }
        let first = random.next(in: 0...(NodeSale.seatCount - 2))
        var hold = NewHold(
            event: sale.event, user: "h", key: "h\(step)",
            seats: [first, first + 1].map(NodeSale.seat), ttlSeconds: [1, 1, 3].pick(&random),
            holdBits: bits)
        hold.isBySeller = true
        switch (random.next(below: 10), inbox.holds.last, sold) {
        case (0...3, let held?, _):
            let isPayLater = random.next(below: 4) == 0
            let form = PurchaseForm.paying(seconds: 1, isPayLater: isPayLater)
            return .purchase(
                NewPayment(hold: held.id, key: "h\(step)", form, paymentBits: bits, orderBits: bits)
            )
        case (4...5, _, let order?):
            let seats = order.seats.prefix(1).map(NodeSale.name)
            return .cancelOrder(order.id, seats: seats, refundBits: bits)
        case (6...7, _, let order?):
            var options = NewHoldOptions()
            options.exchange = (order.id, order.seats.prefix(1).map(NodeSale.name))
            hold.options = options
            return .hold(hold)
        case (_, _, _): return .hold(hold)
        }
    }

    private mutating func reportOfCharge() -> WriteOperation? {
        guard let payment = recent(payments) else { return nil }
        var report = SettlePayment(
            payment: payment.id, isPaid: random.next(below: 3) > 0,
            reference: Self.charges.pick(&random), method: Self.method)
        if report.isPaid, random.next(below: 4) > 0 { report.refundsIfUnused = true }
        return .settlePayment(report)
    }

    /// Each charge has at most one dispute, which takes all or a part of its money.
    private mutating func reportOfDispute() -> WriteOperation? {
        let refund = recent(refunds)
        // The amount of a pay-later order may still change.
        let all = payments.filter { !$0.isPayLater }
        guard let payment = all.last(where: { $0.id == refund?.payment }) ?? recent(all) else {
            return nil
        }
        let dispute = Dispute(
            reference: "dispute", status: [.open, .lost, .lost, .won].pick(&random),
            amount: payment.id.bits % 3 == 0 ? (payment.amount + 3) / 4 : payment.amount)
        let charge = (Self.charges + ["", ""]).pick(&random)
        return .reportDispute(ObserveDispute(payment: payment.id, dispute: dispute, charge: charge))
    }

    private mutating func reportOfPayout() -> WriteOperation? {
        guard let refund = recent(refunds) else { return nil }
        let reference = ["re 1", "re 1", "re 2", "re 3"].pick(&random)
        let method = [nil, Self.method, "cash"].pick(&random)
        let amount = [nil, nil, refund.amount].pick(&random)
        guard random.next(below: 8) > 0 else {
            return .payOutRefund(
                refund.id, reference: reference, method: method, expectedAmount: amount)
        }
        let statuses: [Payout.Status] = [.pending, .pending, .pending, .succeeded, .failed]
        var report = ObserveRefund(refund.id, reference, statuses.pick(&random))
        report.method = method
        report.expectedAmount = amount
        return .reportPayout(report)
    }

    /// Usually one of the last few, and sometimes an old one, whose event may be archived by now.
    private mutating func recent<Thing>(_ things: [Thing]) -> Thing? {
        things.isEmpty ? nil : things.suffix([2, 5, 5, 40].pick(&random)).pick(&random)
    }

    /// The random part of this step's ids. Its range is far from those of other participants.
    private var bits: UInt128 { NodeSale.bits(1 << 47 + step) }
}

extension ObserveRefund {
    init(_ refund: RefundID, _ reference: String, _ status: Payout.Status) {
        self.init(refund: refund, reference: reference, status: .paidOut)
        payoutStatus = status
    }
}

/// Checks the orders with which `HostedCheckout`'s reports of charges were answered.
struct ChargeCheck {
    private(set) var violations: [Violation] = []
    /// The payments with a refund that staff have tried to settle as the same money. That may be
    /// a refund that a won dispute has renewed.
    private var reviewed: Set<PaymentID> = []

    init(_ history: NodeHistory) {
        let settled = history.sameMoneyRefunds
        for call in history.calls where !settled.isEmpty {
            guard case .outcome(.order(let order, _))? = call.answer else { continue }
            reviewed.formUnion(order.openRefunds.filter { settled.contains($0.id) }.map(\.payment))
        }
        // For each payment and charge, when the shop was first told to return the money.
        var refused: [String: UInt64] = [:]
        let reports = history.calls.compactMap { call -> (SettlePayment, NodeHistory.Call)? in
            guard case .write(.by(_, .settlePayment(let report))) = call.operation, report.isPaid,
                HostedCheckout.charges.contains(report.reference)
            else { return nil }
            return (report, call)
        }
        for (report, call) in reports {
            let charge = "\(report.reference) of \(report.payment.text)"
            switch call.answer {
            case .outcome(.order(let order, _))?:
                check(report, order)
                guard refused[charge] ?? .max < call.calledAt else { continue }
                violations.append(Violation(.returnIsFinal, "\(charge) was refused before"))
            case .outcome(.refused(let refusal))?:
                // The first two say nothing about the money. A second till can't be told from the
                // first if both use the same reference.
                if case .notFound = refusal { continue }
                if case .feature = refusal { continue }
                if case .holdCommitted = refusal, report.refundsIfUnused == nil { continue }
                refused[charge] = min(refused[charge] ?? .max, call.endedAt)
            default: continue
            }
        }
    }

    private mutating func check(_ report: SettlePayment, _ order: OrderView) {
        let paid = order.payments.filter { $0.status == .succeeded }
        let own = paid.filter { $0.reference == report.reference }
        // After a review, the first payment also shows the reference of the second.
        if own.count == 2, own.contains(where: { reviewed.contains($0.id) }) { return }
        // Without the flag, level 15 records no second charge. `LateMoneyCheck` knows the level.
        let mayBeMissing =
            report.refundsIfUnused == nil
            || paid.contains { $0.id == report.payment && $0.amount == 0 }
        let isRecorded = own.count == 1 && own[0].method == HostedCheckout.method
        guard !isRecorded, !(own.isEmpty && mayBeMissing) else { return }
        violations.append(Violation(.chargedOnce, "\(report) is answered with \(order.payments)"))
    }
}
