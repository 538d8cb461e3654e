import PaymentProtocol
import Primitives

/// The provider's durable state. Every change is a record, and replaying the records in order
/// rebuilds the book. It grows with the payments, without limit.
struct ProviderBook {
    struct Payment: Hashable {
        var shown: ProviderPayment
        /// Determines the payment's behaviour, as `PaymentToken` reads it.
        var token: String
        var createdAt: WallTime
        /// When a late payment succeeds.
        var dueAt: WallTime?
        /// Whether the buyer has completed the required action.
        var hasActed = false
    }

    enum Record: Hashable {
        case created(Payment)
        case moved(reference: String, ProviderPayment.Status, dueAt: WallTime?)
        case refunded(ProviderRefund)
        case refundMoved(id: String, ProviderRefund.Status)
    }

    /// The total charges in one currency.
    struct Totals: Hashable {
        var currency: String
        var count = 0
        var amount: Int64 = 0
        var amountRefunded: Int64 = 0
    }

    private(set) var payments: [Payment] = []
    /// The slots of the payments that took money, in order of capture.
    private var charged: [Int] = []
    /// By currency, in the order of their first charges.
    private(set) var totals: [Totals] = []
    private(set) var refunds: [String: ProviderRefund] = [:]
    /// By the payment's reference.
    private var refundIDs: [String: [String]] = [:]
    private var slotByReference: [String: Int] = [:]
    private var slotByID: [String: Int] = [:]
    private var totalsByCurrency: [String: Int] = [:]

    func payment(reference: String) -> Payment? { slotByReference[reference].map { payments[$0] } }
    func payment(id: String) -> Payment? { slotByID[id].map { payments[$0] } }
    func refund(id: String) -> ProviderRefund? { refunds[id] }
    func refunds(of payment: String) -> [ProviderRefund] {
        refundIDs[payment]?.compactMap { refunds[$0] } ?? []
    }

    /// Every payment that took money, in order of capture.
    var charges: some Sequence<ProviderPayment> { charged.lazy.map { payments[$0].shown } }

    /// Applies a record. All earlier records must have been applied.
    mutating func apply(_ record: Record) {
        switch record {
        case .created(let payment):
            invariant(
                slotByReference[payment.shown.reference] == nil
                    && slotByID[payment.shown.id] == nil,
                "INV-60: payment \(payment.shown) is in the provider's book already")
            slotByReference[payment.shown.reference] = payments.count
            slotByID[payment.shown.id] = payments.count
            payments.append(payment)
        case .moved(let reference, let status, let dueAt):
            let slot = slot(of: reference)
            invariant(
                !payments[slot].shown.status.isFinal,
                "INV-61: payment \(payments[slot].shown) becomes \(status.rawValue)")
            if payments[slot].shown.status == .requiresAction { payments[slot].hasActed = true }
            payments[slot].shown.status = status
            payments[slot].dueAt = dueAt
            if status == .succeeded { charge(slot) }
        case .refunded(let refund):
            invariant(refunds[refund.id] == nil, "INV-60: \(refund) is given twice")
            refunds[refund.id] = refund
            refundIDs[refund.paymentReference, default: []].append(refund.id)
            giveBack(refund.amount, of: refund)
        case .refundMoved(let id, let status):
            guard let refund = refunds[id] else {
                invariantFailure("INV-60: refund \(id) is not in the provider's book")
            }
            refunds[id]?.status = status
            if status == .failed { giveBack(-refund.amount, of: refund) }
        }
    }

    private mutating func giveBack(_ amount: Int64, of refund: ProviderRefund) {
        let slot = slot(of: refund.paymentReference)
        payments[slot].shown.amountRefunded += amount
        totals[totalsSlot(of: payments[slot].shown.currency)].amountRefunded += amount
    }

    private mutating func charge(_ slot: Int) {
        charged.append(slot)
        let place = totalsSlot(of: payments[slot].shown.currency)
        totals[place].count += 1
        totals[place].amount += payments[slot].shown.amount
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
    /// In the book, a further part of a refund has the refund's id, this mark and its number.
    static let partMark: Character = "\t"

    /// The refund with the id that nodes know.
    var shown: ProviderRefund {
        var refund = self
        refund.id = String(id.prefix { $0 != Self.partMark })
        return refund
    }
}
