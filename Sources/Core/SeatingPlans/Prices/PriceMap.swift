import Inventory
import Primitives

/// Says which key of a price list applies to each seat.
struct PriceMap {
    let prices: [SectionPrice]
    /// For each of `prices`, the seats that it names.
    let scopes: [PriceScope]
    /// For each seat, the index in `prices` of its most specific key. Nil if it has none.
    let keys: [Int?]

    /// Throws if the list has a key that an event can't have.
    init(_ list: [SectionPrice], in layout: Layout) throws(PlanErrors) {
        let prices = list.spelled(as: layout)
        var scopes: [PriceScope] = []
        for price in prices {
            guard let scope = layout.scope(ofPriced: price.section) else {
                throw PlanErrors("is no section, row, run or seat here", value: price.section)
            }
            scopes.append(scope)
        }
        var keys = [Int?](repeating: nil, count: layout.seatCount)
        for key in scopes.indices.sorted(by: { (scopes[$1].kind, $0) < (scopes[$0].kind, $1) }) {
            for seat in scopes[key].seats.joined() {
                if let other = keys[seat], scopes[other].kind == scopes[key].kind {
                    throw PlanErrors(
                        "shares a seat with \(prices[other].section)", value: prices[key].section)
                }
                keys[seat] = key
            }
        }
        (self.prices, self.scopes, self.keys) = (prices, scopes, keys)
    }

    func amount(of seat: Int) -> Int64? { keys[seat].map { prices[$0].amount } }

    /// The key as messages show it. A hall without sections has one whose id is empty.
    func name(_ key: Int) -> String { prices[key].section.isEmpty ? "\"\"" : prices[key].section }
}
