import Inventory
import Primitives
import RandomSales
import SaleChecks
import SeatStore

/// A random sale of the real inventory, row change by row change; `image` is what the store must
/// hold after them.
struct SaleModel {
    private var deltas: ArraySlice<ShardDelta>
    private var tables: RowTables

    init(seed: UInt64) {
        var plan = RandomSale.Plan(seed: seed, operationCount: 1_000)
        plan.clientCount = 6
        plan.seatCount = 40
        plan.keepsDeltas = true
        // Long enough for holds to lapse, and to be forgotten.
        plan.pauseMicroseconds = 20...1_000_000
        plan.replayWindowSeconds = 10
        deltas = RandomSale(plan).deltas[...]
        tables = RowTables(sampleShard, emptyDigest: 0)
    }

    var image: ShardImage { tables.image() }

    mutating func nextDelta() -> ShardDelta {
        let delta = deltas.removeFirst()
        tables.applyDelta(delta)
        return delta
    }
}

extension ShardImage {
    /// The tables in which two images differ; empty for equal ones.
    func differences(from other: ShardImage) -> [String] {
        let comparisons: [(String, Bool)] = [
            ("progress", appliedIndex == other.appliedIndex),
            ("clock", clock == other.clock), ("digest", digest == other.digest),
            ("seal", checksum == other.checksum),
            ("events", events == other.events),
            ("seats", seats.elementsEqual(other.seats) { $0 == $1 }),
            ("holds", holds == other.holds), ("orders", orders == other.orders),
            ("payments", payments == other.payments), ("refunds", refunds == other.refunds),
            ("venues", venues == other.venues), ("parts", venueParts == other.venueParts),
            ("webhooks", webhooks == other.webhooks), ("feed", feed == other.feed),
            ("prices", holdPrices == other.holdPrices), ("retired", retired == other.retired),
            ("level", level == other.level),
        ]
        return comparisons.filter { !$0.1 }.map(\.0)
    }
}
