package import Primitives

/// What a due refund waits for.
package enum RefundWait: String, CaseIterable, Sendable, FieldValue {
    case provider
    /// The shop has to top up its balance at the provider.
    case balance
    /// The provider can't make it, and a person has to find out whether the buyer has the money.
    case review
    /// A person has to pay it.
    case payout
    /// The buyer's bank has yet to decide whether it takes the money back itself.
    case dispute
    package static var blank: Self { .provider }
}

/// Money that hasn't reached the buyer.
package struct OpenRefund: Hashable, Sendable {
    package var id: RefundID
    /// Without the part that a bank has already taken back.
    package var amount: Int64
    package var wait: RefundWait
    /// The provider and the method of the refunded payment.
    package var provider, method: String
    var isSurplus: Bool
}

extension OrderView {
    /// The part of `refunded` that hasn't reached the buyer.
    package var refundOwed: Int64 {
        max(0, min(refunded, openRefunds.reduce(0) { $0 + ($1.isSurplus ? 0 : $1.amount) }))
    }
}

/// A page of all open refunds, each with the order that it is for.
package struct OpenRefundPage: Sendable {
    package typealias Position = (shard: ShardID, number: UInt64)
    package var rows: [(refund: OpenRefund, order: OrderView)] = []
    /// The last refund that was looked at. Nil at the end.
    package var next: Position?
    package init() {}

    package static let countMax = 500
}

extension Inventory {
    package func openRefund(_ id: RefundID) -> OpenRefund? {
        read(id.shard) { shard in shard.refundIndex(id).flatMap { shard.openRefund($0) } }
    }

    /// Reports that confirm the due refunds whose money the buyers have through lost disputes.
    package var chargedBackRefunds: [ObserveRefund] {
        shards.dropLast().flatMap { id in
            read(id) { shard in
                shard.dueRefunds.numbers.filter { shard.openRefund($0) == nil }.map { index in
                    let refund = shard.refunds[index].row
                    let lost = shard.payments[refund.paymentIndex].row.disputes
                        .last { $0.status == .lost }
                    return ObserveRefund(
                        refund: refund.id, reference: lost?.reference ?? "", word: .paidOut)
                }
            } ?? []
        }
    }

    /// Orders with due refunds are never shelved, so this needs no file.
    package func openRefunds(
        after last: OpenRefundPage.Position?, limit: Int, in organization: String?
    ) -> OpenRefundPage {
        var (page, looks) = (OpenRefundPage(), 0)
        for id in shards.dropLast() where id >= last?.shard ?? id {
            let seen = id == last?.shard ? last?.number ?? 0 : 0
            let isFull = read(id) { shard -> Bool? in
                let due = shard.dueRefunds.numbers
                for index in due[due.partitionIndex { $0.number > seen }...] {
                    if page.rows.count == limit || looks == Self.partsShownMax { return true }
                    (page.next, looks) = ((id, index.number), looks + 1)
                    let order = shard.orderIndex(ofPayment: shard.refunds[index].row.paymentIndex)
                    guard Owner.isVisible(shard.owner(ofOrder: order), to: organization),
                        shard.isKnown(event: shard.orders[order].row.eventIndex),
                        let refund = shard.openRefund(index),
                        let owed = beneficiary(ofRefund: index, in: id)
                    else { continue }
                    page.rows.append((refund, owed))
                }
                return false
            }
            if isFull == true { return page }
        }
        page.next = nil
        return page
    }

    /// Follows a refund to the event that has passed it on, if that event's order is in memory.
    func beneficiary(ofRefund index: RefundIndex, in id: ShardID) -> OrderView? {
        read(id) { shard in
            guard shard.refunds.contains(index) else { return nil }
            let order = shard.beneficiary(ofRefund: index)
            guard shard.isKnown(event: shard.orders[order].row.eventIndex) else { return nil }
            return shard.orders[order].row.terms?.passedRefunds
                .first { $0.refunds.contains(index.number) }
                .flatMap {
                    beneficiary(ofRefund: RefundIndex(number: $0.number), in: $0.hold.id.shard)
                }
                ?? shard.view(ofOrder: order)
        }
    }

    func openRefunds(of order: OrderView) -> [OpenRefund] {
        let own = read(order.id.shard) { shard in
            shard.place(of: order.id).map { shard.refunds(forOrder: $0) }
        }
        var (left, found) = ((own ?? []).map { (order.id.shard, $0) }, [OpenRefund]())
        while let (shard, index) = left.popLast() {
            if let others = refunds(making: index, in: shard) {
                left += others
            } else if let refund = read(shard, { $0.openRefund(index) }) {
                found.append(refund)
            }
        }
        return found.reversed().filter { $0.isSurplus || order.refunded > 0 }
    }

