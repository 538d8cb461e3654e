import Primitives

// The containers in which a stand-in (a test double of a payment provider) keeps its objects and
// its timers.

/// An append-only list of rows with ids, in order of creation.
struct Records<Row: Identifiable & Sendable>: Sendable where Row.ID == String {
    private(set) var rows: [Row] = []
    /// Each row's index in `rows`, by its id.
    private var slots: [String: Int] = [:]

    mutating func append(_ row: Row) {
        slots[row.id] = rows.count
        rows.append(row)
    }

    func slot(of id: String) -> Int? { slots[id] }

    subscript(slot: Int) -> Row {
        get { rows[slot] }
        set { rows[slot] = newValue }
    }

    subscript(id: String) -> Row? { slots[id].map { rows[$0] } }
}

/// Generates ids in the providers' format: a prefix, then unique letters and digits. They are
/// derived from a counter and the time, so a replay generates the same ids, and a stand-in that
/// restarts empty generates new ones.
struct IDMaker: Hashable, Sendable {
    /// The number of characters after the prefix.
    let length: Int
    private var count: UInt64 = 0

    init(length: Int) { self.length = length }

    mutating func next(_ prefix: String, at now: WallTime) -> String {
        count += 1
        return Self.id(prefix, length: length, from: "\(count) \(now.rawValue)")
    }

    /// Derives an id from a text.
    static func id(_ prefix: String, length: Int, from text: String) -> String {
        let digest = SHA256.digest(Array("\(prefix) \(text)".utf8)).bytes
        return "\(prefix)_\(Base32.encode(digest).prefix(length))"
    }
}

/// Scheduled items, earliest first. Items with the same time stay in insertion order.
struct Schedule<Item: Sendable>: Sendable {
    private struct Due: Comparable {
        var time: WallTime
        var number: UInt64

        static func < (a: Due, b: Due) -> Bool { (a.time, a.number) < (b.time, b.number) }
    }

    private var due = BinaryHeap<Due>()
    private var items: [UInt64: Item] = [:]
    private var count: UInt64 = 0

    mutating func add(_ item: Item, at time: WallTime) {
        count += 1
        items[count] = item
        due.insert(Due(time: time, number: count))
    }

    /// Removes and returns the next item that is due by `now`, with its scheduled time.
    mutating func next(by now: WallTime) -> (item: Item, time: WallTime)? {
        guard let first = due.min, first.time <= now,
            let item = items.removeValue(
                forKey: first.number)
        else { return nil }
        _ = due.removeMin()
        return (item, first.time)
    }
}
