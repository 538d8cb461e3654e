import Primitives

// Finds orders in all events by a whole name, such as a ticket code or a charge's reference.
// `OrderSearch` also takes parts of names, but has to go through one event's orders.
//
// Ids have indexes already, and a ticket code says where its order is. Every other name is one of
// the order's `lookupTexts`. `LookupIndex` has those for the orders in memory, and the shard's file
// has them for cold orders. Both only suggest orders, which are then compared with the text.

/// Asks for a page of the orders that a text names, newest first.
package struct OrderLookup: Sendable {
    /// The text as it was sent, and the forms in which an order would store it.
    fileprivate let texts: [String]
    fileprivate let keys: [ColdOrderKey]
    fileprivate let code: TicketCode?
    fileprivate let ids: (order: OrderID?, payment: PaymentID?, refund: RefundID?)
    /// The last order of the previous page.
    fileprivate let after: OrderPosition?
    package let limit: Int

    /// Each shard compares a page's worth of orders, so pages are short.
    private static let limitMax = 200

    package init(_ sent: String, after: OrderPosition? = nil, limit: Int) {
        let text = sent.normalized
        let address = text.contains("@") ? EmailAddress.key(of: text) : nil
        code = TicketCode(text)
        texts = [sent, text, address, OrderNumber(typed: text)?.text, code?.text].compactMap(\.self)
        keys = Set(texts.map(ColdOrderKey.init(text:))).sorted { $0.bits < $1.bits }
        ids = (OrderID(text), PaymentID(text), RefundID(text))
        self.after = after
        self.limit = min(limit, Self.limitMax)
    }
}

extension ColdOrder {
    /// The texts that find the order. Files store their hashes, so a change needs a new format.
    var lookupTexts: [String] {
        let annotations = terms?.annotations
        var texts = [
            OrderNumber(order.id).text, order.holder, annotations?.reference ?? "",
            annotations?.holder?.email.map(EmailAddress.key) ?? "",
        ]
        for payment in payments {
            texts += [payment.reference, payment.addedReference ?? ""]
            // A refund forgets the reference of a payout whose money has come back.
            texts += (payment.storedMovements ?? []).filter { $0.refund > 0 }.map(\.reference)
        }
        for refund in refunds { texts += [refund.reference] + refund.payouts.map(\.reference) }
        if order.hasForeignCodes {
            texts += (terms?.fares ?? []).map { order.code(of: $0.seat).text }
        }
        return texts.filter { !$0.isEmpty }
    }

    /// The keys of those texts. The newest order has the lowest rank.
    package var lookupKeys: [(key: ColdOrderKey, rank: Int64)] {
        Set(lookupTexts.map(ColdOrderKey.init(text:))).map { ($0, ~order.createdAt.rawValue) }
    }
}

extension Inventory {
    /// The page, and one more order if there is a next page. Nil while `indexOrders` has work left
    /// or cold orders are missing.
    package func orders(foundBy lookup: OrderLookup, in organization: String?) -> [OrderView]? {
        guard unindexedOrderCount == 0, queries(for: lookup, in: organization).isEmpty else {
            return nil
        }
        let found = shards.dropLast().flatMap { id in
            read(id) { $0.positions(foundBy: lookup, in: organization) } ?? []
        }
        return found.sorted(by: >).prefix(lookup.limit + 1).compactMap { order($0.order) }
    }

    /// For `orders(foundBy:in:)`. Nothing is loaded until the next call of `indexOrders` completes
    /// the index, because the orders could be evicted again meanwhile.
    package func queries(for lookup: OrderLookup, in organization: String?) -> [ColdOrderQuery] {
        guard hasColdOrders, unindexedOrderCount <= LookupIndex.stepMax else { return [] }
        var all = lookup.ids.order.map { queries(for: $0) } ?? []
        all += lookup.ids.payment.map { queries(for: $0) } ?? []
        all += lookup.ids.refund.map { queries(for: $0) } ?? []
        all += queriesInEachShard { shard in
            (lookup.code.map { shard.orders(suggestedBy: $0) } ?? [])
                .filter { !shard.orders.contains($0) }
                .compactMap { shard.query(ColdOrderKey(number: $0.number)) }.first
        }
        let first = lookup.after.map { ~$0.createdAt.rawValue } ?? .min
        for key in lookup.keys {
            all += queriesInEachShard { shard in
                shard.query(key, in: organization, from: first, count: lookup.limit + 1) { rank in
                    shard.positions(foundBy: lookup, in: organization)
                        .count { ~$0.createdAt.rawValue < rank } > lookup.limit
                }
            }
        }
        return all
    }
}

extension EventShard {
    /// The matching orders in memory: all of them, or at least the newest `limit` + 1.
    fileprivate func positions(foundBy lookup: OrderLookup, in organization: String?)
        -> Set<OrderPosition>
    {
        func positionIfWanted(_ index: OrderIndex) -> OrderPosition? {
            let position = OrderPosition(
                createdAt: orders[index].row.createdAt, order: orders[index].row.id)
            let isWanted =
                lookup.after.map { position < $0 } ?? true
                && isKnown(event: orders[index].row.eventIndex)
                && Owner.isVisible(owner(ofOrder: index), to: organization)
            return isWanted ? position : nil
        }
        var found = Set(orders(withIDOrCodeOf: lookup).compactMap(positionIfWanted))
        for key in lookup.keys {
            var page: [OrderPosition] = []
            for index in suggestedOrders(for: key) {
                // Orders of the same millisecond are sorted by their ids, so all are needed.
                let time = orders[index].row.createdAt
                if page.count > lookup.limit, page.last?.createdAt != time { break }
                guard let position = positionIfWanted(index), has(lookup.texts, order: index)
                else { continue }
                page.append(position)
                // A charge also finds the orders that its seats have gone to.
                guard orders[index].successor.number > 0,
                    lookup.texts.contains(where: { hasMoney($0, inOrder: index) })
                else { continue }
                found.formUnion(withSuccessors(index).compactMap(positionIfWanted))
            }
            found.formUnion(page)
        }
        return found
    }

    /// The orders in memory that may have the key, newest first.
    private func suggestedOrders(for key: ColdOrderKey) -> AnySequence<OrderIndex> {
        let all = lookupIndex.orders(with: key).lazy.filter { [orders] in orders.contains($0) }
        // Later orders have later times, unless a restore has set the clock back.
        if history == .none { return AnySequence(all) }
        return AnySequence(all.sorted { orders[$0].row.createdAt > orders[$1].row.createdAt })
    }

    private func has(_ wanted: [String], order index: OrderIndex) -> Bool {
        coldOrder(index).lookupTexts.contains { wanted.contains(where: $0.hasSameUTF8) }
    }

    private func orders(withIDOrCodeOf lookup: OrderLookup) -> [OrderIndex] {
        let refund = lookup.ids.refund.flatMap { refundIndex($0) }
        let payment =
            lookup.ids.payment.flatMap { paymentIndex($0) }
            ?? refund.map { refunds[$0].row.paymentIndex }
        let byID =
            lookup.ids.order.flatMap { rawIndex(of: $0) }
            ?? payment.map { orderIndex(ofPayment: $0) }
        return [byID, lookup.code.flatMap { order(with: $0) }].compactMap(\.self)
    }
}
