import Inventory
import NodeCore
import Primitives

extension BoxOffice {
    static func changeOfAllotment(at sale: NodeSale, _ random: inout PRNG) -> WriteOperation {
        var terms = SetAllotment(event: sale.event, name: allotments.pick(&random))
        terms.code = random.next(below: 2) == 0 ? .some(code) : nil
        if random.next(below: 4) == 0 { terms.opensAt = .some(.zero) }
        if terms.name == allotments.last, terms.opensAt == nil, sale.event.bits % 8 == 0 {
            (terms.closesAt, terms.then) = (WallTime(1), .public)
        }
        return .setAllotment(terms)
    }
}
