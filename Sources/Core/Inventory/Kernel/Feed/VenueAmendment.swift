package import Primitives

/// The latest change of a venue's name, time zone or address.
///
/// The feed reports it as a change of each coming event there. A command touches only one shard, so
/// the events' shards can't store these changes. They are derived whenever the feed is read.
package struct VenueAmendment: Hashable, Sendable {
    package var index: LogIndex
    package var at: WallTime
    package init(index: LogIndex, at: WallTime) {
        self.index = index
        self.at = at
    }

    /// An event's number is added to this step, so a derived change always has the same position,
    /// after the stored changes of its entry.
    fileprivate static let firstStep: UInt32 = 1 << 31
}

extension VenueAmendment: FieldValue {
    package static var blank: Self { VenueAmendment(index: .zero, at: .zero) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("index", &index.rawValue)
        try visitor.field("at", &at)
    }
}

typealias DerivedChange = (position: FeedPosition, change: KeptChange)

extension Inventory {
    /// The changes that amended venues cause after this position, in the feed's order.
    func venueChanges(after start: FeedPosition) -> [DerivedChange] {
        guard start < .end(of: system.lastAmendedIndex) else { return [] }
        let amendments = system.venues.compactMapValues { venue in
            venue.row.amendment.flatMap { start < .end(of: $0.index) ? $0 : nil }
        }
        return eventShards.indices.flatMap { eventShards[$0].changes(causedBy: amendments) }
            .filter { start < $0.position }.sorted { $0.position < $1.position }
    }
}

extension EventShard {
    fileprivate func changes(causedBy amendments: [VenueID: VenueAmendment]) -> [DerivedChange] {
        var changes: [DerivedChange] = []
        for index in events.presentIndices {
            guard !events[index].isArchived, !events[index].isCancelled,
                let amendment = amendments[events[index].row.content.venue],
                events[index].row.createdAt < amendment.at,
                amendment.at < events[index].row.content.lastsUntil
            else { continue }
            let row = FeedRow(
                index: amendment.index, step: VenueAmendment.firstStep | index.number,
                at: amendment.at, kind: .eventChanged, event: index, seats: [],
                details: .change(.venueChanged, formerStart: nil))
            let position = FeedPosition(index: row.index, shard: id, step: row.step)
            changes.append((position, (row, index.number)))
        }
        return changes
    }
}
