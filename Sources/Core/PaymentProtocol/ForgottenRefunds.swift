package import HTTPProtocol

// A cluster that was restored from a backup has forgotten the refunds that came after the backup.
// Ids can't identify them all, because a cancellation may be repeated with another fee, in other
// steps, or by another release. So a restored cluster lists the refunds that it knows about, and
// the money that any others have returned counts towards its next refund.

/// A refund of the same payment that the node's books show as paid.
package struct SettledRefund: Hashable, Sendable {
    /// Our id.
    package var id: String
    /// The provider's id of the refund, or the words of a person who paid it out.
    package var reference: String
    /// In minor units, as defined by ISO 4217.
    package var amount: Int64
    package init(id: String, reference: String, amount: Int64) {
        self.id = id
        self.reference = reference
        self.amount = amount
    }

    /// The limit for one request. Providers list as many refunds on one page.
    package static let countMax = 100
}

/// What a payment program does about a refund.
package enum RefundStep: Hashable, Sendable {
    case answer(ProviderRefund)
    /// `part` counts the refunds that the provider has under the same id. Each part needs its own
    /// idempotency key.
    case make(amount: Int64, part: Int)
}

extension RefundTerms {
    /// - Parameter found: the payment's refunds at the provider. Those that a person made there
    ///   have an empty id. They don't count, because they may be a gift.
    package func step(after found: [ProviderRefund]) -> RefundStep {
        let own = found.filter { $0.id == id }
        guard let settled else {
            return own.first.map { .answer($0) } ?? .make(amount: amount, part: 0)
        }
        let made = found.filter { !$0.id.isEmpty && $0.status != .failed }
        // A refund that a person paid out in another way explains no money at the provider.
        let explained = settled.filter { $0.usedTotal || made.contains(where: $0.matches) }
        let paid = made.filter { $0.status == .succeeded }
        let missing =
            explained.reduce(Int128(amount)) { $0 + Int128($1.amount) }
            - paid.reduce(Int128(0)) { $0 + Int128($1.amount) }
        let unexplained = paid.filter { refund in !settled.contains { $0.matches(refund) } }
        let cover = unexplained.first { $0.id == id } ?? unexplained.first ?? paid.first
        let answer =
            (missing <= 0 ? cover : nil) ?? made.first { $0.status == .pending }
            ?? own.first { $0.status == .failed }
        guard var answer else {
            return .make(amount: Int64(min(missing, Int128(amount))), part: own.count)
        }
        (answer.id, answer.amount) = (id, amount)
        return .answer(answer)
    }
}

/// A payment program that ignores `settled` still reports how much of a payment was refunded. Then
/// the node itself asks for less. It can't tell who made the refunds, so all of them count.
extension RefundTerms {
    /// The member by which a program's answer about a payment says that it doesn't need this.
    package static let supportField = "counts_settled_refunds"
    /// Begins the reference of a refund that such money has paid for, in part or in full.
    package static let totalReference = "earlier refund"
    /// Separates our id from the total that makes it unique.
    package static let totalMark: Character = "-"

    /// - Parameter total: the payment's `amount_refunded`.
    /// - Returns: nil if nothing is left to refund.
    package func remainder(afterTotal total: Int64) -> RefundTerms? {
        let known = settled ?? []
        let forgotten = known.reduce(max(0, total)) { max(0, $0 - $1.amount) }
        guard forgotten > 0 || known.contains(where: \.usedTotal) else { return self }
        guard forgotten < amount else { return nil }
        // The provider may have our id, for money that has counted already.
        var rest = self
        (rest.id, rest.amount) = ("\(id)\(Self.totalMark)\(total)", amount - forgotten)
        return rest
    }
}

extension SettledRefund {
    fileprivate var usedTotal: Bool { reference.hasPrefix(RefundTerms.totalReference) }

    fileprivate func matches(_ refund: ProviderRefund) -> Bool {
        refund.reference == reference || refund.id == id
    }
}

extension ProviderPayment {
    /// The answer of a program that counts `RefundTerms.settled`.
    package var response: HTTPResponse {
        .json { object in
            writeProviderPayment(to: &object)
            object.field(key: RefundTerms.supportField, true)
        }
    }
}
