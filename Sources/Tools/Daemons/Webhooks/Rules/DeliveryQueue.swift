import Primitives

/// The changes that the webhook daemon has read and not yet delivered. The queue decides which of
/// them may be in flight at the same time, and how far the saved cursor may move.
///
/// A change waits for the earlier ones that name one of its orders. A change that names no order
/// is a barrier: it waits for all earlier changes, and all later ones wait for it.
///
/// For example, changes 1 and 3 are about Ann's order, and change 2 is about Bob's. Then 1 and 2
/// are sent at once, and 3 waits for 1. If 2 is accepted first, the cursor stays until 1 is
/// accepted too.
struct DeliveryQueue {
    struct Attempt {
        /// The changes are numbered in the feed's order. No number is given out twice.
        let number: Int
        let change: ChangePage.Change
        /// The number of earlier attempts.
        let failures: Int
    }

    private struct Entry {
        /// Nil once the receiver has accepted it.
        var change: ChangePage.Change?
        /// Where to continue when this change and all earlier ones are accepted.
        var cursor: String?
        var failures = 0
        /// How many earlier changes this one waits for.
        var blockerCount = 0
        /// The later changes that wait for this one.
        var dependents: [Int] = []
    }

    /// The number of slots, which is the most deliveries in flight.
    private let atOnce: Int
    /// The changes by their numbers, from the oldest one that isn't accepted.
    private var entries: [Int: Entry] = [:]
    private var numbers = 0..<0
    /// How many of the entries the receiver hasn't accepted.
    private var pendingCount = 0
    /// The number of the latest unaccepted change with each of the `relatedIDs`.
    private var latestByOrder: [String: Int] = [:]
    private var latestBarrier: Int?
    /// The changes that wait only for a free slot, in ascending order.
    private var ready: [Int] = []
    /// The changes that wait for a retry. Each keeps its slot, so that a failing receiver gets no
    /// new changes.
    private var paused: [(number: Int, until: MonotonicTime)] = []
    private var inFlight: Set<Int> = []

    /// How many changes may overtake one that keeps failing. A crash would repeat them.
    private static let entriesMax = 10_000
    /// How many changes to read ahead, which keeps the slots busy while the next page is read.
    private static let readAheadCount = 500

    init(atOnce: Int) { self.atOnce = atOnce }

    var isEmpty: Bool { numbers.isEmpty }
    var hasAttemptsInFlight: Bool { !inFlight.isEmpty }
    var oldest: ChangePage.Change? { entries[numbers.lowerBound]?.change }

    var wantsChanges: Bool {
        guard atOnce > 1 else { return isEmpty }
        return pendingCount < atOnce + Self.readAheadCount && numbers.count < Self.entriesMax
    }

    /// False for an attempt whose change was dropped.
    func contains(_ number: Int) -> Bool { numbers.contains(number) }

    mutating func append(_ change: ChangePage.Change, cursor: String?) {
        let number = numbers.upperBound
        let orders = change.relatedIDs
        var earlier = ([latestBarrier] + orders.map { latestByOrder[$0] }).compactMap(\.self)
        if orders.isEmpty {
            // A barrier waits for every change since the previous barrier.
            earlier += max(latestBarrier ?? 0, numbers.lowerBound)..<number
            latestBarrier = number
        }
        for order in orders { latestByOrder[order] = number }
        let blockers = Set(earlier).filter { entries[$0]?.change != nil }
        for blocker in blockers { entries[blocker]?.dependents.append(number) }
        entries[number] = Entry(change: change, cursor: cursor, blockerCount: blockers.count)
        numbers = numbers.lowerBound..<number + 1
        pendingCount += 1
        if blockers.isEmpty { ready.append(number) }
    }

    /// Records that the feed has nothing between the last change and this cursor.
    mutating func extend(to cursor: String) { entries[numbers.upperBound - 1]?.cursor = cursor }

    /// Drops all changes. Attempts that are in flight still end before new ones begin.
    mutating func removeAll() {
        entries = [:]
        latestByOrder = [:]
        ready = []
        paused = []
        pendingCount = 0
        numbers = numbers.upperBound..<numbers.upperBound
    }

    /// The attempts to begin now. Each must end with `accept` or `pause`.
    mutating func beginAttempts(at now: MonotonicTime) -> [Attempt] {
        // Wait while an attempt is in flight whose change `removeAll` has dropped.
        guard inFlight.allSatisfy(numbers.contains) else { return [] }
        let freeCount = min(atOnce - inFlight.count - paused.count, ready.count)
        let due = paused.filter { $0.until <= now }.map(\.number) + ready.prefix(freeCount)
        paused.removeAll { $0.until <= now }
        ready.removeFirst(freeCount)
        inFlight.formUnion(due)
        return due.compactMap { number in
            guard let entry = entries[number], let change = entry.change else { return nil }
            return Attempt(number: number, change: change, failures: entry.failures)
        }
    }

    mutating func pause(_ number: Int, until time: MonotonicTime) {
        inFlight.remove(number)
        guard numbers.contains(number) else { return }
        entries[number]?.failures += 1
        paused.append((number, time))
    }

    /// - Returns: the cursor up to which everything is now accepted, if it has moved.
    mutating func accept(_ number: Int) -> String? {
        inFlight.remove(number)
        guard let entry = entries[number], let change = entry.change else { return nil }
        entries[number]?.change = nil
        pendingCount -= 1
        for order in change.relatedIDs where latestByOrder[order] == number {
            latestByOrder[order] = nil
        }
        for dependent in entry.dependents {
            entries[dependent]?.blockerCount -= 1
            guard entries[dependent]?.blockerCount == 0 else { continue }
            ready.insert(dependent, at: ready.firstIndex { $0 > dependent } ?? ready.count)
        }
        // Remove the accepted changes from the front, and move the cursor past them.
        var cursor: String?
        while let first = entries[numbers.lowerBound], first.change == nil {
            cursor = first.cursor ?? cursor
            entries[numbers.removeFirst()] = nil
        }
        return cursor
    }
}
