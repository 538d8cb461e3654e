import Inventory
import Primitives
import Testing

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
