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

    /// A different price for each of the 100 seats of `eventPricedBySeat`.
    static let pricesBySeat = (1...100).map {
        SectionPrice(section: "H-A-\($0)", amount: Int64($0))
    }

    /// Creates an event with `pricesBySeat`, in a venue of its own.
    mutating func eventPricedBySeat() -> EventID {
        let row = LayoutRow(id: "A", seats: .range(first: 1, last: 100))
        let bytes = LayoutCodec.encode([LayoutSection(id: "H", name: "H", color: nil, rows: [row])])
        var venue = Self.publishVenue()
        venue.layoutHash = LayoutCodec.hash(ofEncoded: bytes)
        for part in ImportVenuePart.split(bytes, of: Self.venue) {
            apply(.system(.importVenuePart(part)))
        }
        apply(.system(.publishVenue(venue)))
        var event = newEvent("priced by seat")
        event.prices = Self.pricesBySeat
        _ = apply(event)
        return event.event
    }

    func content(_ event: EventID) -> EventContent? { inventory.event(event)?.content }

    /// Applies the expiry step that a leader would propose.
    mutating func expire(_ event: EventID, limit: UInt32 = 1_000) -> Outcome {
        apply(.shard(event.shard, .expireDue(ExpireDue(limit: limit))))
    }
}
