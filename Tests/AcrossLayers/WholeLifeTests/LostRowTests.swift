import Inventory
import Primitives
import Testing

/// A file that lacks any row is set aside, and never crashes the process.
@Suite struct LostRowTests {
    private static func image() throws -> ShardImage {
        let repertoire = Repertoire(level: .current, phases: [.onSale])
        let files = try Files()
        try files.write(repertoire.sale.deltas)
        return try #require(try files.images().first { $0.shard == Sale.shard })
    }

    /// Removes each row of a table in turn, and expects a starting node to notice.
    static func isMissed<Row>(_ table: WritableKeyPath<ShardImage, [Row]>) throws {
        let image = try image()
        #expect(!image[keyPath: table].isEmpty)
        for index in image[keyPath: table].indices {
            var damaged = image
            damaged[keyPath: table].remove(at: index)
            #expect(throws: InventoryRestoreError.self) { _ = try RestoredShard(damaged) }
        }
    }

    @Test func lostRowOfACoreTableIsNoticed() throws {
        try Self.isMissed(\.events)
        try Self.isMissed(\.holds)
        try Self.isMissed(\.orders)
        try Self.isMissed(\.payments)
        try Self.isMissed(\.refunds)
        try Self.isMissed(\.holdPrices)
        try Self.isMissed(\.feed)
        try Self.isMissed(\.terms.holds)
    }
}

extension LostRowTests {
    @Test func lostAllotmentRowIsNoticed() throws {
        try Self.isMissed(\.features.allotments.rows)
        try Self.isMissed(\.features.allotments.seats)
    }
}

extension LostRowTests {
    @Test func lostWaitingRoomRowIsNoticed() throws {
        try Self.isMissed(\.features.queues.rows)
        try Self.isMissed(\.features.queues.places)
        try Self.isMissed(\.features.queues.admissions)
    }
}

extension LostRowTests {
    @Test func lostWishRowIsNoticed() throws {
        try Self.isMissed(\.features.wishes.lists)
        try Self.isMissed(\.features.wishes.wishes)
        try Self.isMissed(\.features.wishes.halls)
    }
}
