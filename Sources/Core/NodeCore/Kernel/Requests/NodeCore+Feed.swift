// Reads the feed, the list of changes that mail, webhooks and shops' databases follow.
//
// A reader's cursor names a log index and a history. A history is all states since a cluster was
// founded or restored. Suppose that a cluster is restored from a backup of entry 900. A cursor at
// entry 800 of the old history is still valid. A cursor at entry 950 is not, because that entry is
// lost, so its reader is told that changes were forgotten.

import Inventory
import Primitives
import Raft

extension NodeCore {
    /// Reads one page. A cursor from an earlier history is valid if the restore has kept its entry.
    func changes(_ query: FeedQuery, in organization: String?) -> Answer {
        let position: FeedPosition?
        switch query.start {
        case .oldest: position = nil
        case .latest: position = .end(of: appliedIndex)
        case .restored(let reader):
            // The reader asks where to continue after a restore, so return only that cursor. A read
            // with the limit 0 returns nil if the feed no longer has the changes after that point.
            guard let index = restoredIndex(for: reader),
                inventory.changes(after: .end(of: index), limit: 0) != nil
            else { return .changesForgotten }
            let cursor = FeedReaderPosition(history: inventory.history, position: .end(of: index))
            return .changes(FeedPage(changes: [], next: cursor))
        case .after(let cursor):
            let isInOurHistory =
                cursor.history == inventory.history && !isRolledBack(before: cursor)
            guard isInOurHistory || inventory.shares(cursor.position.index, with: cursor.history)
            else { return .changesForgotten }
            position = cursor.position
        }
        guard let page = inventory.changes(after: position, limit: query.limit, in: organization)
        else {
            return .changesForgotten
        }
        let next = FeedReaderPosition(
            history: inventory.history, position: page.last ?? position ?? .end(of: appliedIndex))
        // The scan reached its limit without finding a change. Readers take an empty page for the
        // end of the feed, so the read continues.
        if page.isCut, page.changes.isEmpty {
            return .unfinished(.changes(FeedQuery(start: .after(next), limit: query.limit)))
        }
        return .changes(FeedPage(changes: page.changes, next: next))
    }

    /// The last index that the reader's history shares with ours. Nil if no restore is known.
    private func restoredIndex(for reader: FeedReaderPosition?) -> LogIndex? {
        guard let reader, reader.history == inventory.history else {
            return inventory.restoredIndex(of: reader?.history)
        }
        // The history is the same, so entries are lost only if the disk was rolled back, for
        // example to a virtual machine's snapshot. The entries that survived are those that the log
        // had when this node started.
        return isRolledBack(before: reader) ? indexAtStart : nil
    }

    /// Whether the disk of a cluster's only node was rolled back to before the cursor. Such a node
    /// has every entry that a reader can have seen, so nothing else explains a cursor beyond its
    /// log.
    private func isRolledBack(before cursor: FeedReaderPosition) -> Bool {
        isLeading && raft.voterSets.members.count == 1
            && cursor.position.index > raft.lastPosition.index
    }
}
