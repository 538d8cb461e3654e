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
        return proposal(.createEvent(event), of: event.event, .event)
    }

    mutating func planChange(_ request: AmendEvent) -> Plan {
        guard fitsEntry(.amendEvent(request)) else { return .refuse(.pricesInvalid(.tooMany)) }
        let content = inventory.event(request.event)?.content
        var change = content.map { request.spelled(as: $0.layout) } ?? request
        if let start = change.startsAt, let venue = content?.event.venue {
            change.utcOffsetSeconds = utcOffsetSeconds(at: start, in: venue)
        }
        return proposal(.amendEvent(change), of: change.event, .event)
    }

    private func utcOffsetSeconds(at time: WallTime, in venue: VenueID) -> Int64? {
        guard members.featureLevel.keepsLocalStarts,
            let zone = inventory.venue(venue)?.content.timeZone
        else { return nil }
        return zoneOffsetSeconds(zone, time)
    }
}

/// False only if `body_bytes_max` was raised. The shard doesn't matter for measuring.
private func fitsEntry(_ command: ShardCommand) -> Bool {
    CommandBatch.encodedBytesMax(of: .shard(.system, command)) <= NodeCore.batchBytesMax
}
