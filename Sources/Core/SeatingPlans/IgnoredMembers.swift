import HTTPProtocol
import Primitives

/// Says what a sale loses with the members of a JSON file that aren't read, such as `"blocked"`.
struct IgnoredMembers {
    /// Each new name is costly to search.
    private static let namesMax = 200

    private(set) var notes: [String] = []
    private var seen: Set<String>

    init(besides known: Set<String>) { seen = known }

    mutating func read(_ node: JSONNode) {
        guard case .object(let members) = node.value else { return }
        for member in members where seen.count < Self.namesMax && seen.insert(member.key).inserted {
            let trait = [member.value.text ?? "", member.key].compactMap(SeatTrait.mentioned).first
            guard let loss = trait?.trait.lossInJSON else { continue }
            notes.append(
                "\"\(member.key.excerpt)\" in \(node.path) isn't read, so \(loss)".lineForTerminal)
        }
    }
}

extension SeatTrait {
    fileprivate var lossInJSON: String {
        switch self {
        case .wheelchair: "it marks no wheelchair place; mark those in the hall editor"
        case .aisle: "it separates no neighbours; add aisles in the hall editor"
        case .price: "it sets no price; an event has prices for whole sections and rows"
        case .companion, .view, .availability: loss
        }
    }
}
