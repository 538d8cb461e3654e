package import Primitives

// A *fare* is one seat's price and ticket type in a hold. The price is that of the ticket type, or
// else the event's, as it was when the hold was created. A seller may set another price.
//
// For example, seats cost 50 EUR, and the type `child` costs 20 EUR. A hold has as
// `child`, for 70 EUR. If the organizer then raises the prices, cancelling A-2 still refunds 20
// EUR.

/// The terms on which a hold has one seat.
package struct Fare: Hashable, Sendable {
    package var seat: SeatIndex
    /// In minor units.
    package var amount: Int64
    /// The id of a ticket type. Nil if the event had none.
    package var type: String?
    /// Whether a seller has set the amount. It then stays, whatever type the buyer chooses.
    package var isSetBySeller: Bool
    /// The id of the category that `BookOrders` has named. Otherwise the event's history has it.
    package var category: String?

    package init(
        seat: SeatIndex, amount: Int64, type: String? = nil, isSetBySeller: Bool = false,
        category: String? = nil
    ) {
        self.category = category
        self.seat = seat
        self.amount = amount
        self.type = type
        self.isSetBySeller = isSetBySeller
    }
}

extension Fare: FieldValue {
    package static var blank: Self { Fare(seat: SeatIndex(0), amount: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("seat_no", &seat.rawValue)
        try visitor.field("amount", &amount)
        try visitor.field("ticket_type", &type)
        try visitor.field("set_by_seller", &isSetBySeller)
        try visitor.gained("category", &category)
    }
}

/// A request for a seat's ticket type, a seller's price for it, or both.
package struct FareChoice: Hashable, Sendable {
    package var seat: SeatIndex
    package var type: String?
    package var amount: Int64?
    package init(seat: SeatIndex, type: String? = nil, amount: Int64? = nil) {
        self.seat = seat
        self.type = type
        self.amount = amount
    }
}

extension FareChoice: FieldValue {
    package static var blank: Self { FareChoice(seat: SeatIndex(0)) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("seat_no", &seat.rawValue)
        try visitor.field("ticket_type", &type)
        try visitor.field("amount", &amount)
    }
}

/// Why a seat can't have the requested fare. Each case names the seat.
package enum FareError: Hashable, Sendable {
    /// `known` has the ids of the event's ticket types.
    case unknownType(seat: String, known: [String])
    case seatNotHeld(seat: String, hasType: Bool)
}

/// The ticket types of the seats that a hold replaces.
struct InheritedTypes {
    /// Empty if the seats belong to another event.
    var seats: [SeatIndex]
    /// One for each seat. An empty id stands for no type.
    var types: [String]

    /// A seat that stays keeps its type. New seats get the others in order.
    /// - Parameters:
    ///   - held: all of the hold's seats.
    ///   - known: the fares that they have so far.
    func type(for seat: SeatIndex, among held: [SeatIndex], _ known: [Fare]) -> String? {
        if let own = zip(seats, types).first(where: { $0.0 == seat }) { return own.1 }
        // Begins with the types of the seats that don't stay. Each new seat that already has a fare
        // uses one up, preferably its own type. This seat gets the first that is left.
        var left = types.indices.filter { $0 >= seats.count || !held.contains(seats[$0]) }
        for fare in known where held.contains(fare.seat) && !seats.contains(fare.seat) {
            guard
                let index = left.firstIndex(where: { types[$0] == fare.type }) ?? left.indices.first
            else { break }
            left.remove(at: index)
        }
        return left.first.map { types[$0] }
    }
}

/// A hold remembers its fares if its event has ticket types, or if its prices were changed. For all
/// other holds, they follow from the event's prices, or from the prices that a seller set when
/// creating the hold (`holdPrices`). An event keeps its former prices by hold number, so `atHold:`
/// selects those from the hold's creation.
extension EventShard {
    func fares(of seats: [SeatIndex], ofHold number: UInt64, event index: EventIndex) -> [Fare] {
        guard let content = events[index].content else { return [] }
        let own = ownFares(ofHold: number)
        var pricedAtHold = number
        // A planted bug, which only the simulator can switch on.
        plant(.newPriceForOldHold) { pricedAtHold = .max }
        return seats.map { content.fare(of: $0, atHold: pricedAtHold, own: own) }
    }

