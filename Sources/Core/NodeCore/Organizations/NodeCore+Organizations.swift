import Inventory

// A key of an organization may only name what belongs to the organization. Anything else gets the
// same refusal, whether it exists or not. These switches name every operation, so a new operation
// doesn't compile until it has a rule here.
extension NodeCore {
    /// Why the organization may not make this write. Nil if it may.
    func refusal(of operation: WriteOperation, outside organization: String) -> Refusal? {
        func unlessOwn(_ owner: String?, _ missing: Missing) -> Refusal? {
            Owner.isVisible(owner, to: organization) ? nil : .notFound(missing)
        }
        switch operation {
        // The venue's owner is the requester.
        case .createVenue: return nil
        case .amendVenue(let change): return unlessOwn(inventory.owner(of: change.venue), .venue)
        case .setDrawing(let new): return unlessOwn(inventory.owner(of: new.venue), .venue)
        // These commands name the organization.
        case .setShop(let shop):
            return shop.organization.hasSameUTF8(as: organization) ? nil : .notFound(.event)
        case .erasePersonalData(let erasure):
            return erasure.organization == organization ? nil : .notFound(.order)
        case .createEvent(let event): return unlessOwn(inventory.owner(of: event.venue), .venue)
        case .amendEvent(let change, _): return unlessOwn(inventory.owner(of: change.event), .event)
        case .setBlocked(let event, _, _, _): return unlessOwn(inventory.owner(of: event), .event)
        case .feature(let command):
            return unlessOwn(inventory.owner(of: command.traits.event), .event)
        case .hold(let hold):
            if let refusal = unlessOwn(inventory.owner(of: hold.event), .event) { return refusal }
            guard let order = hold.options?.exchange?.order else { return nil }
            return Owner.isVisible(inventory.owner(of: order), to: organization)
                ? nil : .optionRefused(.orderNotExchangeable)
        case .amendHold(let change): return unlessOwn(inventory.owner(of: change.hold), .hold)
        case .releaseHold(let hold): return unlessOwn(inventory.owner(of: hold), .hold)
        case .purchase(let payment): return unlessOwn(inventory.owner(of: payment.hold), .hold)
        case .cancelOrder(let order, _, _, _): return unlessOwn(inventory.owner(of: order), .order)
        case .giveOrder(let change): return unlessOwn(inventory.owner(of: change.order), .order)
        case .correctOrder(let change): return unlessOwn(inventory.owner(of: change.order), .order)
        case .settlePayment(let word): return unlessOwn(inventory.owner(of: word.payment), .payment)
        case .payOutRefund(let refund, _): return unlessOwn(inventory.owner(of: refund), .refund)
        case .keys(let command):
            let key =
                switch command {
                case .issue(let key): key
                case .revoke(let revocation): inventory.keyring[revocation.key]?.content
                }
            return key?.isVisible(to: organization) == true ? nil : .feature(.keys(.notFound))
        // Providers send no key.
        case .webhook: return .notFound(.payment)
        // Both operations name the same things.
        case .remembered(let inner, _), .by(_, let inner):
            return refusal(of: inner, outside: organization)
        }
    }

    /// Why the organization may not make this read. Nil if it may.
    func refusal(of operation: ReadOperation, outside organization: String) -> Refusal? {
        func unlessOwn(_ owner: String?, _ missing: Missing) -> Refusal? {
            Owner.isVisible(owner, to: organization) ? nil : .notFound(missing)
        }
        switch operation {
        case .venue(let venue), .feature(.drawing(let venue)):
            return unlessOwn(inventory.owner(of: venue), .venue)
        case .layout(let hash):
            return inventory.hasLayout(hash, in: organization) ? nil : .notFound(.venue)
        case .event(let event), .seatMap(let event, _), .followedSeats(let event),
            .userHolds(_, let event), .feature(.allotments(let event)),
            .feature(.seatHistory(_, let event)), .feature(.eventLog(let event, _, _)),
            .feature(.door(let event, _)), .feature(.waitingRoom(.queue(let event))),
            .feature(.certificate(_, let event, _)), .feature(.shop(let event?)),
            .feature(.wishes(let event, _)), .feature(.waitingRoom(.ticket(_, let event))),
            .feature(.waitingRoom(.drawEntries(let event, _))):
            return unlessOwn(inventory.owner(of: event), .event)
        case .eventOrders(let query): return unlessOwn(inventory.owner(of: query.event), .event)
        case .hold(let hold): return unlessOwn(inventory.owner(of: hold), .hold)
        case .order(let order): return unlessOwn(inventory.owner(of: order), .order)
        // These lists get the organization from `read`, and leave out what belongs to others.
        case .events, .orders, .changes, .feature(.keys), .feature(.venues), .feature(.shop(nil)):
            return nil
        case .by(_, let inner): return refusal(of: inner, outside: organization)
        }
    }
}
