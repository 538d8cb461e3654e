// Checks at startup that a shard's file still has the rows that were written. The loaded rows (a
// `ShardImage`) are hashed again, and the sums must match the digest and the checksum in the file.

import Primitives

/// The tables of an event shard that grow with every sale. They can be read in pieces, so that a
/// shard's rows are never in memory all at once.
package enum GrowingTable: CaseIterable, Sendable {
    case seats, holds, orders, payments, refunds, holdPrices, holdTerms, feed
}

/// The sums of the hashes of rows in growing tables.
package struct RowSums: Sendable {
    fileprivate var digest: UInt64 = 0
    /// The rows that the digest leaves out.
    private(set) var excluded: UInt64 = 0

    package init() {}

    package mutating func add(_ piece: ShardImage) {
        for (number, images) in piece.seats {
            for (seat, image) in images.enumerated() {
                digest &+= RowHash.seat(eventNumber: number, SeatIndex(UInt32(seat)), image)
            }
        }
        for row in piece.holds {
            if row.status.isLive {
                digest &+= RowHash.hold(row)
            } else {
                excluded &+= RowHash.hold(row)
            }
        }
        for row in piece.orders { digest &+= RowHash.order(row) }
        for row in piece.payments { digest &+= RowHash.payment(row) }
        for row in piece.refunds { digest &+= RowHash.refund(row) }
        for row in piece.holdPrices { digest &+= RowHash.holdPrices(row) }
        for row in piece.feed { digest &+= RowHash.feed(row) }
        for row in piece.terms.holds { digest &+= RowHash.holdTerms(row) }
    }
}

extension ShardImage {
    /// Throws unless an event shard's rows are the ones that were stored. Check this before using
    /// them, or the shard would rely on missing rows or changed numbers.
    /// - Parameter sums: of all rows in its growing tables.
    package func checkEventRows(with sums: RowSums) throws(InventoryRestoreError) {
        var digest = sums.digest &+ RowHash.retired(retired) &+ features.digest
        for row in events {
            digest &+= RowHash.event(row) &+ RowHash.terms(row) &+ RowHash.archival(row)
            digest &+= RowHash.revision(eventNumber: row.number, row.revision)
            digest &+= RowHash.forgetting(row)
        }
        for row in coldOrderTotals { digest &+= row.digest }
        try check(digest: digest, sumOutsideDigest: sums.excluded)
    }

    /// Throws unless these sums match the ones that were stored with the rows.
    /// - Parameter sumOutsideDigest: the sum for the rows that the digest leaves out, such as ended
    /// holds.
    func check(digest: UInt64, sumOutsideDigest: UInt64) throws(InventoryRestoreError) {
        guard digest == self.digest else {
            throw .digestMismatch(stored: self.digest, computed: digest)
        }
        let checksum = FileChecksum.of(
            appliedIndex: appliedIndex, clock: clock, digest: digest,
            sumOutsideDigest: sumOutsideDigest
        )
        guard checksum == self.checksum else {
            throw .checksumMismatch(stored: self.checksum, computed: checksum)
        }
    }
}