    /// What some of a hold's seats are worth: their price, less the money given back for them.
    func price(of seats: [SeatIndex], ofHold number: UInt64, event index: EventIndex) -> Int64 {
        let own = ownFares(ofHold: number)
        var pricedAtHold = number
        plant(.newPriceForOldHold) { pricedAtHold = .max }
        return (events[index].content?.price(of: seats, atHold: pricedAtHold, own: own) ?? 0)
            - rebate(on: seats, ofHold: number)
    }

    /// The hold's fares once it has these seats. Nil if it needn't remember anything new.
    func fares(
        of hold: HoldRow, having seats: [SeatIndex], _ choices: [FareChoice]
    ) throws(Refusal) -> [Fare]? {
        guard let content = events[hold.eventIndex].content else { return nil }
        let terms = holdTerms[forRules: hold.number]
        let stored = terms?.fares ?? []
        // A hold that has replaced another goes on with that hold's prices.
        let number = terms?.firstHold ?? hold.number
        let isGrowing = !seats.allSatisfy(hold.seats.contains)
        // Fares are only stored if the request names some, if the hold already has some, if added
        // seats need a ticket type, or if a seat had no price yet when the hold was made.
        guard
            !choices.isEmpty || !stored.isEmpty || isGrowing && !content.ticketTypes.isEmpty
                || seats.contains(where: {
                    content.firstHold(toKnow: $0, after: hold.number) != nil
                })
        else { return nil }
        // Seats that the hold was created with, or that a seller has priced, keep their fares if
        // they are released and added again.
        var known = ownFares(ofHold: hold.number)
        var all = hold.firstSeats
        for seat in known.filter(\.isSetBySeller).map(\.seat) + seats where !all.contains(seat) {
            all.append(seat)
        }
        known += hold.seats.filter { seat in !known.contains { $0.seat == seat } }.map {
            content.fare(of: $0, atHold: hold.number, own: [])
        }
        let inherited = InheritedTypes(
            seats: terms?.exchangedSeats ?? [], types: terms?.exchangedTypes ?? [])
        var fares = content.fares(of: all, held: seats, known, inherited, atHold: number)
        try content.choose(choices, in: &fares, held: seats, atHold: number)
        return fares.fieldsDigest == stored.fieldsDigest ? nil : fares
    }

    /// Whether nodes of an earlier version made the hold from this request, and left out its ticket
    /// types.
    func hasIgnoredFares(_ hold: HoldRow, of command: HoldSeats) -> Bool {
        var options = command.options
        options?.fares = []
        return hold.optionsDigest == options?.digest
            && holdTerms[hold.number]?.fares.isEmpty ?? true
    }

    func ticketType(of seat: SeatIndex, inOrder order: OrderIndex) -> String? {
        ownFares(ofHold: orders[order].row.holdNumber).first { $0.seat == seat }?.type
    }

    /// Empty if the hold's seats cost what the event said when it was created.
    func ownFares(ofHold number: UInt64) -> [Fare] {
        if let fares = holdTerms[forRules: number]?.fares, !fares.isEmpty { return fares }
        guard !holdPrices.isEmpty, let row = holdPrices[number] else { return [] }
        return zip(row.seats, row.amounts).map { Fare(seat: $0, amount: $1, isSetBySeller: true) }
    }
}

extension EventContent {
    /// Gives a new hold its fares, if it has to remember any.
    func addFares(
        of command: HoldSeats, to plan: inout HoldPlan
    ) throws(Refusal) {
        let choices = command.options?.fares ?? []
        let kept = plan.terms?.keptFares ?? []
        guard !ticketTypes.isEmpty || !choices.isEmpty || !kept.isEmpty else { return }
        let inherited = InheritedTypes(
            seats: plan.terms?.exchangedSeats ?? [], types: plan.terms?.exchangedTypes ?? [])
        // `atHold: .max` is later than every hold, so it gives the present prices.
        var fares = fares(of: plan.seats, held: plan.seats, kept, inherited, atHold: .max)
        // Applies a seller's prices from `amounts`, which has one for every seat. If the request
        // has choices, those say which prices the seller has set, so `amounts` is ignored.
        if let amounts = command.amounts, choices.isEmpty {
            for (index, amount) in zip(fares.indices, amounts) {
                (fares[index].amount, fares[index].isSetBySeller) = (amount, true)
            }
        }
        try choose(choices, in: &fares, held: plan.seats, atHold: .max)
        plan.terms = plan.terms ?? OptionTerms(HoldOptions())
        plan.terms?.fares = fares
    }

