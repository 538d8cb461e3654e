import Inventory
import Primitives
import Wire

// Plans the creation and the change of an event. Only the venue's layout can tell how the keys of
// their prices are spelled.

extension NodeCore {
    mutating func planCreation(of request: CreateEvent) -> Plan {
        guard fitsEntry(.createEvent(request)) else { return .refuse(.pricesInvalid(.tooMany)) }
        let event = inventory.venue(request.venue).map { request.spelled(as: $0.layout) } ?? request
        return proposal(.createEvent(event), of: event.event, .event)
    }

    mutating func planChange(_ request: AmendEvent) -> Plan {
        guard fitsEntry(.amendEvent(request)) else { return .refuse(.pricesInvalid(.tooMany)) }
        let layout = inventory.event(request.event)?.content.layout
        let change = layout.map { request.spelled(as: $0) } ?? request
        return proposal(.amendEvent(change), of: change.event, .event)
    }
}

/// False only if `body_bytes_max` was raised. The shard doesn't matter for measuring.
private func fitsEntry(_ command: ShardCommand) -> Bool {
    CommandBatch.encodedBytesMax(of: .shard(.system, command)) <= NodeCore.batchBytesMax
}
