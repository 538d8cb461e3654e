package import Inventory
package import NodeCore
package import PaymentProtocol
import Primitives

/// A simulated payment provider outside the cluster, with its own records. Its charges and refunds
/// are the truth that the cluster's orders are compared with.
///
/// A payment's token decides its outcome. `tok_declined` is declined for insufficient funds,
/// `tok_slow_MS` succeeds after that time, `tok_never` is never decided, and `tok_invalid` creates
/// no payment. `tok_3ds_MS` requires an action, which the buyer takes after that time.
/// `tok_refund_fails` can't be refunded. Any other token succeeds. Without a token, the buyer pays
/// in the provider's window, and may bring a proof of that.
package struct NodeProvider: Sendable {
    /// The provider's record of a payment.
    package struct Payment: Sendable {
        package let reference: String
        package let token: String
        package let amount: Int64
        package let currency: String
        /// When processing ends.
        var decidedAt: UInt64?
        /// When the buyer completes the required action.
        var actsAt: UInt64?
        package fileprivate(set) var status = ProviderPayment.Status.requiresConfirmation
        package fileprivate(set) var refunded: Int64 = 0
        fileprivate(set) var chargedBack: Int64 = 0
        fileprivate(set) var hasWonDispute = false
        /// Whether a bank has taken money back, or sent a refund back.
        fileprivate(set) var isReversed = false
    }

    package private(set) var payments: [PaymentID: Payment] = [:]
    /// In the order of creation.
    package private(set) var created: [PaymentID] = []
    /// The amount of each refund that was made.
    package private(set) var refunds: [RefundID: Int64] = [:]
    private var madeRefunds: [RefundView] = []
    private var bounced: Set<RefundID> = []
    /// All calls, in order.
    package private(set) var log: [ProviderCall] = []
    /// Confirmations that took money. Two for one payment are a double charge.
    package private(set) var charges: [PaymentID] = []
    /// While true, every call is lost.
    package var isDown = false
    /// Whether one call can both create and confirm a payment.
    package var confirmsAtOnce: Bool
    /// Whether some ids already have somebody else's payment, and the shop's balance is too low for
    /// each refund at first.
    var isTroubled = false
    /// Whether every second chargeback takes only a third of the money.
    var hasPartialDisputes = false
    /// Whether payments were partly refunded in a history that the nodes have lost in a restore.
    var hasForgottenRefunds = false
    /// The money that staff have refunded in the provider's dashboard, beside `Payment.refunded`.
    var dashboardRefunds: [PaymentID: Int64] = [:]
    /// The refunds that were refused because of such money.
    private(set) var underReview: Set<RefundID> = []
    /// The payments for which a refund was made after such money.
    private(set) var refundedAfterDashboard: [PaymentID] = []
    private var refundsByPayment: [PaymentID: [ProviderRefund]] = [:]
    private var unfunded: Set<RefundID> = []

    package init(confirmsAtOnce: Bool = false) { self.confirmsAtOnce = confirmsAtOnce }

    /// Answers a call that arrives at `now`, in nanoseconds.
    package mutating func perform(_ call: ProviderCall, at now: UInt64) -> ProviderResult {
        log.append(call)
        if isTroubled, let result = simulateTrouble(with: call.request) { return result }
        switch call.request {
        case .create(let payment):
            if payment.token == "tok_invalid" { return .refused(reason: "no such token") }
            if payments[payment.id] == nil { create(payment) }
            guard let known = payments[payment.id], known.amount == payment.amount,
                known.currency == payment.currency
            else { return .refused(reason: "the key was used with another amount") }
            if confirmsAtOnce, call.confirmsAtOnce { confirm(payment.id, at: now) }
            return found(payment.id, at: now)
        case .confirm(let payment):
            guard knows(payment) else { return .absent }
            if call.proof?.signature == "valid" { payments[payment.id]?.actsAt = now }
            confirm(payment.id, at: now)
            return found(payment.id, at: now)
        case .fetch(let payment):
            return found(payment.id, at: now)
        case .cancel(let payment):
            guard knows(payment) else { return .absent }
            settle(payment.id, at: now)
            switch payments[payment.id]?.status {
            case .requiresConfirmation, .requiresAction, .processing:
                payments[payment.id]?.status = .cancelled
            case .succeeded, .declined, .cancelled, nil: break
            }
            return found(payment.id, at: now)
        case .refund(let refund):
            return giveBack(refund, call.settledRefunds, at: now)
        }
    }

    /// Simulates the problems of `isTroubled`. Returns nil if the call proceeds as usual.
    private mutating func simulateTrouble(with request: ProviderCall.Request) -> ProviderResult? {
        switch request {
        case .create(let payment), .confirm(let payment), .fetch(let payment), .cancel(let payment):
            // Every seventh id already has a payment, with another currency or another amount.
            guard payments[payment.id] == nil, payment.id.bits % 7 == 0 else { return nil }
            created.append(payment.id)
            let hasOtherCurrency = payment.id.bits % 2 == 0 && payment.amount > 0
            storeForeignPayment(
                payment.id, amount: payment.amount + (hasOtherCurrency ? 0 : 100),
                currency: hasOtherCurrency ? "USD" : payment.currency, status: .succeeded)
            return nil
        case .refund(let refund):
            let isFirstAttempt = unfunded.insert(refund.id).inserted
            return isFirstAttempt ? .refundPending(lacksFunds: true) : nil
        }
    }

    /// Stores a foreign payment under this id, replacing any existing one.
    package mutating func storeForeignPayment(
        _ payment: PaymentID, amount: Int64, currency: String, status: ProviderPayment.Status
    ) {
        payments[payment] = Payment(
            reference: "planted", token: "tok_visa", amount: amount, currency: currency,
            status: status)
    }

    /// Whether the provider finds the payment. A real node's requests name it by its reference, the
    /// provider's id, so that must match too.
    private func knows(_ payment: PaymentDetails) -> Bool {
        payments[payment.id].map { $0.reference == payment.reference } ?? false
    }

    private mutating func create(_ payment: PaymentDetails) {
        created.append(payment.id)
        payments[payment.id] = Payment(
            reference: "p\(payments.count + 1)", token: payment.token, amount: payment.amount,
            currency: payment.currency)
    }

    private mutating func confirm(_ id: PaymentID, at now: UInt64) {
        settle(id, at: now)
        guard let payment = payments[id], payment.status == .requiresConfirmation else { return }
        if let delay = payment.nanosecondsToAct, payment.actsAt == nil {
            payments[id]?.status = .requiresAction
            payments[id]?.actsAt = now + delay
            return
        }
        payments[id]?.status = .processing
        payments[id]?.decidedAt = now + payment.nanosecondsToDecide
        settle(id, at: now)
    }

    /// Completes the payment if its processing is over by now.
    private mutating func settle(_ id: PaymentID, at now: UInt64) {
        if let payment = payments[id], payment.status == .requiresAction,
            let actsAt = payment.actsAt, actsAt <= now
        {
            // An empty token means that the buyer pays in the provider's window. That window takes
            // every third payment without waiting for a confirmation.
            let isTaken = payment.token.isEmpty && id.bits % 3 == 0
            payments[id]?.status = isTaken ? .processing : .requiresConfirmation
            if isTaken { payments[id]?.decidedAt = actsAt }
        }
        guard let payment = payments[id], payment.status == .processing,
            let decidedAt = payment.decidedAt, decidedAt <= now
        else { return }
        payments[id]?.status = payment.token == "tok_declined" ? .declined : .succeeded
        if payment.token != "tok_declined" { charges.append(id) }
    }

    private mutating func found(_ id: PaymentID, at now: UInt64) -> ProviderResult {
        settle(id, at: now)
        guard let payment = payments[id] else { return .absent }
        return .payment(payment.shown(id))
    }

    private mutating func giveBack(
        _ refund: RefundView, _ settled: [SettledRefund]?, at now: UInt64
    ) -> ProviderResult {
        settle(refund.payment, at: now)
        guard payments[refund.payment]?.status == .succeeded else { return .absent }
        if payments[refund.payment]?.token == "tok_refund_fails" || bounced.contains(refund.id) {
            return .refundFailed(reference: "r")
        }
        if refunds[refund.id] == nil {
            guard payments[refund.payment]?.chargedBack == 0 else {
                return .refused(reason: "the payment is disputed")
            }
            if let amount = dashboardRefunds[refund.payment] {
                let foreign = ProviderRefund(
                    id: "", reference: "dashboard", paymentReference: "", amount: amount)
                guard RefundTerms(refund).step(after: [foreign]) != .review else {
                    underReview.insert(refund.id)
                    return .refused(reason: RefundStep.reviewReason)
                }
                refundedAfterDashboard.append(refund.payment)
            }
            madeRefunds.append(refund)
            refunds[refund.id] = refund.amount
            if !hasForgottenRefunds { payments[refund.payment]?.refunded += refund.amount }
        }
        return .refunded(
            reference: hasForgottenRefunds
                ? refundAfterRestore(refund, settled) : "r\(refunds.count)")
    }

    /// Refunds what is still missing after a restore, by the real gateway's rule
    /// (`RefundTerms.step`). A cluster that was restored from a backup may have forgotten earlier
    /// refunds, so it sends those that it knows (`settled`). It pretends that all or half of each
    /// payment's first refund was made before the restore, under the same id or another one.
    /// - Returns: the refund's reference.
    private mutating func refundAfterRestore(_ refund: RefundView, _ settled: [SettledRefund]?)
        -> String
    {
        var made = refundsByPayment[refund.payment, default: []]
        defer { refundsByPayment[refund.payment] = made }
        func make(_ id: String, _ amount: Int64) {
            let reference = "r\(made.count)"
            made.append(.init(id: id, reference: reference, paymentReference: "", amount: amount))
            payments[refund.payment]?.refunded += amount
        }
        if made.isEmpty {
            let id = refunds.count % 2 == 0 ? refund.id.text : "forgotten"
            make(id, refunds.count % 3 == 0 ? refund.amount : refund.amount / 2)
        }
        switch RefundTerms(refund, settled: settled).step(after: made) {
        case .answer(let found): return found.reference
        case .make(let amount, _): make(refund.id.text, amount)
        case .review: invariantFailure("\(made) has a refund without an id")
        }
        return made[made.count - 1].reference
    }

    /// Refuses these refunds for good, unless they are made already.
    mutating func close(_ ids: [RefundID]) { bounced.formUnion(ids.filter { refunds[$0] == nil }) }

    /// Lets the buyer's bank take back what is left of the payment, or a part of that.
    /// - Parameter opens: whether a notice also says that the dispute is open.
    /// - Returns: the notices about it, and about the payment's refunds.
    mutating func chargeBack(_ id: PaymentID, opens: Bool) -> [ProviderNotice.Subject] {
        guard let payment = payments[id], payment.chargedBack == 0, !payment.hasWonDispute,
            payment.refunded < payment.amount
        else { return [] }
        let rest = payment.amount - payment.refunded
        let isPart = hasPartialDisputes && charges.count % 2 == 0
        payments[id]?.chargedBack = isPart ? max(1, rest / 3) : rest
        payments[id]?.isReversed = true
        return (opens ? [.open, .lost] : [.lost]).map { dispute(of: id, $0) }
            + madeRefunds.filter { $0.payment == id }.map {
                .refund($0.id, reference: "r", amount: $0.amount)
            }
    }

    /// Decides a dispute for the shop, so that the money of its chargeback comes back.
    mutating func winDispute(of id: PaymentID) -> ProviderNotice.Subject {
        let notice = dispute(of: id, .won)
        payments[id]?.chargedBack = 0
        payments[id]?.hasWonDispute = true
        return notice
    }

    private func dispute(of id: PaymentID, _ status: ProviderDispute.Status)
        -> ProviderNotice.Subject
    {
        guard let payment = payments[id] else { invariantFailure("no payment \(id.text)") }
        return .dispute(
            id,
            ProviderDispute(
                reference: "chargeback", payment: id.text, paymentReference: payment.reference,
                status: status, amount: payment.chargedBack, currency: payment.currency))
    }

    /// Lets the buyer's bank send back the latest refund for which `isChosen` is true.
    mutating func bounce(_ isChosen: (RefundID) -> Bool) -> [ProviderNotice.Subject] {
        guard let index = madeRefunds.lastIndex(where: { isChosen($0.id) }) else { return [] }
        let refund = madeRefunds.remove(at: index)
        bounced.insert(refund.id)
        payments[refund.payment]?.refunded -= refund.amount
        payments[refund.payment]?.isReversed = true
        return [.refund(refund.id, reference: "r", amount: refund.amount, hasFailed: true)]
    }

    /// Makes a declined or cancelled payment succeed after all, as some payment methods can.
    /// - Returns: false if the payment was neither declined nor cancelled.
    @discardableResult
    package mutating func reverse(_ id: PaymentID) -> Bool {
        switch payments[id]?.status {
        case .declined, .cancelled:
            payments[id]?.status = .succeeded
            charges.append(id)
            return true
        case .requiresConfirmation, .requiresAction, .processing, .succeeded, nil:
            return false
        }
    }

    /// The payment as a webhook would report it now.
    package mutating func payment(_ id: PaymentID, at now: UInt64) -> ProviderPayment? {
        settle(id, at: now)
        return payments[id]?.shown(id)
    }
}

extension NodeProvider.Payment {
    fileprivate var nanosecondsToDecide: UInt64 {
        // Effectively never, but small enough to add to a time without overflow.
        if token == "tok_never" { return .max / 2 }
        guard token.hasPrefix("tok_slow_") else { return 0 }
        return UInt64(UInt32(token.dropFirst(9)) ?? 0) * 1_000_000
    }

    /// Nil if the buyer needn't act.
    fileprivate var nanosecondsToAct: UInt64? {
        if token.isEmpty { return 1_500_000_000 }
        guard token.hasPrefix("tok_3ds_") else { return nil }
        // If no number follows the prefix, the buyer effectively never acts.
        let milliseconds = UInt32(token.dropFirst(8)).map { UInt64($0) } ?? .max / 4_000_000
        return milliseconds * 1_000_000
    }

    fileprivate func shown(_ id: PaymentID) -> ProviderPayment {
        ProviderPayment(
            id: id.text, reference: reference, status: status, amount: amount, currency: currency,
            amountRefunded: refunded, action: status == .requiresAction ? .object([]) : nil,
            reason: status == .declined ? .insufficientFunds : nil)
    }
}
