import Inventory

// A buyer's token with the claim `event`, and a door key with an `event_id`, may only name that
// event, and its holds and orders.
extension NodeCore {
    func refusal(of operation: WriteOperation, outside event: EventID) -> Refusal? {
        switch operation {
        case .hold(let hold): refusal(unless: hold.event, is: event)
        case .feature(let command): refusal(unless: command.traits.event, is: event)
        case .amendHold(let change): refusal(of: .hold(change.hold), outside: event)
        case .releaseHold(let hold): refusal(of: .hold(hold), outside: event)
        case .purchase(let payment): refusal(of: .hold(payment.hold), outside: event)
        case .remembered(let inner, _), .by(_, let inner): refusal(of: inner, outside: event)
        case .createVenue, .amendVenue, .setShop, .setDrawing, .createEvent, .amendEvent,
            .setBlocked,
            .cancelOrder, .giveOrder, .correctOrder, .erasePersonalData, .settlePayment,
            .payOutRefund, .webhook, .keys:
            .feature(.keys(.otherEvent))
        }
    }

    func refusal(of operation: ReadOperation, outside event: EventID) -> Refusal? {
        switch operation {
        case .event(let named), .seatMap(let named, _), .followedSeats(let named),
            .userHolds(_, let named), .feature(.wishes(let named, _)),
            .feature(.door(let named, _)), .feature(.waitingRoom(.ticket(_, let named))):
            refusal(unless: named, is: event)
        case .hold(let id):
            refusal(
                unless: isOurs(id) ? inventory.hold(id)?.event.content.event.event : nil, is: event)
        case .order(let id):
            refusal(
                unless: isOurs(id) ? inventory.order(id)?.event.content.event.event : nil, is: event
            )
        case .by(_, let inner): refusal(of: inner, outside: event)
        // The catalog is the same for all buyers, and the answer leaves out other events' orders.
        case .venue, .events, .layout, .orders, .eventOrders, .changes, .feature: nil
        }
    }

    /// Something that doesn't exist gets its usual refusal.
    private func refusal(unless named: EventID?, is event: EventID) -> Refusal? {
        named == nil || named == event ? nil : .feature(.keys(.otherEvent))
    }
}
