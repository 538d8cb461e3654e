import Inventory

/// Finds seats that follow each other in a table's row, but may be far apart in the hall. A table
/// has no positions, so the numbers are the only clue.
///
/// For example, row A of "Stalls 2" has the seats 1-4 and 15-18, and row A of "Stalls 1" has 5-14.
/// Then an aisle is added between 4 and 15. If no other section has seat 5, the two remain
/// neighbours, and the user gets a note.
struct Neighbours {
    private(set) var plan: SeatingPlan
    /// Pairs of seats that got an aisle between them.
    private var separated = Pairs()
    /// Pairs of seats that remain neighbours, although their numbers jump.
    private var doubtful = Pairs()

    /// Counts pairs of seats, and keeps the first as an example for the note.
    private struct Pairs {
        private var first: String?
        private var count = 0

        var text: String? { first.map { count == 1 ? $0 : "\($0), and \(count - 1) more" } }

        mutating func add(_ pair: () -> String) {
            first = first ?? pair()
            count += 1
        }
    }

    init(in plan: SeatingPlan) {
        self.plan = plan
        var rowsByID: [String: [PlanRow]] = [:]
        for case .rows(let rows) in plan.sections.map(\.content) {
            for row in rows { rowsByID[row.id, default: []].append(row) }
        }
        let sameID = rowsByID.filter { $0.value.count > 1 }.mapValues(RowsWithSameID.init)
        for (index, section) in plan.sections.enumerated() {
            guard case .rows(let rows) = section.content else { continue }
            let prefix = section.id.isEmpty ? "" : "\(section.id)-"
            let updated = rows.map { addingAisles($0, name: prefix + $0.id, among: sameID[$0.id]) }
            self.plan.sections[index].content = .rows(updated)
        }
    }

    var notes: [String] {
        [
            separated.text.map {
                "an aisle was added where another section has the seats in between: \($0)"
            },
            doubtful.text.map {
                "seats whose numbers are far apart are sold as neighbours: \($0); write aisle "
                    + "between them if they aren't"
            },
        ].compactMap(\.self)
    }

    /// Returns the row with an aisle in each gap that another section fills.
    /// - Parameter sameID: the rows with this id in all sections. One that shares a label with this
    ///   row is another physical row, so it can't fill a gap. One that shares none is probably the
    ///   rest of this row, at another price.
    private mutating func addingAisles(_ row: PlanRow, name: String, among sameID: RowsWithSameID?)
        -> PlanRow
    {
        guard case .list(let listed) = row.seats else { return row }
        let overlapping = sameID?.rows(withAnyOf: row.labels) ?? []
        var places: [RowPlace] = []
        // How many of the listed places are in `places` already.
        var copied = 0
        for gap in row.gaps {
            let (one, other) = (gap.before, gap.after)
            func pair() -> String {
                "\(name)-\(one.label(one.value)) and \(name)-\(other.label(other.value))"
            }
            if sameID?.fills(gap, besides: overlapping) == true {
                places += listed[copied..<gap.index] + [.aisle]
                copied = gap.index
                separated.add(pair)
            } else if abs(other.value - one.value) > 2 {
                // Many rows skip one number, such as 13.
                doubtful.add(pair)
            }
        }
        return PlanRow(id: row.id, seats: .list(places + listed[copied...]))
    }
}

/// A point in a row where the seat numbers jump.
private struct Gap {
    /// The index of the seat after the gap.
    let index: Int
    let before: SeatNumber
    let after: SeatNumber
    /// The row's usual difference between neighbours: 1, or 2 if it has only odd or even numbers
    /// here.
    let step: Int
    /// Whether the row may have odd numbers on one side and even ones on the other, but is too
    /// short to show it: `1, 2, 4`.
    let mayCountInTwos: Bool

    /// The first label that is left out.
    var missing: String {
        before.label(before.value + (after.value - before.value).signum() * step)
    }
}

extension PlanRow {
    fileprivate var gaps: [Gap] {
        guard case .list(let places) = seats else { return [] }
        let numbers = places.map { $0.label.flatMap(SeatNumber.init) }
        let values = numbers.map { $0?.value }
        let parities = values.compactMap { $0?.isMultiple(of: 2) }
        let parityChanges = zip(parities, parities.dropFirst()).count { $0 != $1 }
        let inTwos = Self.indexesCountingInTwos(values)
        return numbers.indices.dropFirst().compactMap { index in
            // Where a row counts in twos, 1 and 3 are neighbours, because seat 2 is on the hall's
            // other side.
            let step = parityChanges == 0 || inTwos.contains(index) ? 2 : 1
            guard let one = numbers[index - 1], let other = numbers[index],
                abs(other.value - one.value) > step, one.stem == other.stem
            else { return nil }
            return Gap(
                index: index, before: one, after: other, step: step,
                mayCountInTwos: parityChanges == 1 && abs(other.value - one.value) == 2)
        }
    }

