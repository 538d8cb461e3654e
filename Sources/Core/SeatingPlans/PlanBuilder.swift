/// Builds a seating plan from the sections, rows and seats that a reader finds in a file. For
/// everything that a venue can't have, it records an error with its location in the file.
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
        var location: PlanError.Location
        var rows: [(id: String, location: PlanError.Location, seats: RowDraft)] = []
        var rowIndexes: [String: Int] = [:]
        var standing: Int?
    }

    /// Added to the error for a seat that appears twice.
    var repetitionAdvice = ""
    /// Collects notes about the members of a JSON file that aren't read.
    var ignored = IgnoredMembers(besides: [])
    private(set) var errors: [PlanError] = []
    private var sections: [Section] = []
    private var sectionIndexes: [String: Int] = [:]
    /// The number of seats and standing places so far.
    private var placeCount = 0
    /// The number of seats that must be listed one by one, because their labels aren't a range of
    /// plain numbers.
    private var listedSeatCount = 0
    /// All seats' ids so far, for finding duplicates. Each id's tag is an index in `seatLocations`.
    private var seatIDs = SeatSet()
    /// Where in the file each group of seats was added.
    private var seatLocations: [PlanError.Location] = []

    mutating func recordError(
        _ message: String, value: String? = nil, at location: PlanError.Location
    ) {
        guard errors.count < PlanLimits.errorCount else { return }
        errors.append(PlanError(location: location, value: value, message: message))
    }

    /// Adds seats at the end of a row. Creates the section and the row if they are new.
    mutating func add(
        _ places: RowDraft, toRow row: String, of section: SectionText,
        at location: PlanError.Location
    ) {
        if let reason = PlanLimits.invalidReason(in: row) {
            return recordError("the row \(reason)", value: row, at: location)
        }
        guard reserve(places.seatCount, at: location),
            let index = findOrAddSection(section, at: location)
        else {
            return
        }
        guard sections[index].standing == nil else {
            return recordError(
                "this section has standing places, so it can't have rows; put the rows in another "
                    + "section", value: section.id, at: location)
        }
        let runs = places.runs.map(\.labels)
        for labels in runs {
            if let reason = PlanLimits.invalidReason(in: labels) {
                return recordError("the seat \(reason)", value: labels[0], at: location)
            }
            if labels.range == nil { listedSeatCount += labels.count }
        }
        // Check for duplicate seats, unless there are too many labels. Comparing those would take
        // long, and `plan(name:)` refuses them anyway.
        let prefix = section.id.isEmpty ? "\(row)-" : "\(section.id)-\(row)-"
        guard
            listedSeatCount > PlanLimits.labels || registerSeats(runs, prefix: prefix, at: location)
        else {
            return
        }
        if let known = sections[index].rowIndexes[row] {
            sections[index].rows[known].seats.append(contentsOf: places)
        } else {
            sections[index].rowIndexes[row] = sections[index].rows.count
            sections[index].rows.append((row, location, places))
        }
    }

    /// Creates a section of standing places.
    mutating func add(standing count: Int, to section: SectionText, at location: PlanError.Location)
    {
        guard 1...PlanLimits.seats ~= count else {
            return recordError(
                "must be from 1 to \(PlanLimits.seats) places", value: "\(count)", at: location)
        }
        guard !section.id.isEmpty else {
            return recordError("standing places need a named section", at: location)
        }
        guard self.reserve(count, at: location), let index = findOrAddSection(section, at: location)
        else {
            return
        }
        guard sections[index].rows.isEmpty, sections[index].standing == nil else {
            return recordError(
                "this section already exists (\(sections[index].location)); put these places in "
                    + "another one", value: section.id, at: location)
        }
        let numbers = LabelRun(from: 1, count: count)
        guard registerSeats([numbers], prefix: "\(section.id)-", at: location) else { return }
        sections[index].standing = count
    }

    /// Whether the file has more places than a venue can have, or too many errors. Even a short
    /// file may have any number of both, so readers stop then.
    var isFull: Bool { placeCount > PlanLimits.seats || errors.count >= PlanLimits.errorCount }

    /// Adds to the count of places. If that exceeds the limit, it records an error and returns
    /// false.
    private mutating func reserve(_ places: Int, at location: PlanError.Location) -> Bool {
        guard !isFull else { return false }
        placeCount += places
        if isFull {
            recordError(
                "these exceed the limit of \(PlanLimits.seats) places in a venue",
                at: location)
        }
        return !isFull
    }

    /// Finds or creates the section, and returns its index. If the text can't be a section, it
    /// records an error and returns nil.
    private mutating func findOrAddSection(_ text: SectionText, at location: PlanError.Location)
        -> Int?
    {
        for part in [text.id.isEmpty ? nil : text.id, text.name, text.color].compactMap(\.self) {
            guard let reason = PlanLimits.invalidReason(in: part) else { continue }
            recordError("the section \(reason)", value: part, at: location)
            return nil
        }
        guard let index = sectionIndexes[text.id] else {
            sectionIndexes[text.id] = sections.count
            sections.append(Section(text: text, location: location))
            return sections.count - 1
        }
        let known = sections[index].text
        for (new, old) in [(text.name, known.name), (text.color, known.color)] {
            if let new, let old, new != old {
                recordError(
                    "differs from \"\(old)\" for the same section in \(sections[index].location)",
                    value: new, at: location)
                return nil
            }
        }
        sections[index].text.name = known.name ?? text.name
        sections[index].text.color = known.color ?? text.color
        return index
    }

    /// Records the seats' ids. If an id is too long or has occurred before, it records an error and
    /// returns false.
    private mutating func registerSeats(
        _ runs: [LabelRun], prefix: String, at location: PlanError.Location
    ) -> Bool {
        let space = PlanLimits.textBytes - prefix.utf8.count
        var repeated: SeatSet.Repetition?
        var count = 0
        seatLocations.append(location)
        for labels in runs {
            if let label = labels.ends.first(where: { $0.utf8.count > space }) {
                recordError(
                    "section, row and seat together exceed \(PlanLimits.textBytes) bytes",
                    value: prefix + label, at: location)
                return false
            }
            let repetition = seatIDs.insert(labels, prefix: prefix, tag: seatLocations.count - 1)
            count += repetition?.count ?? 0
            repeated = repeated ?? repetition
        }
        guard let repeated else { return true }
        let others = count > 1 ? ", as do \(count - 1) more of these seats" : ""
        let old = seatLocations[repeated.tag]
        let earlier = old == location ? "appears twice" : "already appears in \(old)"
        recordError("the seat \(repeated.id) \(earlier)\(others)\(repetitionAdvice)", at: location)
        return false
    }

    /// The plan, if there were no errors. Only then are lists of labels spelled out.
    func plan(name: String?) throws(PlanErrors) -> SeatingPlan {
        let more = PlanError(
            location: .init(), message: "there may be more errors; correct these first")
        guard errors.isEmpty else {
            let sorted = PlanErrors(inOrderOfLines: errors).errors
            throw PlanErrors(sorted + (errors.count < PlanLimits.errorCount ? [] : [more]))
        }
        guard !sections.isEmpty else { throw PlanErrors("the file has no seats") }
        let rows = sections.flatMap(\.rows)
        let limits = PlanLimits.errors(sectionCount: sections.count, rows: rows.map(\.seats))
        guard limits.isEmpty else { throw PlanErrors(limits) }
        if let row = rows.first(where: { $0.seats.seatCount == 0 }) {
            throw PlanErrors("the row has no seats", value: row.id, at: row.location)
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
