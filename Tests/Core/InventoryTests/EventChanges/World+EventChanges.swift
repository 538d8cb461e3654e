import Inventory
import Primitives

extension World {
    @discardableResult
    mutating func change(_ event: EventID, _ set: (inout AmendEvent) -> Void) -> Outcome {
        var change = AmendEvent(event: event)
        set(&change)
        return apply(.shard(event.shard, .amendEvent(change)))
    }

    mutating func paid(_ event: EventID, _ seats: [UInt32], user: String) throws -> OrderID {
        let payment = try begun(held(event, seats, user: user).id)
        _ = observe(payment, .succeeded)
        return payment.order
    }

    func content(_ event: EventID) -> EventContent? { inventory.event(event)?.content }

    /// Applies the expiry step that a leader would propose.
    mutating func expire(_ event: EventID, limit: UInt32 = 1_000) -> Outcome {
        apply(.shard(event.shard, .expireDue(ExpireDue(limit: limit))))
    }
}
