// Sorted sets of row numbers, which a shard uses as indexes, for example of its open payments.

/// A set of numbers in rising order. New numbers are usually the highest and don't stay long, so
/// most changes are near one of the ends.
struct SortedNumbers<Number: Comparable & Sendable>: Sendable {
    /// Slots before `first` were removed.
    private var slots: [Number] = []
    private var first = 0

    var numbers: ArraySlice<Number> { slots[first...] }

    private func insertionIndex(of number: Number) -> Int {
        numbers.partitionIndex { $0 >= number }
    }

    /// The lowest number above this one.
    func next(after number: Number) -> Number? {
        let index = numbers.partitionIndex { $0 > number }
        return index < slots.count ? slots[index] : nil
    }

    /// - Returns: the change in the set's size.
    mutating func insert(_ number: Number) -> Int {
        let index = insertionIndex(of: number)
        if index < slots.count, slots[index] == number { return 0 }
        slots.insert(number, at: index)
        return 1
    }

    /// Closes the gap by moving the numbers on its shorter side.
    /// - Returns: the change in the set's size, which is never positive.
    mutating func remove(_ number: Number) -> Int {
        let index = insertionIndex(of: number)
        guard index < slots.count, slots[index] == number else { return 0 }
        if index - first < slots.count - index {
            for slot in stride(from: index, to: first, by: -1) { slots[slot] = slots[slot - 1] }
            discardFirst(1)
        } else {
            slots.remove(at: index)
        }
        return -1
    }

    /// Removes and returns the lowest numbers.
    mutating func removeFirst(atMost count: Int) -> [Number] {
        let lowest = Array(numbers.prefix(count))
        discardFirst(lowest.count)
        return lowest
    }

    /// Drops the lowest numbers by advancing `first`. The array is only compacted once half of it
    /// is unused, so a removal's average cost is constant.
    private mutating func discardFirst(_ count: Int) {
        first += count
        guard first * 2 >= slots.count else { return }
        slots.removeFirst(first)
        first = 0
    }
}

/// Rising numbers or indexes, by a hash of their user. Most users have only one, which then needs
/// no allocation.
struct NumbersByUser<Number: Comparable & Sendable>: Sendable {
    private var single: [MixedKey: Number] = [:]
    private var several: [MixedKey: SortedNumbers<Number>] = [:]

    subscript(user: UInt128) -> ArraySlice<Number> {
        single[MixedKey(user)].map { [$0] } ?? several[MixedKey(user)]?.numbers ?? []
    }

    /// - Returns: whether the user has other numbers.
    @discardableResult mutating func insert(_ number: Number, for user: UInt128) -> Bool {
        let user = MixedKey(user)
        // The result is only nil if the user isn't in `several`.
        if several[user]?.insert(number) != nil { return true }
        guard let other = single.updateValue(number, forKey: user) else { return false }
        single[user] = nil
        for number in [other, number] { _ = several[user, default: SortedNumbers()].insert(number) }
        return true
    }

    mutating func remove(_ number: Number, for user: UInt128) {
        let user = MixedKey(user)
        if single[user] == number {
            single[user] = nil
            single.shrinkIfSparse()
        } else if several[user]?.remove(number) != nil, several[user]?.numbers.isEmpty == true {
            several[user] = nil
            several.shrinkIfSparse()
        }
    }
}

extension Dictionary {
    /// Rebuilds a mostly empty dictionary, because it never gives memory back by itself.
    mutating func shrinkIfSparse() {
        guard capacity > 64, count < capacity / 8 else { return }
        self = Dictionary(uniqueKeysWithValues: map { ($0.key, $0.value) })
    }
}
