import Inventory
import Primitives
import Wire

// Plans the creation and the change of an event. Only the venue's layout can tell how the keys of
// their prices are spelled, and only its time zone which hour is meant.

extension NodeCore {
    mutating func planCreation(of request: CreateEvent) -> Plan {
        guard fitsEntry(.createEvent(request)) else { return .refuse(.pricesInvalid(.tooMany)) }
        var event = inventory.venue(request.venue).map { request.spelled(as: $0.layout) } ?? request
        event.utcOffsetSeconds = utcOffsetSeconds(at: event.startsAt, in: event.venue)
        if let list = namesOfPrices(event.categories) {
            (event.categories, event.priceCategories) = (nil, list)
        }
        return proposal(.createEvent(event), of: event.event, .event)
    }

    mutating func planChange(_ request: AmendEvent) -> Plan {
        guard fitsEntry(.amendEvent(request)) else { return .refuse(.pricesInvalid(.tooMany)) }
        let content = inventory.event(request.event)?.content
        if let venue = request.venue, venue.group != configuration.group || !venue.shard.isSystem {
            return .refuse(.eventInvalid(.unknownVenue))
        }
        let layout = request.venue.flatMap { inventory.venue($0)?.layout } ?? content?.layout
        var change = layout.map(request.spelled) ?? request
        if let list = namesOfPrices(change.categories) {
            (change.categories, change.priceCategories) = (nil, list)
        }
        if let start = change.startsAt, let venue = request.venue ?? content?.event.venue {
            change.utcOffsetSeconds = utcOffsetSeconds(at: start, in: venue)
        }
        return proposal(.amendEvent(change), of: change.event, .event)
    }

    /// The categories as members of level 15 know them. Nil if all members are newer, or if level
    /// 15 can't have these categories.
    private func namesOfPrices(_ categories: [SeatCategory]?) -> [PriceCategory]? {
        guard !members.featureLevel.categoriesOwnSeats,
            categories?.allSatisfy({ $0.seats == nil && $0.id == $0.name }) == true
        else { return nil }
        return categories?.map {
            PriceCategory(name: $0.name, price: $0.price ?? 0, color: $0.color)
        }
    }

    private func utcOffsetSeconds(at time: WallTime, in venue: VenueID) -> Int64? {
        guard members.featureLevel.keepsLocalStarts,
            let zone = inventory.venue(venue)?.content.timeZone
        else { return nil }
        return zoneOffsetSeconds(zone, time)
    }
}

/// False only if `body_bytes_max` was raised. The shard doesn't matter for measuring.
func fitsEntry(_ command: ShardCommand) -> Bool {
    CommandBatch.encodedBytesMax(of: .shard(.system, command)) <= NodeCore.batchBytesMax
}
