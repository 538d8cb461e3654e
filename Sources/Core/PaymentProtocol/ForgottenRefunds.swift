package import HTTPProtocol
import Primitives

// Prevents a second refund of the same money after a cluster was restored from a backup.
//
// A restored cluster has forgotten the refunds that came after the backup. Ids can't identify them
// all, because a cancellation may be repeated with another fee, in other steps, or by another
// version of Holdfast. So with each new refund, a restored cluster sends the *payment program*,
// which talks to the provider for it, the refunds that it knows to be paid. These are called
// *settled*. The money that any other refunds have returned counts towards its next refund.
//
// For example, a buyer has paid 90 EUR and got 40 EUR back, and the restore has lost that refund.
// The seat is cancelled again, this time without a fee, so the node asks for a refund of 45 EUR and
// lists no settled refunds. The payment program finds the 40 EUR at the provider, refunds only the
// missing 5 EUR, and reports a refund of 45 EUR.

/// An earlier refund of the same payment, which the node has recorded as paid.
package struct SettledRefund: Hashable, Sendable {
    /// Our id of the refund.
    package var id: String
    /// The provider's id of the refund. If a person paid the refund out, this is the text they
    /// entered.
    package var reference: String
    /// In minor units, as defined by ISO 4217.
    package var amount: Int64
    package init(id: String, reference: String, amount: Int64) {
        self.id = id
        self.reference = reference
        self.amount = amount
    }

    /// The most settled refunds in one request. Providers list as many refunds on one page.
    package static let countMax = 100
}

/// What a payment program does about a refund.
package enum RefundStep: Hashable, Sendable {
    /// Refund nothing more, and answer the node with this refund.
    case answer(ProviderRefund)
    /// Create a refund of `amount`. `part` is the number of refunds that the provider already has
    /// under the same id. Each part needs its own idempotency key.
    case make(amount: Int64, part: Int)
    /// Wait for a review. A person has refunded money at the provider that the node doesn't know
    /// of, and only they can say whether it was this refund's.
    case review

    /// The reason that the node is given for `review`.
    package static let reviewReason =
        "the payment has a refund at the provider that Holdfast has neither made nor recorded"
}

extension RefundTerms {
    /// Decides whether money still has to be refunded, and how much.
    /// - Parameter found: the payment's refunds at the provider. Those that a person made on the
    ///   provider's website have an empty id.
    package func step(after found: [ProviderRefund]) -> RefundStep {
        let step = step(afterOwn: found)
        var foreign = found.filter { $0.id.isEmpty && $0.status != .failed }
        // A planted bug, which only the simulator can switch on.
        plant(.foreignRefundIgnored) { foreign = [] }
        guard case .make = step, foreign.reduce(Int128(0), { $0 + Int128($1.amount) }) > paidOut
        else { return step }
        return .review
    }

    /// The step if only Holdfast's own refunds count.
    private func step(afterOwn found: [ProviderRefund]) -> RefundStep {
        let sameID = found.filter { $0.id == id }
        // Without `settled`, the cluster was never restored, so the refund's id is enough to
        // recognize it.
        guard let settled else {
            return sameID.first.map { .answer($0) } ?? .make(amount: amount, part: 0)
        }
        // The refunds that Holdfast has requested, and that are paid or pending.
        let made = found.filter { !$0.id.isEmpty && $0.status != .failed }
        // Keep the settled refunds whose money went through the provider. The others were paid out
        // by a person, for example in cash, so the provider's total doesn't include them.
        let settledAtProvider = settled.filter {
            $0.wasCoveredByEarlierRefund || made.contains(where: $0.matches)
        }
        let paid = made.filter { $0.status == .succeeded }
        // What the provider should have refunded, including this refund, minus what it has. In the
        // example above, that is 0 + 45 - 40 = 5 EUR.
        let missing =
            settledAtProvider.reduce(Int128(amount)) { $0 + Int128($1.amount) }
            - paid.reduce(Int128(0)) { $0 + Int128($1.amount) }
        let forgottenRefunds = paid.filter { refund in !settled.contains { $0.matches(refund) } }
        // If nothing is missing, an existing refund is reported in place of a new one: preferably a
        // forgotten one with the same id.
        let substitute =
            forgottenRefunds.first { $0.id == id } ?? forgottenRefunds.first ?? paid.first
        // If money is missing, report a pending refund, so that the node waits for it, or else this
        // refund's failure. If there is neither, make a new refund.
        let answer =
            (missing <= 0 ? substitute : nil) ?? made.first { $0.status == .pending }
            ?? sameID.first { $0.status == .failed }
        guard var answer else {
            return .make(amount: Int64(min(missing, Int128(amount))), part: sameID.count)
        }
        // The node expects the id and the amount that it asked for.
        answer.id = id
        answer.amount = amount
        return .answer(answer)
    }
}

/// The fallback for a payment program that ignores `settled`. Such a program still reports how much
/// of a payment was refunded, so the node itself asks for less. The node can't tell who made those
/// refunds, so all of them count.
extension RefundTerms {
    /// A payment program sets this JSON field in its answer about a payment to say that it handles
    /// `settled` itself, so the fallback isn't needed.
    package static let supportField = "counts_settled_refunds"
    /// The node begins a refund's reference with this text if forgotten refunds have covered it, in
    /// part or in full. The provider then has no refund that matches it.
    package static let totalReference = "earlier refund"
    /// Separates our id of a refund from the refunded total, which is appended to make a new id.
    package static let totalMark: Character = "-"

    /// Returns this refund, reduced by the money that forgotten refunds have already returned.
    ///
    /// For example, if this refund is `ref_1` for 4500, no refund is settled, and `total` is 4000,
    /// the result is `ref_1-4000` for 500.
    /// - Parameter total: the payment's `amount_refunded`.
    /// - Returns: nil if nothing is left to refund.
    package func remainder(afterTotal total: Int64) -> RefundTerms? {
        let known = settled ?? []
        // The part of `total` that no settled refund accounts for.
        let forgotten = known.reduce(max(0, total)) { max(0, $0 - $1.amount) }
        guard forgotten > 0 || known.contains(where: \.wasCoveredByEarlierRefund) else {
            return self
        }
        guard forgotten < amount else { return nil }
        // Use a new id, because the provider may already have a refund with our id, whose money is
        // part of `total`.
        var rest = self
        rest.id = "\(id)\(Self.totalMark)\(total)"
        rest.amount = amount - forgotten
        return rest
    }
}

extension SettledRefund {
    fileprivate var wasCoveredByEarlierRefund: Bool {
        reference.hasPrefix(RefundTerms.totalReference)
    }

    fileprivate func matches(_ refund: ProviderRefund) -> Bool {
        refund.reference == reference || refund.id == id
    }
}

extension ProviderPayment {
    /// The HTTP answer about a payment, from a program that handles `RefundTerms.settled` itself.
    package var response: HTTPResponse {
        .json { object in
            writeProviderPayment(to: &object)
            object.field(key: RefundTerms.supportField, true)
        }
    }
}
