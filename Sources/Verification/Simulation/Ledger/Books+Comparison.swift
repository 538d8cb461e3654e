import Inventory
import NodeCore
import Primitives
import SaleChecks

// Compares the checkers' own `Books` with what clients can read: the list of open refunds, each
// order, the ledger and the feed.
//
// A debt is money that the books say must go back to a person, and a refund is the inventory's
// record that pays it. A debt's `path` leads from the order whose payment has the money, through
// exchanges, to the order that owes it.
//
// A chain is a set of orders that exchanges connect. Once one of a chain's events is forgotten
// (purged), its amounts can't be checked any more. Then only the order under which each debt is
// listed is checked.
extension Books {
    /// Compares the chains that an entry has changed. Call it after each entry.
    /// - Returns: the rules that the entry breaks.
    mutating func close(_ deltas: [ShardDelta], _ inventory: Inventory) -> [Violation] {
        defer {
            violations = []
            changed = []
        }
        for delta in deltas {
            for row in delta.changes.refunds.sorted(by: { $0.number < $1.number }) {
                record(row, delta, inventory)
            }
        }
        guard !changed.isEmpty else { return violations }
        let page = inventory.openRefunds(OpenRefundQuery(after: nil, limit: .max), in: nil)
        for id in changed.sorted() {
            defer { chains[id]?.debts = [] }
            guard let chain = chains[id] else { continue }
            let listed = page.rows.map(\.refund).filter { chain.refunds.contains($0.id) }
            guard let orders = orders(of: chain, inventory) else {
                compare(remainsOf: chain, with: listed, inventory)
                continue
            }
            for debt in chain.debts {
                expect(false, .moneyBalances, "no refund makes \(debt)")
            }
            for payment in chain.payments { compare(payment, of: chain, with: listed) }
            for refund in listed { check(waitOf: refund) }
            for order in orders { compare(order, of: chain, with: listed) }
        }
        return violations
    }

    /// Returns the chain's orders, or nil if one of them is forgotten.
    private func orders(of chain: Chain, _ inventory: Inventory) -> [OrderView]? {
        let orders = chain.orders.compactMap { inventory.order($0) }
        return orders.count == chain.orders.count ? orders : nil
    }

    private func checkableChains(_ inventory: Inventory) -> [Chain] {
        chains.keys.sorted().compactMap { chains[$0] }.filter { orders(of: $0, inventory) != nil }
    }

    /// Matches a new refund row with the debt that it pays. New refunds must pay the chain's debts
    /// in the order in which these arose.
    private mutating func record(_ row: RefundRow, _ delta: ShardDelta, _ inventory: Inventory) {
        guard let payment = inventory.refund(row.id)?.payment,
            let order = inventory.payment(payment)?.order, let id = accounts[order]?.chain,
            var chain = chains[id]
        else { return }
        touch(order)
        refunds[row.id]?.row = row
        guard refunds[row.id] == nil, orders(of: chain, inventory) != nil else { return }
        let original = row.original.flatMap { refundIDs[delta.shard]?[$0] }
        // If a chargeback has replaced a refund and the shop later wins that dispute, a new refund
        // renews the `original`, and pays the same debt. Any other refund pays all or part of the
        // oldest open debt whose money is in this shard.
        var debt = original.flatMap { refunds[$0]?.debt }
        if debt == nil,
            let index = chain.debts.firstIndex(where: { $0.path[0].shard == delta.shard }),
            chain.debts[index].amount >= row.amount
        {
            debt = chain.debts[index]
            chain.debts[index].amount -= row.amount
            chain.debts.removeAll { $0.amount == 0 }
        }
        guard let debt else {
            return expect(false, .moneyBalances, "\(row) is none of \(chain.debts)")
        }
        let isInFeed = delta.changes.feed.contains {
            $0.kind == .refundDue && $0.subjectNumber == row.number
        }
        // The feed reports only refunds of real payments. `payments` lacks those that just
        // represent money in another event's order.
        // Nor does it call a refund due that was paid before it was stated.
        let stated = statedPayouts.removeValue(forKey: row.id)
        let wasDue = payments[payment] != nil && stated?.isNew != true
        expect(isInFeed == wasDue, .feedTells, "\(row) is told: \(isInFeed)")
        refunds[row.id] = Refund(
            debt: debt, payment: payment, original: original ?? row.id, row: row)
        refunds[row.id]?.payouts = stated.map { [$0.payout] } ?? []
        refundIDs[delta.shard, default: [:]][row.number] = row.id
        chain.refunds.append(row.id)
        chains[id] = chain
    }

