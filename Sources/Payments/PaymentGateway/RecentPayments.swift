import PaymentProtocol
import Primitives

/// A cache of the payments that this program has seen recently. It saves lookups at the provider,
/// and notices (webhooks to the nodes) about results that the nodes already have.
///
/// Its size is bounded by keeping two generations. When `current` is full, it replaces `former`. A
/// payment has two ids: `id` is ours, and `reference` is the provider's.
struct RecentPayments {
    private struct Entry {
        let payment: ProviderPayment
        /// When the payment was first seen with this status.
        var since: MonotonicTime
        /// When the payment was last seen with this status.
        var seenAt: MonotonicTime
        /// Whether the payment had already ended in another way, such as `cancelled` before this
        /// `succeeded`, or under another reference.
        let isRevised: Bool
        /// Whether the nodes have this status, or will ask until they have it.
        var isReported: Bool
    }

    private struct Generation {
        /// By reference.
        var payments: [String: Entry] = [:]
        /// By our id.
        var references: [String: String] = [:]
    }

    private var current = Generation()
    private var former = Generation()

    /// The most payments in each of the two generations.
    private let countMax: Int
    /// How long a final result suppresses notices. It is longer than the pause between two polls
    /// for missed events. Later events are passed on again, because the cluster may have been
    /// restored from a backup that lacks the payment.
    private static let resultLifetime = Milliseconds.seconds(120)
    /// The pause between lookups during a confirm. The confirm's answer brings the result, so a
    /// lookup only helps if that answer is lost.
    private static let confirmLookupPause = Milliseconds.seconds(5)

    /// - Parameter callsAtOnce: the most calls in flight. The cache grows with it, because a
    ///   payment must stay here for longer than its calls take.
    init(callsAtOnce: Int = 0) { countMax = max(8_192, 4 * callsAtOnce) }

    /// The cached payment, however old. The gateway needs it to answer `processing`, because a node
    /// accepts that status only with the right amount.
    subscript(reference: String) -> ProviderPayment? { entry(reference)?.payment }

    private func entry(_ reference: String) -> Entry? {
        current.payments[reference] ?? former.payments[reference]
    }

    /// The cached payment, if it is too soon to look it up again.
    func freshPayment(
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

    /// The reference of a payment. It is cached because a search by our id has to read long lists
    /// at the provider.
    func reference(of id: String) -> String? {
        current.references[id] ?? former.references[id]
    }

    /// The payment, if it has ended within `resultLifetime`.
    func result(
        of reference: String, at now: MonotonicTime
    ) -> (payment: ProviderPayment, isReported: Bool)? {
        guard let entry = entry(reference), entry.payment.status.isFinal,
            now < entry.since + Self.resultLifetime
        else { return nil }
        return (entry.payment, entry.isReported)
    }

    /// Caches the payment's latest state.
    mutating func record(_ payment: ProviderPayment, at now: MonotonicTime) {
        // The existing entry, if it already has this status.
        let unchanged = entry(payment.reference).flatMap {
            $0.payment.status == payment.status ? $0 : nil
        }
        // The latest entry under our id. If it had ended, a new status revises that result.
        let last = reference(of: payment.id).flatMap(entry)
        let hadEnded = last.map { $0.isRevised || $0.payment.status.isFinal } ?? false
        if current.payments.count >= countMax {
            former = current
            current = Generation()
        }
        current.payments[payment.reference] = Entry(
            payment: payment, since: unchanged?.since ?? now, seenAt: now,
            isRevised: unchanged?.isRevised ?? hadEnded, isReported: unchanged?.isReported ?? false)
        if !payment.id.isEmpty { current.references[payment.id] = payment.reference }
    }

    /// Records that a node was answered with this status. That counts as reported, because the node
    /// asks again if the answer is lost. A revised result is the exception, because nodes only ask
    /// about payments that they consider open.
    mutating func didAnswer(_ payment: ProviderPayment) {
        if entry(payment.reference)?.isRevised == false { didReport(payment) }
    }

    /// Records that the nodes have this status.
    mutating func didReport(_ payment: ProviderPayment) {
        guard self[payment.reference]?.status == payment.status else { return }
        current.payments[payment.reference]?.isReported = true
    }
}
