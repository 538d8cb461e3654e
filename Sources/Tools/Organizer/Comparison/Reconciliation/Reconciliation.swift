import CommandSupport
import Primitives

/// Compares a provider's charges with the ledger's payments, in linear time.
///
/// For example, the provider has `ch_1` with 90 EUR and no refund. If the ledger has a payment of
/// 90 EUR with that reference, and a payout of 45 EUR, the difference is 90 against 45.
enum Reconciliation {
    /// Which of the ledger's payments the provider's list must have.
    struct Expectation {
        /// The names that a payment must have in the ledger's columns.
        var names: [(column: Column, name: String)] = []
        var from: WallTime?
        /// The first time that is left out.
        var to: WallTime?

        func includes(_ payment: LedgerPayment) -> Bool {
            guard let paidAt = payment.paidAt, payment.mayBeCharge else { return false }
            if let from, paidAt < from { return false }
            if let to, paidAt >= to { return false }
            return hasNames(payment)
        }

        func hasNames(_ payment: LedgerPayment) -> Bool {
            names.allSatisfy { $0.column.name(in: payment) == $0.name }
        }
    }

    /// A column of the ledger, and the option of the same name.
    enum Column: String, CaseIterable {
        case provider, method, seller

        func name(in payment: LedgerPayment) -> String? {
            switch self {
            case .provider: payment.provider
            case .method: payment.method?.description
            case .seller: payment.seller
            }
        }
    }

    struct Difference {
        enum Kind: String {
            case unknown, missing
            case otherCurrency = "other_currency"
            case providerHasMore = "provider_has_more"
            case providerHasLess = "provider_has_less"
            case unknownStatus = "unknown_status"
            case disputeEnded = "dispute_ended"
        }

        let kind: Kind
        let reference: String
        let charge: Charge?
        var payments: [LedgerPayment]

        /// How much less the provider has than the ledger.
        var shortfall: Int64 { payments.sum(\.net) &- (charge?.net ?? 0) }
    }

    /// The most sums of a charge's possible refunds that are tried. Each refund can double them.
    private static let sumsMax = 100_000

    /// The differences in the order of the charges, followed by the missing charges.
    /// - Parameter addingOrder: adds what only a payment's order shows. Few payments need that.
    static func differences(
        between charges: [Charge], and payments: [LedgerPayment], expecting expected: Expectation,
        addingOrder: (LedgerPayment) throws -> LedgerPayment = { $0 }
    ) throws -> [Difference] {
        var unmatched = UnmatchedPayments(payments)
        var matches = [[LedgerPayment]](repeating: [], count: charges.count)
        // Two charges for one order can share an id. The one that has kept money chooses first,
        // because the other may be missing from the ledger.
        let turns =
            charges.indices.filter { charges[$0].net != 0 }
            + charges.indices.filter { charges[$0].net == 0 }
        for index in turns {
            matches[index] = charges[index].names.flatMap { unmatched.take(reference: $0) }
        }
        for index in turns where matches[index].isEmpty {
            matches[index] = unmatched.take(byPaymentIDOf: charges[index])
        }
        var found: [Difference] = []
        for var one in zip(charges, matches).compactMap(difference) {
            if [.providerHasLess, .otherCurrency, .disputeEnded].contains(one.kind) {
                one.payments = try one.payments.map(addingOrder)
            }
            // An export has one dispute for each charge, which may be an earlier one.
            let isOpen = one.payments.contains { $0.openDispute != nil && !$0.hasEndedDispute }
            if one.kind != .disputeEnded || isOpen { found.append(one) }
        }
        for payment in payments where expected.includes(payment) {
            guard let reference = payment.reference else { continue }
            let all = unmatched.take(reference: reference)
            // The provider needn't know a charge of which the ledger expects nothing.
            guard all.sum(\.net) != 0 else { continue }
            found.append(
                Difference(kind: .missing, reference: reference, charge: nil, payments: all))
        }
        return found
    }

    /// A `disputeEnded` is only a difference if the order turns out to have that dispute as open.
    private static func difference(_ charge: Charge, _ matched: [LedgerPayment]) -> Difference? {
        let payments = matched.map { $0.asExported(with: charge.dispute) }
        let shortfall = payments.sum(\.net) &- charge.net
        // Razorpay adds a fee to the order's amount, or deducts an offer. The nodes have checked
        // the order's amount, so then only the refunds must agree.
        let isRazorpay = payments.first?.provider == "razorpay" && payments[0].amount > 0
        let surcharge = isRazorpay ? charge.amount &- payments.sum(\.amount) : 0
        let possibleRefunds = payments.flatMap(\.possibleRefunds)
        let kind: Difference.Kind
        let hasOtherCurrency = payments.contains { $0.currency.code != charge.currency.code }
        if !charge.unknownStatuses.isEmpty {
            kind = .unknownStatus
        } else if hasOtherCurrency, charge.net != 0 {
            kind = .otherCurrency
        } else if isSum(shortfall, ofSome: possibleRefunds)
            || surcharge != 0 && isSum(shortfall &+ surcharge, ofSome: possibleRefunds)
        {
            guard [.won, .lost, .prevented].contains(charge.dispute) else { return nil }
            kind = .disputeEnded
        } else if payments.isEmpty {
            kind = .unknown
        } else {
            kind = shortfall > 0 ? .providerHasLess : .providerHasMore
        }
        let reference = payments.first?.reference ?? charge.id
        return Difference(kind: kind, reference: reference, charge: charge, payments: payments)
    }

    private static func isSum(_ total: Int64, ofSome amounts: [Int64]) -> Bool {
        if total == 0 || total == amounts.sum(\.self) { return true }
        var sums: Set<Int64> = [0]
        for amount in amounts where sums.count < sumsMax {
            sums.formUnion(sums.map { $0 &+ amount }.filter { $0 <= total })
        }
        return sums.contains(total)
    }
}

/// The payments that no charge has matched yet. Those with one reference are taken together.
private struct UnmatchedPayments {
    private let payments: [LedgerPayment]
    private var byReference: [String: [Int]] = [:]
    private var byID: [String: Int] = [:]

    init(_ payments: [LedgerPayment]) {
        self.payments = payments
        for (index, payment) in payments.enumerated() {
            if payment.mayBeCharge { byID[payment.id] = index }
            if let name = payment.reference { byReference[name, default: []].append(index) }
        }
    }

    mutating func take(reference: String) -> [LedgerPayment] {
        (byReference.removeValue(forKey: reference) ?? []).map { payments[$0] }
    }

    mutating func take(byPaymentIDOf charge: Charge) -> [LedgerPayment] {
        for name in charge.names {
            guard let payment = byID[name].map({ payments[$0] }) else { continue }
            if payment.isExternal, charge.isOtherCharge(than: payment.reference) { continue }
            byID[name] = nil
            return payment.reference.map { take(reference: $0) } ?? [payment]
        }
        return []
    }
}
