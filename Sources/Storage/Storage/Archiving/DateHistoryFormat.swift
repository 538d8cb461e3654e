import Inventory

/// A format without tables, for the same reason as `ScheduledCancellationFormat`.
enum DateHistoryFormat: TableGroup {
    static let format = 19
    static let schema = ""

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.events.contains { $0.dateHistory != nil }
    }
}
