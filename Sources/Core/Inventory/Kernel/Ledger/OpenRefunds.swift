package import Primitives

// Lists the *open refunds*, whose money hasn't reached the buyer yet, and says what each waits for.
//
// For example, 40 EUR are due, but the buyer's bank has already taken 10 EUR back in a dispute that
// the shop has lost. The open refund is then 30 EUR. A person has to deal with it, because the
// provider would refund all 40 EUR.

/// What a due refund waits for.
package enum RefundWait: String, CaseIterable, Sendable, FieldValue {
    case provider
    /// The shop has to top up its balance at the provider.
    case balance
    /// A person has to find out whether the buyer has the money, or is owed it at all.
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
    package var payment: PaymentID
    /// Without the part that a bank has already taken back.
    package var amount: Int64
    package var wait: RefundWait
    /// The provider and the method of the refunded payment.
    package var provider, method: String
    /// The name of the key that took the payment.
    package var seller: String?
    /// The reference of the refunded payment, and that of a payout that is pending.
    package var paymentReference: String
    package var payoutReference: String?
    package var creditor: Creditor?
    /// The user who made the payment. A provider's refund goes back to them.
    package var payer: String
    var isSurplus: Bool
}

extension OrderView {
    /// The money for the order's seats that hasn't reached its creditors.
    package var refundOwed: Int64 { openRefunds.reduce(0) { $0 + ($1.isSurplus ? 0 : $1.amount) } }
}

/// Asks for a page of open refunds.
package struct OpenRefundQuery: Sendable {
    var after: OpenRefundPage.Position?
    var limit: Int
    /// If set, only the refunds that this seller may pay out.
    var seller: String?
    /// If set, only the refunds that are owed for this event's seats, or for this order's.
    package var event: EventID?
    package var order: OrderID?
    package init(after: OpenRefundPage.Position?, limit: Int, seller: String? = nil) {
        self.after = after
        self.limit = limit
        self.seller = seller
    }
}

/// A page of all open refunds, each with the event of its creditor's order.
package struct OpenRefundPage: Sendable {
    package typealias Position = (shard: ShardID, number: UInt64)
    package var rows: [(refund: OpenRefund, event: EventContent)] = []
    /// The last refund that was looked at. Nil at the end.
    package var next: Position?
    package init() {}

    package static let countMax = 500
}

extension Inventory {
    package func openRefund(_ id: RefundID) -> OpenRefund? {
        read(id.shard) { $0.refundIndex(id) }.flatMap { openRefund($0, in: id.shard) }
    }

    package func openRefunds(_ query: OpenRefundQuery, in organization: String?) -> OpenRefundPage {
        var page = OpenRefundPage()
        page.next = walkOpenRefunds(query, in: organization) { index, shard in
            guard let refund = openRefund(index, in: shard), let id = refund.creditor?.order,
                let event = read(
                    id.shard,
                    { shard in shard.orderIndex(id).map { shard.view(ofOrder: $0).event } }
                ), query.event ?? event.content.event.event == event.content.event.event
            else { return }
            page.rows.append((refund, event.content))
        }
        return page
    }

    /// Orders with due refunds are never cold, but their creditors' orders may be.
    package func queries(for query: OpenRefundQuery, in organization: String?) -> [ColdOrderQuery] {
        var found = query.order.map { queries(forReading: $0) } ?? []
        _ = walkOpenRefunds(query, in: organization) { found += queries(forCreditorOf: $0, in: $1) }
        return found
    }

    /// - Returns: the last refund that was looked at. Nil at the end.
    private func walkOpenRefunds(
        _ query: OpenRefundQuery, in organization: String?, _ take: (RefundIndex, ShardID) -> Void
    ) -> OpenRefundPage.Position? {
        var last = query.after
        var count = 0
        var scanned = 0
        let ofOrder = query.order.map { refunds(owedFor: $0) }
        for id in shards.dropLast() where id >= query.after?.shard ?? id {
            let lastSeenNumber = id == query.after?.shard ? query.after?.number ?? 0 : 0
            // A page ends when it has `limit` refunds, or has looked at too many.
            let isFull = read(id) { shard -> Bool? in
                let due =
                    ofOrder?.filter { $0.shard == id }.map(\.refund).sorted()[...]
                    ?? shard.dueRefunds(for: query.event)
                for index in due[due.partitionIndex { $0.number > lastSeenNumber }...] {
                    if count == query.limit || scanned == Self.responseItemsMax { return true }
                    last = (id, index.number)
                    scanned += 1
                    let payment = shard.payments[shard.refunds[index].row.paymentIndex].row
                    guard
                        Owner.isVisible(shard.owner(ofOrder: payment.orderIndex), to: organization),
                        query.seller.map(payment.mayBePaidBack) ?? true
                    else { continue }
                    count += 1
                    take(index, id)
                }
                return false
            }
            if isFull == true { return last }
        }
        return nil
    }

    func openRefund(_ index: RefundIndex, in id: ShardID) -> OpenRefund? {
        guard var refund = read(id, { $0.openRefund(index) }) else { return nil }
        refund.creditor = creditor(ofRefund: index, in: id)
        return refund
    }

    func openRefunds(of order: OrderView) -> [OpenRefund] {
        refunds(owedFor: order.id).compactMap { openRefund($0.refund, in: $0.shard) }
    }

    private func refunds(owedFor order: OrderID) -> [(shard: ShardID, refund: RefundIndex)] {
        var left = refunds(countedBy: order).map { (order.shard, $0) }
        var found: [(ShardID, RefundIndex)] = []
        while let (shard, index) = left.popLast() {
            // A refund that was passed on to another event is replaced by that event's refunds.
            if let others = refunds(making: index, in: shard) {
                left += others
            } else {
                found.append((shard, index))
            }
        }
        return found.reversed()
    }

