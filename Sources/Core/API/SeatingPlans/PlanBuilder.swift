/// Builds a plan from a reader's finds, and notes everything that a venue can't have, with its
/// place in the file.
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
        var rows: [PlanRow] = []
        var rowIndexes: [String: Int] = [:]
        var standing: Int?
    }

    /// Added to the fault for a seat that appears twice.
    var repetitionAdvice = ""
    private(set) var faults: [PlanFault] = []
    private var sections: [Section] = []
    private var sectionIndexes: [String: Int] = [:]
    private var placeCount = 0
    /// The place of each seat's id in the file.
    private var seatPlaces: [String: PlanFault.Place] = [:]

    mutating func complain(_ message: String, value: String? = nil, at place: PlanFault.Place) {
        faults.append(PlanFault(place: place, value: value, message: message))
    }

    /// Adds seats at the end of a row. Creates the section and the row if they are new.
    mutating func add(
        _ places: [RowPlace], toRow row: String, of section: SectionText,
        at place: PlanFault.Place
    ) {
        if let fault = PlanLimits.fault(in: row) {
            return complain("the row \(fault)", value: row, at: place)
        }
        guard count(places.count, at: place), let index = open(section, at: place) else { return }
        guard sections[index].standing == nil else {
            return complain(
                "this section has standing places, so it can't have rows; put the rows in another "
                    + "section", value: section.id, at: place)
        }
        let prefix = section.id.isEmpty ? row : "\(section.id)-\(row)"
        for case .seat(let label, _) in places {
            if let fault = PlanLimits.fault(in: label) {
                return complain("the seat \(fault)", value: label, at: place)
            }
        }
        guard claim(places.lazy.compactMap(\.label).map { "\(prefix)-\($0)" }, at: place) else {
            return
        }
        if let known = sections[index].rowIndexes[row] {
            sections[index].rows[known].places += places
        } else {
            sections[index].rowIndexes[row] = sections[index].rows.count
            sections[index].rows.append(PlanRow(id: row, places: places))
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
        guard claim((1...count).lazy.map { "\(section.id)-\($0)" }, at: place) else { return }
        sections[index].standing = count
    }

    /// Whether the file has more places than a venue can have. Even a short file may name any
    /// number of them, so readers stop then.
    var isFull: Bool { placeCount > PlanLimits.seats }

    /// Whether there is room for more places. If not, a fault is noted.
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
        _ ids: some Sequence<String>, at place: PlanFault.Place
    ) -> Bool {
        var repeated: (id: String, place: PlanFault.Place)?
        var count = 0
        for id in ids {
            guard id.utf8.count <= PlanLimits.textBytes else {
                complain(
                    "section, row and seat together exceed \(PlanLimits.textBytes) bytes",
                    value: id, at: place)
                return false
            }
            guard let old = seatPlaces.updateValue(place, forKey: id) else { continue }
            count += 1
            if repeated == nil { repeated = (id, old) }
        }
        guard let repeated else { return true }
        let others = count > 1 ? ", as do \(count - 1) more of these seats" : ""
        let earlier =
            repeated.place == place ? "appears twice" : "already appears in \(repeated.place)"
        complain("the seat \(repeated.id) \(earlier)\(others)\(repetitionAdvice)", at: place)
        return false
    }

    /// The plan, if there were no faults.
    func plan(name: String?) throws(PlanFaults) -> SeatingPlan {
        guard faults.isEmpty else { throw PlanFaults(inOrderOfLines: faults) }
        let plan = SeatingPlan(name: name, sections: sections.map(\.section))
        guard !plan.sections.isEmpty else { throw PlanFaults("the file has no seats") }
        let limits = PlanLimits.faults(in: plan)
        guard limits.isEmpty else { throw PlanFaults(limits) }
        return plan
    }
}

extension PlanBuilder.Section {
    fileprivate var section: PlanSection {
        let rows = rows.map { PlanRow(id: $0.id, places: $0.places.withoutLooseAisles) }
        // A section without an id is the whole hall, or the rest of it.
        let name = text.name ?? (text.id.isEmpty ? "Seats" : text.id)
        return PlanSection(
            id: text.id, name: name, color: text.color,
            content: standing.map { .standing($0) } ?? .rows(rows))
    }
}

extension [RowPlace] {
    /// Aisles without seats on both sides have no meaning.
    fileprivate var withoutLooseAisles: [RowPlace] {
        var places: [RowPlace] = []
        for place in self where place != .aisle || (places.last ?? .aisle) != .aisle {
            places.append(place)
        }
        if places.last == .aisle { places.removeLast() }
        return places
    }
}
