import Primitives

/// A piece of a venue's drawing, the JSON document that says where its seats are on the map. A
/// drawing can be too large for one log entry, so it is sent in parts. They follow each other in
/// the log, and the last one replaces the venue's drawing. This struct is both the command and the
/// stored row.
package struct DrawingPart: Hashable, Sendable {
    package var venue: VenueID
    /// The hash of the whole document, which identifies the drawing.
    package var hash: UInt128
    /// From 0 to `count` - 1.
    package var number: UInt32
    package var count: UInt32
    package var bytes: [UInt8]
    /// The hash of the drawing that the organizer has seen, or `noDrawing`. Nil replaces any
    /// drawing. Only the command has this field, and the stored row doesn't.
    package var replaces: UInt128?

    package static let noDrawing: UInt128 = 0

    package init(
        venue: VenueID, hash: UInt128, number: UInt32, count: UInt32, bytes: [UInt8],
        replaces: UInt128? = nil
    ) {
        self.venue = venue
        self.hash = hash
        self.number = number
        self.count = count
        self.bytes = bytes
        self.replaces = replaces
    }

    /// Splits a drawing into parts that fit into entries.
    package static func parts(
        of document: [UInt8], for venue: VenueID, replacing seen: UInt128? = nil
    ) -> [DrawingPart] {
        let pieces = ImportVenuePart.pieces(of: document)
        let hash = SHA256.first128(document)
        return pieces.enumerated().map { number, bytes in
            DrawingPart(
                venue: venue, hash: hash, number: UInt32(number), count: UInt32(pieces.count),
                bytes: bytes, replaces: seen)
        }
    }

    var rowHash: UInt64 {
        var row = RowHash.start(72, UInt64(number) << 32 | UInt64(count))
        row.combine(venue.bits)
        row.combine(hash)
        row.combine(bytes)
        return row.value
    }
}

/// Why a drawing can't be read or stored.
package enum DrawingRefusal: Hashable, Sendable {
    case notFound
    /// Somebody else has replaced the drawing since the organizer read it.
    case replaced
    case unknownSection(String)
    case unknownRow(section: String, row: String)
    /// The drawing gives a row more or fewer positions than it has seats.
    case positions(section: String, row: String, given: Int, seats: Int)
    case standingShapes(section: String, given: Int)
}
