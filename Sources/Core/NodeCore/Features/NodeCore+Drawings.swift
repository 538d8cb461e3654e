// Reads and replaces a venue's drawing, which says where each seat is on a map.
//
// The venue's layout lists its sections, rows and seats, and a new drawing must match that layout.
// For example, if row A of STALLS has 12 seats and the drawing gives it 11 positions, the drawing
// is refused. A drawing can be larger than a log entry, so it is proposed in parts.

package import Inventory
import Primitives

/// A drawing that is well formed, but not yet compared with its venue's layout.
package struct NewDrawing: Sendable {
    package let venue: VenueID
    /// The drawing, already split into parts, so that the node's thread needn't do that.
    package let parts: [DrawingPart]
    /// How many positions the drawing gives each row. If `row` is nil, how many shapes it has for
    /// the section's standing area.
    private var counts: [(section: String, row: String?, count: Int)] = []
    /// Offsets in `counts`, by a hash of the section's and the row's id. Comparing 20,000 ids as
    /// texts would block the node's thread for too long.
    private var offsets: [UInt64: Int] = [:]

    package init(venue: VenueID, parts: [DrawingPart]) {
        self.venue = venue
        self.parts = parts
    }

    package var idCount: Int { counts.count }

    /// A section's id, normalized and hashed once for all its rows.
    package struct SectionID {
        fileprivate let normalized: String
        fileprivate let hashes: (normalized: StableHash, sent: StableHash)

        package init(_ id: String) {
            normalized = id.normalized
            hashes = (NewDrawing.hash(of: normalized), NewDrawing.hash(of: id))
        }
    }

    /// Counts positions of a row, or shapes of a section.
    /// - Returns: whether the drawing has named that row or section before.
    @discardableResult
    package mutating func add(_ count: Int, section: SectionID, row: String? = nil) -> Bool {
        let rowID = row?.normalized
        let key = Self.key(section.hashes.normalized, rowID)
        let known = offsets[key]
        if known == nil { counts.append((section.normalized, rowID, 0)) }
        let offset = known ?? counts.count - 1
        counts[offset].count += count
        offsets[key] = offset
        // Version 0.1 stored a layout's ids without normalizing them, so that spelling must be
        // found, too.
        offsets[Self.key(section.hashes.sent, row)] = offset
        return known != nil
    }

    private static func hash(of section: String) -> StableHash {
        var hash = StableHash()
        hash.combine(section)
        return hash
    }

    private static func key(_ section: StableHash, _ row: String?) -> UInt64 {
        var hash = section
        if let row { hash.combine(row) }
        return hash.value
    }

    /// The first difference from the layout. Unknown ids come first. If the drawing says "AA" for
    /// row A, the error names the unknown row "AA", not the missing positions of row A.
    fileprivate func difference(from layout: Layout) -> DrawingRefusal? {
        var isInLayout = Array(repeating: false, count: counts.count)
        func count(_ section: StableHash, _ row: String?) -> Int {
            guard let offset = offsets[Self.key(section, row)] else { return 0 }
            isInLayout[offset] = true
            return counts[offset].count
        }
        var firstMismatch: DrawingRefusal?
        for section in layout.sections {
            let hash = Self.hash(of: section.id)
            let shapes = count(hash, nil)
            for row in section.rows {
                let given = row.isStanding ? shapes : count(hash, row.id)
                // A standing area needs one shape, and a row one position for each seat.
                guard firstMismatch == nil, given != (row.isStanding ? 1 : row.seats.count) else {
                    continue
                }
                firstMismatch =
                    row.isStanding
                    ? .standingShapes(section: section.id, given: given)
                    : .positions(
                        section: section.id, row: row.id, given: given, seats: row.seats.count)
            }
        }
        guard let unknown = isInLayout.firstIndex(of: false).map({ counts[$0] }) else {
            return firstMismatch
        }
        return unknown.row.map { .unknownRow(section: unknown.section, row: $0) }
            ?? .unknownSection(unknown.section)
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
        if let mismatch = drawing.difference(from: venue.layout) {
            return .refuse(.feature(.drawing(mismatch)))
        }
        let commands = drawing.parts.map { Command.system(.drawingPart($0)) }
        // `dryRun` returns nil for a command that would change the state. So an outcome means that
        // the first part would be refused, or that there is nothing to do.
        if let outcome = commands.first.flatMap({ dryRun($0) }) {
            return .answer(.outcome(outcome))
        }
        return .importVenue(commands)
    }
}
