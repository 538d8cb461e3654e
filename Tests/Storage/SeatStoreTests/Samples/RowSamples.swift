import Inventory
import Primitives

/// Rows of every table, in every form that a row has: each optional field set and missing, lists
/// full and empty. `GoldenRowTests` compares their hashes and stored columns with those of the
/// releases.
struct RowSample: Sendable {
    /// The first release that has this form, or `unreleased`, followed by a description.
    let name: String
    let delta: ShardDelta

    init(
        _ name: String, shard: ShardID = sampleShard, _ fill: (inout RowChanges) -> Void
    ) {
        self.name = name
        var changes = RowChanges()
        fill(&changes)
        delta = ShardDelta(
            shard: shard, appliedIndex: LogIndex(1), clock: WallTime(1_001), digest: 0,
            checksum: 0, changes: changes)
    }

    /// The given row, followed by its variants.
    static func forms<Row>(
        _ name: String, _ table: WritableKeyPath<RowChanges, [Row]>, _ row: Row,
        _ differences: KeyValuePairs<String, (inout Row) -> Void>
    ) -> [RowSample] {
        [RowSample(name) { $0[keyPath: table] = [row] }] + others(name, table, row, differences)
    }

    /// Only the variants.
    static func others<Row>(
        _ name: String, _ table: WritableKeyPath<RowChanges, [Row]>, _ row: Row,
        _ differences: KeyValuePairs<String, (inout Row) -> Void>
    ) -> [RowSample] {
        differences.map { difference, change in
            var changed = row
            change(&changed)
            return RowSample("\(name), \(difference)") { $0[keyPath: table] = [changed] }
        }
    }

    static let all = (first + second + third + later).flatMap(\.self)
    private static let later = [
        scheduledCancellations, shops, dateHistories, ledgers, endedPauses, creditors,
        sellersReports, priceHistories,
    ]
}
