// Loads a shard from its SQLite file, and checks the file for damage.
//
// The *growing* tables, such as seats, holds and orders, can be read in *pieces* of a few thousand
// rows to save memory. Startup skips *cold* orders, which belong to archived events and are loaded
// on demand.

package import Inventory
import Primitives

/// A loaded shard, or the reason why its rows are not a shard.
package typealias ShardLoad = Result<RestoredShard, InventoryRestoreError>

// Reading checks that values are in their ranges, and that `booked_seats` agrees with seats and
// orders. The state machine checks the digest, and all other relations between rows.
extension ShardStore {
    /// With this many rows, a piece takes a few megabytes.
    package static let rowsPerPiece = 4_096

    /// Reads all rows at once, even those of cold orders. An inventory that is built from them
    /// doesn't know which orders are cold. Its changes must not be written to this file, because
    /// they wouldn't update the file's index of cold orders.
    package func load() throws(StoreError) -> ShardImage { try load(withColdOrders: true) }

    /// Reads the rows that startup needs, at once.
    package func loadForStartup() throws(StoreError) -> ShardImage {
        try load(withColdOrders: false)
    }

    private func load(withColdOrders: Bool) throws(StoreError) -> ShardImage {
        try read { image, check throws(StoreError) in
            guard !shard.isSystem else { return image }
            let skipsColdOrders = hasColdOrderTables && !withColdOrders
            for table in GrowingTable.allCases {
                let ranges =
                    skipsColdOrders && table.canBeCold ? try pieces(of: table, .max) : [KeyRange()]
                for range in ranges {
                    let piece = Piece(table: table, range: range, connection: connection)
                    try tables.load(piece, into: &image)
                }
            }
            // The feed of changes may name orders that weren't loaded, so look up their events. If
            // all orders are loaded, their stored totals are dropped, or they would count twice.
            if skipsColdOrders {
                image.coldOrderEventsOfFeed = try ColdOrderIndexTables.eventsOfFeed(
                    in: KeyRange(), connection)
            } else {
                image.coldOrderTotals = []
            }
            try check?.check(image)
            try check?.finish()
            return image
        }
    }

    /// Builds the shard with little more memory than it then takes. This reads every row twice:
    /// first to compare the sum of their hashes with the file's digest, and then to build the
    /// shard, which relies on undamaged rows.
    package func loadInPieces(rowsMax: Int = rowsPerPiece) throws(StoreError) -> ShardLoad {
        try read { image, check throws(StoreError) in
            let image = image
            let sums = try sums(of: image, rowsMax, &check)
            // `RestoredShard` reads each table as a sequence of pieces. An iterator can't throw, so
            // it stores the first error and ends, and the error is thrown below.
            var failure: StoreError?
            let load = Result { () throws(InventoryRestoreError) in
                try RestoredShard(image, sums) { table in
                    var ranges: ArraySlice<KeyRange>?
                    return AnySequence(
                        AnyIterator { [self] in
                            do throws(StoreError) {
                                if ranges == nil { ranges = try pieces(of: table, rowsMax)[...] }
                                guard let range = ranges?.popFirst() else { return nil }
                                return try piece(of: table, range, image)
                            } catch {
                                failure = failure ?? error
                                return nil
                            }
                        })
                }
            }
            if let failure { throw failure }
            return load
        }
    }

    /// Compares the rows with their digest, piece by piece.
    /// - Returns: nil if they are the rows that were stored.
    package func findDamage(rowsMax: Int = rowsPerPiece) throws(StoreError)
        -> InventoryRestoreError?
    {
        try checkColdOrders()
        return try read { image, check throws(StoreError) in
            let sums = try sums(of: image, rowsMax, &check)
            do throws(InventoryRestoreError) {
                if shard.isSystem {
                    _ = try RestoredShard(image)
                } else {
                    try image.checkEventRows(with: sums)
                }
                return nil
            } catch {
                return error
            }
        }
    }

    /// Throws `damaged` unless the cold orders are the ones that were stored.
    package func checkColdOrders() throws(StoreError) {
        if hasColdOrderTables { try ColdOrderReader(connection, shard: shard).checkAll() }
    }

    package func answer(_ query: ColdOrderQuery) throws(StoreError) -> ColdOrderAnswer {
        try ColdOrderReader(connection, shard: shard).read(query)
    }

