import Inventory

extension NodeCore {
    /// A position from another history is valid here if our history continues that one beyond the
    /// position.
    func changes(_ query: FeedQuery, in organization: String?) -> Answer {
        let position: FeedPosition?
        switch query.start {
        case .oldest: position = nil
        case .latest: position = .end(of: appliedIndex)
        case .restored(let former):
            guard former != inventory.history, let index = inventory.restoredIndex(of: former),
                inventory.changes(after: .end(of: index), limit: 0) != nil
            else { return .changesForgotten }
            let place = FeedPlace(history: inventory.history, position: .end(of: index))
            return .changes(FeedPage(changes: [], next: place))
        case .after(let place):
            guard
                place.history == inventory.history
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
}
