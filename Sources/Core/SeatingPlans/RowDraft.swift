/// The seats and aisles of a row, or of a part of it, while a file is read. It stores runs of
/// labels, so its size depends on the file's text, not on the number of seats.
struct RowDraft {
    /// Seats that follow each other.
    struct Run {
        var labels: LabelRun
        var isAccessible = false
        var followsAisle = false
    }

    private(set) var runs: [Run] = []
    private(set) var seatCount = 0
    private var endsInAisle = false

    init() {}

    init(_ labels: LabelRun) { append(labels) }

    init(_ places: [RowPlace]) {
        for place in places {
            switch place {
            case .aisle: appendAisle()
            case .seat(let label, let isAccessible):
                append(LabelRun(label), isAccessible: isAccessible)
            }
        }
    }

    mutating func appendAisle() { endsInAisle = true }

    mutating func append(_ labels: LabelRun, isAccessible: Bool = false) {
        let followsAisle = endsInAisle
        endsInAisle = false
        seatCount += labels.count
        // Extend the last run if these seats simply continue it, as 5-8 continues 1-4.
        if !followsAisle, runs.last?.isAccessible == isAccessible,
            runs[runs.count - 1].labels.extend(by: labels)
        {
            return
        }
        runs.append(Run(labels: labels, isAccessible: isAccessible, followsAisle: followsAisle))
    }

    mutating func append(contentsOf other: RowDraft) {
        for run in other.runs {
            if run.followsAisle { appendAisle() }
            append(run.labels, isAccessible: run.isAccessible)
        }
        if other.endsInAisle { appendAisle() }
    }

    mutating func markAllAccessible() {
        for index in runs.indices { runs[index].isAccessible = true }
    }

    /// The same places, of which exactly those in the set are accessible.
    func marked(accessible: SeatSet) -> RowDraft {
        var row = RowDraft()
        for run in runs {
            if run.followsAisle { row.appendAisle() }
            let marks = accessible.containsEach(of: run.labels)
            var start = 0
            // Split the run wherever the seats change between accessible and not.
            for end in 1...marks.count where end == marks.count || marks[end] != marks[start] {
                row.append(run.labels.part(start..<end), isAccessible: marks[start])
                start = end
            }
        }
        row.endsInAisle = endsInAisle
        return row
    }

    /// The seats as a range for `POST /venues`, if they are several consecutive plain numbers.
    var range: ClosedRange<UInt32>? {
        guard runs.count == 1, seatCount > 1, !runs[0].isAccessible,
            let range = runs[0].labels.range, let last = UInt32(exactly: range.upperBound - 1)
        else { return nil }
        return UInt32(range.lowerBound)...last
    }

    /// Spells out all labels, unless they are a range. Aisles at the row's ends have no meaning.
    var seats: PlanRow.Seats {
        if let range { return .range(range) }
        var places: [RowPlace] = []
        for run in runs {
            if run.followsAisle, !places.isEmpty { places.append(.aisle) }
            places += run.labels.lazy.map { .seat(label: $0, isAccessible: run.isAccessible) }
        }
        return .list(places)
    }
}
