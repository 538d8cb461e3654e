package import Inventory
package import Primitives

/// Reads the shelved orders of a node's files over connections of its own, while a `SeatStore` may
/// keep writing. Only one thread may use it at a time.
package final class Shelves {
    private let directory: String
    private var readers: [ShardID: ShelfReader] = [:]

    /// Opens each file when it is first needed.
    package init(directory: String) { self.directory = directory }

    package func answer(_ query: PastQuery) throws(StoreError) -> PastAnswer {
        try read(query.shard) { reader throws(StoreError) in try reader.read(query) }
    }

    /// Checks some more of the shard's shelved orders.
    /// - Returns: false once all are checked.
    package func advance(_ check: inout ShelfCheck, in shard: ShardID) throws(StoreError) -> Bool {
        try read(shard) { reader throws(StoreError) in try reader.advance(&check) }
    }

    /// After an error, the connection is dropped, because a statement may have been left halfway.
    private func read<Value>(
        _ shard: ShardID, _ body: (ShelfReader) throws(StoreError) -> Value
    ) throws(StoreError) -> Value {
        let reader =
            if let open = readers.removeValue(forKey: shard) { open } else { try open(shard) }
        let value = try body(reader)
        readers[shard] = reader
        return value
    }

    private func open(_ shard: ShardID) throws(StoreError) -> ShelfReader {
        let connection = try Connection(path: "\(directory)/\(shard.name).sqlite", mode: .existing)
        // See `ShardCopy`.
        connection.leaveWAL()
        // The kernel caches the pages anyway.
        try connection.execute(
            "PRAGMA busy_timeout = \(ShardFile.busyTimeoutMilliseconds); PRAGMA cache_size = -256")
        return ShelfReader(connection, shard: shard)
    }
}
