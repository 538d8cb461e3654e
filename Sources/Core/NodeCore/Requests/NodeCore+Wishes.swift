package import Inventory
import Primitives

/// The wishes in a request for a hold besides named seats, still in the client's words.
package struct NewWishes: Sendable {
    /// Its sections have not been looked up yet.
    package var pick: SeatPick?
    package var sections: [String] = []
    package var allotment: AllotmentKey?
    package var exchange: (order: OrderID, seats: [String])?
    package var reference: String?
    /// Whether the requester may exchange one user's seats for another user's.
    package var mayChangeHands = false
    package init() {}
}

extension NodeCore {
    /// Looks up everything that a hold's wishes name.
    func resolve(
        _ wishes: NewWishes, of event: EventID, in layout: Layout
    ) throws(Unresolved) -> HoldWishes {
        var resolved = HoldWishes(pick: wishes.pick, allotment: wishes.allotment)
        // Older members would halt at the reference. Earlier versions have always ignored it.
        if members.featureLevel >= .wholeLives { resolved.reference = wishes.reference }
        for (position, name) in wishes.sections.enumerated() {
            guard let section = layout.section(lookingLike: name) else {
                throw Unresolved(.wishRefused(.unknownSection(position)))
            }
            resolved.pick?.sections.append(UInt32(section))
        }
        guard let exchange = wishes.exchange else { return resolved }
        guard isOurs(exchange.order), exchange.order.shard == event.shard else {
            throw Unresolved(.wishRefused(.orderNotExchangeable))
        }
        switch seats(exchange.seats, in: layout) {
        case .success(let seats):
            // Older members don't check this, and could not read it.
            resolved.exchange = SeatExchange(
                order: exchange.order, seats: seats,
                changesHands: wishes.mayChangeHands && members.featureLevel >= .wholeLives)
        case .failure(let unknown):
            throw Unresolved(answer: .unknownSeats(unknown.positions, .exchanged))
        }
        return resolved
    }

    /// The change in the venue's spelling, and in a form that older members can read if it has one.
    func resolve(_ change: AmendEvent) -> AmendEvent {
        let hasOlderMembers = members.featureLevel < .wholeLives && knowsAllCommitted
        let change = hasOlderMembers ? change.withoutIdleRemovals : change
        return inventory.event(change.event).map { change.spelled(as: $0.content.layout) } ?? change
    }

    /// The seller's prices, and the event's prices for other seats. If the request is repeated,
    /// these are the event's prices when the hold was made. Nil if the seller gave no prices, and
    /// if the seats are still to be chosen.
    func amounts(of seats: [SeatIndex], in hold: NewHold) -> [Int64]? {
        guard let amounts = hold.amounts, !seats.isEmpty else { return nil }
        return zip(hold.seats, seats).map { name, seat in
            amounts[name]
                ?? inventory.price(of: seat, at: hold.event, forHoldOf: hold.user, key: hold.key)
        }
    }
}

/// Something that the request names doesn't exist.
struct Unresolved: Error {
    var answer: Answer
    init(answer: Answer) { self.answer = answer }
    init(_ refusal: Refusal) { answer = .outcome(.refused(refusal)) }
}