    /// Checks the amount that is listed as owed for a payment. That is what became due, less what a
    /// provider, a cashier or a bank has given back. For example, if 45 EUR became due and a
    /// chargeback took 15 EUR, the list must show 30 EUR. A pending payout counts as given back,
    /// and is listed with its own amount.
    ///
    /// If one debt was paid twice, the nodes may or may not deduct the excess from the other debts.
    private mutating func compare(_ id: PaymentID, of chain: Chain, with listed: [OpenRefund]) {
        let own = chain.refunds.compactMap { refunds[$0] }.filter { $0.payment == id }
        // What remains of each original refund, after all that it and its renewals have paid. A
        // negative remainder means that a debt was paid twice.
        let remainders = own.filter { $0.original == $0.row.id }.map { first in
            own.filter { $0.original == first.original }.reduce(first.row.amount) {
                $0 - $1.received - ($1.pending?.amount ?? 0)
            }
        }
        let lost = chargedBack(of: id)
        let least = max(0, remainders.reduce(0, +) - lost)
        let most = max(0, remainders.filter { $0 > 0 }.reduce(0, +) - lost)
        var owed: Int64 = 0
        for refund in own {
            let amount = listed.first { $0.id == refund.row.id }?.amount
            guard let pending = refund.pending else {
                owed += amount ?? 0
                continue
            }
            expect(amount == pending.amount, .debtsListed, "\(pending) is listed as \(amount ?? 0)")
        }
        expect(
            least...most ~= owed, .debtsListed,
            "\(id.text) owes \(owed), not \(least), after a chargeback of \(lost): \(own)")
    }

    /// Checks that the order shows exactly its own debts, and that the list names the right person
    /// for each.
    private mutating func compare(_ order: OrderView, of chain: Chain, with listed: [OpenRefund]) {
        guard let account = accounts[order.id] else { return }
        let holders =
            account.formerHolders
            + [Person(user: account.user, holder: order.terms?.annotations.holder)]
        var open: [RefundID: Int64] = [:]
        var forSeats: Int64 = 0
        for id in chain.refunds {
            guard let refund = refunds[id], refund.debt.order == order.id else { continue }
            let row = listed.first { $0.id == id }
            // A refund of money that another event holds isn't listed until it is passed on to that
            // event, but the order already shows it.
            let isOnItsWay = payments[refund.payment] == nil && !refund.isPassedOn
            open[id] = isOnItsWay ? refund.row.amount : row?.amount
            if !refund.debt.isSurplus { forSeats += open[id] ?? 0 }
            guard let row else { continue }
            // `tenure` is the creditor's index among the people who have had the order.
            let person = holders[refund.debt.tenure]
            expect(
                row.creditor.map { Person(user: $0.user, holder: $0.holder) } == person
                    && row.creditor?.order == order.id
                    && row.creditor?.isFormerHolder == (refund.debt.tenure < holders.count - 1),
                .oneCreditor, "\(row) is owed to \(person) for \(order.id.text)")
        }
        let shown = order.openRefunds
        let isShown = shown.count == open.count && shown.allSatisfy { open[$0.id] == $0.amount }
        expect(
            isShown && order.refundOwed == forSeats, .oneCreditor,
            "\(order.id.text) owes \(forSeats) in \(open.count) refunds, and shows \(shown)")
    }

    /// Checks a chain of which some events are forgotten. Each debt must be listed and counted for
    /// the last order on its path that clients can still read.
    private mutating func compare(
        remainsOf chain: Chain, with listed: [OpenRefund], _ inventory: Inventory
    ) {
        let orders = chain.orders.compactMap { inventory.order($0) }
        for id in chain.refunds where inventory.openRefund(id) != nil {
            guard let refund = refunds[id], payments[refund.payment] != nil else { continue }
            let due = refund.debt.path.prefix { inventory.money(of: $0) != nil }
                .filter(orders.map(\.id).contains).suffix(1).map(\.text)
            let counting = orders.filter { $0.openRefunds.contains { $0.id == id } }.map(\.id.text)
            let named = listed.filter { $0.id == id }.compactMap(\.creditor?.order.text)
            expect(
                counting == due && named == due, .oneCreditor,
                "\(id.text) counts for \(counting) and is listed for \(named), not \(due)")
        }
    }