    /// Whether the row has several seats, and only odd or only even numbers.
    fileprivate var isOneSide: Bool {
        let parities = labels.compactMap { SeatNumber($0)?.value.isMultiple(of: 2) }
        return parities.count > 1 && Set(parities).count == 1
    }

    /// The indexes of seats that continue one side of a row that is numbered from the centre.
    ///
    /// In `1, 2, 4, 6, 8`, these are the seats 4, 6 and 8. In `1, 2, 4, 6, 7`, there are none,
    /// because a side reaches the end of the row or an aisle.
    private static func indexesCountingInTwos(_ values: [Int?]) -> Set<Int> {
        // The difference of each seat to the one before it, with nil at both ends. `1, 2, 4` gives
        // `[nil, 1, 2, nil]`.
        let steps: [Int?] =
            [nil]
            + zip(values, values.dropFirst()).map { one, other in
                one.flatMap { one in other.map { $0 - one } }
            } + [nil]
        let runsBothWays = steps.contains(2) && steps.contains(-2)
        // Stretches of even differences. A nil difference marks an aisle or the row's end.
        let runs = steps.indices.split { steps[$0]?.isMultiple(of: 2) != true }
        let sides = runs.filter { run in
            // A side reaches an end of the row or an aisle. It also needs two steps of 2, unless
            // the row counts both up and down in twos, as in `3, 1, 2, 4`.
            let reachesEnd = steps[run.startIndex - 1] == nil || steps[run.endIndex] == nil
            return reachesEnd && (runsBothWays || run.count { steps[$0]?.magnitude == 2 } > 1)
        }
        return Set(sides.joined())
    }
}

/// An index of the rows that have the same id in several sections, by their seats' labels. There
/// may be a thousand such rows, so they aren't compared in pairs.
private struct RowsWithSameID {
    /// A set of rows. Row `n` is bit `n % 64` of element `n / 64`.
    typealias Rows = [UInt64]

    private let noRows: Rows
    /// The rows that have only odd or only even numbers.
    private var oneSided: Rows
    /// The rows that have each label. A row is stored as a list of labels or as a range, and only
    /// lists can have gaps. So only the labels that a list contains or skips are indexed.
    private var rowsByLabel: [String: Rows] = [:]

    init(_ rows: [PlanRow]) {
        noRows = Rows(repeating: 0, count: rows.count / 64 + 1)
        oneSided = noRows
        for (index, row) in rows.enumerated() {
            guard case .list = row.seats else { continue }
            if row.isOneSide { oneSided[index / 64] |= 1 << UInt64(index % 64) }
            for label in row.labels { add(row: index, to: label) }
            for label in row.gaps.map(\.missing) where rowsByLabel[label] == nil {
                rowsByLabel[label] = noRows
            }
        }
        // Add each row that is a range to the indexed labels that it covers.
        let sorted = Set(rowsByLabel.keys.compactMap { UInt32($0) }).sorted()
        for (index, row) in rows.enumerated() {
            guard case .range(let range) = row.seats else { continue }
            let first = sorted.partitionIndex { $0 >= range.lowerBound }
            for number in sorted[first...].prefix(while: range.contains) {
                add(row: index, to: String(number))
            }
        }
    }

    private mutating func add(row: Int, to label: String) {
        rowsByLabel[label, default: noRows][row / 64] |= 1 << UInt64(row % 64)
    }

    func rows(withAnyOf labels: [String]) -> Rows {
        labels.reduce(into: noRows) { all, label in
            for (index, bits) in (rowsByLabel[label] ?? []).enumerated() { all[index] |= bits }
        }
    }

    /// Whether a row other than the excluded ones has the gap's first missing seat.
    func fills(_ gap: Gap, besides excluded: Rows) -> Bool {
        // In `1, 2, 4`, seat 3 may be on the hall's other side. So a row with only odd or only even
        // numbers doesn't fill that gap.
        let excluded = gap.mayCountInTwos ? zip(excluded, oneSided).map { $0 | $1 } : excluded
        return zip(rowsByLabel[gap.missing] ?? [], excluded).contains { $0 & ~$1 != 0 }
    }
}