    /// The refunds of another event that this one was passed on to. They can still bounce after
    /// this one is confirmed.
    func refunds(making index: RefundIndex, in id: ShardID) -> [(ShardID, RefundIndex)]? {
        read(id) { shard in
            let refund = shard.refunds[index].row
            guard shard.needsPassingOn(refund) else { return nil }
            let order = shard.orders[shard.orderIndex(ofPayment: refund.paymentIndex)].row
            guard let source = shard.moveSource(ofHold: order.holdNumber)?.order.id,
                let (place, former) = locate(source)
            else { return nil }
            return eventShards[place].orders[former].row.terms?.passedRefunds
                .first { $0.hold.id == order.hold && $0.number == refund.number }?
                .refunds.map { (source.shard, RefundIndex(number: $0)) }
                .filter { eventShards[place].refunds.contains($0.1) }
        }
    }
}

extension EventShard {
    /// Nil if the buyer has the money.
    func openRefund(_ index: RefundIndex) -> OpenRefund? {
        let row = refunds[index].row
        guard row.status == .due else { return nil }
        let (payment, amount) = (
            payments[row.paymentIndex].row, row.amount - chargedBack(of: index)
        )
        // The provider may fail a refund because of a dispute before it reports the dispute.
        let isDisputed = payment.isDisputed || row.wait == .dispute && payment.disputes.isEmpty
        let isByHand = payment.provider == PaymentRow.external || row.failedAt != nil
        guard amount > 0 else { return nil }
        // A refusal because of a dispute is out of date once the shop has won.
        let isWon = payment.disputes.allSatisfy { $0.status == .won }
        let reported = row.wait != .dispute ? row.wait : isWon ? nil : .review
        return OpenRefund(
            id: row.id, amount: amount,
            wait: isDisputed
                ? .dispute
                : isByHand ? .payout : amount < row.amount ? .review : reported ?? .provider,
            provider: payment.provider, method: payment.method, isSurplus: row.isSurplus)
    }

    /// The part of a due refund that the buyer already has through lost disputes. Their money
    /// counts only once, and for the oldest refunds first.
    func chargedBack(of index: RefundIndex) -> Int64 {
        let place = refunds[index].row.paymentIndex
        let payment = payments[place]
        var left = payment.row.disputes.filter { $0.status == .lost }
            .reduce(0) { $0 + max(0, min($1.amount, payment.row.amount)) }
        guard left > 0 else { return 0 }
        for other in payment.refunds where other < index || refunds[other].row.status != .due {
            left -= refunds[other].row.amount
        }
        for movement in movements(ofPayment: place) where movement.refund > 0 {
            left -= movement.amount
        }
        return max(0, min(left, refunds[index].row.amount))
    }

    /// Below level 11, refunds didn't name their order. The likeliest of the payer's successors
    /// and `others` then stands for it.
    fileprivate func beneficiary(ofRefund index: RefundIndex, or others: [OrderIndex] = [])
        -> OrderIndex
    {
        let row = refunds[index].row
        let named = OrderIndex(number: row.beneficiary ?? 0)
        if orders.contains(named) { return named }
        let payer = orderIndex(ofPayment: row.paymentIndex)
        guard !row.isSurplus else { return payer }
        var all = [payer]
        while let next = all.last.map({ orders[$0].successor }), orders.contains(next) {
            all.append(next)
        }
        return (all + others).max { evidence(that: $0, has: row) < evidence(that: $1, has: row) }
            ?? payer
    }

    private func evidence(that index: OrderIndex, has refund: RefundRow) -> Int {
        let (order, next) = (orders[index].row, orders[index].successor)
        let terms = order.terms ?? OrderTerms()
        guard let bought = order.confirmedAt, bought <= refund.createdAt else { return 0 }
        if terms.passedRefunds.contains(where: { $0.refunds.contains(refund.number) }) { return 3 }
        if refund.reason == RefundReason.goodwill.rawValue {
            return terms.corrections.contains { $0.body == refund.amount }
                ? 2 : min(1, terms.corrections.count)
        }
        if refund.id == payments[refund.paymentIndex].row.id.refund(of: order.seats) { return 2 }
        var changes = terms.moves.map(\.movedAt) + [order.cancelledAt]
        changes += terms.past.map { $0.at }
        if orders.contains(next) { changes.append(orders[next].row.confirmedAt) }
        return changes.contains(refund.createdAt) ? 1 : 0
    }

    /// The refunds in the order's `refunded`, and those of money that didn't pay for it.
    func refunds(forOrder index: OrderIndex, settledToo: Bool = false) -> [RefundIndex] {
        let all = lineage(ofOrder: index)
        // A rebate goes with the seats when they are reissued.
        let issues = all.prefix(all.prefix { isReissue(order: $0) }.count + 1)
        let passed = Set(
            all.flatMap { orders[$0].row.terms?.passedRefunds ?? [] }.flatMap(\.refunds))
        return all.flatMap { orders[$0].payments }.flatMap { payments[$0].refunds }.filter {
            let row = refunds[$0].row
            guard settledToo || row.status == .due || needsPassingOn(row),
                !passed.contains(row.number)
            else { return false }
            let order = beneficiary(ofRefund: $0, or: all)
            guard row.reason == RefundReason.goodwill.rawValue else { return order == index }
            // In doubt, both orders call it owed.
            let least = max(1, evidence(that: order, has: row))
            return issues.contains {
                $0 == order || row.beneficiary == nil && evidence(that: $0, has: row) >= least
            }
        }
    }
}
