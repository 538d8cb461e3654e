import Inventory
import Primitives
import SeatStore
import TestSupport

extension RowSample {
    /// The rows' hash, then each row of the file that they are in.
    func text() throws -> String {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory, shard: delta.shard)
        try store.write([delta])
        let shell = try SQLShell(directory.file("shard.sqlite"))
        let tables = try shell.rows(
            """
            SELECT name FROM sqlite_schema
            WHERE type = 'table' AND name NOT IN ('meta', 'sqlite_stat1') ORDER BY name
            """)
        var lines = ["format \(store.format)", "hash \(Hex.encode(hash(of: try store.load())))"]
        for table in tables {
            let columns = try shell.rows(
                "SELECT 'quote(' || name || ')' FROM pragma_table_info('\(table)')")
            let rows = try shell.rows(
                "SELECT \(columns.joined(separator: " || ', ' || ")) FROM \(table)")
            lines += rows.map { "\(table): \($0)" }
        }
        return lines.joined(separator: "\n")
    }
}

/// The hash that a shard computes from the rows: the digest, or the checksum for rows that aren't
/// in the digest.
private func hash(of image: ShardImage) -> UInt64 {
    do throws(InventoryRestoreError) {
        _ = try RestoredShard(image)
    } catch {
        switch error {
        case .digestMismatch(_, let computed), .checksumMismatch(_, let computed): return computed
        case .inconsistent, .unknownShard: return 0
        }
    }
    return 0
}
