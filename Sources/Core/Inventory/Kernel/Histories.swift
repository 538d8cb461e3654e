package import Primitives

/// Identifies one history of the state. A cluster that begins with a backup starts a history of its
/// own, even if another cluster begins with the same backup. A revision or log index only has a
/// meaning within one history.
package struct HistoryID: Hashable, Sendable {
    package var rawValue: UInt32
    package init(_ rawValue: UInt32) { self.rawValue = rawValue }
    /// The value until the cluster has a founder.
    package static let none = HistoryID(0)
}

/// An earlier history that the current one continues, up to an entry.
package struct FormerHistory: Hashable, Sendable {
    package var id: HistoryID
    /// The last entry that both histories have.
    package var lastIndex: LogIndex
    package init(_ id: HistoryID, lastIndex: LogIndex) {
        self.id = id
        self.lastIndex = lastIndex
    }
}

extension Inventory {
    /// Whether the current history also has that history's entry at `index`.
    package func shares(_ index: LogIndex, with former: HistoryID) -> Bool {
        system.formerHistories.contains { $0.id == former && index <= $0.lastIndex }
    }

    /// The last entry that a restore has kept of that history, or of the latest one if this state
    /// never had it. Nil if the state didn't begin with a backup.
    package func restoredIndex(of former: HistoryID?) -> LogIndex? {
        system.formerHistories.first { $0.id == former }?.lastIndex
            ?? system.formerHistories.map(\.lastIndex).max()
    }

    /// Whether the state began with a backup, as far as this version can tell from the log.
    package var continuesBackup: Bool { !system.formerHistories.isEmpty }
}
