import Primitives

/// Puts orders, payments and refunds into memory and takes them out, with their places in the
/// tables that find them. The digest and the journal are the caller's business.
extension EventShard {
    mutating func insert(_ row: OrderRow, holdSlot: Int?) {
        let index = Int(row.number) - 1
        orders.insert(OrderRecord(row: row, holdSlot: holdSlot), at: index)
        ordersByID.insert(row.id.bits, at: index)
        if holdSlot == nil { archivedHolds.insert(row.hold.bits, at: index) }
        indexByHolder(order: index)
    }

    mutating func insert(_ row: PaymentRow, keyHash: UInt128) {
        let index = Int(row.number) - 1
        payments.insert(PaymentRecord(row: row), at: index)
        paymentsByID.insert(row.id.bits, at: index)
        purchaseKeys.insert(keyHash, at: index)
        orders[Int(row.orderNumber) - 1].payments.append(row.number)
    }

    mutating func insert(_ row: RefundRow) {
        let index = Int(row.number) - 1
        refunds.insert(RefundRecord(row: row), at: index)
        refundsByID.insert(row.id.bits, at: index)
        payments[Int(row.paymentNumber) - 1].refunds.append(row.number)
    }

    mutating func indexByHolder(order index: Int) {
        let (user, number) = (KeyHash.of(.user, orders[index].row.holder), UInt64(index + 1))
        guard ordersByUser.insert(number, for: user), areOrdersByTime else { return }
        let all = ordersByUser[user]
        let place = all.partitionIndex { $0 >= number }
        let times = all[max(all.startIndex, place - 1)...].prefix(3).map {
            orders[Int($0) - 1].row.createdAt
        }
        areOrdersByTime = zip(times, times.dropFirst()).allSatisfy(<=)
    }

    /// Removes an order of an archived event with everything that belongs to it.
    mutating func unload(order index: Int) {
        let order = orders[index].row
        for payment in orders[index].payments.map({ Int($0) - 1 }) {
            for refund in payments[payment].refunds.map({ Int($0) - 1 }) {
                refundsByID.remove(refunds[refund].row.id.bits, at: refund)
                refunds.remove(at: refund)
            }
            paymentsByID.remove(payments[payment].row.id.bits, at: payment)
            purchaseKeys.remove(purchaseKey(order, payments[payment].row), at: payment)
            _ = spentTokens.remove(UInt64(payment + 1))
            payments.remove(at: payment)
        }
        ordersByID.remove(order.id.bits, at: index)
        archivedHolds.remove(order.hold.bits, at: index)
        ordersByUser.remove(order.number, for: KeyHash.of(.user, order.holder))
        orders.remove(at: index)
        _ = unloadTerms(ofHold: order.holdNumber)
        holdPrices[order.holdNumber] = nil
        holdPrices.shrinkIfSparse()
        shelf.copies[order.holdNumber] = nil
        shelf.laterOrders[order.number] = nil
    }

    /// The index of the order whose hold was removed when its event was archived.
    func order(ofArchivedHold id: HoldID) -> Int? {
        archivedHolds.place(of: id.bits) { orders[$0].row.hold.bits }
    }
}
