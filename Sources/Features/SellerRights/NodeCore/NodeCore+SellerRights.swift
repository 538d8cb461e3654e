import Inventory

extension NodeCore {
    /// Unlike organizers, sellers may only change or undo their own sales. Nil if the write is allowed.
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
        case .payOutRefund(let refund, _):
            isOwn = inventory.wasTaken(refund, by: requester.owner)
            if isOwn == nil { return .notFound(.refund) }
        case _: return nil
        }
        return isOwn == true ? nil : .feature(.soldByAnother)
    }
}
