import Primitives

/// The former prices of an event and its ticket types, from feature level 15 on. A hold and its
/// order keep the prices from the hold's creation. Each version of a list stores only the seats
/// that cost something else in the next version, and the newest version differs from the present
/// list in the same way. So a change of prices leaves all older versions as they are.
///
/// For example, A-1 goes from 500 to 600 after hold 7, and A-2 from 500 to 800 after hold 9. The
/// versions are (7: A-1 500) and (9: A-2 500). For hold 8, only the second version counts, so A-2
/// costs 500, and A-1 has its present price.
package struct PriceHistory: Hashable, Sendable {
    /// A price list that was replaced.
    package struct Version: Hashable, Sendable {
        /// The shard's last hold before the change.
        package var lastHold: UInt64
        package var steps: PriceSteps
        package init(lastHold: UInt64, steps: PriceSteps) {
            self.lastHold = lastHold
            self.steps = steps
        }
    }

    /// Price lists by their ticket type's id, or by `ofEvent`.
    typealias Lists = [String: PriceSteps]
    /// Stands for the event's own list. No ticket type has an empty id.
    package static let ofEvent = ""
    /// Stands for the list that has each seat's category in place of a price. No ticket type's id
    /// has a tab. This list stays when the event is archived, because orders don't store it.
    package static let ofCategories = "\t"
    /// Every 64th version has all seats, so that no lookup reads more versions than that.
    private static let wholeVersionInterval = 64

    /// The versions of each list, oldest first. No outcome depends on the dictionary's order.
    package private(set) var versions: [String: [Version]] = [:]
    /// The sum of the versions' hashes, so that a change of the event needn't hash them again.
    private(set) var hash: UInt64 = 0
    /// Later holds have the present prices.
    private var lastHold: UInt64 = 0

    package init() {}

    package var isEmpty: Bool { versions.isEmpty }
    package var hasPrices: Bool { versions.keys.contains { $0 != Self.ofCategories } }

    mutating func removePrices() {
        let kept = versions[Self.ofCategories] ?? []
        self = PriceHistory()
        for version in kept { append(version, to: Self.ofCategories) }
    }

    /// The seat's amount in a list when the hold was made. Nil if the present list applies.
    func amount(of seat: SeatIndex, in list: String, atHold number: UInt64) -> Int64? {
        guard number <= lastHold, let all = versions[list] else { return nil }
        if Mutant.priceDifferencesIgnored.isPlanted { return nil }
        for version in all[all.partitionIndex { $0.lastHold >= number }...] {
            let amount = version.steps[seat]
            if amount == PriceSteps.ofNewerType { return nil }
            if amount != PriceSteps.unchanged { return amount }
        }
        return nil
    }

    package mutating func append(_ version: Version, to list: String) {
        versions[list, default: []].append(version)
        hash &+= version.hash(in: list)
        lastHold = max(lastHold, version.lastHold)
    }

    /// Records that `new` has replaced `old` after this hold.
    mutating func record(_ old: Lists, becoming new: Lists, afterHold number: UInt64) {
        guard number > 0 else { return }
        let missing = PriceSteps(all: PriceSteps.ofNewerType)
        for list in Set(old.keys).union(new.keys) {
            var steps = old[list] ?? missing
            // If no hold was made since the last change, nothing needs `old`. But the last version
            // was stored as its difference from `old`, so it is stored again.
            if versions[list]?.last?.lastHold == number, let last = versions[list]?.popLast() {
                hash &-= last.hash(in: list)
                steps = last.steps.merged(with: steps) { $0 == PriceSteps.unchanged ? $1 : $0 }
            }
            if (versions[list, default: []].count + 1) % Self.wholeVersionInterval != 0 {
                steps = steps.merged(with: new[list] ?? missing) {
                    $0 == $1 ? PriceSteps.unchanged : $0
                }
            }
            append(Version(lastHold: number, steps: steps), to: list)
        }
        dropOldVersionsOfTypes()
    }

    /// Orders store the prices of their ticket types, so only open holds need these versions.
    private mutating func dropOldVersionsOfTypes() {
        let types = versions.filter { $0.key > Self.ofCategories }
        let changes = Set(types.values.joined().map(\.lastHold)).sorted()
        guard let lastDropped = changes.dropLast(FormerTypes.countMax).last else { return }
        for (list, all) in types {
            let dropped = all.prefix { $0.lastHold <= lastDropped }
            for version in dropped { hash &-= version.hash(in: list) }
            versions[list] = dropped.count < all.count ? Array(all[dropped.count...]) : nil
        }
    }
}

extension PriceHistory.Version {
    fileprivate func hash(in list: String) -> UInt64 {
        var hash = RowHash.start(76, lastHold)
        hash.combine(list)
        for word in steps.words { hash.combine(word) }
        return hash.value
    }
}
