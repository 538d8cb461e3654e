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

    /// The seats that a label may mean. The label may also be a whole id, such as `STALLS-A-1`.
    func seats(labeled label: String, section: String?, row: String?) -> [String] {
        if section != nil || row != nil {
            let candidates = section.map { sections[$0.lowercased()] ?? [] } ?? allSections
            let found = candidates.flatMap { seats(withID: Self.id($0, row ?? "", label)) }
            if !found.isEmpty { return found.sorted() }
        }
        return seats(withID: label)
    }

    private func seats(withID id: String) -> [String] {
        states[id] != nil ? [id] : spellings[id.lowercased()] ?? []
    }
}
