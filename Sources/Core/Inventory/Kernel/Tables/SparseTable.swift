import Primitives

/// Records whose positions never change and are never reused, and of which any may be missing. A
/// missing record takes two bits, because orders of past events lie between those of live ones.
struct SparseTable<Index: TableIndex, Record> {
    /// 64 positions.
    fileprivate struct Chunk {
        /// A bit for each position that has a record.
        var present: UInt64 = 0
        var records: [Record] = []

        /// The number of records before the position.
        func offset(of place: Int) -> Int { (present & (Self.bit(place) &- 1)).nonzeroBitCount }

        static func bit(_ place: Int) -> UInt64 { 1 &<< UInt64(truncatingIfNeeded: place) }
    }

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
        return place >= 0 && place >> 6 < chunks.count
            && chunks[place >> 6].present & Chunk.bit(place) != 0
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
        let offset = chunks[place >> 6].offset(of: place)
        chunks[place >> 6].records.insert(record, at: offset)
        chunks[place >> 6].present |= Chunk.bit(place)
        skip(to: place + 1)
        presentCount += 1
    }

    mutating func remove(at index: Index) {
        let (chunk, offset) = (index.position >> 6, offset(ofPresent: index))
        chunks[chunk].records.remove(at: offset)
        chunks[chunk].present &= ~Chunk.bit(index.position)
        presentCount -= 1
        if chunks[chunk].records.count <= chunks[chunk].records.capacity / 4 {
            chunks[chunk].records = chunks[chunk].records.map(\.self)
        }
    }

    /// Makes sure that there are this many positions.
    mutating func skip(to place: Int) { count = max(count, place) }
}

extension SparseTable.Chunk: Sendable where Record: Sendable {}
extension SparseTable: Sendable where Record: Sendable {}
