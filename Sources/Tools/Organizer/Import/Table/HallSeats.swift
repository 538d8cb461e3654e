import CommandSupport
import HTTPProtocol

/// An event's seats and their states, read from its seat map. `holdfast order import` uses it to
/// find the seats that another system's table names, however they are spelled there.
struct HallSeats {
    /// A seat's state, with the letter that stands for it in a seat map.
    enum State: Character {
        case available = "A"
        case held = "H"
        case booked = "B"
        case blocked = "X"
    }

    private(set) var states: [String: State] = [:]
    /// The ids of the standing places, by their section's id.
    private(set) var standingPlaces: [String: [String]] = [:]
    /// The section of each standing place.
    private(set) var standingSections: [String: String] = [:]
    /// Seats' ids, by their spelling in lower case.
    private var spellings: [String: [String]] = [:]
    /// Sections' ids, by their ids and names in lower case.
    private var sections: [String: Set<String>] = [:]
    private var allSections: Set<String> = []
    /// The rows' ids in lower case.
    private var rows: Set<String> = []
    /// Where each seat is. Its position counts along its row.
    private var places: [String: (section: String, row: String, label: String, position: Int)] = [:]

    init(_ map: JSONValue) {
        for section in map["layout"]?.list("sections") ?? [] {
            let id = section["id"]?.text ?? ""
            allSections.insert(id)
            for name in [id, section["name"]?.text ?? id] {
                sections[name.lowercased(), default: []].insert(id)
            }
            let letters = map["availability"]?["sections"]?[id]
            if section["standing"] != nil, let row = letters?[""]?.text {
                let places = (0..<row.count).map { Self.id(id, "", "\($0 + 1)") }
                standingPlaces[id] = places
                for place in places { standingSections[place] = id }
                add(places, row)
            }
            for row in section.list("rows") {
                let name = row["id"]?.text ?? ""
                let labels = row.list("seats").compactMap { $0.text ?? $0["id"]?.text }
                add(labels.map { Self.id(id, name, $0) }, letters?[name]?.text ?? "")
                rows.insert(name.lowercased())
                for (position, label) in labels.enumerated() {
                    places[Self.id(id, name, label)] = (id, name, label, position)
                }
            }
        }
    }

    private mutating func add(_ seats: [String], _ letters: String) {
        for (seat, letter) in zip(seats, letters) {
            states[seat] = State(rawValue: letter)
            spellings[seat.lowercased(), default: []].append(seat)
        }
    }

    private static func id(_ section: String, _ row: String, _ label: String) -> String {
        [section, row, label].filter { !$0.isEmpty }.joined(separator: "-")
    }

    /// The section of standing places that has this id or name.
    func standingSection(named name: String) -> String? {
        let found = (sections[name.lowercased()] ?? []).filter { standingPlaces[$0] != nil }
        return found.count == 1 ? found.first : nil
    }

    /// The seats that a label may mean. The label may also have its row, as in `A1`, or be a whole
    /// id, such as `STALLS-A-1`.
    func seats(labeled label: String, section: String?, row: String?, mayBeID: Bool = true)
        -> [String]
    {
        func find(_ row: String, _ label: String) -> [String] {
            (section.map(sections(named:)) ?? allSections).flatMap {
                seats(withID: Self.id($0, row, label))
            }.sorted()
        }
        var found = section != nil || row != nil ? find(row ?? "", label) : []
        if found.isEmpty, mayBeID { found = seats(withID: label) }
        let letters = label.prefix(while: \.isLetter)
        let rest = label[letters.endIndex...]
        guard found.isEmpty, !letters.isEmpty, rest.first?.isNumber == true,
            standingSection(named: label) == nil
        else { return found }
        return find(String(letters), String(rest))
    }

    /// `venue add` splits a pretix zone by its categories, so "Stalls" may mean "Stalls Front".
    private func sections(named name: String) -> Set<String> {
        let name = name.lowercased()
        return sections[name] ?? allSections.filter { $0.lowercased().hasPrefix(name + " ") }
    }

    func hasRow(_ name: String) -> Bool { rows.contains(name.lowercased()) }

    /// Whether the hall has this row or section, and the seat is in another one.
    func isSeat(_ seat: String, outside name: String, _ kind: OrderColumn) -> Bool {
        guard let place = places[seat] else { return false }
        if kind == .row { return hasRow(name) && name.lowercased() != place.row.lowercased() }
        return sections[name.lowercased()]?.contains(place.section) == false
    }

    /// The seat with this label or id in another seat's row.
    func seat(_ label: String, besides other: String) -> String? {
        places[other].flatMap { seats(labeled: label, section: $0.section, row: $0.row).first }
    }

    /// The seats from `first` upwards, until `isComplete`. Nil unless they are next to each other,
    /// because in a row of 5 3 1 2 4 6, three seats from 1 have several meanings.
    func run(from first: String, until isComplete: ([String]) -> Bool) -> [String]? {
        var run = [first]
        while !isComplete(run) {
            guard let place = places[run[run.count - 1]], let number = Int32(place.label) else {
                return nil
            }
            let next = Self.id(place.section, place.row, "\(Int(number) + 1)")
            guard let position = places[next]?.position, abs(position - place.position) == 1 else {
                return nil
            }
            run.append(next)
        }
        return run
    }

    private func seats(withID id: String) -> [String] {
        states[id] != nil ? [id] : spellings[id.lowercased()] ?? []
    }
}
