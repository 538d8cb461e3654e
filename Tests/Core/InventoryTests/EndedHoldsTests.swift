import Primitives
import Testing

@testable import Inventory

@Suite struct EndedHoldsTests {
    /// Produces both the short and the long form of every field.
    private func row(_ number: UInt64, _ random: inout PRNG) -> HoldRow {
        let seats = (0..<random.next(in: 1...4)).map { _ in
            SeatIndex(UInt32(truncatingIfNeeded: random.next() >> random.next(below: 60)))
        }
        let keys = ["k-\(number)", UInt128(random.next()).uuidText, ""]
        let createdAt = WallTime(1_800_000_000_000 + Int64(random.next(below: 1_000_000)))
        return HoldRow(
            number: number << random.next(below: 40),
            id: HoldID(group: .first, shard: ShardID(3), bits: UInt128(number)),
            eventNumber: UInt32(random.next(in: 1...300)),
            user: String(repeating: "ü", count: random.next(in: 0...60)),
            key: keys[random.next(in: 0...2)], requestedSeats: seats,
            seats: random.next(below: 4) == 0 ? Array(seats.dropFirst()) : seats,
            requestedTTLSeconds: [nil, 0, 600, .max][random.next(in: 0...3)],
            status: random.next(below: 2) == 0 ? .released : .expired, createdAt: createdAt,
            expiresAt: createdAt + .seconds(600),
            endedAt: WallTime(1_800_000_500_000 + Int64(number)),
            extensions: UInt8(random.next(below: 2)), amount: Int64(random.next(below: 90_000)) - 9,
            orderNumber: nil,
            amendments: random.next(below: 9) == 0
                ? [AmendmentRecord(keyHash: UInt128(number), bodyHash: .max)] : [])
    }

    /// Spans several chunks, which fill and empty at the same time.
    @Test func endedHoldsLeaveInOrderAndUnchanged() {
        var random = PRNG(seed: 1)
        var holds = EndedHolds()
        var expected: [(slot: HoldSlot, hold: HoldRow)] = []
        var count: UInt64 = 0
        for round in 0..<30 {
            for _ in 0..<random.next(in: 0...900) {
                count += 1
                let row = row(count, &random)
                expected.append((holds.append(row), row))
            }
            for (slot, row) in expected where row.number % 7 == 0 {
                #expect(holds[slot] == row)
                #expect(holds.idBits(at: slot) == row.id.bits)
            }
            let leaving = round % 10 == 9 ? expected.count : min(expected.count, 420)
            for _ in 0..<leaving {
                let (slot, row) = expected.removeFirst()
                #expect(holds.oldestEnd == row.endedAt)
                let first = holds.popFirst()
                #expect(first?.slot == slot)
                #expect(first?.hold == row)
            }
            #expect(holds.oldestEnd == expected.first?.hold.endedAt)
        }
        #expect(count > 8_000)
        #expect(Set(expected.map(\.slot)).count == expected.count)
    }

    /// A million ended holds take 84 MB here, and 20 MB more in the tables.
    @Test func endedHoldTakesAtMost84Bytes() {
        var random = PRNG(seed: 2)
        var holds = EndedHolds()
        let first = holds.append(usual(1, &random))
        for number in UInt64(2)...100 { _ = holds.append(usual(number, &random)) }
        let last = holds.append(usual(101, &random))
        #expect(first.distance(to: last) * 4 <= 100 * 84)
    }

    private func usual(_ number: UInt64, _ random: inout PRNG) -> HoldRow {
        let now = WallTime(1_800_000_000_000)
        let seat = UInt32(random.next(below: 80_000))
        let seats = [SeatIndex(seat), SeatIndex(seat + 1)]
        return HoldRow(
            number: 1_000_000 + number, id: HoldID(group: .first, shard: ShardID(3), bits: .max),
            eventNumber: 100, user: "user-01234567890", key: (UInt128.max / 7).uuidText,
            requestedSeats: seats, seats: seats, requestedTTLSeconds: nil, status: .expired,
            createdAt: now, expiresAt: now + .seconds(600), endedAt: now + Milliseconds(600_099),
            extensions: 0, amount: 9_000, orderNumber: nil, amendments: [])
    }
}
