import Inventory

/// A format without tables. `cancel_at` is an added field, which an older program would take for
/// damage. With this format, that program says that the file is newer, and leaves it alone.
enum ScheduledCancellationFormat: TableGroup {
    static let format = 16
    static let schema = ""

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.events.contains { $0.scheduledCancellation != nil }
    }
}