    /// The refunds that pay this one, if it was passed on to another event after an exchange. They
    /// can still bounce after this one is confirmed, and after their event is forgotten.
    func refunds(making index: RefundIndex, in id: ShardID) -> [(ShardID, RefundIndex)]? {
        read(id) { shard in
            let refund = shard.refunds[index].row
            guard shard.needsPassingOn(refund) else { return nil }
            let order = shard.orders[shard.orderIndex(ofPayment: refund.paymentIndex)].row
            guard let source = shard.moveSource(ofHold: order.holdNumber)?.order.id,
                let shardNumber = shardNumber(source.shard),
                let former = eventShards[shardNumber].rawIndex(of: source)
            else { return nil }
            return eventShards[shardNumber].orders[former].row.terms?.passedRefunds
                .first { $0.hold.id == order.hold && $0.number == refund.number }?
                .refunds.map { (source.shard, RefundIndex(number: $0)) }
                .filter { eventShards[shardNumber].refunds.contains($0.1) }
        }
    }
}

extension EventShard {
    /// Keeps the event's `dueRefunds` and `dueRefundsAfterMoves` up to date.
    mutating func listByEvent(_ row: RefundRow, isDue: Bool) {
        let index = RefundIndex(number: row.number)
        let event = orders[orderIndex(ofPayment: row.paymentIndex)].row.eventIndex
        _ = isDue ? events[event].dueRefunds.insert(index) : events[event].dueRefunds.remove(index)
        let hasMoved = isDue && !orders[beneficiary(ofRefund: index)].row.moves.isEmpty
        _ = hasMoved ? dueRefundsAfterMoves.insert(index) : dueRefundsAfterMoves.remove(index)
    }

    /// The due refunds that may be owed for the event's seats, or all of them. By rising number.
    fileprivate func dueRefunds(for id: EventID?) -> ArraySlice<RefundIndex> {
        guard let id else { return dueRefunds.numbers }
        guard let event = eventIndex(id) else { return dueRefundsAfterMoves.numbers }
        let own = events[event].dueRefunds.numbers
        let others = dueRefundsAfterMoves.numbers.filter {
            orders[orderIndex(ofPayment: refunds[$0].row.paymentIndex)].row.eventIndex != event
        }
        return others.isEmpty ? own : (own + others).sorted()[...]
    }

    /// The refund's open amount, and what it waits for. Nil if the buyer has the money.
    func openRefund(_ index: RefundIndex) -> OpenRefund? {
        let row = refunds[index].row
        guard row.status == .due else { return nil }
        let payment = payments[row.paymentIndex].row
        let amount = row.netAmount - chargedBack(of: index)
        // The provider may fail a refund because of a dispute before it reports the dispute.
        let isDisputed = payment.isDisputed || row.wait == .dispute && payment.disputes.isEmpty
        let isByHand = payment.provider == PaymentRow.external || row.failedAt != nil
        guard amount > 0 else { return nil }
        // `row.wait` is the reason that the provider has reported. If that was a dispute, and none
        // is open now, it no longer applies if the shop has won. Otherwise a person must review it.
        let isWon = payment.disputes.allSatisfy { $0.status == .won }
        var reportedWait = row.wait
        if reportedWait == .dispute { reportedWait = isWon ? nil : .review }
        // The last payout of a due refund is pending or has failed.
        let pending = row.pendingPayout
        let needsReview =
            !row.payouts.isEmpty || payment.provider == PaymentRow.external && row.wait == .review
        var wait = amount < row.amount ? .review : reportedWait ?? .provider
        if isByHand { wait = .payout }
        if needsReview { wait = .review }
        if isDisputed { wait = .dispute }
        if pending != nil { wait = .provider }
        return OpenRefund(
            id: row.id, payment: payment.id, amount: amount, wait: wait,
            provider: payment.provider, method: payment.method,
            seller: payment.seller.map { Owner($0).name },
            paymentReference: payment.chargeReference,
            payoutReference: pending?.reference, payer: orders[payment.orderIndex].row.user,
            isSurplus: row.isSurplus)
    }

    /// The part of a due refund that the buyer already has through lost disputes. Their money
    /// counts only once, and for the oldest refunds first. For example, if a dispute has returned
    /// 50 EUR, and refunds of 30 and 40 EUR are due, it covers 30 EUR of the first and 20 of the
    /// second.
    func chargedBack(of index: RefundIndex) -> Int64 {
        let row = refunds[index].row
        if row.amountOnItsWay > 0 { return row.netAmount - row.amountOnItsWay }
        let payment = payments[row.paymentIndex]
        // Starts with the money of the lost disputes, and subtracts what other refunds have used of
        // it. Older, confirmed and pending refunds use their amounts, less what is paid for them.
        // Money that went out is negative in a movement, so the second loop adds it back.
        var left = payment.row.lostAmount
        // A refund with an `original` owes that refund's money again after a won dispute. It must
        // be checked even without a lost dispute, because the original may have been paid after
        // all.
        guard left > 0 || row.original != nil else { return 0 }
        for other in payment.refunds {
            let refund = refunds[other].row
            guard other < index || refund.status != .due || refund.amountOnItsWay > 0 else {
                continue
            }
            left -= refund.netAmount - refund.amountOnItsWay
        }
        for movement in movements(ofPayment: row.paymentIndex) where movement.refund > 0 {
            left -= movement.amount
        }
        return max(0, min(left, row.netAmount))
    }
}
