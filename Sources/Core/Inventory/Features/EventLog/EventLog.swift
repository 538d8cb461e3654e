import Primitives

/// One event's newest entries. Entries of one type are kept together, so reading a type doesn't
/// pass over the others.
struct EventLog: Sendable {
    /// From feature level 15 on, an entry only pushes out older entries of its own budget.
    enum Budget {
        case orders
        /// Changes of the event that set nothing but prices and ticket types.
        case prices
        case otherEventChanges
        /// The event's creation, its blocked seats, and the settings of its features.
        case setup
    }

    /// The space of each budget, or below level 15, of the whole log. It holds about 20,000
    /// cancellations.
    private static let bytesMax = 4 << 20
    /// The most patches in a row, because reading one applies all since the last whole command.
    private static let patchesMax = 31

    /// The entries with one action and one budget, oldest first. The first is never a patch.
    private struct Track {
        let action: LoggedAction
        let budget: Budget
        var rows: ArraySlice<EventLogRow> = []
        var bytes = 0

        /// The last whole row up to this index, and the patches after it.
        func chain(through index: Int) -> ArraySlice<EventLogRow> {
            rows[(rows[...index].lastIndex { $0.isPatch != true } ?? rows.startIndex)...index]
        }

        /// The row with its whole command.
        func entry(at index: Int) -> EventLogRow {
            var entry = rows[index]
            entry.command = chain(through: index).reduce([]) { base, row in
                row.isPatch == true ? CommandPatch.apply(row.command, to: base) : row.command
            }
            entry.isPatch = nil
            return entry
        }
    }

    /// None is empty. No outcome depends on their order.
    private var tracks: [Track] = []
    private(set) var hash: UInt64 = 0

    /// The newest row, with this action or with any. Its command may be a patch.
    func lastRow(of action: LoggedAction? = nil) -> EventLogRow? {
        tracks.filter { $0.action == action ?? $0.action }.compactMap(\.rows.last)
            .max { $0.number < $1.number }
    }

    /// The entries after this number, with this action or with any, oldest first.
    func entries(after number: UInt64, of action: LoggedAction?) -> some Sequence<EventLogRow> {
        let wanted = tracks.filter { $0.action == action ?? $0.action }
        let starts = wanted.map { track in track.rows.partitionIndex { $0.number > number } }
        return sequence(state: starts) { next in
            let oldest = wanted.indices.filter { next[$0] < wanted[$0].rows.endIndex }
                .min { wanted[$0].rows[next[$0]].number < wanted[$1].rows[next[$1]].number }
            guard let oldest else { return nil }
            next[oldest] += 1
            return wanted[oldest].entry(at: next[oldest] - 1)
        }
    }

    private func track(for row: EventLogRow) -> Int? {
        tracks.firstIndex { $0.action == row.action && $0.budget == row.budget }
    }

    /// The new row with a patch instead of its command, if that saves over half of the space.
    func patched(_ row: EventLogRow) -> EventLogRow {
        // These budgets have one track each, so `trim` never drops the newest entry's base.
        guard row.action == .eventChanged, let track = track(for: row).map({ tracks[$0] }),
            let last = track.rows.indices.last, track.chain(through: last).count <= Self.patchesMax
        else { return row }
        var patched = row
        patched.command = CommandPatch.make(from: track.entry(at: last).command, to: row.command)
        patched.isPatch = true
        return 2 * patched.bytes < row.bytes ? patched : row
    }

    mutating func append(_ row: EventLogRow) {
        let index = track(for: row) ?? tracks.count
        if index == tracks.count { tracks.append(Track(action: row.action, budget: row.budget)) }
        tracks[index].rows.append(row)
        tracks[index].bytes += row.bytes
        hash &+= row.hash
    }

    /// Removes a budget's oldest entries until the rest fit. Patches go together with their base.
    /// - Parameter budget: nil if all entries share one.
    /// - Returns: the numbers of the removed entries.
    mutating func trim(_ budget: Budget?) -> [UInt64] {
        var removed: [UInt64] = []
        let shared = tracks.indices.filter { tracks[$0].budget == budget ?? tracks[$0].budget }
        func firstNumber(_ index: Int) -> UInt64 { tracks[index].rows.first?.number ?? .max }
        while shared.reduce(0, { $0 + tracks[$1].bytes }) > Self.bytesMax,
            let oldest = shared.min(by: { firstNumber($0) < firstNumber($1) })
        {
            repeat {
                let row = tracks[oldest].rows.removeFirst()
                tracks[oldest].bytes -= row.bytes
                hash &-= row.hash
                removed.append(row.number)
            } while tracks[oldest].rows.first?.isPatch == true
        }
        tracks.removeAll { $0.rows.isEmpty }
        return removed
    }
}

extension EventLogRow {
    var budget: EventLog.Budget {
        if order != nil { return .orders }
        guard action == .eventChanged else { return .setup }
        return setsOnlyPrices == true ? .prices : .otherEventChanges
    }
}
