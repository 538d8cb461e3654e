import Primitives

/// When an event reached its revisions, according to the answers to holds.
struct MapHistory {
    /// Ascending in both fields.
    private var changes: [(revision: Int, at: MonotonicTime)] = []

    mutating func noteChange(to revision: Int, at time: MonotonicTime) {
        if revision > changes.last?.revision ?? 0 { changes.append((revision, time)) }
    }

    /// The time since the first hold that a map of this revision lacks.
    func age(of revision: Int, at now: MonotonicTime) -> Nanoseconds {
        var (low, high) = (0, changes.count)
        while low < high {
            let middle = (low + high) / 2
            if changes[middle].revision > revision { high = middle } else { low = middle + 1 }
        }
        return low < changes.count ? Nanoseconds(from: changes[low].at, to: now) : .zero
    }
}
