import Primitives

/// An array that grows in chunks, so that no append has to move millions of elements.
struct ChunkedArray<Index: TableIndex, Element> {
    private static var chunkBits: Int { 10 }
    fileprivate static var chunkSize: Int { 1 << chunkBits }
    /// All chunks are full except the last, and those that `RecordTable` has emptied.
    fileprivate var chunks: [[Element]] = []
    fileprivate(set) var count = 0
    var endIndex: Index { Index(position: count) }
    var indices: Range<Index> { Index(position: 0)..<endIndex }

    mutating func append(_ element: consuming Element) {
        if count == chunks.count << Self.chunkBits { chunks.append([]) }
        chunks[chunks.count - 1].append(element)
        count += 1
    }

    subscript(index: Index) -> Element {
        unsafeAddress { address(of: index) }
        _modify { yield &chunks[Self.chunk(of: index)][index.position & (Self.chunkSize - 1)] }
    }

    /// Only for `unsafeAddress`, during which Swift keeps the array alive and unchanged. A getter
    /// would copy the whole record to read one field, and an event has hundreds of bytes.
    @inline(__always) func address(of index: Index) -> UnsafePointer<Element> {
        chunks[Self.chunk(of: index)].withUnsafeBufferPointer { chunk in
            let offset = index.position & (Self.chunkSize - 1)
            guard offset < chunk.count, let start = chunk.baseAddress else {
                invariantFailure("there is no record at \(index.position)")
            }
            return start + offset
        }
    }

    static func chunk(repeating element: Element) -> [Element] {
        Array(repeating: element, count: chunkSize)
    }

    /// If all elements in the index's chunk satisfy `isAlike`, replaces it with the shared `chunk`.
    /// That frees its memory until one of its elements changes.
    mutating func share(_ chunk: [Element], at index: Index, if isAlike: (Element) -> Bool) {
        let own = chunks[Self.chunk(of: index)]
        guard own.count == chunk.count, isAlike(own[own.count - 1]), own.allSatisfy(isAlike) else {
            return
        }
        chunks[Self.chunk(of: index)] = chunk
    }

    fileprivate static func chunk(of index: Index) -> Int { index.position &>> chunkBits }
}

extension ChunkedArray: Sendable where Element: Sendable {}

/// A record that is replaced by a small placeholder when it is removed.
protocol Removable {
    static var vacant: Self { get }
    var isVacant: Bool { get }
}

/// Records whose positions never change and are never reused. Memory is freed one chunk at a time,
/// so the position of a removed record can't be read. Use `presentIndices` to go through the
/// records that are left.
struct RecordTable<Index: TableIndex, Record: Removable> {
    private typealias Records = ChunkedArray<Index, Record>
    private var records = Records()

    /// The number of positions, including those of removed records.
    var count: Int { records.count }
    /// The index of the next new record.
    var endIndex: Index { records.endIndex }

    /// The positions that have a record, rising.
    var presentIndices: [Index] {
        records.chunks.indices.filter { !records.chunks[$0].isEmpty }.flatMap { chunk in
            records.chunks[chunk].indices.filter { !records.chunks[chunk][$0].isVacant }
                .map { Index(position: chunk * Records.chunkSize + $0) }
        }
    }

    /// Whether the position has a record that was not removed.
    func contains(_ index: Index) -> Bool {
        guard 0..<count ~= index.position, !records.chunks[Records.chunk(of: index)].isEmpty
        else { return false }
        return !records[index].isVacant
    }

    /// The position must have a record.
    subscript(index: Index) -> Record {
        @inline(__always) unsafeAddress {
            expectRecord(at: index)
            return records.address(of: index)
        }
        _modify {
            expectRecord(at: index)
            yield &records[index]
        }
    }

    /// Only debug builds check this, because holds come here very often. Without the check, access
    /// fails only if the whole chunk is gone, and tests seldom remove a thousand records.
    private func expectRecord(at index: Index) {
        #if DEBUG
            invariant(contains(index), "there is no record at \(index.position)")
        #endif
    }

    mutating func append(_ record: consuming Record) { records.append(record) }

    mutating func remove(at index: Index) {
        records[index] = .vacant
        let chunk = Records.chunk(of: index)
        let size = Records.chunkSize
        // Records usually leave in order, so one of the chunk's ends stays until last.
        guard records.chunks[chunk].count == size, records.chunks[chunk][0].isVacant,
            records.chunks[chunk][size - 1].isVacant, records.chunks[chunk].allSatisfy(\.isVacant)
        else { return }
        records.chunks[chunk] = []
    }

    /// Continues at this position, as if all earlier positions had records that were removed.
    mutating func skip(to index: Int) {
        let size = Records.chunkSize
        while count < index {
            if count % size == 0, index - count >= size {
                records.chunks.append([])
                records.count += size
            } else {
                append(.vacant)
            }
        }
    }
}

extension RecordTable: Sendable where Record: Sendable {}
