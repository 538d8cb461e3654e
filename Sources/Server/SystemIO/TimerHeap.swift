import Primitives

/// Identifies a scheduled timer, to cancel it. A loop never reuses an id.
package struct TimerID: Hashable, Sendable {
    var slot: Int
    var sequence: UInt64
}

/// Actions by deadline: a binary heap in which each timer knows its index, so that cancelling costs
/// as little as scheduling. Timers with equal deadlines fire in the order of scheduling.
struct TimerHeap {
    private struct Entry {
        var deadline: MonotonicTime
        var sequence: UInt64
        var slot: Int

        func isBefore(_ other: Entry) -> Bool {
            deadline == other.deadline
                ? sequence < other.sequence : deadline < other.deadline
        }
    }

    private struct Timer {
        var sequence: UInt64
        var heapIndex: Int
        var action: () -> Void
    }

    private var heap: [Entry] = []
    private var timers: [Timer?] = []
    private var freeSlots: [Int] = []
    /// The sequence number of the next timer. All earlier timers have smaller ones.
    private(set) var nextSequence: UInt64 = 0

    var count: Int { heap.count }
    /// When the next timer is due.
    var earliest: MonotonicTime? { heap.first?.deadline }

    mutating func insert(at deadline: MonotonicTime, _ action: @escaping () -> Void) -> TimerID {
        let sequence = nextSequence
        nextSequence += 1
        let timer = Timer(sequence: sequence, heapIndex: heap.count, action: action)
        let slot: Int
        if let free = freeSlots.popLast() {
            slot = free
            timers[slot] = timer
        } else {
            slot = timers.count
            timers.append(timer)
        }
        heap.append(Entry(deadline: deadline, sequence: sequence, slot: slot))
        siftUp(heap.count - 1)
        return TimerID(slot: slot, sequence: sequence)
    }

    /// Removes a timer. Does nothing if it has fired or was cancelled.
    mutating func remove(_ id: TimerID) {
        guard let timer = timers[id.slot], timer.sequence == id.sequence else { return }
        removeEntry(at: timer.heapIndex)
    }

    /// Removes the next timer that is due at `now`, among those with a sequence number below
    /// `limit`, and returns its action.
    mutating func popDue(at now: MonotonicTime, before limit: UInt64) -> (() -> Void)? {
        guard let first = heap.first, first.deadline <= now, first.sequence < limit else {
            return nil
        }
        let action = timers[first.slot]?.action
        removeEntry(at: 0)
        return action
    }

    private mutating func removeEntry(at index: Int) {
        let slot = heap[index].slot
        timers[slot] = nil
        freeSlots.append(slot)
        let last = heap.removeLast()
        guard index < heap.count else { return }
        put(last, at: index)
        siftUp(index)
        siftDown(index)
    }

    private mutating func put(_ entry: Entry, at index: Int) {
        heap[index] = entry
        timers[entry.slot]?.heapIndex = index
    }

    private mutating func siftUp(_ start: Int) {
        var index = start
        let entry = heap[index]
        while index > 0 {
            let parent = (index - 1) / 2
            guard entry.isBefore(heap[parent]) else { break }
            put(heap[parent], at: index)
            index = parent
        }
        put(entry, at: index)
    }

    private mutating func siftDown(_ start: Int) {
        var index = start
        let entry = heap[index]
        while true {
            var child = 2 * index + 1
            guard child < heap.count else { break }
            if child + 1 < heap.count, heap[child + 1].isBefore(heap[child]) { child += 1 }
            guard heap[child].isBefore(entry) else { break }
            put(heap[child], at: index)
            index = child
        }
        put(entry, at: index)
    }
}
