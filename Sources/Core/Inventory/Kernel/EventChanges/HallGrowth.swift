package import Primitives

// A show gains seats by moving to a venue that begins with its present sections. Seats are known
// by their indices, so all holds, orders and ticket codes stay as they are.

/// A venue that an event has left for a larger one.
package struct FormerVenue: Hashable, Sendable {
    package var venue: VenueID
    package var seatCount: UInt32
    /// The shard's last hold before the change.
    package var lastHold: UInt64
    /// The event's revision before the change.
    package var revision: Revision
    /// The most times that an event can move.
    package static let countMax = 100
}

extension FormerVenue: FieldValue {
    package static var blank: Self {
        FormerVenue(venue: .blank, seatCount: 0, lastHold: 0, revision: .zero)
    }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("venue_id", &venue)
        try visitor.field("seat_count", &seatCount)
        try visitor.field("last_hold_no", &lastHold)
        try visitor.field("revision", &revision)
    }
}

extension EventShard {
    /// Moves the event's row to the venue.
    /// - Returns: the venue's layout.
    func move(_ row: inout EventRow, from layout: Layout, to id: VenueID, _ scope: EntryScope)
        throws(Refusal) -> Layout
    {
        guard let venue = scope.venue(id), let present = scope.venue(row.content.venue),
            Owner(venue.row.content.owner).organization
                == Owner(present.row.content.owner).organization
        else { throw .eventInvalid(.unknownVenue) }
        guard venue.layout.extends(layout) else { throw .eventInvalid(.otherSeats) }
        // Otherwise a stored key such as `A` would pass from the row to the new section.
        let added = venue.layout.sections.dropFirst(layout.sections.count)
        if let section = added.first(where: { layout.scope(ofPriced: $0.id) != nil }) {
            throw .eventInvalid(.sectionIDTaken(section.id))
        }
        guard row.formerVenues.count < FormerVenue.countMax else {
            throw .eventInvalid(.tooManyVenues)
        }
        guard !forbidsGrowth(ofEvent: EventIndex(number: row.number)) else {
            throw .eventInvalid(.drawPending)
        }
        row.formerVenues.append(
            FormerVenue(
                venue: row.content.venue, seatCount: row.seatCount, lastHold: holds.lastNumber,
                revision: row.revision))
        row.content.venue = id
        row.seatCount = UInt32(venue.layout.seatCount)
        return venue.layout
    }
}

extension Layout {
    /// Whether this layout begins with the other's sections. Only the last of them may differ, by
    /// having more standing places.
    package func extends(_ other: Layout) -> Bool {
        guard sections.count >= other.sections.count else { return false }
        return other.sections.indices.allSatisfy { index in
            let (own, former) = (sections[index], other.sections[index])
            return own.id.hasSameUTF8(as: former.id) && own.name.hasSameUTF8(as: former.name)
                && own.color ?? "" == former.color ?? ""
                && own.rows.elementsEqual(former.rows) {
                    $0.hasSeats(of: $1, mayBeLonger: index == other.sections.count - 1)
                }
        }
    }
}

extension LayoutRow {
    /// A request may have a range where an answer lists the labels.
    fileprivate func hasSeats(of other: LayoutRow, mayBeLonger: Bool) -> Bool {
        guard id.hasSameUTF8(as: other.id), isStanding == other.isStanding, marks == other.marks
        else { return false }
        switch (seats, other.seats) {
        case (.range(let first, let last), .range(let formerFirst, let formerLast)):
            return first == formerFirst
                && (last == formerLast || isStanding && mayBeLonger && last > formerLast)
        case (.labels(let labels), .labels(let former)):
            return labels.elementsEqual(former) { $0.hasSameUTF8(as: $1) }
        case (.range(let first, let last), .labels(let labels)),
            (.labels(let labels), .range(let first, let last)):
            return labels.elementsEqual(first...last) { $0.utf8.elementsEqual(String($1).utf8) }
        }
    }
}

extension EventContent {
    /// If the seat was added after this hold was made, the number of the first hold after that.
    @inline(__always) func firstHold(toKnow seat: SeatIndex, after number: UInt64) -> UInt64? {
        guard !formerVenues.isEmpty else { return nil }
        return formerVenues.last { $0.seatCount <= seat.rawValue && number <= $0.lastHold }
            .map { $0.lastHold + 1 }
    }
}
