/// One alternative in the linearizability checker's search: a possible way to explain the answers
/// so far. It is stored as its changes to the state that is certain. The entries are sorted, so
/// that equal alternatives compare equal.
struct Difference: Hashable {
    struct HoldEntry: Hashable {
        var hold: Int32
        var state: HoldState
    }
    struct SeatEntry: Hashable {
        var seat: Int32
        var time: Int64
    }
    /// The holds whose state differs.
    var holds: [HoldEntry] = []
    /// The seats that have become free, each with the earliest time at which that can have
    /// happened.
    var freeSince: [SeatEntry] = []
    /// The indexes of the steps (requests) whose answers this alternative explains.
    var done: [Int32] = []

    mutating func sort() {
        holds.sort { $0.hold < $1.hold }
        freeSince.sort { $0.seat < $1.seat }
        done.sort()
    }

    /// The entries that all of `others` have too.
    func shared(by others: [Difference]) -> Difference {
        Difference(
            holds: holds.filter { entry in others.allSatisfy { $0.holds.contains(entry) } },
            freeSince: freeSince.filter { entry in
                others.allSatisfy { $0.freeSince.contains(entry) }
            },
            done: done.filter { step in others.allSatisfy { $0.done.contains(step) } })
    }

    func without(_ shared: Difference) -> Difference {
        Difference(
            holds: holds.filter { !shared.holds.contains($0) },
            freeSince: freeSince.filter { !shared.freeSince.contains($0) },
            done: done.filter { !shared.done.contains($0) })
    }
}

extension Difference {
    /// Drops each difference that equals another one except for later times. Earlier times explain
    /// everything that later ones do, because they are only lower bounds: the earlier a seat was
    /// free, the earlier the next hold on it can have begun, and can expire.
    static func undominated(_ differences: [Difference]) -> [Difference] {
        var groups: [Difference: [Difference]] = [:]
        var order: [Difference] = []
        for difference in differences {
            let timeless = difference.timeless
            if groups[timeless] == nil { order.append(timeless) }
            let group = groups[timeless, default: []]
            guard !group.contains(where: { $0.isNoLater(than: difference) }) else { continue }
            groups[timeless] = group.filter { !difference.isNoLater(than: $0) } + [difference]
        }
        return order.flatMap { groups[$0] ?? [] }
    }

    /// The difference without its times. `since` is the earliest time at which a hold can have been
    /// created.
    private var timeless: Difference {
        Difference(
            holds: holds.map { entry in
                var entry = entry
                entry.state.since = 0
                return entry
            }, done: done)
    }

    /// Compares two differences that are equal except for their times.
    private func isNoLater(than other: Difference) -> Bool {
        zip(holds, other.holds).allSatisfy { $0.state.since <= $1.state.since }
            && freeSince.allSatisfy { entry in
                // A seat without an entry was already free.
                other.freeSince.contains { $0.seat == entry.seat && $0.time >= entry.time }
            }
    }
}
