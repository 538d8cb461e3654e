import PaymentProtocol
import Primitives

/// The simulated provider's record of all payments and refunds. Every change is a `Record`, and
/// replaying the records in order rebuilds the book. It grows with the payments, without limit.
///
/// For example, a purchase writes `.created`, then `.statusChanged` to `succeeded`. Its refund
/// writes `.refunded`. A payment's *reference* is the provider's id for it.
struct ProviderBook {
    struct Payment: Hashable {
        /// The payment as nodes see it.
        var visible: ProviderPayment
        /// Determines the payment's behaviour, as `PaymentToken` reads it.
        var token: String
        var createdAt: WallTime
        /// When the payment succeeds, if its token asks for a delay.
        var dueAt: WallTime?
        /// Whether the buyer has completed the required action.
        var hasActed = false
    }

    enum Record: Hashable {
        case created(Payment)
        /// A payment's status has changed.
        case statusChanged(reference: String, ProviderPayment.Status, dueAt: WallTime?)
        case refunded(ProviderRefund)
        /// A refund's status has changed.
        case refundStatusChanged(id: String, ProviderRefund.Status)
    }

    /// The total charges in one currency.
    struct Totals: Hashable {
        var currency: String
        var count = 0
        var amount: Int64 = 0
        var amountRefunded: Int64 = 0
    }

    private(set) var payments: [Payment] = []
    /// The indices in `payments` of those that took money, in order of capture.
    private var charged: [Int] = []
    /// By currency, in the order of their first charges.
    private(set) var totals: [Totals] = []
    private(set) var refunds: [String: ProviderRefund] = [:]
    /// The ids of each payment's refunds, by the payment's reference.
    private var refundIDs: [String: [String]] = [:]
    private var slotByReference: [String: Int] = [:]
    private var slotByID: [String: Int] = [:]
    /// Each currency's index in `totals`.
    private var totalsByCurrency: [String: Int] = [:]

    func payment(reference: String) -> Payment? { slotByReference[reference].map { payments[$0] } }
    func payment(id: String) -> Payment? { slotByID[id].map { payments[$0] } }
    func refund(id: String) -> ProviderRefund? { refunds[id] }
    func refunds(of payment: String) -> [ProviderRefund] {
        refundIDs[payment]?.compactMap { refunds[$0] } ?? []
    }

    /// Every payment that took money, in order of capture.
    var charges: some Sequence<ProviderPayment> { charged.lazy.map { payments[$0].visible } }

    /// Applies a record. All earlier records must have been applied.
    mutating func apply(_ record: Record) {
        switch record {
        case .created(let payment):
            invariant(
                slotByReference[payment.visible.reference] == nil
                    && slotByID[payment.visible.id] == nil,
                "INV-60: payment \(payment.visible) is in the provider's book already")
            slotByReference[payment.visible.reference] = payments.count
            slotByID[payment.visible.id] = payments.count
            payments.append(payment)
        case .statusChanged(let reference, let status, let dueAt):
            let slot = slot(of: reference)
            invariant(
                !payments[slot].visible.status.isFinal,
                "INV-61: payment \(payments[slot].visible) becomes \(status.rawValue)")
            if payments[slot].visible.status == .requiresAction { payments[slot].hasActed = true }
            payments[slot].visible.status = status
            payments[slot].dueAt = dueAt
            if status == .succeeded { charge(slot) }
        case .refunded(let refund):
            invariant(refunds[refund.id] == nil, "INV-60: \(refund) is given twice")
            refunds[refund.id] = refund
            refundIDs[refund.paymentReference, default: []].append(refund.id)
            addRefunded(refund.amount, of: refund)
        case .refundStatusChanged(let id, let status):
            guard let refund = refunds[id] else {
                invariantFailure("INV-60: refund \(id) is not in the provider's book")
            }
            refunds[id]?.status = status
            if status == .failed { addRefunded(-refund.amount, of: refund) }
        }
    }

    private mutating func addRefunded(_ amount: Int64, of refund: ProviderRefund) {
        let slot = slot(of: refund.paymentReference)
        payments[slot].visible.amountRefunded += amount
        totals[totalsSlot(of: payments[slot].visible.currency)].amountRefunded += amount
    }

    private mutating func charge(_ slot: Int) {
        charged.append(slot)
        let index = totalsSlot(of: payments[slot].visible.currency)
        totals[index].count += 1
        totals[index].amount += payments[slot].visible.amount
    }

    private func slot(of reference: String) -> Int {
        guard let slot = slotByReference[reference] else {
            invariantFailure("INV-60: payment \(reference) is not in the provider's book")
        }
        return slot
    }

    private mutating func totalsSlot(of currency: String) -> Int {
        if let slot = totalsByCurrency[currency] { return slot }
        totalsByCurrency[currency] = totals.count
        totals.append(Totals(currency: currency))
        return totals.count - 1
    }
}

extension ProviderRefund {
    /// A cluster that was restored from a backup may ask for a refund's id again, with a higher
    /// amount. The difference is then refunded as a further part (see `RefundStep`). In the book,
    /// such a part's id is the refund's id, this character, and the part's number.
    static let partMark: Character = "\t"

    /// The refund with the id that nodes know.
    var visible: ProviderRefund {
        var refund = self
        refund.id = String(id.prefix { $0 != Self.partMark })
        return refund
    }
}
