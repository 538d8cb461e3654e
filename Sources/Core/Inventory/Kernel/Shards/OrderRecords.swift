import Primitives

/// Puts orders, payments and refunds into memory and takes them out, together with their entries in
/// the indexes that find them. The caller has to update the digest and the journal.
extension EventShard {
    mutating func insert(_ row: OrderRow, holdSlot: HoldSlot?) {
        let index = OrderIndex(number: row.number)
        orders.insert(OrderRecord(row: row, holdSlot: holdSlot), at: index)
        ordersByID.insert(row.id.bits, at: index)
        if holdSlot == nil { archivedHolds.insert(row.hold.bits, at: index) }
        indexByHolder(order: index)
        if holdSlot != nil, row.origin.isStated { indexByCode(order: index) }
    }

    mutating func indexByCode(order index: OrderIndex) {
        guard orders[index].row.hasForeignCodes else { return }
        ordersByForeignCode[orders[index].row.codeNumber, default: []].append(index)
    }

    mutating func insert(_ row: PaymentRow, keyHash: UInt128) {
        let index = PaymentIndex(number: row.number)
        payments.insert(PaymentRecord(row: row), at: index)
        paymentsByID.insert(row.id.bits, at: index)
        purchaseKeys.insert(keyHash, at: index)
        orders[row.orderIndex].payments.append(index)
    }

    mutating func insert(_ row: RefundRow) {
        let index = RefundIndex(number: row.number)
        refunds.insert(RefundRecord(row: row), at: index)
        refundsByID.insert(row.id.bits, at: index)
        payments[row.paymentIndex].refunds.append(index)
    }

    /// Adds the order to its holder's list. Clears `areOrdersByTime` if the order's time doesn't
    /// fit between those of its neighbours there.
    mutating func indexByHolder(order index: OrderIndex) {
        let user = KeyHash.of(.user, orders[index].row.holder)
        guard ordersByUser.insert(index, for: user), areOrdersByTime else { return }
        let all = ordersByUser[user]
        let offset = all.partitionIndex { $0 >= index }
        let times = all[max(all.startIndex, offset - 1)...].prefix(3).map {
            orders[$0].row.createdAt
        }
        areOrdersByTime = zip(times, times.dropFirst()).allSatisfy(<=)
    }

    /// Removes an order of an archived event with everything that belongs to it.
    mutating func unload(order index: OrderIndex) {
        let order = orders[index].row
        for payment in orders[index].payments {
            updateTimelines(ofPayment: payment) { $0.remove($1) }
            for refund in payments[payment].refunds {
                refundsByID.remove(refunds[refund].row.id.bits, at: refund)
                refunds.remove(at: refund)
            }
            paymentsByID.remove(payments[payment].row.id.bits, at: payment)
            purchaseKeys.remove(purchaseKey(order, payments[payment].row), at: payment)
            _ = spentTokens.remove(payment)
            payments.remove(at: payment)
        }
        if let others = ordersByForeignCode[order.codeNumber]?.filter({ $0 != index }) {
            ordersByForeignCode[order.codeNumber] = others.isEmpty ? nil : others
        }
        ordersByID.remove(order.id.bits, at: index)
        archivedHolds.remove(order.hold.bits, at: index)
        ordersByUser.remove(index, for: KeyHash.of(.user, order.holder))
        orders.remove(at: index)
        _ = unloadTerms(ofHold: order.holdNumber)
        holdPrices[order.holdNumber] = nil
        holdPrices.shrinkIfSparse()
        coldOrders.copies[order.holdNumber] = nil
        coldOrders.laterOrders[index] = nil
        earlierSuccessors[index] = nil
    }

    /// The index of the order whose hold was removed when its event was archived.
    func order(ofArchivedHold id: HoldID) -> OrderIndex? {
        archivedHolds.index(of: id.bits) { orders[$0].row.hold.bits }
    }
}