    /// Seats without a known fare get the type that they inherit, or else the event's first.
    fileprivate func fares(
        of seats: [SeatIndex], held: [SeatIndex], _ known: [Fare], _ inherited: InheritedTypes,
        atHold number: UInt64
    ) -> [Fare] {
        var known = known
        return seats.map { seat in
            if let fare = known.first(where: { $0.seat == seat }) { return fare }
            let id = inherited.types.isEmpty ? nil : inherited.type(for: seat, among: held, known)
            let index = ticketTypes.firstIndex { $0.id == id } ?? ticketTypes.indices.first
            let fare = Fare(
                seat: seat, amount: price(of: seat, asType: index, atHold: number),
                type: index.map { ticketTypes[$0].id })
            known.append(fare)
            return fare
        }
    }

    /// Applies the requested ticket types and prices. A seat that gets another type costs that
    /// type's price, unless a seller has set its price.
    fileprivate func choose(
        _ choices: [FareChoice], in fares: inout [Fare], held: [SeatIndex], atHold number: UInt64
    ) throws(Refusal) {
        for choice in choices {
            guard choice.seat.rawValue < layout.seatCount else { throw .unknownSeat(choice.seat) }
            let name = layout.seatName(choice.seat)
            guard held.contains(choice.seat),
                let index = fares.firstIndex(where: { $0.seat == choice.seat })
            else { throw .fareInvalid(.seatNotHeld(seat: name, hasType: choice.type != nil)) }
            if let id = choice.type, fares[index].type?.hasSameUTF8(as: id) != true {
                guard let type = ticketTypes.firstIndex(where: { $0.id.hasSameUTF8(as: id) }) else {
                    throw .fareInvalid(.unknownType(seat: name, known: ticketTypes.map(\.id)))
                }
                fares[index].type = id
                if !fares[index].isSetBySeller {
                    fares[index].amount = price(of: choice.seat, asType: type, atHold: number)
                }
            }
            guard let amount = choice.amount else { continue }
            guard 0...SectionPrice.amountMax ~= amount else {
                throw .pricesInvalid(.outOfRange(section: "*"))
            }
            (fares[index].amount, fares[index].isSetBySeller) = (amount, true)
        }
    }

    /// The fare of one of a hold's seats.
    /// - Parameter own: the hold's own fares.
    package func fare(of seat: SeatIndex, atHold number: UInt64, own: [Fare]) -> Fare {
        own.first { $0.seat == seat }
            ?? Fare(seat: seat, amount: price(of: seat, asType: nil, atHold: number))
    }

    /// The total of those fares.
    func price(
        of seats: some Sequence<SeatIndex>, atHold number: UInt64 = .max, own: [Fare] = []
    ) -> Int64 {
        seats.reduce(0) { sum, seat in
            sum
                + (own.first { $0.seat == seat }?.amount
                    ?? price(of: seat, asType: nil, atHold: number))
        }
    }
}

extension [Fare] {
    /// The total price of some of the seats.
    package func price(of seats: [SeatIndex]) -> Int64 {
        reduce(0) { seats.contains($1.seat) ? $0 + $1.amount : $0 }
    }
}
