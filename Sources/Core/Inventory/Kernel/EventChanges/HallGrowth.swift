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
        var first = Array(sections.prefix(other.sections.count))
        if let last = first.indices.last, first.count == other.sections.count,
            let own = first[last].rows.first, let former = other.sections[last].rows.first,
            own.isStanding, former.isStanding, own.seats.count > former.seats.count
        {
            first[last].rows[0] = former
        }
        return LayoutCodec.encode(first) == LayoutCodec.encode(other.sections)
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
