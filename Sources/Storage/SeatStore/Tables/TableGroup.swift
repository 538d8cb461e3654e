import Inventory

/// Related SQLite tables that one `FileFormat` adds to a shard's file, with the code that saves and
/// loads their rows. `ShardTables` lists all groups. A group implements only the functions that it
/// needs.
///
/// A write saves a *batch* of *deltas*, each with the row changes of some log entries.
protocol TableGroup: SendableMetatype {
    /// The file format that added the tables.
    static var format: Int { get }
    static var schema: String { get }
    static var views: String { get }

    /// Whether a file must have these tables to store the changes.
    static func isNeeded(for changes: RowChanges) -> Bool

    /// Derives rows from those that a file has when it is converted to this format.
    static func fill(_ transaction: WriteTransaction) throws(StoreError)

    /// Called once for each event that a batch changes, after the event's own row is written.
    static func saveEvent(_ row: EventRow, _ transaction: WriteTransaction) throws(StoreError)
    /// Called for each delta, after the batch's events, seats, holds, orders and payments.
    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError)
    /// Deletes an archived event's rows. Called after all deltas are saved.
    static func archive(_ event: UInt32, _ transaction: WriteTransaction) throws(StoreError)
    /// Deletes the rows that a delta forgets. Called last.
    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError)

    /// Loads the rows that aren't in a `GrowingTable`.
    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError)
    /// Adds a piece of a growing table to an image that has the events.
    static func load(_ piece: Piece, into image: inout ShardImage) throws(StoreError)
}

extension TableGroup {
    static var views: String { "" }
    static func fill(_: WriteTransaction) {}
    static func saveEvent(_: EventRow, _: WriteTransaction) {}
    static func save(_: RowChanges, _: WriteTransaction) {}
    static func archive(_: UInt32, _: WriteTransaction) {}
    static func forget(_: RowChanges, _: WriteTransaction) {}
    static func load(into _: inout ShardImage, _: Connection) {}
    static func load(_: Piece, into _: inout ShardImage) {}
}

/// Tables of the first released format, which every file has.
protocol OriginalTableGroup: TableGroup {}

extension OriginalTableGroup {
    static var format: Int { FileFormat.released }
    static func isNeeded(for _: RowChanges) -> Bool { false }
}
