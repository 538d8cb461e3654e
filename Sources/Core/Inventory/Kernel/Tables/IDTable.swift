import Primitives

/// Maps 128-bit keys to the positions of their records, using open addressing with linear probing,
/// and backward-shift deletion instead of tombstones (Knuth, volume 3, 6.4, algorithm R). An entry
/// has only the position and 32 bits of the key's hash. The key itself is read from the record. The
/// table is split into segments that grow one at a time, so that no single insertion moves a table
/// of millions.
struct IDTable<Index: TableIndex>: Sendable {
    private static var segmentBits: UInt64 { 6 }
    private var segments = [Segment](repeating: Segment(), count: 1 << segmentBits)

    /// The position of the record with this key. `keyAt` returns the key of a record.
    func index(of key: UInt128, _ keyAt: (Index) -> UInt128) -> Index? {
        let hash = Self.hash(key)
        return segments[Self.segment(hash)].find(hash) { keyAt(Index(position: $0)) == key }
            .map { Index(position: $0) }
    }

    /// Reads the entry at which a search for the key begins, which brings it into the cache.
    @inline(__always) func touch(_ key: UInt128) -> UInt32 {
        let hash = Self.hash(key)
        return segments[Self.segment(hash)].touch(hash)
    }

    /// The key must not be in the table.
    mutating func insert(_ key: UInt128, at index: Index) {
        let hash = Self.hash(key)
        segments[Self.segment(hash)].insert(Segment.Entry(hash, index.position))
    }

    /// Updates the position of the key's record. The table must have the key with the first
    /// position.
    mutating func move(_ key: UInt128, from index: Index, to newIndex: Index) {
        let hash = Self.hash(key)
        segments[Self.segment(hash)].replace(
            Segment.Entry(hash, index.position), by: Segment.Entry(hash, newIndex.position))
    }

    /// Does nothing if the table doesn't have the key with this position.
    mutating func remove(_ key: UInt128, at index: Index) {
        let hash = Self.hash(key)
        segments[Self.segment(hash)].remove(Segment.Entry(hash, index.position))
    }

    /// Only combines the key's halves and multiplies, because keys are already random or digests.
    private static func hash(_ key: UInt128) -> UInt64 {
        let folded = UInt64(truncatingIfNeeded: key) ^ UInt64(truncatingIfNeeded: key >> 64)
        return folded &* 0x9E37_79B9_7F4A_7C15
    }

    private static func segment(_ hash: UInt64) -> Int {
        Int(truncatingIfNeeded: hash &>> (64 &- segmentBits))
    }
}

/// One part of an `IDTable`, which is a hash table of its own.
private struct Segment: Sendable {
    struct Entry: Equatable, Sendable {
        /// The 32 bits of the hash that follow the six that choose the segment.
        let hash: UInt32
        private let number: UInt32
        static let vacant = Entry(hash: 0, number: .max)

        private init(hash: UInt32, number: UInt32) {
            self.hash = hash
            self.number = number
        }

        init(_ hash: UInt64, _ position: Int) {
            self.init(hash: Self.part(of: hash), number: UInt32(position))
            invariant(self != .vacant, "place \(position) marks a vacant entry")
        }

        var position: Int { Int(number) }

        static func part(of hash: UInt64) -> UInt32 { UInt32(truncatingIfNeeded: hash &>> 26) }
    }

    /// At most four fifths are in use.
    private var entries: [Entry] = []
    private var count = 0

    func find(_ hash: UInt64, _ isRight: (Int) -> Bool) -> Int? {
        guard count > 0 else { return nil }
        let hash = Entry.part(of: hash)
        var index = home(hash)
        while entries[index] != .vacant {
            if entries[index].hash == hash, isRight(entries[index].position) {
                return entries[index].position
            }
            index = next(index)
        }
        return nil
    }

    @inline(__always) func touch(_ hash: UInt64) -> UInt32 {
        count > 0 ? entries[home(Entry.part(of: hash))].hash : 0
    }

    mutating func insert(_ entry: Entry) {
        // Grows by only a quarter, because a table of millions would waste much memory otherwise.
        if (count + 1) * 5 > entries.count * 4 { resize(to: entries.count + entries.count / 4) }
        put(entry)
        count += 1
    }

    private mutating func put(_ entry: Entry) {
        var index = home(entry.hash)
        while entries[index] != .vacant { index = next(index) }
        entries[index] = entry
    }

    /// Both entries must have the same hash.
    mutating func replace(_ entry: Entry, by other: Entry) {
        var index = home(entry.hash)
        while entries[index] != entry {
            invariant(entries[index] != .vacant, "INV-49: nothing to move from \(entry.position)")
            index = next(index)
        }
        entries[index] = other
    }

    mutating func remove(_ entry: Entry) {
        guard count > 0 else { return }
        var hole = home(entry.hash)
        while entries[hole] != entry {
            if entries[hole] == .vacant { return }
            hole = next(hole)
        }
        count -= 1
        var index = next(hole)
        while entries[index] != .vacant {
            // The entry may fill the hole unless its home position is after the hole.
            if distance(home(entries[index].hash), index) >= distance(hole, index) {
                entries[hole] = entries[index]
                hole = index
            }
            index = next(index)
        }
        entries[hole] = .vacant
        if entries.count > 64, count < entries.count / 8 { resize(to: entries.count / 4) }
    }

    /// The entry at which a search for the hash begins. It scales the hash from 0..<2³² to
    /// 0..<`entries.count`, so the count needn't be a power of two.
    private func home(_ hash: UInt32) -> Int { (Int(hash) &* entries.count) &>> 32 }

    private func next(_ index: Int) -> Int { index + 1 == entries.count ? 0 : index + 1 }

    private func distance(_ from: Int, _ to: Int) -> Int {
        to >= from ? to - from : to - from + entries.count
    }

    private mutating func resize(to size: Int) {
        let old = entries
        entries = [Entry](repeating: .vacant, count: max(8, size))
        for entry in old where entry != .vacant { put(entry) }
    }
}
