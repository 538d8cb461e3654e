import Inventory
import Primitives

extension ShardDifference {
    /// Leaves out the draw's secret and the wishes' ids, which may still have to stay secret.
    mutating func compare(_ one: WishRows, _ other: WishRows) {
        compare(one.lists, other.lists, by: \.eventNumber) { formatter, row in
            Item("wish list").with("event_id", formatter.events[row.eventNumber]?.text)
                .with("state", row.state.rawValue).with("offer_seconds", row.offerSeconds)
                .with("entries", row.lot?.entries).with("drawn_at", row.lot?.drawnAt)
                .with("decided", row.lot?.decidedCount).with("lined", row.linedCount)
                .with("search", row.search.map { "\($0)" })
        }
        compare(one.wishes, other.wishes, by: { [$0.eventNumber, $0.place] }) { formatter, row in
            Item("wish").with("wish_id", row.id.mark)
                .with("event_id", formatter.events[row.eventNumber]?.text).with("user_id", row.user)
                .with("status", row.status.rawValue).with("pick", "\(row.pick)")
        }
        compare(one.halls, other.halls, by: \.eventNumber) { formatter, row in
            Item("ballot hall").with("event_id", formatter.events[row.eventNumber]?.text)
                .with("free", row.free.reduce(0) { $0 + $1.nonzeroBitCount })
        }
    }
}
