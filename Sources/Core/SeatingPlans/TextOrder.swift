/// Undoes a spreadsheet's sorting as text, which puts 10 before 2. The order of rows decides which
/// seats are the best, and the order of seats decides which are neighbours.
struct TextOrder {
    private(set) var plan: SeatingPlan
    private var hasMovedRows = false
    private var hasMovedSeats = false
    /// Whether rows seem to be sorted as A, AA, B.
    private var hasAABeforeB = false

    init(in plan: SeatingPlan) {
        self.plan = plan
        for (index, section) in plan.sections.enumerated() {
            guard case .rows(var rows) = section.content else { continue }
            let ids = rows.map(\.id)
            if let order = Self.byNumber(ids) {
                rows = order.map { rows[$0] }
                hasMovedRows = true
            }
            hasAABeforeB = hasAABeforeB || Self.sortsAABeforeB(ids)
            let ordered = rows.map { orderSeats(of: $0) }
            self.plan.sections[index].content = .rows(ordered)
        }
    }

    var notes: [String] {
        let moved = "were sorted as text, with 10 before 2, and are now in numerical order"
        let kept = "; the best seats are taken from the first ones, so put the lines in that order"
        return [
            hasMovedRows ? "rows \(moved)" : nil, hasMovedSeats ? "seats \(moved)" : nil,
            // Row AA is in front of row A in some halls, and behind row Z in others.
            hasAABeforeB ? "rows seem to be sorted as text, with AA before B\(kept)" : nil,
            Self.byNumber(plan.sections.map(\.id)) == nil
                ? nil : "sections seem to be sorted as text, with 10 before 2\(kept)",
        ].compactMap(\.self)
    }

    private mutating func orderSeats(of row: PlanRow) -> PlanRow {
        guard case .list(let places) = row.seats, !places.contains(.aisle),
            let order = Self.byNumber(row.labels)
        else { return row }
        hasMovedSeats = true
        return PlanRow(id: row.id, seats: RowDraft(order.map { places[$0] }).seats)
    }

    private static func isSorted(_ labels: [String]) -> Bool {
        zip(labels, labels.dropFirst()).allSatisfy { $0 < $1 }
    }

    private static func sortsAABeforeB(_ ids: [String]) -> Bool {
        isSorted(ids)
            && zip(ids, ids.dropFirst().dropLast()).contains { $0 == "A" && $1 == "AA" }
    }

    /// The labels' indexes in numerical order. Nil unless sorting as text has mixed them up.
    private static func byNumber(_ labels: [String]) -> [Int]? {
        guard isSorted(labels) else { return nil }
        // Each key is the text before the number, the number, and the label's index.
        let keys = labels.enumerated().map { index, label in
            let stem = label.prefix { !$0.isNumber }
            return (stem, Int(label[stem.endIndex...].prefix(while: \.isNumber)) ?? 0, index)
        }
        let steps = zip(keys, keys.dropFirst())
        // Require a step down and a step up, as in `1, 10, 2`. `10, 9` alone is sorted as text too,
        // but may be a row that counts down.
        guard steps.contains(where: { $0.0 == $1.0 && $0.1 > $1.1 }),
            steps.contains(where: { $0 < $1 })
        else { return nil }
        return keys.sorted { $0 < $1 }.map(\.2)
    }
}
