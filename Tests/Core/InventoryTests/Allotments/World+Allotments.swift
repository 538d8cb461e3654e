import Inventory
import Primitives
import Testing

extension World {
    /// Lets buyers hold the allotment's seats without a code.
    mutating func open(_ allotment: String, of event: EventID) {
        var terms = SetAllotment(event: event, name: allotment)
        terms.opensAt = .some(.zero)
        #expect(apply(.shard(event.shard, .setAllotment(terms))).tag == "allotment")
    }

    mutating func holdFromAllotment(of event: EventID) throws {
        let fans = SetBlocked(
            event: event, seats: [SeatIndex(8), SeatIndex(9)], target: .blocked, allotment: "fans")
        #expect(apply(.shard(event.shard, .setBlocked(fans))).tag == "blocked")
        open("fans", of: event)
        let key = AllotmentKey(name: "fans")
        _ = try #require(hold(event, seats: [8], allotment: key).hold)
    }
}
