package import Inventory
import Primitives

/// A drawing that is well formed, but not yet compared with its venue's layout.
package struct NewDrawing: Sendable {
    package var venue: VenueID
    /// Already split, because the node's thread has no time for that.
    package var parts: [DrawingPart]
    /// The number of positions, by section and row.
    package var positions: [String: [String: Int]]
    /// The number of shapes that name each section.
    package var shapes: [String: Int]

    package init(
        venue: VenueID, parts: [DrawingPart], positions: [String: [String: Int]],
        shapes: [String: Int]
    ) {
        self.venue = venue
        self.parts = parts
        self.positions = positions
        self.shapes = shapes
    }

    /// The first difference from the layout. A misspelt row is reported before the row that it
    /// leaves without positions.
    fileprivate func difference(from layout: Layout) -> DrawingRefusal? {
        let known = Set(layout.sections.map(\.id.normalized))
        let unknown = [Array(positions.keys), Array(shapes.keys)].joined().lazy
        if let id = unknown.filter({ !known.contains($0) }).min() { return .unknownSection(id) }
        for section in layout.sections {
            let id = section.id.normalized
            let given = positions[id] ?? [:]
            let rows = section.rows.filter { !$0.isStanding }
            let wrong = rows.first { given[$0.id.normalized] != $0.seats.count }
            if wrong != nil || given.count > rows.count {
                let ids = Set(rows.map(\.id.normalized))
                if let row = given.keys.lazy.filter({ !ids.contains($0) }).min() {
                    return .unknownRow(section: id, row: row)
                }
            }
            if let wrong {
                return .positions(
                    section: id, row: wrong.id, given: given[wrong.id.normalized] ?? 0,
                    seats: wrong.seats.count)
            }
            if rows.isEmpty, shapes[id] != 1 {
                return .standingShapes(section: id, given: shapes[id] ?? 0)
            }
        }
        return nil
    }
}

extension NodeCore {
    func read(drawingOf venue: VenueID) -> Answer {
        guard inventory.venue(venue) != nil else { return .outcome(.refused(.notFound(.venue))) }
        let drawing = inventory.drawing(of: venue)
        return .outcome(
            drawing.map { .feature(.drawing($0)) } ?? .refused(.feature(.drawing(.notFound))))
    }

    mutating func plan(_ drawing: NewDrawing) -> Plan {
        guard let venue = inventory.venue(drawing.venue) else { return .refuse(.notFound(.venue)) }
        if let fault = drawing.difference(from: venue.layout) {
            return .refuse(.feature(.drawing(fault)))
        }
        let commands = drawing.parts.map { Command.system(.drawingPart($0)) }
        if let outcome = commands.first.flatMap({ judge($0) }) { return .answer(.outcome(outcome)) }
        guard members.featureLevel >= .wholeLives else {
            return .answer(.unavailable(.membersAreOlder))
        }
        return .importVenue(commands)
    }
}
