import Primitives

// A table for orders, payments and refunds, of which only some are in memory. It stores each run of
// 64 positions as a bitmap and an array of the records that are present. For example, if only
// positions 1 and 5 have records, bits 1 and 5 are set, and position 5 is at offset 1.

/// The records at 64 neighbouring positions. Only a position's lowest six bits count.
struct SparseChunk<Record> {
    /// A bit for each position that has a record.
    private(set) var present: UInt64 = 0
    var records: [Record] = []

    func contains(_ position: Int) -> Bool { present & Self.bit(position) != 0 }

    /// The number of records before the position.
    func offset(of position: Int) -> Int { (present & (Self.bit(position) &- 1)).nonzeroBitCount }

    mutating func set(_ record: consuming Record, at position: Int) {
        if contains(position) {
            records[offset(of: position)] = record
        } else {
            records.insert(record, at: offset(of: position))
            present |= Self.bit(position)
        }
    }

    mutating func remove(at position: Int) {
        invariant(contains(position), "there is no record at \(position)")
        records.remove(at: offset(of: position))
        present &= ~Self.bit(position)
        if records.count <= records.capacity / 4 { records = records.map(\.self) }
    }

    private static func bit(_ position: Int) -> UInt64 {
        1 &<< UInt64(truncatingIfNeeded: position)
    }
}

/// Records whose positions never change and are never reused, and of which any may be missing. A
/// chunk without records takes 16 bytes, which is two bits for each position. That matters because
/// the evicted orders of archived events lie between those of live ones.
struct SparseTable<Index: TableIndex, Record> {
    private typealias Chunk = SparseChunk<Record>

    private var chunks: [Chunk] = []
    /// The number of positions, including those without a record.
    private(set) var count = 0
    private(set) var presentCount = 0
    /// The index of the next new record.
    var endIndex: Index { Index(position: count) }

    /// The positions that have a record, rising.
    var presentIndices: [Index] {
        chunks.indices.filter { chunks[$0].present != 0 }.flatMap { chunk in
            (chunk << 6..<(chunk + 1) << 6).map(Index.init).filter(contains)
        }
    }

    func contains(_ index: Index) -> Bool {
        let position = index.position
        return position >= 0 && position >> 6 < chunks.count
            && chunks[position >> 6].contains(position)
    }

    /// The position must have a record. A getter would copy all of it to read one field.
    subscript(index: Index) -> Record {
        unsafeAddress {
            let offset = offset(ofPresent: index)
            return chunks[index.position >> 6].records.withUnsafeBufferPointer {
                $0.baseAddress.unsafelyUnwrapped + offset
            }
        }
        _modify { yield &chunks[index.position >> 6].records[offset(ofPresent: index)] }
    }

    @inline(__always) private func offset(ofPresent index: Index) -> Int {
        invariant(contains(index), "there is no record at \(index.position)")
        return chunks[index.position >> 6].offset(of: index.position)
    }

    /// The position must not have a record.
    mutating func insert(_ record: consuming Record, at index: Index) {
        let position = index.position
        invariant(!contains(index), "there is a record at \(position)")
        while chunks.count <= position >> 6 { chunks.append(Chunk()) }
        chunks[position >> 6].set(record, at: position)
        skip(to: position + 1)
        presentCount += 1
    }

    mutating func remove(at index: Index) {
        chunks[index.position >> 6].remove(at: index.position)
        presentCount -= 1
    }

    /// Makes sure that there are this many positions.
    mutating func skip(to position: Int) { count = max(count, position) }
}

extension SparseChunk: Sendable where Record: Sendable {}
extension SparseTable: Sendable where Record: Sendable {}
