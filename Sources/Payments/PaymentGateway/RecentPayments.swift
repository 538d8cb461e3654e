import PaymentProtocol
import Primitives

/// A cache of the payments that this instance has seen recently. Others are looked up.
struct RecentPayments {
    private struct Entry {
        let payment: ProviderPayment
        /// When it was first and last seen with this status.
        var since: MonotonicTime
        var seenAt: MonotonicTime
        /// Whether the payment had already ended in another way, or under another reference.
        let isRevised: Bool
        /// Whether the nodes have this status, or will ask until they have it.
        var isReported: Bool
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
    private let countMax: Int
    /// Longer than the pause between two reviews. Later events are passed on again, because the
    /// cluster may have been restored from a backup that lacks the payment.
    private static let resultLifetime = Milliseconds.seconds(120)
    /// The answer to a confirm brings the result, so a lookup only helps if that answer is lost.
    private static let confirmLookupPause = Milliseconds.seconds(5)

    /// - Parameter callsAtOnce: a payment must stay here for longer than its calls take.
    init(callsAtOnce: Int = 0) { countMax = max(8_192, 4 * callsAtOnce) }

    /// Only `processing` needs the cached terms, because a node accepts that status only with the
    /// right amount.
    subscript(reference: String) -> ProviderPayment? { entry(reference)?.payment }

    private func entry(_ reference: String) -> Entry? {
        current.payments[reference] ?? former.payments[reference]
    }

    /// The cached payment, if it is too soon to look it up again.
    func resting(
        _ reference: String, isBeingConfirmed: Bool = false, at now: MonotonicTime
    ) -> ProviderPayment? {
        guard let entry = entry(reference) else { return nil }
        let age = entry.seenAt.milliseconds(since: entry.since)
        var pause = entry.payment.cacheDuration(age: age)
        if isBeingConfirmed, [.requiresConfirmation, .processing].contains(entry.payment.status) {
            pause = max(pause, Self.confirmLookupPause)
        }
        return now < entry.seenAt + pause ? entry.payment : nil
    }

    /// The provider's id of a payment. Searching by our id makes a provider read long lists.
    func reference(of id: String) -> String? {
        current.references[id] ?? former.references[id]
    }

    /// The payment, if it has ended a moment ago.
    func result(
        of reference: String, at now: MonotonicTime
    ) -> (payment: ProviderPayment, isReported: Bool)? {
        guard let entry = entry(reference), entry.payment.status.isFinal,
            now < entry.since + Self.resultLifetime
        else { return nil }
        return (entry.payment, entry.isReported)
    }

    mutating func note(_ payment: ProviderPayment, at now: MonotonicTime) {
        let same = entry(payment.reference).flatMap {
            $0.payment.status == payment.status ? $0 : nil
        }
        let last = reference(of: payment.id).flatMap(entry)
        let hadEnded = last.map { $0.isRevised || $0.payment.status.isFinal } ?? false
        if current.payments.count >= countMax {
            former = current
            current = Generation()
        }
        current.payments[payment.reference] = Entry(
            payment: payment, since: same?.since ?? now, seenAt: now,
            isRevised: same?.isRevised ?? hadEnded, isReported: same?.isReported ?? false)
        if !payment.id.isEmpty { current.references[payment.id] = payment.reference }
    }

    /// Records an answer to a node. If the answer is lost, the node asks again, but only about a
    /// payment that it considers open.
    mutating func noteAnswer(_ payment: ProviderPayment) {
        if entry(payment.reference)?.isRevised == false { noteReported(payment) }
    }

    mutating func noteReported(_ payment: ProviderPayment) {
        guard self[payment.reference]?.status == payment.status else { return }
        current.payments[payment.reference]?.isReported = true
    }
}
