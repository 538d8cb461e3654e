import Primitives

// What a hold may ask for besides named seats: that the cluster chooses the seats (a *pick*), seats
// that are kept for some buyers (an *allotment*), an exchange for seats of an earlier order, or
// ticket types (*fares*).

/// Names seats that are reserved for some buyers, and proves the right to hold them.
package struct AllotmentKey: Hashable, Sendable {
    package var name: String
    package var code: String?
    package init(name: String, code: String? = nil) {
        self.name = name
        self.code = code
    }
}

extension AllotmentKey: FieldValue {
    package static var blank: Self { AllotmentKey(name: "") }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("allotment", &name)
        try visitor.field("", &code)
    }
}

/// Optional requests that few holds make.
package struct HoldOptions: Hashable, Sendable {
    package var pick: SeatPick?
    package var allotment: AllotmentKey?
    package var exchange: SeatExchange?
    /// Instead of `exchange`, if the seats belong to another event.
    package var move: MoveSource?
    /// Sorted by seat.
    package var fares: [FareChoice] = []
    /// The reference, metadata and holder of the order that `move` names. The new hold gets them,
    /// unless the request has its own.
    package var inherited: Annotations?
    /// The ticket type of each seat that is given back. Empty if none of them has one.
    package var exchangedTypes: [String] = []
    /// The id of the category within which `pick` chooses.
    package var category: String?
    /// The hold whose seats the new hold takes over.
    package var replaced: HoldID?
    /// True if an organizer asks for an exchange during a pause.
    package var isByOrganizer: Bool?
    package init(
        pick: SeatPick? = nil, allotment: AllotmentKey? = nil, exchange: SeatExchange? = nil
    ) {
        self.pick = pick
        self.allotment = allotment
        self.exchange = exchange
    }

    /// A hash of the options, by which a retry is recognised. A non-cryptographic hash is enough,
    /// because only the buyer could profit from a collision. Annotations and a seller's prices are
    /// left out and compared separately. Nil if the options have only those.
    var digest: UInt128? {
        let hasTypes = fares.contains { $0.type != nil }
        if pick == nil, allotment == nil, exchange == nil, move == nil, replaced == nil, !hasTypes {
            return nil
        }
        return UInt128(hash(seed: 1)) << 64 | UInt128(hash(seed: 2))
    }

    private func hash(seed: UInt64) -> UInt64 {
        var hash = StableHash(seed: seed)
        if let pick {
            hash.combine(UInt64(pick.quantity) << 2)
            hash.combine((pick.isTogether ? 1 : 0) | (pick.isAccessible ? 2 : 0) as UInt64)
            // No price is negative, so -1 stands for no limit.
            hash.combine(UInt64(bitPattern: pick.priceMax ?? -1))
            for section in pick.sections { hash.combine(UInt64(section)) }
            // Shifted, so that it can't be mistaken for a section's number.
            if let count = pick.accessibleCount { hash.combine(UInt64(count) << 32) }
            // Inverted, for the same reason.
            if pick.priceMin != 0 { hash.combine(UInt64(bitPattern: ~pick.priceMin)) }
        }
        if let category { hash.combine(category) }
        if let replaced { hash.combine(replaced.bits) }
        if let allotment {
            hash.combine(allotment.name)
            hash.combine(allotment.code ?? "")
        }
        if let exchange {
            hash.combine(exchange.order.bits)
            for seat in exchange.seats { hash.combine(UInt64(seat.rawValue)) }
        }
        if let move {
            hash.combine(move.order.id.bits)
            for seat in move.seats { hash.combine(UInt64(seat.rawValue)) }
        }
        for fare in fares {
            guard let type = fare.type else { continue }
            hash.combine(UInt64(fare.seat.rawValue))
            hash.combine(type)
        }
        return hash.value
    }
}

/// Why a hold's options can't be met, whatever seats are free.
package enum HoldOptionError: Hashable, Sendable {
    /// The position in the request's list of a section that the layout doesn't have.
    case unknownSection(Int)
    case unknownCategory
    /// The dates of a suggestion are in different halls.
    case otherHall
    /// The hold to replace has an order, or is an exchange or the offer for a wish.
    case holdNotReplaceable
    /// The request names other seats than the hold to replace has.
    case seatsNotInHold
    case unknownAllotment
    case wrongCode
    /// The allotment has neither a code nor an opening time, so only sellers may hold its seats.
    case allotmentForSellers
    /// The allotment's seats are no longer sold.
    case allotmentClosed
    /// The allotment would close before it opens.
    case allotmentWithoutTime
    /// The event has too many allotments.
    case tooManyAllotments
    /// The order to exchange isn't confirmed, or its event is cancelled or archived.
    case orderNotExchangeable
    /// An exchange was to be paid later.
    case exchangeReserved
    /// The order to exchange was paid in another currency.
    case otherCurrency
    /// The seats are already being exchanged for a hold of another event, whose payment is open.
    case seatsPledged
    /// A refund was to be recorded as paid, but another event has the order's money.
    case paidAtOtherEvent
    /// A refund was to be recorded as paid, but its reference is that of an earlier payout.
    case paidAlready
    /// The order doesn't have these seats.
    case seatsNotInOrder
    /// An order would get another user, while the former one could still use its tickets.
    case ticketsWouldStay
    /// The seats belong to another user, and only an organizer can give them to somebody else.
    case seatsOfAnother
}
