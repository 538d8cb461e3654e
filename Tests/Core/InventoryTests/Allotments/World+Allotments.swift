import Inventory
import Primitives
import Testing

extension World {
    mutating func holdFromAllotment(of event: EventID) throws {
        let fans = SetBlocked(
            event: event, seats: [SeatIndex(8), SeatIndex(9)], target: .blocked, allotment: "fans")
        #expect(apply(.shard(event.shard, .setBlocked(fans))).tag == "blocked")
        let key = AllotmentKey(name: "fans")
        _ = try #require(hold(event, seats: [8], allotment: key).hold)
    }
}
