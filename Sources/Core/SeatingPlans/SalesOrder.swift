import Primitives

/// Describes and changes the order in which a plan's seats are sold.
///
/// "Best available" takes sections and rows in the order of the plan. A venue's seats never change,
/// so the organizer has to see that order before the venue exists.
extension SeatingPlan {
    /// Which seats go first, in one sentence. Nil if there are only standing places.
    package var salesOrder: String? {
        let seated = seatedSections
        guard let first = seated.first, case .rows(let rows) = first.content, let last = rows.last
        else { return nil }
        let names = seated.dropFirst().prefix(5).map(\.name) + (seated.count > 6 ? ["…"] : [])
        let rest = names.isEmpty ? "" : " before it goes on to \(names.joined(separator: ", "))"
        let start = "\"Best available\" begins with \(first.name), row \(rows[0].id)"
        return "\(start), and fills it up to row \(last.id)\(rest)".lineForTerminal
    }

    /// A warning if the sections' names suggest that better seats are sold later.
    var salesOrderNote: String? {
        let seated = seatedSections.map { (name: $0.name, remoteness: $0.remoteness) }
        guard let first = seated.first,
            let best = seated.min(by: { $0.remoteness < $1.remoteness }),
            best.remoteness < first.remoteness
        else { return nil }
        let note =
            "in the file's order, \"Best available\" fills \(first.name) to its last row before "
            + "it offers \(best.name); put the best section first, or make blocks that lie side "
            + "by side one section, with rows such as \"1-4, aisle, 5-14\""
        return note.lineForTerminal
    }

    /// Moves sections, given by id or name, to the front.
    mutating func sellFirst(_ names: [String]) throws(PlanErrors) {
        for name in names.reversed().map(\.normalized) {
            let index =
                sections.firstIndex { $0.id == name }
                ?? sections.firstIndex { $0.name.looseForm == name.looseForm }
            guard let index else { throw PlanErrors("the file has no section \"\(name.excerpt)\"") }
            sections.insert(sections.remove(at: index), at: 0)
        }
    }

    private var seatedSections: [PlanSection] {
        sections.filter { if case .rows = $0.content { true } else { false } }
    }
}

extension PlanSection {
    /// Words in a section's name, and how far from the best seats they place it. The floor counts
    /// most, then the depth, then the side.
    private static let weights: [(weight: Int, words: Set<Substring>)] = [
        (8, "balcony gallery circle mezzanine balkon galerie rang empore balcon galleria"),
        (3, "rear back upper hinten oben arriere achter"),
        (1, "left right side east west links rechts seite gauche droite izquierda derecha"),
        (1, "sinistra destra lateral laterale"),
        (-1, "centre center central middle mitte centro centrale midden front vorne"),
    ].map { (weight: Int, words: String) in (weight, Set(words.split(separator: " "))) }

    /// How far the section is from the best seats, judging by its name. For example, "Rear Balcony"
    /// has 11, and "Front Stalls" has -1.
    var remoteness: Int {
        let words = name.plainWords.map { $0[...] }
        return Self.weights.filter { !$0.words.isDisjoint(with: words) }.map(\.weight).reduce(0, +)
    }
}
