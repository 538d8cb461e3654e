import Inventory
import Primitives
import Raft

extension NodeCore {
    /// A position from another history is valid here if our history continues that one beyond the
    /// position.
    func changes(_ query: FeedQuery, in organization: String?) -> Answer {
        let position: FeedPosition?
        switch query.start {
        case .oldest: position = nil
        case .latest: position = .end(of: appliedIndex)
        case .restored(let reader):
            guard let index = restoredIndex(for: reader),
                inventory.changes(after: .end(of: index), limit: 0) != nil
            else { return .changesForgotten }
            let place = FeedPlace(history: inventory.history, position: .end(of: index))
            return .changes(FeedPage(changes: [], next: place))
        case .after(let place):
            guard
                place.history == inventory.history && !isRolledBack(before: place)
                    || inventory.shares(place.position.index, with: place.history)
            else { return .changesForgotten }
            position = place.position
        }
        guard let page = inventory.changes(after: position, limit: query.limit, in: organization)
        else {
            return .changesForgotten
        }
        let next = FeedPlace(
            history: inventory.history, position: page.last ?? position ?? .end(of: appliedIndex))
        // Readers take an empty page for the end of the feed.
        if page.isCut, page.changes.isEmpty {
            return .unfinished(.changes(FeedQuery(start: .after(next), limit: query.limit)))
        }
        return .changes(FeedPage(changes: page.changes, next: next))
    }

    private func restoredIndex(for reader: FeedPlace?) -> LogIndex? {
        guard let reader, reader.history == inventory.history else {
            return inventory.restoredIndex(of: reader?.history)
        }
        return isRolledBack(before: reader) ? indexAtStart : nil
    }

    /// A lone node has every entry that a reader can have seen, unless its disk was rolled back.
    private func isRolledBack(before place: FeedPlace) -> Bool {
        isLeading && raft.voterSets.members.count == 1
            && place.position.index > raft.lastPosition.index
    }
}