    /// Whether the refund was passed on between events of which only some are forgotten.
    func isPartlyForgotten(_ id: RefundID, _ inventory: Inventory) -> Bool {
        guard let path = refunds[id]?.debt.path, path.count > 1 else { return false }
        return Set(path.map { inventory.order($0) == nil }).count > 1
    }

    /// Returns the refunds that are due again because the bank sent them back (a bounce), while the
    /// other event that asked for them still counts them as done. The leader has to tell that
    /// event. Simulated staff don't pay them out, because that would hide a leader's failure to do
    /// so.
    func bouncedRefunds(_ inventory: Inventory) -> [RefundID] {
        refunds.values.filter { refund in
            refund.row.status == .due
                && refund.debt.request.flatMap { inventory.refund($0) }?.status == .confirmed
        }.map(\.row.id).sorted()
    }

    /// Compares what each person has paid and got with the whole ledger.
    func flaws(ofLedger entries: [LedgerEntry], _ inventory: Inventory) -> [Violation] {
        let byPayment = Dictionary(grouping: entries, by: \.payment)
        var flaws: [String] = []
        for chain in checkableChains(inventory) {
            for id in chain.payments {
                guard let payment = payments[id] else { continue }
                let own = byPayment[id, default: []].filter { $0.refund == nil }
                let matchesPayment = own.allSatisfy {
                    $0.names(payment.cashier) && $0.currency == payment.currency
                }
                if own.total == payment.amount - chargedBack(of: id), matchesPayment { continue }
                flaws.append("\(payment) is booked as \(own)")
            }
            for refund in chain.refunds.compactMap({ refunds[$0] })
            where payments[refund.payment] != nil {
                let own = byPayment[refund.payment, default: []].filter {
                    $0.refund == refund.row.id
                }
                let isAsReported = own.filter { $0.kind == .payout }.allSatisfy { entry in
                    let payout = refund.payouts.first { $0.reference == entry.reference }
                    return entry.names(payout?.cashier)
                        && entry.method == payout?.method ?? entry.method
                }
                if own.total == -refund.received, isAsReported { continue }
                flaws.append("\(refund) is booked as \(own)")
            }
        }
        return flaws.map { Violation(.ledgerNamesPeople, $0) }
    }

    /// Compares the answers that no entry explains: the feed's creditors, refused changes, and
    /// repeated payouts.
    func flaws(in history: NodeHistory, _ inventory: Inventory) -> [Violation] {
        let checkable = Set(checkableChains(inventory).flatMap(\.refunds))
        var flaws: [Violation] = []
        for call in history.calls {
            // The feed must name each refund's creditor correctly.
            if case .changes(let page)? = call.answer {
                for change in page.changes {
                    guard let id = change.refund?.id, checkable.contains(id),
                        let debt = refunds[id]?.debt,
                        change.creditor?.order != debt.order
                            || change.creditor?.user != debt.user
                    else { continue }
                    flaws.append(
                        Violation(.oneCreditor, "the feed has \(change.creditor as Any): \(debt)"))
                }
            }
            // A closed presale may only refuse a change that adds one of its seats.
            if case .write(.by(_, .amendHold(let change))) = call.operation,
                case .outcome(.refused(.optionRefused(.allotmentClosed)))? = call.answer,
                !change.addSeats.contains(where: Agency.presaleSeats.contains)
            {
                flaws.append(Violation(.trueRefusal, "\(change) takes no seat of the presale"))
            }
            guard
                case .write(.by(let key, .payOutRefund(let id, let reference, _, _))) = call
                    .operation,
                case .outcome(.paidOut(let amount, _))? = call.answer,
                let payouts = refunds[id]?.payouts,
                let first = payouts.count == 1
                    ? payouts[0] : payouts.first(where: { $0.reference == reference })
            else { continue }
            // A repeated payout must be the same one, and be answered with the same amount.
            if first.entry <= call.from, first.differs(from: reference, by: key.owner) {
                flaws.append(Violation(.paidOnce, "\(key.owner) has paid again after \(first)"))
            }
            if amount != first.amount {
                flaws.append(Violation(.paidAsRecorded, "\(first) is answered with \(amount)"))
            }
        }
        return flaws
    }
}

extension LedgerEntry {
    /// Whether the entry names this API key as its seller. Nil matches any seller.
    fileprivate func names(_ cashier: String?) -> Bool {
        cashier.map { Owner($0).name == seller } ?? true
    }
}

extension [LedgerEntry] {
    fileprivate var total: Int64 { reduce(0) { $0 + $1.amount } }
}
