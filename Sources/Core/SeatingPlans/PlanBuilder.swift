/// Builds a plan from what a reader has found, and notes everything that a venue can't have, with
/// its place in the file.
struct PlanBuilder {
    /// A section as described in a line or an object of the file.
    struct SectionText {
        var id: String
        /// Nil if it is the same as the id.
        var name: String?
        var color: String?
    }

    fileprivate struct Section {
        var text: SectionText
        var place: PlanFault.Place
        var rows: [(id: String, place: PlanFault.Place, seats: RowDraft)] = []
        var rowIndexes: [String: Int] = [:]
        var standing: Int?
    }

    /// Added to the fault for a seat that appears twice.
    var repetitionAdvice = ""
    var ignored = IgnoredMembers(besides: [])
    private(set) var faults: [PlanFault] = []
    private var sections: [Section] = []
    private var sectionIndexes: [String: Int] = [:]
    private var placeCount = 0
    /// Seats that can't be part of a range, whatever else their rows get.
    private var listedCount = 0
    /// All seats' ids, tagged with their place's index in `claims`.
    private var seatIDs = SeatSet()
    private var claims: [PlanFault.Place] = []

    mutating func complain(_ message: String, value: String? = nil, at place: PlanFault.Place) {
        guard faults.count < PlanLimits.faultCount else { return }
        faults.append(PlanFault(place: place, value: value, message: message))
    }

    /// Adds seats at the end of a row. Creates the section and the row if they are new.
    mutating func add(
        _ places: RowDraft, toRow row: String, of section: SectionText, at place: PlanFault.Place
    ) {
        if let fault = PlanLimits.fault(in: row) {
            return complain("the row \(fault)", value: row, at: place)
        }
        guard count(places.seatCount, at: place), let index = open(section, at: place) else {
            return
        }
        guard sections[index].standing == nil else {
            return complain(
                "this section has standing places, so it can't have rows; put the rows in another "
                    + "section", value: section.id, at: place)
        }
        let runs = places.runs.map(\.labels)
        for labels in runs {
            if let fault = PlanLimits.fault(in: labels) {
                return complain("the seat \(fault)", value: labels[0], at: place)
            }
            if labels.range == nil { listedCount += labels.count }
        }
        // `plan` refuses too many labels, and comparing them would take long.
        let prefix = section.id.isEmpty ? "\(row)-" : "\(section.id)-\(row)-"
        guard listedCount > PlanLimits.labels || claim(runs, prefix: prefix, at: place) else {
            return
        }
        if let known = sections[index].rowIndexes[row] {
            sections[index].rows[known].seats.append(contentsOf: places)
        } else {
            sections[index].rowIndexes[row] = sections[index].rows.count
            sections[index].rows.append((row, place, places))
        }
    }

    /// Creates a section of standing places.
    mutating func add(standing count: Int, to section: SectionText, at place: PlanFault.Place) {
        guard 1...PlanLimits.seats ~= count else {
            return complain(
                "must be from 1 to \(PlanLimits.seats) places", value: "\(count)", at: place)
        }
        guard !section.id.isEmpty else {
            return complain("standing places need a named section", at: place)
        }
        guard self.count(count, at: place), let index = open(section, at: place) else { return }
        guard sections[index].rows.isEmpty, sections[index].standing == nil else {
            return complain(
                "this section already exists (\(sections[index].place)); put these places in "
                    + "another one", value: section.id, at: place)
        }
        let numbers = LabelRun(from: 1, count: count)
        guard claim([numbers], prefix: "\(section.id)-", at: place) else { return }
        sections[index].standing = count
    }

    /// Whether the file has more places than a venue can have, or too many faults. Even a short
    /// file may have any number of both, so readers stop then.
    var isFull: Bool { placeCount > PlanLimits.seats || faults.count >= PlanLimits.faultCount }

    /// Whether there is space for more places. If not, a fault is noted.
    private mutating func count(_ places: Int, at place: PlanFault.Place) -> Bool {
        guard !isFull else { return false }
        placeCount += places
        if isFull {
            complain(
                "these exceed the limit of \(PlanLimits.seats) places in a venue",
                at: place)
        }
        return !isFull
    }

    /// The section's index. Nil if the text can't be a section.
    private mutating func open(_ text: SectionText, at place: PlanFault.Place) -> Int? {
        for part in [text.id.isEmpty ? nil : text.id, text.name, text.color].compactMap(\.self) {
            guard let fault = PlanLimits.fault(in: part) else { continue }
            complain("the section \(fault)", value: part, at: place)
            return nil
        }
        guard let index = sectionIndexes[text.id] else {
            sectionIndexes[text.id] = sections.count
            sections.append(Section(text: text, place: place))
            return sections.count - 1
        }
        let known = sections[index].text
        for (new, old) in [(text.name, known.name), (text.color, known.color)] {
            if let new, let old, new != old {
                complain(
                    "differs from \"\(old)\" for the same section in \(sections[index].place)",
                    value: new, at: place)
                return nil
            }
        }
        sections[index].text.name = known.name ?? text.name
        sections[index].text.color = known.color ?? text.color
        return index
    }

    /// Records the seats' ids. False if some occurred before.
    private mutating func claim(
        _ runs: [LabelRun], prefix: String, at place: PlanFault.Place
    ) -> Bool {
        let space = PlanLimits.textBytes - prefix.utf8.count
        var repeated: SeatSet.Repetition?
        var count = 0
        claims.append(place)
        for labels in runs {
            if let label = labels.ends.first(where: { $0.utf8.count > space }) {
                complain(
                    "section, row and seat together exceed \(PlanLimits.textBytes) bytes",
                    value: prefix + label, at: place)
                return false
            }
            let repetition = seatIDs.insert(labels, prefix: prefix, tag: claims.count - 1)
            count += repetition?.count ?? 0
            repeated = repeated ?? repetition
        }
        guard let repeated else { return true }
        let others = count > 1 ? ", as do \(count - 1) more of these seats" : ""
        let old = claims[repeated.tag]
        let earlier = old == place ? "appears twice" : "already appears in \(old)"
        complain("the seat \(repeated.id) \(earlier)\(others)\(repetitionAdvice)", at: place)
        return false
    }

    /// The plan, if there were no faults. Only then are lists of labels spelled out.
    func plan(name: String?) throws(PlanFaults) -> SeatingPlan {
        let more = PlanFault(
            place: .init(), message: "there may be more errors; correct these first")
        guard faults.isEmpty else {
            let sorted = PlanFaults(inOrderOfLines: faults).faults
            throw PlanFaults(sorted + (faults.count < PlanLimits.faultCount ? [] : [more]))
        }
        guard !sections.isEmpty else { throw PlanFaults("the file has no seats") }
        let rows = sections.flatMap(\.rows)
        let limits = PlanLimits.faults(sectionCount: sections.count, rows: rows.map(\.seats))
        guard limits.isEmpty else { throw PlanFaults(limits) }
        if let row = rows.first(where: { $0.seats.seatCount == 0 }) {
            throw PlanFaults("the row has no seats", value: row.id, at: row.place)
        }
        return SeatingPlan(name: name, sections: sections.map(\.section))
    }
}

extension PlanBuilder.Section {
    fileprivate var section: PlanSection {
        let rows = rows.map { PlanRow(id: $0.id, seats: $0.seats.seats) }
        // A section without an id is the whole hall, or the rest of it.
        let name = text.name ?? (text.id.isEmpty ? "Seats" : text.id)
        return PlanSection(
            id: text.id, name: name, color: text.color,
            content: standing.map { .standing($0) } ?? .rows(rows))
    }
}
