/// Watches an ignored column in a table of seats. If its values differ within a section, or name
/// several halls, the user gets a note on what is lost. `DescribingColumns` handles values with a
/// known meaning, such as "restricted view", and passes only the others on to this type.
///
/// For example, a column `Entrance` with the values North and South in one section leads to the
/// note that tickets name no entrance.
struct VaryingColumn {
    private static let losses: [(words: Set<String>, loss: String)] = [
        (
            ["rank", "ranking", "priority", "score", "quality", "best", "sort", "sortorder"],
            "the first lines are sold first; sort the lines by this column to keep its order"
        ),
        (
            ["entrance", "door", "gate", "eingang", "entree", "puerta", "ingresso", "ingang"],
            "tickets name no entrance; make it a part of the section's name"
        ),
        (
            ["x", "y", "posx", "posy", "xpos", "ypos", "position", "col"],
            "seats are neighbours in the order of the lines; write aisle at each gap, and arrange "
                + "the map in the hall editor"
        ),
    ]
    private static let mergedParts =
        "seats that differ in it are sold as one section; if they are different parts of the "
        + "hall, tell them apart in a column named Section"
    private static let mergedHalls =
        "the seats of several halls are sold as one hall; save each hall's lines in its own file"
    private static let hallWords: Set<String> = [
        "venue", "hall", "auditorium", "screen", "theatre", "theater", "room", "saal", "salle",
        "sala", "zaal", "cinema", "building", "raum", "spielstatte",
    ]

    /// What is lost if the values differ, if the column's name reveals that, as `Entrance` does.
    private let namedLoss: String?
    /// Whether the values may name parts of the hall. False for remarks and timestamps.
    private let mayNameParts: Bool
    let namesHalls: Bool
    /// The first value in each row of seats, by section and row.
    private var values: [String: [String: String]] = [:]
    private var variesWithinRow = false

    init(named name: String) {
        let words = name.plainWords
        let namesParts = Column.named(by: name)?.column == .section || words.contains("tier")
        namedLoss =
            namesParts
            ? Self.mergedParts : Self.losses.first { !$0.words.isDisjoint(with: words) }?.loss
        mayNameParts = Set(words).isDisjoint(with: ["remark", "remarks", "created", "updated"])
        let letters = Column.letters(of: name)
        let stems = NameAffixes.stems(of: letters).map(\.stem) + [letters]
        namesHalls = !Self.hallWords.isDisjoint(with: stems)
    }

    mutating func read(_ value: String, section: String, row: String) {
        guard !value.isEmpty, !variesWithinRow else { return }
        if let first = values[section]?[row] {
            variesWithinRow = first != value
        } else {
            values[section, default: [:]][row] = value
        }
    }

    /// The end of the note, or nil if nothing is lost.
    var loss: String? {
        if namesHalls, variesWithinRow || Set(values.values.flatMap(\.values)).count > 1 {
            return Self.mergedHalls
        }
        if variesWithinRow { return namedLoss }
        // The rows' values, for each section whose rows differ.
        let divided = values.values.map(\.values).filter { Set($0).count > 1 }
        if namedLoss != nil { return divided.isEmpty ? nil : namedLoss }
        // The values name parts of the hall if rows share them, or if they have no digits. If each
        // row has its own number, that is only a database's key.
        let hasParts = divided.contains {
            Set($0).count < $0.count || !$0.joined().contains(where: \.isNumber)
        }
        return mayNameParts && hasParts ? Self.mergedParts : nil
    }
}
