import Foundation

extension HoldfastClient {
    /// Pays what is owed for this till's charges. Call it every minute, and after `refund.due`.
    ///
    /// If a refund fails, the others are still paid, and the first error is thrown at the end.
    public func payRefunds(till: some Till) async throws {
        let payer = Payer(client: lenient, till: till)
        var firstError: (any Error)?
        func attempt(_ work: () async throws -> Void) async throws {
            do { try await work() } catch {
                if error is NoAnswer || (error as? Problem)?.status == 503 { throw error }
                firstError = firstError ?? error
                // The till's own messages may contain secrets.
                let reason =
                    (error as? Problem).map { "\($0.code) (request \($0.requestID ?? ""))" }
                    ?? "\(type(of: error))"
                log(Retry(message: "Holdfast: payRefunds: \(reason). Retrying in the next call"))
            }
        }
        for record in try await till.unfinished("refund") {
            try await attempt {
                guard let refund: SavedRefund = try record.value(ofKind: "refund") else { return }
                try await payer.finish(refund, key: record.key, after: record.revision)
            }
        }
        for owed in try await owedRefunds() { try await attempt { try await payer.begin(owed) } }
        if let firstError { throw firstError }
    }
}

/// A refund in the till's database. Its record's key is also the payout's reference in the
/// cluster's ledger, and the idempotency key at the provider.
private struct SavedRefund: Codable {
    let id: String
    let amount: Int64
    let currency: String
    let payment: OwnPayment
}

/// A refund that the ledger has recorded as paid by the shop.
private struct Payout: Decodable {
    let at: Date
    /// Negative.
    let amount: Int64
    let reference: String?
}

/// Pays the refunds that the ledger lists as owed for this till's charges.
///
/// If 45 EUR are owed for the refund `R`, the payer saves a record with the key `R-4500`, reports
/// the payout under that key, refunds 45 EUR through the till, and marks the record done. The
/// report comes before the money, so the cluster refuses a refund that staff have already paid.
///
/// A *restore* resets the cluster to a backup, so its ledger may lack refunds that the provider has
/// made. An operator's *repair* then books lost orders again, with new ids but the same payment
/// references. Throughout, `atProvider` has all refunds of the charge by their keys, and `made` has
/// those that the payer has made.
private struct Payer {
    let client: HoldfastClient
    let till: any Till

    func begin(_ owed: OwedRefund) async throws {
        guard owed.waitsFor == "payout", owed.method != "cash", let id = owed.id,
            let payment = try await ownPayment(of: owed)
        else { return }
        let refund = SavedRefund(
            id: id, amount: owed.amount, currency: owed.currency, payment: payment)
        let atProvider = try await till.findRefunds(of: payment.charge)
        let made = try await ownRefunds(among: atProvider, of: payment)
        if !made.isEmpty {
            let payouts = try await payouts(of: payment, wanted: Array(made.keys))
            let lost = made.keys.filter { key in
                made[key] == owed.amount && !payouts.contains { $0.reference == key }
            }
            if let key = lost.min(), unpaid(payouts, made).credit >= owed.amount {
                // The provider paid this amount before a restore, so it is only reported, and not
                // paid again.
                _ = try await report(refund, as: key)
                return
            }
        }
        // The key is derived, so that all processes choose the same one. After a restore, a new
        // refund may have the id of a paid one, so `+` is added until the key is unused.
        var key = "\(id)-\(owed.amount)"
        while made[key] != nil { key += "+" }
        let revision = try await till.load(key)?.revision ?? 0
        try await finish(refund, key: key, after: revision, atProvider: atProvider)
    }

    func finish(
        _ refund: SavedRefund, key: String, after revision: Int,
        atProvider known: [String: Int64]? = nil
    ) async throws {
        // Raises the record's revision, so that the final save of a slower process fails.
        guard try await till.save(refund, as: "refund", key: key, after: revision, isDone: false)
        else { return }
        let charge = refund.payment.charge
        let atProvider = if let known { known } else { try await till.findRefunds(of: charge) }
        let made = try await ownRefunds(among: atProvider, of: refund.payment)
        if made[key] == nil {
            // Even a report that was accepted is repeated, because a restore may have lost it.
            var amount = try await report(refund, as: key)
            // The ledger decides how much to pay if the report was refused, perhaps as a
            // repetition, or if earlier refunds may have been lost.
            if amount == nil || !made.isEmpty {
                let payouts = try await payouts(of: refund.payment, wanted: [key] + made.keys)
                amount = unpaid(payouts, made).amounts[key].map { Int64(clamping: $0) }
            }
            // The sale may have given the money back while a restore had lost this order.
            let left = remainder(of: refund.payment.chargeAmount ?? .max, after: atProvider)
            if let amount, min(amount, left) > 0 {
                try await till.refund(min(amount, left), refund.currency, of: charge, key: key)
            }
        }
        _ = try await till.save(refund, as: "refund", key: key, after: revision + 1, isDone: true)
    }

