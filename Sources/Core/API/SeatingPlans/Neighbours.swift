/// Finds seats that follow each other in a table's row, but may be far apart in the hall. A table
/// has no positions, so only the numbers tell.
struct Neighbours {
    private(set) var plan: SeatingPlan
    /// Pairs of seats that got an aisle between them.
    private var separated: [String] = []
    /// Pairs of seats that remain neighbours, although their numbers jump.
    private var doubtful: [String] = []

    init(in plan: SeatingPlan) {
        self.plan = plan
        var labels: [String: [Set<String>]] = [:]
        for section in plan.sections {
            guard case .rows(let rows) = section.content else { continue }
            for row in rows { labels[row.id, default: []].append(Set(row.labels)) }
        }
        for (index, section) in plan.sections.enumerated() {
            guard case .rows(let rows) = section.content else { continue }
            let prefix = section.id.isEmpty ? "" : "\(section.id)-"
            let judged = rows.map { judge($0, name: prefix + $0.id, among: labels[$0.id] ?? []) }
            self.plan.sections[index].content = .rows(judged)
        }
    }

    var notes: [String] {
        [
            Self.list(separated).map {
                "an aisle was added where another section has the seats in between: \($0)"
            },
            Self.list(doubtful).map {
                "seats whose numbers are far apart are sold as neighbours: \($0); write aisle "
                    + "between them if they aren't"
            },
        ].compactMap(\.self)
    }

    /// - Parameter namesakes: the labels of each section's row with the same id. If such a row
    ///   shares no label with this one, it is probably the same row at another price.
    private mutating func judge(_ row: PlanRow, name: String, among namesakes: [Set<String>])
        -> PlanRow
    {
        guard row.range == nil else { return row }
        let own = Set(row.labels)
        let numbers = row.places.map { $0.label.flatMap(SeatNumber.init) }
        // The even numbers of the hall's other side don't lie between odd ones.
        let step = Set(numbers.compactMap { $0?.value.isMultiple(of: 2) }).count == 1 ? 2 : 1
        var places = Array(row.places.prefix(1))
        for index in row.places.indices.dropFirst() {
            defer { places.append(row.places[index]) }
            guard let one = numbers[index - 1], let other = numbers[index], one.word == other.word,
                abs(other.value - one.value) > step
            else { continue }
            let next = one.label(one.value + (other.value - one.value).signum() * step)
            let pair = "\(name)-\(one.label(one.value)) and \(name)-\(other.label(other.value))"
            if namesakes.contains(where: { $0.contains(next) && $0.isDisjoint(with: own) }) {
                places.append(.aisle)
                separated.append(pair)
            } else if abs(other.value - one.value) > 2 {
                // Many rows skip one number, such as 13.
                doubtful.append(pair)
            }
        }
        return PlanRow(id: row.id, places: places)
    }

    private static func list(_ pairs: [String]) -> String? {
        pairs.first.map { pairs.count == 1 ? $0 : "\($0), and \(pairs.count - 1) more" }
    }
}
