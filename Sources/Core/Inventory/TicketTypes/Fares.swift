package import Primitives

/// The terms on which a hold has one seat.
package struct Fare: Hashable, Sendable {
    package var seat: SeatIndex
    /// In minor units.
    package var amount: Int64
    /// The id of a ticket type. Nil if the event had none.
    package var type: String?
    /// Whether a seller has set the amount. It then stays, whatever type the buyer chooses.
    package var isSetBySeller: Bool
    package init(seat: SeatIndex, amount: Int64, type: String? = nil, isSetBySeller: Bool = false) {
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
    ) throws(Visitor.Fault) {
        try visitor.field("seat_no", &seat.rawValue)
        try visitor.field("amount", &amount)
        try visitor.field("ticket_type", &type)
        try visitor.field("set_by_seller", &isSetBySeller)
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
    ) throws(Visitor.Fault) {
        try visitor.field("seat_no", &seat.rawValue)
        try visitor.field("ticket_type", &type)
        try visitor.field("amount", &amount)
    }
}

/// Why a seat can't have the requested fare. Each case names the seat.
package enum FareFault: Hashable, Sendable {
    /// `known` has the ids of the event's ticket types.
    case unknownType(seat: String, known: [String])
    case seatNotHeld(seat: String, hasType: Bool)
}

/// A hold remembers its fares if its event has ticket types, or if its prices were changed. For all
/// other holds, they follow from the event's prices or from the seller's first `amounts`.
extension EventShard {
    /// The hold's fares once it has these seats. Nil if it needn't remember anything new.
    func fares(
        of hold: HoldRow, having seats: [SeatIndex], _ choices: [FareChoice]
    ) throws(Refusal) -> [Fare]? {
        guard let content = events[Int(hold.eventNumber) - 1].content else { return nil }
        let stored = holdTerms[forRules: hold.number]?.fares ?? []
        let isGrowing = !seats.allSatisfy(hold.seats.contains)
        guard !choices.isEmpty || !stored.isEmpty || isGrowing && !content.ticketTypes.isEmpty
        else { return nil }
        // Seats that the hold was created with, or that a seller has priced, keep their fares if
        // they are released and added again.
        let known = ownFares(ofHold: hold.number)
        var all = hold.firstSeats
        for seat in known.filter(\.isSetBySeller).map(\.seat) + seats where !all.contains(seat) {
            all.append(seat)
        }
        var fares = all.map { seat in
            if let fare = known.first(where: { $0.seat == seat }) { return fare }
            return hold.seats.contains(seat)
                ? Fare(seat: seat, amount: content.price(of: [seat], atHold: hold.number))
                : content.usualFare(of: seat, atHold: hold.number)
        }
        try content.choose(choices, in: &fares, held: seats, atHold: hold.number)
        return fares.fieldsDigest == stored.fieldsDigest ? nil : fares
    }

    /// Whether older members made the hold from this request, and left out its ticket types.
    func hasIgnoredFares(_ hold: HoldRow, of command: HoldSeats) -> Bool {
        var options = command.options
        options?.fares = []
        return hold.optionsDigest == options?.digest
            && holdTerms[hold.number]?.fares.isEmpty ?? true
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
        of command: HoldSeats, to plan: inout EventShard.HoldPlan
    ) throws(Refusal) {
        let choices = command.options?.fares ?? []
        guard !ticketTypes.isEmpty || !choices.isEmpty else { return }
        var fares = plan.seats.map { usualFare(of: $0, atHold: .max) }
        // `amounts` has a price for every seat. If there are choices, they have the seller's own.
        if let amounts = command.amounts, choices.isEmpty {
            for (place, amount) in zip(fares.indices, amounts) {
                (fares[place].amount, fares[place].isSetBySeller) = (amount, true)
            }
        }
        try choose(choices, in: &fares, held: plan.seats, atHold: .max)
        plan.terms = plan.terms ?? OptionTerms(HoldOptions())
        plan.terms?.fares = fares
    }

    /// The fare of a seat for which nobody has chosen anything.
    fileprivate func usualFare(of seat: SeatIndex, atHold number: UInt64) -> Fare {
        guard let type = ticketTypes.first else {
            return Fare(seat: seat, amount: price(of: [seat], atHold: number))
        }
        return Fare(seat: seat, amount: price(of: seat, asType: 0, atHold: number), type: type.id)
    }

    /// A seat that gets another type costs that type's current price.
    fileprivate func choose(
        _ choices: [FareChoice], in fares: inout [Fare], held: [SeatIndex], atHold number: UInt64
    ) throws(Refusal) {
        for choice in choices {
            guard choice.seat.rawValue < layout.seatCount else { throw .unknownSeat(choice.seat) }
            let name = layout.seatName(choice.seat)
            guard held.contains(choice.seat),
                let place = fares.firstIndex(where: { $0.seat == choice.seat })
            else { throw .fareInvalid(.seatNotHeld(seat: name, hasType: choice.type != nil)) }
            if let id = choice.type, fares[place].type?.hasSameUTF8(as: id) != true {
                guard let type = ticketTypes.firstIndex(where: { $0.id.hasSameUTF8(as: id) }) else {
                    throw .fareInvalid(.unknownType(seat: name, known: ticketTypes.map(\.id)))
                }
                fares[place].type = id
                if !fares[place].isSetBySeller {
                    fares[place].amount = price(of: choice.seat, asType: type, atHold: number)
                }
            }
            guard let amount = choice.amount else { continue }
            guard 0...SectionPrice.amountMax ~= amount else {
                throw .pricesInvalid(.outOfRange(section: "*"))
            }
            (fares[place].amount, fares[place].isSetBySeller) = (amount, true)
        }
    }

    /// The fare of one of a hold's seats.
    /// - Parameter own: the hold's own fares.
    package func fare(of seat: SeatIndex, atHold number: UInt64, own: [Fare]) -> Fare {
        own.first { $0.seat == seat }
            ?? Fare(seat: seat, amount: price(ofOne: seat, atHold: number))
    }
}

extension [Fare] {
    /// The total price of some of the seats.
    package func price(of seats: [SeatIndex]) -> Int64 {
        reduce(0) { seats.contains($1.seat) ? $0 + $1.amount : $0 }
    }
}
