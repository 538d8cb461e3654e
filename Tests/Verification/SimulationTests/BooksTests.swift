import Inventory
import Primitives
import Raft
import SaleChecks
import Testing
import Wire

@testable import Simulation

/// The checker's books must follow a dispute when two payments turn out to be one charge.
@Suite struct BooksTests {
    private var sale: CommittedSale
    private var index: LogIndex
    private let hold: HoldID
    private let order: OrderID
    /// The payment that the shop has begun.
    private let begun: PaymentID
    private var amount: Int64 { sale.inventory.payment(begun)?.amount ?? 0 }

    init() {
        var cluster = NodeCluster(nodes: 1)
        cluster.safety.sale.books = Books()
        let event = cluster.openSale().event
        (sale, index) = (cluster.safety.sale, cluster.safety.commitIndex)
        hold = HoldID(beside: event, bits: 1)
        order = OrderID(beside: event, bits: 2)
        begun = PaymentID(beside: event, bits: 3)
        let seats = HoldSeats(
            event: event, hold: hold, user: "ann", key: "a", seats: [SeatIndex(0)], ttlSeconds: nil)
        apply(.hold(seats))
        let payment = BeginPayment(
            hold: hold, key: "a", token: "", provider: PaymentRow.external, payment: begun,
            order: order, deadline: .seconds(60), deadlineRule: .free)
        apply(.beginPayment(payment))
    }

    private mutating func apply(_ command: ShardCommand, by key: String = "shop") {
        let logged: Command =
            command.isAttributed
            ? .attributed(by: key, hold.shard, command) : .shard(hold.shard, command)
        let batch = CommandBatch(stamp: sale.inventory.clock, level: .current, commands: [logged])
        index = index.next
        let entry = Entry(index: index, term: .zero, kind: .commands, data: batch.encoded())
        #expect(sale.apply(entry) == [])
    }

    private mutating func reportCharge(for payment: PaymentID, method: String?) {
        var report = SettlePayment(payment: payment, isPaid: true, reference: "pi_1")
        (report.method, report.refundsIfUnused) = (method, true)
        apply(.settlePayment(report))
    }

    private mutating func dispute(_ status: Dispute.Status, charge: String) {
        let dispute = Dispute(reference: "dp", status: status, amount: amount)
        apply(.observeDispute(ObserveDispute(payment: begun, dispute: dispute, charge: charge)))
    }

    @Test mutating func disputeThatIsWonOnASecondChargeIsWonForTheSameMoney() throws {
        apply(.settlePayment(SettlePayment(payment: begun, isPaid: true, reference: "")), by: "bo")
        reportCharge(for: begun, method: nil)
        dispute(.lost, charge: "")
        dispute(.won, charge: "pi_1")
        #expect(sale.books?.chargedBack(of: begun) == amount)
        let refund = try #require(sale.inventory.dueRefunds().first)
        var review = ObserveRefund(refund: refund.id, reference: "note", status: .paidOut)
        review.method = ObserveRefund.sameMoney
        apply(.observeRefund(review), by: "bo")
        #expect(sale.books?.chargedBack(of: begun) == 0)
    }

    @Test mutating func disputeOfAnAbandonedPaymentReachesTheOneThatGainedItsReference() {
        apply(.settlePayment(SettlePayment(payment: begun, isPaid: false, reference: "pi_1")))
        let staffs = PaymentID(beside: hold, bits: 4)
        let booking = BookPaid(
            hold: hold, key: "b", payment: staffs, order: order, method: "card", reference: "",
            amount: amount, currency: "EUR")
        apply(.bookPaid(booking), by: "bo")
        reportCharge(for: staffs, method: "card")
        dispute(.lost, charge: "")
        #expect(sale.books?.chargedBack(of: staffs) == amount)
    }
}
