import Primitives

// A restart must not make a node forget the feature level that the members have agreed on.

extension Inventory {
    /// The highest level of any applied entry. Members that can't read such entries can't return.
    package var appliedLevel: FeatureLevel { max(system.level, levelOfRows) }
}

extension SystemShard {
    /// A level that some entry must have had, according to the rows.
    var levelOfRows: FeatureLevel {
        layouts.values.contains(where: \.hasMarks) ? .eighth : .first
    }
}

extension EventShard {
    /// The same for an event's shard.
    var levelOfRows: FeatureLevel { max(levelOfFeatures, levelOfSale) }

    private var levelOfSale: FeatureLevel {
        let hasTerms =
            !holdTerms.isEmpty || orders.places.contains { orders[$0].row.terms != nil }
        if hasTerms { return .eighth }
        if events.places.contains(where: { events[$0].row.terms != nil }) { return .seventh }
        return feed.count > 0 || retired.feed != .zero ? .fifth : .first
    }
}
