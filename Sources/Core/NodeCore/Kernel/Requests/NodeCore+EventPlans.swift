import Inventory
import Primitives
import Wire

// Plans the creation and the change of an event. Only the venue's layout can tell how the keys of
// their prices are spelled, and which feature level those need.

extension NodeCore {
    mutating func planCreation(of request: CreateEvent) -> Plan {
        guard fitsEntry(.createEvent(request)) else { return .refuse(.pricesInvalid(.tooMany)) }
        guard let layout = inventory.venue(request.venue)?.layout else {
            return proposal(.createEvent(request), of: request.event, .event)
        }
        let event = request.spelled(as: layout)
        let plan = proposal(.createEvent(event), of: event.event, .event)
        return requiringLevel(plan, FeatureLevel(of: event.prices, event.ticketTypes, in: layout))
    }

    mutating func planChange(_ request: AmendEvent) -> Plan {
        guard fitsEntry(.amendEvent(request)) else { return .refuse(.pricesInvalid(.tooMany)) }
        let change = resolve(request)
        let plan = proposal(.amendEvent(change), of: change.event, .event)
        guard let layout = inventory.event(change.event)?.content.layout else { return plan }
        let level = FeatureLevel(of: change.prices ?? [], change.ticketTypes ?? [], in: layout)
        return requiringLevel(plan, level)
    }
}

/// False only if `body_bytes_max` was raised. The shard doesn't matter for measuring.
private func fitsEntry(_ command: ShardCommand) -> Bool {
    CommandBatch.encodedBytesMax(of: .shard(.system, command)) <= NodeCore.batchBytesMax
}
