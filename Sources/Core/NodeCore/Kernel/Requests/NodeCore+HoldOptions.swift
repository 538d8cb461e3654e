// Resolves the names in a request for a hold against the event's layout. Clients name seats and
// sections, such as "STALLS-A-1", and commands number them.
//
// Besides naming seats, a request may let the cluster pick them, take them from an allotment,
// choose ticket types, or exchange the seats of an order. An exchange for seats of another event is
// called a move.

package import Inventory
import Primitives

/// A hold request's options besides named seats, before their names are resolved.
package struct NewHoldOptions: Sendable {
    /// Asks the cluster to choose the seats. Its sections are still the names in `sections`.
    package var pick: SeatPick?
    package var sections: [String] = []
    package var category: String?
    package var replaced: HoldID?
    package var allotment: AllotmentKey?
    package var exchange: (order: OrderID, seats: [String])?
    /// Ticket types by seat.
    package var tickets: [String: String] = [:]
    /// Whether the requester is an organizer, who may exchange one user's seats for another user's.
    package var mayChangeHands = false
    package init() {}
}

extension NodeCore {
    /// Looks up everything that a hold's options name.
    func resolve(
        _ options: NewHoldOptions, of hold: NewHold, in layout: Layout
    ) throws(Unresolved) -> HoldOptions {
        var resolved = HoldOptions(pick: options.pick, allotment: options.allotment)
        resolved.category = options.category
        resolved.replaced = options.replaced
        if let old = options.replaced, !isOurs(old) || old.shard != hold.event.shard {
            throw Unresolved(.optionRefused(.holdNotReplaceable))
        }
        // A fare is one seat's ticket type and price. If the event has ticket types, a seat's price
        // usually follows from its type. So a seller's own prices go into the fares, too, which
        // tells the rules to keep them.
        let pricesGoInFares =
            hold.amounts != nil && inventory.event(hold.event)?.content.ticketTypes.isEmpty == false
        resolved.fares = try fares(
            options.tickets, pricesGoInFares ? hold.amounts ?? [:] : [:], in: layout)
        for (position, name) in options.sections.enumerated() {
            guard let section = layout.section(lookingLike: name) else {
                throw Unresolved(.optionRefused(.unknownSection(position)))
            }
            resolved.pick?.sections.append(UInt32(section))
        }
        guard let exchange = options.exchange else { return resolved }
        if options.mayChangeHands, mayMoveGuests(of: inventory.event(hold.event)?.content) {
            resolved.isByOrganizer = true
        }
        let oldEvent = isOurs(exchange.order) ? inventory.order(exchange.order)?.event.content : nil
        let isMove = oldEvent.map { $0.event.event != hold.event } ?? false
        // An order that wasn't found is left for the rules to refuse, if it is of the hold's shard.
        guard isMove || (isOurs(exchange.order) && exchange.order.shard == hold.event.shard) else {
            throw Unresolved(.optionRefused(.orderNotExchangeable))
        }
        switch seats(exchange.seats, in: oldEvent?.layout ?? layout) {
        case .success(let seats):
            let wanted = SeatExchange(
                order: exchange.order, seats: seats, changesHands: options.mayChangeHands)
            resolved.exchangedTypes = inventory.ticketTypes(of: wanted)
            // A planted bug, which only the simulator can switch on.
            plant(.typeNotInherited) { resolved.exchangedTypes = [] }
            if isMove {
                // The old order may be in another shard, so the command has to carry its details.
                do throws(Refusal) {
                    (resolved.move, resolved.inherited) = try inventory.moveSource(
                        wanted, to: hold.event, for: (hold.user, hold.key))
                } catch {
                    throw Unresolved(error)
                }
            } else {
                resolved.exchange = wanted
            }
        case .failure(let unknown):
            throw Unresolved(answer: .unknownSeats(unknown.positions, .exchanged))
        }
        return resolved
    }

    /// Whether a command must say that it is an organizer's, because the sale is paused.
    func mayMoveGuests(of event: EventContent?) -> Bool {
        members.featureLevel.exchangesInPauses && event?.status == .paused
    }

    /// The price of each seat: the seller's price, or else the event's. A repeated request gets the
    /// event's prices from when its hold was first made, so that it becomes the same command. Nil
    /// if the seller gave no prices, or if the cluster is still to pick the seats.
    func amounts(of details: HoldDetails, in hold: NewHold) -> [Int64]? {
        guard let amounts = hold.amounts, !amounts.isEmpty, hold.$seats.count > 0 else {
            return nil
        }
        return zip(hold.seats, details.seats).map { name, seat in
            amounts[name]
                ?? inventory.price(of: seat, at: hold.event, forHoldOf: hold.user, key: hold.key)
        }
    }
}

extension NewHold {
    /// The user, the idempotency key, and the seats that the names stand for.
    func details(in layout: Layout) -> Result<HoldDetails, UnknownSeats> {
        let names = $seats
        return withUnsafeTemporaryAllocation(of: SeatIndex.self, capacity: names.count) { buffer in
            var unknown: [Int] = []
            for index in 0..<names.count {
                let seat = names.withText(at: index) { name in
                    layout.index(ofSeat: name)
                        ?? layout.seat(lookingLike: String(decoding: name, as: UTF8.self))
                }
                if let seat { buffer[index] = seat } else { unknown.append(index) }
            }
            guard unknown.isEmpty else { return .failure(.init(positions: unknown)) }
            let seats = UnsafeBufferPointer(rebasing: buffer[..<names.count])
            return .success(HoldDetails(user: $user, key: $key, seats: seats))
        }
    }
}

/// Something that the request names doesn't exist. `answer` tells the client what.
struct Unresolved: Error {
    var answer: Answer
    init(answer: Answer) { self.answer = answer }
    init(_ refusal: Refusal) { answer = .outcome(.refused(refusal)) }
}
