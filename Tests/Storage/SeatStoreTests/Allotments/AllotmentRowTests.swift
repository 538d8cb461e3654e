import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

@Suite struct AllotmentRowTests {
    private let fans = AllotmentRow(
        eventNumber: 1, number: 1, name: "fans", code: "F4N", opensAt: WallTime(7))

    private let press = AllotmentRow(eventNumber: 1, number: 2, name: "press")

    private func seat(_ number: UInt32, _ allotment: UInt8) -> AllottedSeatRow {
        AllottedSeatRow(eventNumber: 1, seat: SeatIndex(number), allotment: allotment)
    }

    @Test func allotmentsRoundTrip() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        try store.write([delta(1) { $0.events = [event(1, seats: 4)] }])
        #expect(store.format == 8)
        let hold = HoldTermsRow(
            holdNumber: 3, pool: 1, exchangedOrder: 9, exchangedSeats: [SeatIndex(2)])
        try store.write([
            delta(2) {
                $0.features.allotments.rows = [fans, press]
                $0.features.allotments.seats = [seat(0, 1), seat(1, 1), seat(2, 2)]
                $0.terms.holds = [hold]
            }
        ])
        #expect(store.format == 12)
        var changed = press
        changed.closesAt = WallTime(99)
        try store.write([
            delta(3) {
                $0.features.allotments.rows = [changed]
                $0.features.allotments.seats = [seat(1, 2), seat(2, 0)]
            }
        ])
        let image = try openShard(directory, mode: .existing).load()
        #expect(image.features.allotments.rows == [fans, changed])
        #expect(image.features.allotments.seats == [seat(0, 1), seat(1, 2)])
        #expect(image.terms.holds == [hold])
        var archived = event(1, seats: 4)
        archived.archivedAt = WallTime(100)
        try store.write([
            delta(4) {
                $0.events = [archived]
                $0.terms.forgottenHolds = [3]
            }
        ])
        let rest = try openShard(directory, mode: .existing).load()
        #expect(rest.features.allotments.count + rest.terms.count == 0)
    }
}
