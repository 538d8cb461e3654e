import PaymentProtocol
import Primitives

/// A cache of the payments that this instance has seen recently. Others are looked up.
struct RecentPayments {
    private struct Entry {
        let payment: ProviderPayment
        /// When it was first and last seen with this status.
        var since: MonotonicTime
        var seenAt: MonotonicTime
    }

    private struct Generation {
        /// By the provider's id.
        var payments: [String: Entry] = [:]
        /// The provider's ids, by ours.
        var references: [String: String] = [:]
    }

    private var current = Generation()
    private var former = Generation()

    /// The limit for each of the two generations.
    private static let countMax = 8_192

    /// Only `processing` needs the cached terms, because a node accepts that status only with the
    /// right amount.
    subscript(reference: String) -> ProviderPayment? { entry(reference)?.payment }

    private func entry(_ reference: String) -> Entry? {
        current.payments[reference] ?? former.payments[reference]
    }

    /// The cached payment, if it is too soon to look it up again.
    func resting(_ reference: String, at now: MonotonicTime) -> ProviderPayment? {
        guard let entry = entry(reference) else { return nil }
        let age = entry.seenAt.milliseconds(since: entry.since)
        let isResting = now < entry.seenAt + entry.payment.restSpan(age: age)
        return isResting ? entry.payment : nil
    }

    /// The provider's id of a payment. Searching by our id makes a provider read long lists.
    func reference(of id: String) -> String? {
        current.references[id] ?? former.references[id]
    }

    mutating func note(_ payment: ProviderPayment, at now: MonotonicTime) {
        let former = entry(payment.reference)
        let since = former?.payment.status == payment.status ? former?.since : nil
        if current.payments.count >= Self.countMax {
            self.former = current
            current = Generation()
        }
        current.payments[payment.reference] = Entry(
            payment: payment, since: since ?? now, seenAt: now)
        if !payment.id.isEmpty { current.references[payment.id] = payment.reference }
    }
}
