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
    package var hasTerms: Bool { terms != InitialTerms() }

    /// The body's hash with the terms added. An event that has only `bodyHash` may have been made
    /// from the same request by a release that ignored the terms, so it counts as a match, too.
    var storedHash: UInt128 {
        guard hasTerms else { return bodyHash }
        let end = UInt64(bitPattern: terms.offSaleAt?.rawValue ?? -1)
        return bodyHash
            ^ (UInt128(end) << 8 | 4 | (terms.isPaused ? 2 : 0) | (terms.isListed ? 1 : 0))
    }

    /// The same rule as for a change, if the sale has an end.
    var timeFault: EventFault? { terms.offSaleAt.flatMap { timeFault(endingAt: $0) } }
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
