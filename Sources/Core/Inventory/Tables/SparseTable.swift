import Primitives

/// Records whose positions never change and are never reused, and of which any may be missing. A
/// missing record takes two bits, because orders of past events lie between those of live ones.
struct SparseTable<Record> {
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

    /// The positions that have a record, rising.
    var places: [Int] {
        chunks.indices.filter { chunks[$0].present != 0 }.flatMap { chunk in
            (chunk << 6..<(chunk + 1) << 6).filter(contains)
        }
    }

    func contains(_ place: Int) -> Bool {
        place >= 0 && place >> 6 < chunks.count
            && chunks[place >> 6].present & Chunk.bit(place) != 0
    }

    /// The position must have a record. A getter would copy all of it to read one field.
    subscript(place: Int) -> Record {
        unsafeAddress {
            let offset = offset(ofPresent: place)
            return chunks[place >> 6].records.withUnsafeBufferPointer {
                $0.baseAddress.unsafelyUnwrapped + offset
            }
        }
        _modify { yield &chunks[place >> 6].records[offset(ofPresent: place)] }
    }

    @inline(__always) private func offset(ofPresent place: Int) -> Int {
        invariant(contains(place), "there is no record at \(place)")
        return chunks[place >> 6].offset(of: place)
    }

    /// The position must not have a record.
    mutating func insert(_ record: consuming Record, at place: Int) {
        invariant(!contains(place), "there is a record at \(place)")
        while chunks.count <= place >> 6 { chunks.append(Chunk()) }
        let offset = chunks[place >> 6].offset(of: place)
        chunks[place >> 6].records.insert(record, at: offset)
        chunks[place >> 6].present |= Chunk.bit(place)
        skip(to: place + 1)
        presentCount += 1
    }

    mutating func remove(at place: Int) {
        let (chunk, offset) = (place >> 6, offset(ofPresent: place))
        chunks[chunk].records.remove(at: offset)
        chunks[chunk].present &= ~Chunk.bit(place)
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