    /// The charge that the refund is for. Nil if this till didn't take the payment.
    private func ownPayment(of owed: OwedRefund) async throws -> OwnPayment? {
        func load(_ name: String) async throws -> OwnPayment? {
            try await till.load("payment:\(name)")?.value(ofKind: "payment")
        }
        guard let id = owed.paymentID else { throw TillError.nodesTooOld }
        if let saved = try await load(id) { return saved }
        // A repair may have given the payment a new id, so it is looked up by its reference, which
        // is the charge's id. After exchanges, the payment belongs to an earlier order.
        var next: String? = owed.orderID
        while let order: Order = try await client.findOrder(next) {
            if let payment = order.payments?.first(where: { $0.id == id }) {
                return try await load(payment.reference ?? "").map {
                    OwnPayment(
                        charge: $0.charge, eventID: order.eventID ?? "", orderID: order.id,
                        chargeAmount: $0.chargeAmount)
                }
            }
            next = order.exchange?.orderID
        }
        return nil
    }

    /// Returns the amount that the ledger has recorded, or nil after a refusal.
    private func report(_ refund: SavedRefund, as reference: String) async throws -> Int64? {
        do {
            return try await client.reportRefund(
                refund.id, reference: reference, expectedAmount: refund.amount) ?? refund.amount
        } catch let problem as Problem
            where ["not_found", "refund_paid", "amount_changed"].contains(problem.code)
        {
            return nil
        }
    }

    /// Whether `key` names a saved refund of the same charge and the same event.
    private func isRefund(_ key: String, of payment: OwnPayment) async throws -> Bool {
        let saved: SavedRefund? = try await till.load(key)?.value(ofKind: "refund")
        return saved?.payment.charge == payment.charge && saved?.payment.eventID == payment.eventID
    }

    /// Ask the provider before you read `payouts`, or new refunds would look lost.
    private func ownRefunds(among atProvider: [String: Int64], of payment: OwnPayment)
        async throws -> [String: Int64]
    {
        var made = atProvider
        for key in made.keys.sorted() where try await !isRefund(key, of: payment) {
            made[key] = nil
        }
        return made
    }

    /// What the ledger has recorded, oldest first. If the payment's order lacks one of the `wanted`
    /// keys, searches all of the event's orders, because a repair may have made another.
    private func payouts(of payment: OwnPayment, wanted: [String]) async throws -> [Payout] {
        struct History: Decodable { let payouts: [Payout]? }
        func read(_ orders: [String]) async throws -> [Payout] {
            var own: [Payout] = []
            for id in Set(orders).sorted() {
                guard let history: History = try await client.findOrder(id) else { continue }
                guard let payouts = history.payouts else { throw TillError.nodesTooOld }
                for payout in payouts where try await isRefund(payout.reference ?? "", of: payment)
                {
                    own.append(payout)
                }
            }
            return own.sorted { $0.at < $1.at }
        }
        let payouts = try await read([payment.orderID])
        if Set(payouts.compactMap(\.reference)).isSuperset(of: wanted) { return payouts }
        let references: [String?] = [payment.charge, payment.reference, payment.orderID]
        let paid = try await client.orders(paidBy: references, at: payment.eventID)
        return try await read([payment.orderID] + paid.map(\.0.id))
    }
}

/// Returns what the provider must still pay for each payout, and the credit that is left.
///
/// A refund that the provider has made and a restore has lost is a credit. If 15 EUR were lost, and
/// the ledger then gets a payout of 45 EUR, only 30 EUR are unpaid. The sums can't overflow,
/// because they have twice the amounts' width.
private func unpaid(_ payouts: [Payout], _ made: [String: Int64])
    -> (amounts: [String: Int128], credit: Int128)
{
    // The credit is what the provider has paid, less the ledger's payouts with the same keys. A
    // payout's amount is negative, so adding it subtracts.
    var credit = made.reduce(Int128(0)) { $0 + Int128($1.value) }
    var amounts: [String: Int128] = [:]
    for payout in payouts where made[payout.reference ?? ""] != nil {
        credit += Int128(payout.amount)
    }
    for payout in payouts {
        guard let key = payout.reference, made[key] == nil else { continue }
        let covered = min(max(0, credit), -Int128(payout.amount))
        amounts[key, default: 0] += -Int128(payout.amount) - covered
        credit -= covered
    }
    return (amounts, credit)
}
