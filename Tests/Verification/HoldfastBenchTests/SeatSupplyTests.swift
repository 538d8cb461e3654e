import Testing

@testable import holdfast_bench

struct SeatSupplyTests {
    @Test(arguments: 1...10) func everyGroupOfSeatsIsOfferedOnceWhateverItsSize(size: Int) {
        let offer = SeatsOnSale(seatsPerHold: size)
        var supply = SeatSupply(offer, eventCount: 1)
        var seen = Set<Int>()
        while let next = supply.next() {
            #expect(next.seat.rawValue % size == 0 && seen.insert(next.seat.rawValue).inserted)
            #expect(next.seat.rawValue + size <= offer.stadium.seatCount)
        }
        #expect(seen.count == offer.holdsPerEvent)
    }

    @Test(arguments: [1_000, 9_999, 82_500, 1_000_000], [1, 3])
    func everySeatOfEveryEventIsOfferedOnce(_ seats: Int, _ atOnce: Int) {
        let offer = SeatsOnSale(stadium: Stadium(about: seats), eventsAtOnce: atOnce)
        let seatCount = offer.stadium.seatCount
        #expect(seatCount > seats * 9 / 10 && seatCount <= seats)
        var supply = SeatSupply(offer, eventCount: 3)
        var isTaken = [Bool](repeating: false, count: 3 * seatCount)
        while let next = supply.next() {
            for seat in next.seat.rawValue...(next.seat.rawValue + 1) {
                #expect(!isTaken[next.event * seatCount + seat])
                isTaken[next.event * seatCount + seat] = true
            }
        }
        #expect(isTaken.allSatisfy { $0 })
        #expect(supply.taken == 3 * offer.holdsPerEvent)
    }

    @Test func aPairIsTwoNeighboursOfOneRow() throws {
        let offer = SeatsOnSale()
        var supply = SeatSupply(offer, eventCount: 1)
        for _ in 0..<1_000 {
            let seat = try #require(supply.next()?.seat.rawValue)
            let row = offer.stadium.seatsPerRow
            #expect(seat / row == (seat + 1) / row)
        }
    }

    @Test func consecutiveOffersAreFarApart() {
        var supply = SeatSupply(SeatsOnSale(), eventCount: 1)
        var last = supply.next()?.seat.rawValue ?? 0
        for _ in 0..<1_000 {
            let seat = supply.next()?.seat.rawValue ?? 0
            #expect(abs(seat - last) > 1_000)
            last = seat
        }
    }

    @Test func theSameSeatsAreOfferedAgainIfConfigured() {
        var offer = SeatsOnSale(stadium: Stadium(about: 1_000), eventsAtOnce: 2)
        offer.whenSoldOut = .sameSeats
        #expect(offer.eventsNeeded(holds: 1_000_000) == 2)
        var supply = SeatSupply(offer, eventCount: 2)
        func round() -> [[Int]] {
            (0..<1_000).map { _ in supply.next().map { [$0.event, $0.seat.rawValue] } ?? [] }
        }
        #expect(round() == round())
    }

    @Test func enoughEventsArePlannedForTheHolds() {
        var offer = SeatsOnSale()
        #expect(offer.eventsNeeded(holds: 1) == 1)
        #expect(offer.eventsNeeded(holds: offer.holdsPerEvent) == 1)
        #expect(offer.eventsNeeded(holds: offer.holdsPerEvent + 1) == 2)
        offer.eventsAtOnce = 16
        #expect(offer.eventsNeeded(holds: 1) == 16)
        #expect(offer.eventsNeeded(holds: 16 * offer.holdsPerEvent + 1) == 32)
    }
}
