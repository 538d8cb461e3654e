import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

@Test func apiKeysRoundTrip() throws {
    let directory = try TemporaryDirectory()
    let store = try openShard(directory, shard: .system)
    let keys = [nil, "globe", "rose"].enumerated().map { index, organization in
        KeyRow(
            content: IssueKey(
                digest: Digest256(high: UInt128(index), low: .max), name: "Kasse ü", role: "seller",
                organization: organization, expiresAt: organization.map { _ in WallTime(9) },
                issuer: "root"), createdAt: WallTime(3))
    }
    try store.write([delta(1, shard: .system) { $0.features.keys.rows = keys }])
    try store.write([delta(2, shard: .system) { $0.features.keys.revoked = [keys[2].content.id] }])
    #expect(store.format == 13)
    let image = try openShard(directory, shard: .system, mode: .existing).load()
    #expect(image.features.keys == Array(keys.prefix(2)))
}
