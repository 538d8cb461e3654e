// Resolves and checks the fares in a request for a hold. A fare is one seat's ticket type and
// price. For example, a request may give the seat A-1 the type "child". An event can keep some
// types for sellers, such as a free press ticket.

import Inventory
import Primitives

extension NodeCore {
    /// Looks up the seats that a request gives a ticket type or a price.
    func fares(
        _ tickets: [String: String], _ amounts: [String: Int64], in layout: Layout
    ) throws(Unresolved) -> [FareChoice] {
        var choices: [SeatIndex: FareChoice] = [:]
        for name in Set(tickets.keys).union(amounts.keys).sorted() {
            guard let seat = layout.index(ofSeat: name) ?? layout.seat(lookingLike: name) else {
                let field = "\(tickets[name] == nil ? "amounts" : "tickets").\(name)"
                // The error names the request's field, such as `tickets.A-99`.
                throw Unresolved(answer: .unknownSeats([], .key(field)))
            }
            // Two spellings may name the same seat, so keep what an earlier name has set.
            choices[seat] = FareChoice(
                seat: seat, type: tickets[name] ?? choices[seat]?.type,
                amount: amounts[name] ?? choices[seat]?.amount)
        }
        return choices.values.sorted { $0.seat < $1.seat }
    }

    /// Refuses a buyer's request for a type that only sellers may give, as if that type didn't
    /// exist. The leader has to check this before it proposes, because a command in the log doesn't
    /// always say whether a seller has sent it.
    mutating func refusal(ofBuyers choices: [FareChoice], in command: ShardCommand, at id: EventID)
        -> Refusal?
    {
        guard !choices.isEmpty, let content = inventory.event(id)?.content,
            let sellersOnly = content.event.sellersTypes,
            let choice = choices.first(where: { $0.type.map(sellersOnly.contains) == true })
        else { return nil }
        // A repeated request gets its first answer, even if the type was restricted since.
        let isRepeated = dryRun(.shard(id.shard, command))?.isKeyReplay == true
        if isRepeated { return nil }
        let offered = content.ticketTypes.map(\.id).filter { !sellersOnly.contains($0) }
        return .fareInvalid(
            .unknownType(seat: content.layout.seatName(choice.seat), known: offered))
    }

    /// Whether a seller's exchange or amendment asks for a type that only sellers may give. Such a
    /// type may be free, and an exchange refunds the difference in price. So `needsOwnSale` uses
    /// this to keep sellers from refunding each other's orders in full.
    func namesSellersType(_ operation: WriteOperation) -> Bool {
        func hasSellersType(_ tickets: [String: String], _ content: EventContent?) -> Bool {
            // A planted bug, which only the simulator can switch on.
            if Mutant.sellersTypeUnguarded.isPlanted { return false }
            let sellersOnly = content?.event.sellersTypes ?? []
            return tickets.values.contains(where: sellersOnly.contains)
        }
        // `remembered` has one request in two forms, which differ in their idempotency keys.
        if case .remembered(let first, _) = operation { return namesSellersType(first) }
        if case .hold(let hold) = operation, hold.isBySeller, let options = hold.options,
            options.exchange != nil, isOurs(hold.event)
        {
            return hasSellersType(options.tickets, inventory.event(hold.event)?.content)
        }
        guard case .amendHold(let change) = operation, change.isBySeller, !change.tickets.isEmpty,
            isOurs(change.hold)
        else { return false }
        return hasSellersType(change.tickets, inventory.hold(change.hold)?.event.content)
    }
}
