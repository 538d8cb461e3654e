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

extension DamagedImageTests {
    @Test func imageMissingAnAllotmentRowIsRefused() {
        expectAllMissed(\.features.allotments.rows)
        expectAllMissed(\.features.allotments.seats)
    }

    @Test func imageWithDamagedAllotmentValuesIsRefused() {
        #expect(isRefused { $0.features.allotments.rows[0].number = 0 })
        #expect(isRefused { $0.features.allotments.rows[0].eventNumber = 0 })
        #expect(isRefused { $0.features.allotments.seats[0].allotment = 200 })
        #expect(isRefused { $0.features.allotments.seats[0].seat = SeatIndex(.max) })
    }
}
