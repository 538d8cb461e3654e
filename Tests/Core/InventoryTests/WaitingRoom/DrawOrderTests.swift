import Primitives
import Testing

@testable import Inventory

/// Two tickets whose codes share their first 32 bits, as a hundred pairs in a million tickets do.
/// The pairs were found by search, and `isFirst` comes from Python's `hmac`.
@Test(arguments: [(57_825, 209_965, false), (47_440, 233_118, true)] as [(UInt128, UInt128, Bool)])
func drawCodesWithEqualPrefixesAreComparedInFull(
    _ one: UInt128, _ other: UInt128, _ isFirst: Bool
) {
    let tickets = [one << 32, other << 32 | 1]
    var order = DrawOrder(
        secret: Digest256(high: 77, low: 78),
        event: EventID(group: .first, shard: ShardID(3), bits: 0))
    for ticket in tickets { order.append(ticket) }
    let ranks = (0..<2).map { order.rank(of: $0) { tickets[Int($0)] } }
    #expect(ranks == (isFirst ? [0, 1] : [1, 0]))
}
