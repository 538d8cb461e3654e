import Primitives
import Testing

@testable import Inventory

@Suite struct HoldRowTests {
    /// The sizes lie on both sides of the row's inline capacity.
    @Test(arguments: [0, 1, 24, 28, 30, 40, 42, 128])
    func holdRowKeepsItsFields(userCount: Int) {
        for seatCount in [1, 2, 5, 6, 100] {
            let seats = (0..<seatCount).map { SeatIndex(UInt32($0) * 70_001) }
            let user = String(repeating: "ü", count: userCount / 2)
            let row = row(user: user, seats: seats)
            #expect(row.user == user)
            #expect(row.key == key)
            #expect(row.seats == seats)
            #expect(row.requestedSeats == seats)
            #expect(row.amendments.isEmpty)
            row.withStrings {
                #expect($0.elementsEqual(user.utf8))
                #expect($1.elementsEqual(key.utf8))
            }
        }
    }

    @Test func holdRowRemembersDroppedSeats() {
        var row = row(user: "u", seats: [SeatIndex(3), SeatIndex(4)])
        row.seats = [SeatIndex(4)]
        row.amendments.append(AmendmentRecord(keyHash: 1, bodyHash: 2))
        #expect(row.requestedSeats == [SeatIndex(3), SeatIndex(4)])
        #expect(row.seats == [SeatIndex(4)])
        #expect(row.amendments == [AmendmentRecord(keyHash: 1, bodyHash: 2)])
        #expect((row.user, row.key) == ("u", key))
        row.amendments = []
        row.seats = row.requestedSeats
        #expect(row == self.row(user: "u", seats: [SeatIndex(3), SeatIndex(4)]))
    }

    @Test func holdRowKeepsOptionalNumbers() {
        var row = row(user: "u", seats: [])
        #expect((row.orderNumber, row.requestedTTLSeconds) == (nil, nil))
        row.orderNumber = 7
        row.requestedTTLSeconds = 0
        #expect((row.orderNumber, row.requestedTTLSeconds) == (7, 0))
    }

    /// A million live holds take 176 MB here, and 40 MB more in the tables and timers.
    @Test func holdRecordTakes176Bytes() { #expect(MemoryLayout<HoldRecord>.stride == 176) }

    private let key = "8b1f3c0e-8f7e-4a59-9c57-3c1b5c3f8a11"

    private func row(user: String, seats: [SeatIndex]) -> HoldRow {
        HoldRow(
            number: 1, id: HoldID(group: .first, shard: ShardID(0), bits: 9), eventNumber: 1,
            user: user,
            key: key, requestedSeats: seats, seats: seats, requestedTTLSeconds: nil, status: .held,
            createdAt: .zero, expiresAt: .zero, endedAt: nil, extensions: 0, amount: 5,
            orderNumber: nil, amendments: [])
    }
}

@Suite struct TimerTests {
    @Test func timerKeepsItsFields() {
        let due = ShardTimer(
            time: WallTime(1_800_000_000_123), kind: .paymentDeadline, number: 1 << 40 + 7,
            slot: HoldSlot(position: 4_000_000_000))
        #expect(due.time == WallTime(1_800_000_000_123))
        #expect(due.kind == .paymentDeadline)
        #expect(due.number == 1 << 40 + 7)
        #expect(due.slot.position == 4_000_000_000)
    }

    @Test func timersAreOrderedByTimeKindAndNumber() {
        func due(_ time: Int64, _ kind: ShardTimer.Kind, _ number: UInt64, slot: Int) -> ShardTimer
        {
            ShardTimer(
                time: WallTime(time), kind: kind, number: number, slot: HoldSlot(position: slot))
        }
        let inOrder = [
            due(1, .paymentDeadline, 9, slot: 9), due(2, .holdExpiry, 8, slot: 8),
            due(2, .holdExpiry, 1 << 33, slot: 0), due(2, .paymentDeadline, 1, slot: 7),
            due(3, .holdExpiry, 1, slot: 0),
        ]
        #expect(inOrder.reversed().sorted() == inOrder)
    }
}

/// Followers never ask what is due next, so timers must be dropped without that.
@Test func timersOfEndedHoldsDoNotAccumulate() throws {
    var (world, event) = World.withEvent()
    for _ in 0..<500 { _ = world.release(try world.held(event, [1]).id) }
    let timers = world.inventory.eventShards.reduce(0) { $0 + $1.timers.count }
    #expect(timers < 5)
}
