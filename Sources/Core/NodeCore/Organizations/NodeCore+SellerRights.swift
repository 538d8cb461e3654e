import Inventory

extension NodeCore {
    /// Sellers may only change or undo their own sales. Nil if the write is allowed.
    func refusal(of operation: WriteOperation, toSeller requester: Requester) -> Refusal? {
        guard !requester.mayOrganize else { return nil }
        let isOwn: Bool?
        switch operation {
        case .cancelOrder(let order, _, _, _):
            isOwn = inventory.wasSold(order, by: requester.owner)
            if isOwn == nil { return .notFound(.order) }
        case .giveOrder(let change):
            isOwn = inventory.wasSold(change.order, by: requester.owner)
            if isOwn == nil { return .notFound(.order) }
        case .correctOrder(let change):
            isOwn = inventory.wasSold(change.order, by: requester.owner)
            if isOwn == nil { return .notFound(.order) }
        // Keys from the configuration could always do that, and the event's log names them.
        case .settlePayment(let word) where !word.isPaid && requester.issuedKey != nil:
            isOwn = inventory.seller(of: word.payment).map { $0 == requester.owner } ?? true
        case .payOutRefund(let refund, _):
            isOwn = inventory.wasTaken(refund, by: requester.owner)
            if isOwn == nil { return .notFound(.refund) }
        // With prices of its own, an exchange could refund any order in full. Keys from the
        // configuration could always do that.
        case .hold(let hold) where hold.amounts != nil && requester.issuedKey != nil:
            isOwn =
                hold.options?.exchange.flatMap { inventory.wasSold($0.order, by: requester.owner) }
                ?? true
        case .amendHold(let change) where !change.amounts.isEmpty && requester.issuedKey != nil:
            let terms = inventory.hold(change.hold)?.terms
            let former = terms?.exchange?.order ?? terms?.move?.order
            isOwn = former.flatMap { inventory.wasSold($0, by: requester.owner) } ?? true
        case .remembered(let inner, _): return refusal(of: inner, toSeller: requester)
        case .createVenue, .amendVenue, .setShop, .setDrawing, .createEvent, .amendEvent,
            .setBlocked,
            .feature, .hold, .amendHold, .releaseHold, .purchase, .erasePersonalData,
            .settlePayment, .webhook, .keys, .by:
            return nil
        }
        return isOwn == true ? nil : .feature(.soldByAnother)
    }
}
