import Primitives

/// The records at 64 neighbouring positions. Only a position's lowest six bits count.
struct SparseChunk<Record> {
    /// A bit for each position that has a record.
    private(set) var present: UInt64 = 0
    var records: [Record] = []

    func contains(_ place: Int) -> Bool { present & Self.bit(place) != 0 }

    /// The number of records before the position.
    func offset(of place: Int) -> Int { (present & (Self.bit(place) &- 1)).nonzeroBitCount }

    mutating func set(_ record: consuming Record, at place: Int) {
        if contains(place) {
            records[offset(of: place)] = record
        } else {
            records.insert(record, at: offset(of: place))
            present |= Self.bit(place)
        }
    }

    mutating func remove(at place: Int) {
        invariant(contains(place), "there is no record at \(place)")
        records.remove(at: offset(of: place))
        present &= ~Self.bit(place)
        if records.count <= records.capacity / 4 { records = records.map(\.self) }
    }

    private static func bit(_ place: Int) -> UInt64 { 1 &<< UInt64(truncatingIfNeeded: place) }
}

/// Records whose positions never change and are never reused, and of which any may be missing. A
/// missing record takes two bits, because orders of past events lie between those of live ones.
struct SparseTable<Index: TableIndex, Record> {
    private typealias Chunk = SparseChunk<Record>

    private var chunks: [Chunk] = []
    /// The number of positions, including those without a record.
    private(set) var count = 0
    private(set) var presentCount = 0
    /// The index of the next new record.
    var endIndex: Index { Index(position: count) }

    /// The positions that have a record, rising.
    var places: [Index] {
        chunks.indices.filter { chunks[$0].present != 0 }.flatMap { chunk in
            (chunk << 6..<(chunk + 1) << 6).map(Index.init).filter(contains)
        }
    }

    func contains(_ index: Index) -> Bool {
        let place = index.position
        return place >= 0 && place >> 6 < chunks.count && chunks[place >> 6].contains(place)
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
        let place = index.position
        invariant(!contains(index), "there is a record at \(place)")
        while chunks.count <= place >> 6 { chunks.append(Chunk()) }
        chunks[place >> 6].set(record, at: place)
        skip(to: place + 1)
        presentCount += 1
    }

    mutating func remove(at index: Index) {
        chunks[index.position >> 6].remove(at: index.position)
        presentCount -= 1
    }

    /// Makes sure that there are this many positions.
    mutating func skip(to place: Int) { count = max(count, place) }
}

extension SparseChunk: Sendable where Record: Sendable {}
extension SparseTable: Sendable where Record: Sendable {}