    private var hasColdOrderTables: Bool {
        !shard.isSystem && format >= ColdOrderIndexTables.format
    }

    /// Loads everything except the growing tables, and runs `body` in the same transaction. An
    /// event shard also gets a `BookedSeatsCheck`, to which `body` passes the seats and orders.
    private func read<Value>(
        _ body: (inout ShardImage, inout BookedSeatsCheck?) throws(StoreError) -> Value
    ) throws(StoreError) -> Value {
        try connection.execute("BEGIN")
        // Nothing is written, so rolling back loses nothing.
        defer { connection.rollBack() }
        let progress = try MetaTable.progress(connection)
        var image = ShardImage(
            shard: shard, appliedIndex: progress.appliedIndex, clock: progress.clock,
            digest: progress.digest, checksum: progress.checksum)
        image.group = try MetaTable.owner(in: connection).group
        try tables.load(into: &image, connection)
        if hasColdOrderTables {
            image.coldOrderTotals = try ColdOrderIndexTables.events.load(connection)
        }
        var check = shard.isSystem ? nil : try BookedSeatsCheck(of: image, connection)
        // Earlier versions left rows of archived events in `booked_seats`. They are deleted once
        // the read has ended.
        let staleEvents = check?.eventsWithStaleRows ?? []
        let value = try body(&image, &check)
        connection.rollBack()
        if !staleEvents.isEmpty, mode != .readOnly {
            try OrderTable.deleteBookedSeats(of: staleEvents, connection)
        }
        return value
    }

    /// Hashes all rows of the growing tables, piece by piece. Also finishes `check`, and frees its
    /// memory.
    private func sums(
        of image: ShardImage, _ rowsMax: Int, _ check: inout BookedSeatsCheck?
    ) throws(StoreError) -> RowSums {
        var sums = RowSums()
        for table in shard.isSystem ? [] : GrowingTable.allCases {
            for range in try pieces(of: table, rowsMax) {
                let piece = try piece(of: table, range, image)
                sums.add(piece)
                try check?.check(piece)
            }
        }
        try check.take()?.finish()
        return sums
    }

    private func pieces(of table: GrowingTable, _ rowsMax: Int) throws(StoreError) -> [KeyRange] {
        try table.pieces(rowsMax: rowsMax, connection, format: format)
    }

    private func piece(
        of table: GrowingTable, _ range: KeyRange, _ image: ShardImage
    ) throws(StoreError) -> ShardImage {
        var piece = image
        try tables.load(Piece(table: table, range: range, connection: connection), into: &piece)
        if hasColdOrderTables, table == .feed {
            piece.coldOrderEventsOfFeed = try ColdOrderIndexTables.eventsOfFeed(
                in: range, connection)
        }
        return piece
    }
}

extension Connection {
    /// At most this much memory is needed to read all rows at once and build the shard.
    func loadingBytes(of shard: ShardID) throws(StoreError) -> Int {
        func number(_ sql: String) throws(StoreError) -> Int {
            Int(try value(sql).flatMap { UInt32($0) } ?? .max)
        }
        let seats =
            shard.isSystem
            ? 0
            : try number(
                "SELECT CAST(total(seat_count) AS INTEGER) FROM events WHERE archived_at_ms IS NULL"
            )
        // The estimate is eight times the file's size, plus 48 bytes for each seat of a live event.
        let bytes = try number("PRAGMA page_count") * ShardFile.pageBytes * 8
        guard !shard.isSystem, try number("PRAGMA user_version") >= ColdOrderIndexTables.format
        else {
            return bytes + seats * 48
        }
        // Most of the file may be cold orders, so allow 1 KiB for each row that startup reads
        // instead.
        var rows = try number("SELECT count(*) FROM hold_blocks") * Int(HoldBlock.holdCount)
        for table in ["present_rows", "booked_seats", "feed", "events"] + Self.tablesOfCrowds {
            rows += try number("SELECT count(*) FROM \(table)")
        }
        return min(bytes, rows * 1_024) + seats * 48
    }

    /// The features' tables that can have very many rows.
    private static let tablesOfCrowds = ["queue_places", "wishes", "check_ins", "event_log"]
}
