package import Primitives

/// The terms that an event has from its first moment, so that nobody can see or buy a draft.
package struct InitialTerms: Hashable, Sendable {
    package var isPaused = false
    package var isListed = true
    package var offSaleAt: WallTime?
    package init() {}

    mutating func visitFields<Visitor: FieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.field("paused", &isPaused)
        try visitor.field("listed", &isListed)
        try visitor.field("off_sale_at", &offSaleAt)
    }
}

extension CreateEvent {
    /// Whether the command has terms that earlier levels can't read.
    package var hasTerms: Bool { terms != InitialTerms() || endsAt != nil || !ticketTypes.isEmpty }

    /// The show's last moment, as far as it is known.
    var lastsUntil: WallTime { endsAt ?? startsAt }

    /// The body's hash with the terms added. An event that has only `bodyHash` may have been made
    /// from the same request by a release that ignored the terms, so it counts as a match, too.
    var storedHash: UInt128 {
        guard hasTerms else { return bodyHash }
        let end = UInt64(bitPattern: terms.offSaleAt?.rawValue ?? -1)
        return bodyHash ^ UInt128(showHash) << 64
            ^ (UInt128(end) << 8 | 4 | (terms.isPaused ? 2 : 0) | (terms.isListed ? 1 : 0))
    }

    /// The same for the same prices in any order.
    private var showHash: UInt64 {
        var hash = StableHash()
        hash.combine(endsAt)
        for type in ticketTypes {
            hash.combine(type.id)
            hash.combine(type.name)
            hash.combine(
                type.prices.reduce(0 as UInt64) { sum, price in
                    var hash = StableHash(seed: UInt64(bitPattern: price.amount))
                    hash.combine(price.section)
                    return sum &+ hash.value
                })
        }
        return hash.value
    }

    /// The same rules as for a change. The sale's times are only checked if the sale has an end.
    func termsFault(in layout: Layout, _ level: FeatureLevel) -> EventFault? {
        if endsTooEarly { return .endBeforeStart }
        return terms.offSaleAt.flatMap { timeFault(endingAt: $0, level) }
            ?? ticketTypes.fault(in: layout) ?? defaultTypeFault
    }

    var defaultTypeFault: EventFault? {
        sellersTypes?.contains { $0 == ticketTypes.first?.id } == true
            ? .defaultTypeForSellers : nil
    }
}

extension EventRow {
    /// Moves the terms from the command to their place in the row, where changes find them.
    mutating func takeInitialTerms() {
        guard content.hasTerms else { return }
        var first = EventTerms(revision: .zero)
        first.status = content.terms.isPaused ? .paused : .onSale
        first.isListed = content.terms.isListed
        first.offSaleAt = content.terms.offSaleAt
        content.bodyHash = content.storedHash
        (terms, content.terms) = (first, InitialTerms())
    }
}
