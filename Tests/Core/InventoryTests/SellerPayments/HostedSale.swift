import Inventory
import Primitives
import Testing

/// A sale of seat 1 for 500, whose money the key `shop` takes on its own provider's page.
struct HostedSale {
    var world: World
    let event: EventID
    let payment: PaymentDetails

    /// Without an end of its own, the show is over six hours after its start.
    static let endOfShow = WallTime(9_000_000) + .seconds(6 * 3_600)

    init(
        level: FeatureLevel = .current, provider: String = PaymentRow.external,
        lock: Milliseconds = .seconds(20), _ rule: DeadlineRule = .free, isPayLater: Bool = false
    ) throws {
        (world, event) = World.withEvent(level: level)
        world.signer = "shop"
        let hold = try world.held(event, [1], ttl: 10).id
        var begin = BeginPayment(
            hold: hold, key: "pay", token: "", provider: provider,
            payment: PaymentID(beside: hold, bits: world.bits()),
            order: OrderID(beside: hold, bits: world.bits()), deadline: lock, deadlineRule: rule)
        if isPayLater { begin.isPayLater = true }
        payment = try #require(world.apply(.shard(hold.shard, .beginPayment(begin))).payment)
    }

    var order: OrderView? { world.inventory.order(payment.order) }

    /// The reference of each payment that has money.
    var references: [String]? {
        order?.payments.filter { $0.status == .succeeded }.map(\.reference)
    }

    /// What each open refund waits for, and the reference of its charge.
    var owed: [String]? { order?.openRefunds.map { "\($0.wait) \($0.paymentReference)" } }

    var ledger: [LedgerEntry] {
        var page = LedgerPage(from: LedgerPosition(at: .zero), limit: .max)
        while !page.isComplete { world.inventory.fill(&page) }
        return page.entries
    }

    mutating func pass(to time: WallTime) { world.pass(time - world.now) }

    /// The shop's report, with `refund_if_unused`.
    @discardableResult
    mutating func charge(_ reference: String = "pi_1", method: String? = "card") -> String {
        var report = SettlePayment(
            payment: payment.id, isPaid: true, reference: reference, method: method)
        report.refundsIfUnused = true
        return apply(.settlePayment(report), by: "shop")
    }

    /// A report without `refund_if_unused`.
    @discardableResult
    mutating func markPaid(_ reference: String = "", method: String?, by key: String = "staff")
        -> String
    {
        let report = SettlePayment(
            payment: payment.id, isPaid: true, reference: reference, method: method)
        return apply(.settlePayment(report), by: key)
    }

    @discardableResult
    mutating func dispute(_ status: Dispute.Status, of charge: String = "") -> String {
        let dispute = Dispute(reference: "dp_1", status: status, amount: 500)
        let report = ObserveDispute(payment: payment.id, dispute: dispute, charge: charge)
        return apply(.observeDispute(report), by: "shop")
    }

    @discardableResult
    mutating func payOut(_ refund: RefundID, _ status: Payout.Status? = nil, method: String)
        -> String
    {
        var report = ObserveRefund(refund: refund, reference: "note", status: .paidOut)
        report.method = method
        report.payoutStatus = status
        return apply(.observeRefund(report), by: "staff")
    }

    private mutating func apply(_ command: ShardCommand, by key: String) -> String {
        world.signer = key
        return world.apply(.shard(event.shard, command)).tag
    }
}
