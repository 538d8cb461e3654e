package import Primitives

// Encodes a venue's seating layout for the log and the files, and splits the bytes into parts that
// each fit into a log entry.

/// Why bytes can't be read as a layout.
package enum LayoutCodecError: Error, Hashable, Sendable {
    case bytes(ByteReaderError)
    case unknownVersion(UInt8)
    case unknownRowKind(UInt8)
    /// A row's range ends before it begins.
    case emptyRange
    /// A seat has a mark that this version doesn't know.
    case unknownMarks(UInt8)
    case tooManySeats
}

/// The stored form of a layout, from which its hash is computed. In version 1, all integers are
/// varints, and strings are preceded by their length. It has a version and a section count. A
/// section has an id, a name, a color (empty for none) and a row count. A row has an id and a kind,
/// followed by the first and last number of a range (kind 0), or a count and labels (kind 1).
/// Version 2 adds standing places, which have no id but a count (kind 2), and labels that are each
/// followed by their `SeatMarks` (kind 3).
package enum LayoutCodec {
    static let version: UInt8 = 1
    static let versionWithMarks: UInt8 = 2

    enum RowKind: UInt8 {
        case range = 0
        case labels = 1
        case standing = 2
        case markedLabels = 3
    }

    /// Whether an encoded layout, or its first part, can only be read at feature level 8 or above.
    package static func hasMarks(_ bytes: [UInt8]) -> Bool { bytes.first == versionWithMarks }

    /// The layout's bytes. Equal sections have equal bytes, and so equal hashes.
    package static func encode(_ sections: [LayoutSection]) -> [UInt8] {
        var writer = ByteWriter(capacity: 4_096)
        // If nothing needs the later version, layouts keep their bytes, and so their hashes.
        let hasMarks = sections.contains { section in
            section.rows.contains { $0.isStanding || !$0.marks.isEmpty }
        }
        writer.u8(hasMarks ? versionWithMarks : version)
        writer.varint(UInt64(sections.count))
        for section in sections {
            writer.string(section.id)
            writer.string(section.name)
            writer.string(section.color ?? "")
            writer.varint(UInt64(section.rows.count))
            for row in section.rows { encode(row, to: &writer) }
        }
        return writer.bytes
    }

    /// The hash of an encoded layout, which is its public name.
    package static func hash(ofEncoded bytes: [UInt8]) -> UInt128 { SHA256.first128(bytes) }

    /// Reads a layout with at most `Layout.seatCountMax` seats. Names may still repeat, because
    /// that is checked when a request arrives.
    package static func decode(_ bytes: [UInt8]) throws(LayoutCodecError) -> Layout {
        try decode(bytes, hash: hash(ofEncoded: bytes))
    }

    /// - Parameter hash: the hash of the bytes, if it is already known.
    static func decode(_ bytes: [UInt8], hash: UInt128) throws(LayoutCodecError) -> Layout {
        var reader = LayoutReader()
        reader.read(bytes)
        return try reader.layout(hash: hash)
    }

    private static func encode(_ row: LayoutRow, to writer: inout ByteWriter) {
        writer.string(row.id)
        switch row.seats {
        case .range(_, let last) where row.isStanding:
            writer.u8(RowKind.standing.rawValue)
            writer.varint(UInt64(last))
        case .range(let first, let last):
            writer.u8(RowKind.range.rawValue)
            writer.varint(UInt64(first))
            writer.varint(UInt64(last))
        case .labels(let labels):
            writer.u8((row.marks.isEmpty ? RowKind.labels : .markedLabels).rawValue)
            writer.varint(UInt64(labels.count))
            for (position, label) in labels.enumerated() {
                writer.string(label)
                if !row.marks.isEmpty { writer.u8(row.marks[position].rawValue) }
            }
        }
    }
}

extension ImportVenuePart {
    /// Limit for one part, so that it fits into an entry of the log.
    package static let bytesMax = 128 * 1_024
    /// Limit for one venue. A body of 16 MiB can't need more, but a node's settings may allow
    /// larger ones.
    package static let countMax: UInt32 = 128
    /// Limit for an encoded layout.
    package static let layoutBytesMax = bytesMax * Int(countMax)

    /// The usual size of a part. A node decodes this many bytes in a millisecond or two.
    private static let bytesUsual = 32 * 1_024

    /// Splits an encoded layout into parts, in order.
    package static func split(_ layout: [UInt8], of venue: VenueID) -> [ImportVenuePart] {
        parts(pieces(of: layout), of: venue)
    }

    /// The piece of the layout for each part. Parts are only larger than usual if there would be
    /// too many.
    package static func pieces(of layout: [UInt8]) -> [[UInt8]] {
        let size = max(bytesUsual, (layout.count + Int(countMax) - 1) / Int(countMax))
        return stride(from: 0, to: max(1, layout.count), by: size).map { start in
            Array(layout[start..<min(start + size, layout.count)])
        }
    }

    /// The parts with these pieces.
    package static func parts(_ pieces: [[UInt8]], of venue: VenueID) -> [ImportVenuePart] {
        pieces.enumerated().map { part, bytes in
            ImportVenuePart(
                venue: venue, part: UInt32(part), count: UInt32(pieces.count), bytes: bytes)
        }
    }
}
