/// Rising numbers or indexes, by a hash of their user. Most users have only one, which then needs
/// no allocation.
struct NumbersByUser<Number: Comparable & Sendable>: Sendable {
    private var single: [UInt128: Number] = [:]
    private var several: [UInt128: SortedNumbers<Number>] = [:]

    subscript(user: UInt128) -> ArraySlice<Number> {
        single[user].map { [$0] } ?? several[user]?.numbers ?? []
    }

    /// - Returns: whether the user has other numbers.
    @discardableResult mutating func insert(_ number: Number, for user: UInt128) -> Bool {
        if several[user]?.insert(number) != nil { return true }
        guard let other = single.updateValue(number, forKey: user) else { return false }
        single[user] = nil
        for number in [other, number] { _ = several[user, default: SortedNumbers()].insert(number) }
        return true
    }

    mutating func remove(_ number: Number, for user: UInt128) {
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
    /// A dictionary never gives memory back by itself.
    mutating func shrinkIfSparse() {
        guard capacity > 64, count < capacity / 8 else { return }
        self = Dictionary(uniqueKeysWithValues: map { ($0.key, $0.value) })
    }
}
