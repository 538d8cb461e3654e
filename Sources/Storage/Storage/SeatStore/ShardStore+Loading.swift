package import Inventory
import Primitives

/// A loaded shard, or the reason why its rows are not a shard.
package typealias ShardLoad = Result<RestoredShard, InventoryRestoreError>

// Reading checks that values are in their ranges, and that `booked_seats` agrees with seats and
// orders. The state machine checks the digest, and how else rows belong together.
extension ShardStore {
    /// A piece has a few megabytes.
    package static let rowsPerPiece = 4_096

    /// Reads all rows at once.
    package func load() throws(StoreError) -> ShardImage {
        try read { image, check throws(StoreError) in
            guard !shard.isSystem else { return image }
            for table in GrowingTable.allCases {
                let whole = Piece(table: table, range: KeyRange(), connection: connection)
                try tables.load(whole, into: &image)
            }
            try check?.check(image)
            try check?.finish()
            return image
        }
    }

    /// Builds the shard with little more memory than it then takes. This reads every row twice,
    /// because rows can be used only once their digest is known to be right.
    package func loadInPieces(rowsMax: Int = rowsPerPiece) throws(StoreError) -> ShardLoad {
        try read { image, check throws(StoreError) in
            let (image, sums) = (image, try sums(of: image, rowsMax, &check))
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
        try read { image, check throws(StoreError) in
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

    /// Gives `body` everything but the growing tables, in one transaction.
    private func read<Value>(
        _ body: (inout ShardImage, inout BookedSeatsCheck?) throws(StoreError) -> Value
    ) throws(StoreError) -> Value {
        try connection.execute("BEGIN")
        // Nothing is written, so to roll back loses nothing.
        defer { connection.rollBack() }
        let progress = try MetaTable.progress(connection)
        var image = ShardImage(
            shard: shard, appliedIndex: progress.appliedIndex, clock: progress.clock,
            digest: progress.digest, checksum: progress.checksum)
        try tables.load(into: &image, connection)
        var check = shard.isSystem ? nil : try BookedSeatsCheck(of: image, connection)
        let strays = check?.strays ?? []
        let value = try body(&image, &check)
        connection.rollBack()
        if !strays.isEmpty, mode != .readOnly {
            try OrderTable.deleteBookedSeats(of: strays, connection)
        }
        return value
    }

    /// Also finishes the check, and frees its memory.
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
        return try number("PRAGMA page_count") * ShardFile.pageBytes * 8 + seats * 48
    }
}
