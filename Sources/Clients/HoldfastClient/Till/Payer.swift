import Foundation

extension HoldfastClient {
    /// Pays what is owed for this till's charges. Call it every minute, and after `refund.due`.
    ///
    /// If a refund fails, the others are still paid, and the first error is thrown at the end.
    public func payRefunds(till: some Till) async throws {
        let payer = Payer(client: self, till: till)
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
        let unfinished = try await till.unfinished("refund")
        // Since a refund was saved, a dispute may have begun, or another payout may have failed.
        let open = unfinished.isEmpty ? [] : try await owedRefunds()
        let waiting = Set(open.filter { $0.waitsFor != "payout" }.map(\.id))
        for record in unfinished {
            try await attempt {
                guard let refund: SavedRefund = try record.value(ofKind: "refund"),
                    !waiting.contains(refund.id)
                else { return }
                try await payer.finish(refund, key: record.key, after: record.revision)
            }
        }
        for owed in try await owedRefunds() { try await attempt { try await payer.begin(owed) } }
        for search in try await till.unfinished("payment") {
            try await attempt { try await returnLateCharge(search, till: till) }
        }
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
    /// The order whose history has the refund. Version 0.5.0 didn't save it.
    let owedOrderID: String?
}

/// A refund that the ledger has recorded as paid by the shop.
private struct Payout: Decodable {
    let at: Date
    /// Negative.
    let amount: Int64
    let reference: String?
}

/// The parts of an order's history that concern its refunds.
private struct History: Decodable {
    let confirmedAt: Date?
    let payouts: [Payout]?
    let refunds: [Refund]?

    struct Refund: Decodable {
        let id: String
        let movements: [Payout]

        private enum CodingKeys: String, CodingKey {
            case movements
            case id = "refund_id"
        }
    }

    private enum CodingKeys: String, CodingKey {
        case payouts, refunds
        case confirmedAt = "confirmed_at"
    }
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
            id: id, amount: owed.amount, currency: owed.currency, payment: payment,
            owedOrderID: owed.orderID)
        let atProvider = try await till.findRefunds(of: payment.charge)
        let made = try await ownRefunds(among: atProvider, of: payment)
        // The key is derived, so that all processes choose the same one.
        var key = "\(id)-\(owed.amount)"
        var credit: Int128 = 0
        if !made.isEmpty {
            let (own, others) = try await payouts(of: payment, made)
            credit = max(0, unpaid(own, made).credit)
            let lost = made.filter { name, _ in !own.contains { $0.reference == name } }
            // Such a payout may be the lost one under the provider's id, or other money from staff.
            let isUnclear =
                others[payment.charge] != nil
                || lost.values.contains { others.values.contains(Int128($0)) }
            if credit > 0, isUnclear, lost[key] == nil {
                return warn(id, "is left to staff, because it may have been paid before a restore")
            }
            let same = lost.filter { $0.value == owed.amount }.keys
            if let name = same.contains(key) ? key : same.min(), credit >= owed.amount {
                guard try await report(refund, as: name) != nil else { return }
                return warn(id, "is only recorded, because it was paid before a restore")
            }
        }
        let left = remainder(of: payment.chargeAmount ?? .max, after: atProvider)
        let mayBeOtherMoney = (owed.paymentReference ?? payment.charge) != payment.charge
        if mayBeOtherMoney, Int128(left) + credit < owed.amount {
            return warn(id, "is left to staff, because too little of the charge remains")
        }
        // After a restore, a new refund may have the id of a paid one.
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
            var recorded = try await report(refund, as: key) ?? 0
            var amount = recorded
            // The ledger decides how much to pay if the report was refused, perhaps as a
            // repetition, or if earlier refunds may have been lost.
            if recorded == 0 || !made.isEmpty {
                let own = try await payouts(of: refund.payment, made).own
                recorded = totals(of: own)[key].map(Int64.init(clamping:)) ?? recorded
                amount = Int64(clamping: unpaid(own, made).amounts[key] ?? 0)
            }
            // The sale may have given the money back while a restore had lost this order.
            let left = remainder(of: refund.payment.chargeAmount ?? .max, after: atProvider)
            amount = min(amount, left)
            if amount < recorded {
                let text = "gets \(amount) of \(recorded), because the rest has gone back before"
                warn(refund.id, text)
            }
            if amount > 0 { try await till.refund(amount, refund.currency, of: charge, key: key) }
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

    /// The till's own payouts in the ledger, oldest first, and the others' amounts by reference.
    private func payouts(of payment: OwnPayment, _ made: [String: Int64]) async throws
        -> (own: [Payout], others: [String: Int128])
    {
        let all = try await paidOrders(of: payment, made).flatMap { $0.payouts ?? [] }
        var own: [Payout] = []
        var others = totals(of: all)
        for payout in all.sorted(by: { $0.at < $1.at }) {
            guard let key = payout.reference, try await isRefund(key, of: payment) else { continue }
            own.append(payout)
            others[key] = nil
        }
        // A payout wasn't lost if it has failed, or if a repair has given it the provider's id.
        for (key, amount) in made.sorted(by: <) where totals(of: own)[key] == nil {
            let row = try await movements(ofRefund: key).first {
                $0.reference == key || others[$0.reference ?? ""] == Int128(amount)
            }
            guard let row else { continue }
            let renamed = others.removeValue(forKey: row.reference ?? "")
            let recorded = renamed.map { Int64(clamping: -$0) } ?? row.amount
            own.append(Payout(at: row.at, amount: recorded, reference: key))
        }
        return (own, others)
    }

    /// The ledger's rows for a saved refund's id.
    private func movements(ofRefund key: String) async throws -> [Payout] {
        let saved: SavedRefund? = try await till.load(key)?.value(ofKind: "refund")
        let order = saved?.owedOrderID ?? saved?.payment.orderID
        let history: History? = try await client.findOrder(order)
        return history?.refunds?.first { $0.id == saved?.id }?.movements ?? []
    }

    /// The payment's order. If that isn't paid or lacks a payout, also the charge's other orders,
    /// because a repair may have made one.
    private func paidOrders(of payment: OwnPayment, _ made: [String: Int64]) async throws
        -> [History]
    {
        func read(_ order: String) async throws -> [History] {
            guard let history: History = try await client.findOrder(order) else { return [] }
            guard history.payouts != nil else { throw TillError.nodesTooOld }
            return [history]
        }
        var orders = try await read(payment.orderID)
        let recorded = Set(orders.first?.payouts?.compactMap(\.reference) ?? [])
        if orders.first?.confirmedAt != nil, recorded.isSuperset(of: made.keys) { return orders }
        let references: [String?] = [payment.charge, payment.reference, payment.orderID]
        let paid = try await client.orders(paidBy: references, at: payment.eventID)
        for id in Set(paid.map(\.0.id)).sorted() where id != payment.orderID {
            orders += try await read(id)
        }
        return orders
    }

    private func warn(_ refund: String, _ text: String) {
        client.onWarning("Holdfast: payRefunds: \(refund) \(text)")
    }
}

/// What was paid out under each reference.
private func totals(of payouts: [Payout]) -> [String: Int128] {
    payouts.reduce(into: [:]) { totals, payout in
        if let key = payout.reference { totals[key, default: 0] -= Int128(payout.amount) }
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
