package import Primitives

/// The *terms* that an event is created with: whether its sale is paused, whether it is listed, and
/// when the sale ends. They are part of the creation, so that there is no moment in which somebody
/// could see or buy a draft.
package struct InitialTerms: Hashable, Sendable {
    package var isPaused = false
    package var isListed = true
    package var offSaleAt: WallTime?
    package init() {}

    mutating func visitFields<Visitor: FieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("paused", &isPaused)
        try visitor.field("listed", &isListed)
        try visitor.field("off_sale_at", &offSaleAt)
    }
}

extension CreateEvent {
    /// Whether the command has terms that earlier levels can't read.
    package var hasTerms: Bool { terms != InitialTerms() || endsAt != nil || !ticketTypes.isEmpty }

    /// The event's last moment, as far as it is known.
    var lastsUntil: WallTime { endsAt ?? startsAt }

    /// The assumed length of a show without an end. Its start can't count as its end, because
    /// latecomers buy and pay at the entrance.
    private static let usualLength = Milliseconds.seconds(6 * 3_600)

    /// When the show counts as over for its sale.
    var overAt: WallTime {
        endsAt ?? min(startsAt, WallTime(.max - Self.usualLength.rawValue)) + Self.usualLength
    }

    /// When the sale to the public ends. Nil if it doesn't.
    @inline(__always) func saleEnd(_ offSaleAt: WallTime?, _ level: FeatureLevel) -> WallTime? {
        var endsWithShow = level.endsSalesWithShows
        // A planted bug, which only the simulator can switch on.
        plant(.saleOutlastsShow) { endsWithShow = false }
        return offSaleAt ?? (endsWithShow ? overAt : nil)
    }

    /// The request body's hash, mixed with the terms, for recognising a repeated request. A stored
    /// hash that equals only `bodyHash` also counts as a match, because an earlier version that
    /// ignored the terms may have created the event from the same request.
    var storedHash: UInt128 {
        guard hasTerms else { return bodyHash }
        // Mixes in the sale's end (-1 for none), a bit for each flag, and a 4 that is always set.
        let end = UInt64(bitPattern: terms.offSaleAt?.rawValue ?? -1)
        return bodyHash ^ UInt128(endAndTypesHash) << 64
            ^ (UInt128(end) << 8 | 4 | (terms.isPaused ? 2 : 0) | (terms.isListed ? 1 : 0))
    }

    /// A hash of the event's end and its ticket types. The order of a type's prices doesn't affect
    /// it.
    private var endAndTypesHash: UInt64 {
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

    /// Checks the terms by the same rules as a change. The sale's times are only checked if the
    /// sale has an end.
    func termsError(in layout: Layout, _ level: FeatureLevel) -> EventChangeError? {
        if endsTooEarly { return .endBeforeStart }
        return terms.offSaleAt.flatMap { timeError(endingAt: $0, level) }
            ?? ticketTypes.firstError(in: layout, by: level) ?? defaultTypeError
    }

    var defaultTypeError: EventChangeError? {
        sellersTypes?.contains { $0 == ticketTypes.first?.id } == true
            ? .defaultTypeForSellers : nil
    }
}

extension EventRow {
    /// Moves the terms from the stored command to the row's `terms`, where later changes find them.
    mutating func takeInitialTerms() {
        guard content.hasTerms else { return }
        var first = EventTerms(revision: .zero)
        first.status = content.terms.isPaused ? .paused : .onSale
        first.isListed = content.terms.isListed
        first.offSaleAt = content.terms.offSaleAt
        content.bodyHash = content.storedHash
        terms = first
        content.terms = InitialTerms()
    }
}
