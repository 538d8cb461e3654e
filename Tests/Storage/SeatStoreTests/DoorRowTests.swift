import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

@Test func eventOfADoorKeyRoundTrips() throws {
    let directory = try TemporaryDirectory()
    let store = try openShard(directory, shard: .system)
    let keys = [nil, 1, 2].enumerated().map { (index, bits: UInt128?) in
        KeyRow(
            content: IssueKey(
                digest: Digest256(high: UInt128(index), low: .max), name: "gate", role: "door",
                issuer: "root",
                event: bits.map { EventID(group: .first, shard: ShardID(0), bits: $0) }),
            createdAt: WallTime(3))
    }
    try store.write([delta(1, shard: .system) { $0.features.keys.rows = keys }])
    try store.write([delta(2, shard: .system) { $0.features.keys.revoked = [keys[2].content.id] }])
    #expect(store.format == 18)
    let image = try openShard(directory, shard: .system, mode: .existing).load()
    #expect(image.features.keys == Array(keys.prefix(2)))
}

@Test func voidCheckInsAndBareExitsRoundTrip() throws {
    let directory = try TemporaryDirectory()
    let store = try openShard(directory)
    var rows = (0..<3).map { CheckInRow(eventNumber: 1, seat: SeatIndex($0), orderNumber: 7) }
    rows[0].checkIns = [CheckIn(at: WallTime(5), gate: nil, scanID: "")]
    rows[1].orderNumber = 0
    rows[1].voids = [CheckIn(at: WallTime(6), gate: "Süd", scanID: "1")]
    rows[2].checkIns = rows[0].checkIns
    rows[2].voids = rows[1].voids + rows[1].voids
    try store.write([delta(1) { $0.features.checkIns = rows }])
    #expect(store.format == 18)
    #expect(try openShard(directory, mode: .existing).load().features.checkIns == rows)
}
