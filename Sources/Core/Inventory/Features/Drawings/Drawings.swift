import Primitives

/// A venue's drawing: where its seats and shapes are on the map. No rule of the sale depends on it,
/// so the inventory keeps only the document that clients get. It arrives in `DrawingPart`s.
package struct Drawing: Sendable {
    package let venue: VenueID
    package let hash: UInt128
    package fileprivate(set) var document: [UInt8]
    fileprivate var partCount: UInt32 = 0
    /// The sum of its parts' hashes.
    fileprivate var digest: UInt64 = 0

    package init(venue: VenueID, hash: UInt128, document: [UInt8] = []) {
        self.venue = venue
        self.hash = hash
        self.document = document
    }

    fileprivate mutating func append(_ part: DrawingPart) {
        document += part.bytes
        partCount += 1
        digest &+= part.rowHash
    }

    fileprivate func isContinued(by part: DrawingPart) -> Bool {
        (venue, hash, partCount) == (part.venue, part.hash, part.number)
    }
}

/// A change of the drawings' rows. Changes are carried out in their order.
package enum DrawingChange: Sendable {
    case add(DrawingPart)
    case remove(VenueID, hash: UInt128)

    /// Applies the change to in-memory rows, as SQLite's table would.
    func apply(to stored: inout [DrawingPart]) {
        switch self {
        case .add(let part):
            stored.append(part)
            stored.sort { ($0.venue, $0.hash, $0.number) < ($1.venue, $1.hash, $1.number) }
        case .remove(let venue, let hash):
            stored.removeAll { $0.venue == venue && $0.hash == hash }
        }
    }
}

/// The drawings of all venues, in the system shard.
struct Drawings: Sendable {
    fileprivate var published: [VenueID: Drawing] = [:]
    /// A leader proposes one drawing after the other, so only one can be incomplete. If that leader
    /// fails, the parts stay until the next drawing begins.
    private var incomplete: Drawing?
    /// The sum of all parts' hashes.
    private(set) var digest: UInt64 = 0

    init() {}

    /// - Parameter rows: each drawing's parts, in their order.
    init(_ rows: [DrawingPart]) throws(InventoryRestoreError) {
        for row in rows {
            // This loop loads the complete drawings, and uses `incomplete` to assemble each one.
            // The one drawing that really lacks its last parts may be anywhere among the rows, so
            // it is loaded afterwards.
            if row.number == 0 { incomplete = Drawing(venue: row.venue, hash: row.hash) }
            guard incomplete?.isContinued(by: row) == true else {
                throw .inconsistent("the drawing of \(row.venue.text) lacks a part")
            }
            incomplete?.append(row)
            if row.number + 1 == row.count { published[row.venue] = incomplete.take() }
        }
        digest = published.values.reduce(0) { $0 &+ $1.digest }
        incomplete = nil
        for row in rows where published[row.venue]?.hash != row.hash { appendToIncomplete(row) }
    }

    /// The part's answer if it changes nothing.
    func dryRun(_ part: DrawingPart) -> Outcome? {
        let present = published[part.venue]
        if let present, present.hash == part.hash { return .feature(.drawing(present)) }
        // Refuse if somebody else has replaced the drawing that the organizer last read.
        if let seen = part.replaces, seen != present?.hash ?? DrawingPart.noDrawing {
            return .refused(.feature(.drawing(.replaced)))
        }
        let fits = part.number == 0 || incomplete?.isContinued(by: part) == true
        return fits && part.number < part.count ? nil : .refused(.layoutIncomplete)
    }

    mutating func apply(_ part: DrawingPart, _ changes: inout [DrawingChange]) -> Outcome {
        if let answer = dryRun(part) { return answer }
        // A first part discards the parts of an upload that was never finished.
        if part.number == 0 { remove(incomplete.take(), &changes) }
        var row = part
        row.replaces = nil
        appendToIncomplete(row)
        changes.append(.add(row))
        // The last part publishes the drawing, and removes the venue's former one.
        guard part.number + 1 == part.count, let drawing = incomplete.take() else { return .done }
        remove(published.updateValue(drawing, forKey: part.venue), &changes)
        return .feature(.drawing(drawing))
    }

    private mutating func appendToIncomplete(_ row: DrawingPart) {
        if incomplete == nil { incomplete = Drawing(venue: row.venue, hash: row.hash) }
        incomplete?.append(row)
        digest &+= row.rowHash
    }

    private mutating func remove(_ drawing: Drawing?, _ changes: inout [DrawingChange]) {
        guard let drawing else { return }
        digest &-= drawing.digest
        changes.append(.remove(drawing.venue, hash: drawing.hash))
    }
}

extension Inventory {
    package func drawing(of venue: VenueID) -> Drawing? {
        system.features.drawings.published[venue]
    }
}
