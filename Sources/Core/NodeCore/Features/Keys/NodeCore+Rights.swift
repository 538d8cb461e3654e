// Keeps each API key to its own organization, event and sales.
//
// A route in `API` says which roles may make its call. The rules here check the thing that the call
// names, which is the operation's subject (`OperationTraits`). So they apply to a new operation
// without further code. For example, if a key of the organization "opera" asks for an order of
// "circus", it is told that there is no such order.

import Inventory
import Primitives

extension NodeCore {
    typealias Subject = OperationTraits.Subject

    /// The refusal for a key that is no longer valid, or that names a subject outside its
    /// organization or event. Nil if the requester may go on.
    func refusal(of traits: OperationTraits, to requester: Requester) -> Refusal? {
        // The request handler has checked the key, too. But a request may wait for a long time, and
        // the handler's copy of the keys may be older than the state that decides the request.
        if let key = requester.issuedKey {
            var isValid = inventory.keyring[key]?.isValid(at: now.wall) == true
            // A planted bug, which only the simulator can switch on.
            plant(.revokedKeyWorks) { isValid = true }
            guard isValid else { return .feature(.keys(.invalid)) }
        }
        if let organization = requester.organization {
            var foreign = refusal(of: traits.subject, outside: organization)
            plant(.organizationIgnored) { foreign = nil }
            if let foreign { return foreign }
        }
        guard let event = requester.event, !isPart(traits.subject, of: event) else { return nil }
        return .feature(.keys(.otherEvent))
    }

    /// Whether a key below the role `organizer` may make this write only for a sale that it made
    /// itself. This is only `mutating` because Swift might otherwise copy the core.
    mutating func needsOwnSale(_ operation: WriteOperation, about subject: Subject) -> Bool {
        switch subject {
        case .order(let id):
            // Any seller may hand over a pay-later order until it is paid (`isReserved`).
            guard case .giveOrder = operation else { return true }
            return !(isOurs(id) && inventory.isReserved(id))
        case .refund: return true
        case .payment:
            // Any seller may report that they have received the money.
            if case .settlePayment(let report) = operation, report.isPaid { return false }
            // `Inventory.mayReport` checks this, because it may be about another charge.
            if case .reportDispute = operation { return false }
            return true
        // An exchange refunds the difference in price. So a seller who prices the new seats at 0,
        // or picks a free ticket type, could refund another seller's order in full.
        case .exchange, .hold, .changingHold:
            return operation.setsPrices || namesSellersType(operation)
        case .venue, .layout, .event, .shop, .personalData, .key, .notice, .own: return false
        }
    }

    /// The refusal for a subject that isn't the organization's. It is the same whether the subject
    /// exists or not.
    private func refusal(of subject: Subject, outside organization: String) -> Refusal? {
        func unlessOwn(_ owner: String?, _ refusal: @autoclosure () -> Refusal) -> Refusal? {
            Owner.isVisible(owner, to: organization) ? nil : refusal()
        }
        return switch subject {
        case .own: nil
        case .venue(let id): unlessOwn(inventory.owner(of: id), .notFound(.venue))
        case .layout(let hash):
            inventory.hasLayout(hash, in: organization) ? nil : .notFound(.venue)
        case .event(let id): unlessOwn(inventory.owner(of: id), .notFound(.event))
        case .exchange(let order, let event):
            unlessOwn(inventory.owner(of: event), .notFound(.event))
                ?? unlessOwn(inventory.owner(of: order), .optionRefused(.orderNotExchangeable))
        case .hold(let id), .changingHold(let id):
            unlessOwn(inventory.owner(of: id), .notFound(.hold))
        case .order(let id): unlessOwn(inventory.owner(of: id), .notFound(.order))
        case .payment(let id): unlessOwn(inventory.owner(of: id), .notFound(.payment))
        case .refund(let id): unlessOwn(inventory.owner(of: id), .notFound(.refund))
        case .shop(let owner): owner.hasSameUTF8(as: organization) ? nil : .notFound(.event)
        case .personalData(let data): data.organization == organization ? nil : .notFound(.order)
        case .key(.issue(let key)):
            key.isVisible(to: organization) ? nil : .feature(.keys(.notFound))
        case .key(.revoke(let revocation)):
            inventory.keyring[revocation.key]?.content.isVisible(to: organization) == true
                ? nil : .feature(.keys(.notFound))
        // A provider's webhook has no key, so no key may send one.
        case .notice: .notFound(.payment)
        }
    }

    /// Whether the subject belongs to the event. Also true for a hold or an order that doesn't
    /// exist, so that it gets its usual refusal.
    private func isPart(_ subject: Subject, of event: EventID) -> Bool {
        switch subject {
        case .event(let named), .exchange(_, let named): named == event
        case .hold(let id), .changingHold(let id):
            !isOurs(id) || (inventory.hold(id)?.event.content.event.event ?? event) == event
        case .order(let id):
            !isOurs(id) || (inventory.order(id)?.event.content.event.event ?? event) == event
        case .venue, .layout, .payment, .refund, .shop, .personalData, .key, .notice, .own: false
        }
    }

    /// Nil unless the subject belongs to another seller's sale.
    func refusal(of subject: Subject, toSeller seller: String) -> Refusal? {
        // Nil if there is no sale to check, for example because the hold exchanges no order.
        let isOwn: Bool?
        switch subject {
        case .order(let id):
            isOwn = inventory.wasSold(id, by: seller)
            if isOwn == nil { return .notFound(.order) }
        case .refund(let id):
            isOwn = inventory.mayBePaidOut(id, by: seller)
            if isOwn == nil { return .notFound(.refund) }
        case .payment(let id): isOwn = inventory.seller(of: id).map { $0 == seller }
        case .exchange(let order, _): isOwn = inventory.wasSold(order, by: seller)
        case .hold(let id), .changingHold(let id):
            let terms = inventory.hold(id)?.terms
            let exchangedOrder = terms?.exchange?.order ?? terms?.move?.order
            isOwn = exchangedOrder.flatMap { inventory.wasSold($0, by: seller) }
        case .venue, .layout, .event, .shop, .personalData, .key, .notice, .own: return nil
        }
        return isOwn == false ? .feature(.soldByAnother) : nil
    }
}

extension WriteOperation {
    fileprivate var setsPrices: Bool {
        // `remembered` has one request in two forms, which differ only in their idempotency keys.
        if case .remembered(let first, _) = self { return first.setsPrices }
        if case .hold(let hold) = self { return hold.amounts != nil }
        if case .amendHold(let change) = self { return !change.amounts.isEmpty }
        return false
    }
}
