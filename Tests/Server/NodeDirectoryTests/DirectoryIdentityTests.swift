import NodeDirectory
import Primitives
import Testing
import Wire

@Suite struct DirectoryIdentityTests {
    private static let sample = DirectoryIdentity(
        node: NodeIdentity(
            cluster: ClusterID(0x00FF), group: .first, node: NodeID(7),
            incarnation: Incarnation(.max)),
        bootstrap: members([9, 300, 7]), shardCount: 8)

    private static func members(_ ids: [UInt16]) -> BootstrapMembers {
        guard let members = BootstrapMembers(ids.map { NodeID($0) }) else {
            preconditionFailure("\(ids)")
        }
        return members
    }

    @Test func anIdentityRoundTrips() {
        #expect(DirectoryIdentity(Self.sample.text) == Self.sample)
    }

    /// This is the form on disk. Changing it requires a new format number.
    @Test func anIdentityIsALineOfJSON() {
        #expect(
            String(decoding: Self.sample.text, as: UTF8.self) == """
                {"format":2,"cluster_id":"000000000000000000000000000000ff","group":0,\
                "node_id":7,"incarnation":"ffffffffffffffff","members":[7,9,300],"shards":8}

                """)
    }

    @Test func anIdentityNamesTheBackupThatTheLogBeganWith() throws {
        var restored = Self.sample
        restored.bootstrap = try #require(
            BootstrapMembers(
                Self.sample.bootstrap.ids,
                state: BootstrapState(index: LogIndex(40), digest: 0xD1)))
        let text = String(decoding: restored.text, as: UTF8.self)
        #expect(text.contains(#","restored_index":40,"restored_digest":"00000000000000d1","#))
        #expect(DirectoryIdentity(restored.text) == restored)
        #expect(restored.bootstrapIndex == LogIndex(40))
        #expect(Self.sample.bootstrapIndex == .zero)
        for part in [#","restored_index":40"#, #","restored_digest":"00000000000000d1""#] {
            #expect(DirectoryIdentity(Array(text.replacing(part, with: "").utf8)) == nil)
        }
    }

    @Test func aDamagedIdentityIsNeverReadAsTheOriginal() {
        let text = Self.sample.text
        for index in text.indices {
            var damaged = text
            damaged[index] ^= 0x01
            let read = DirectoryIdentity(damaged)
            #expect(read == nil || read != Self.sample, "byte \(index)")
            damaged = text
            damaged.remove(at: index)
            #expect(DirectoryIdentity(damaged) != Self.sample, "byte \(index)")
        }
        #expect(DirectoryIdentity([]) == nil)
        #expect(DirectoryIdentity(text + text) == nil)
    }

    @Test(
        arguments: [
            (#""format":2"#, #""format":1"#), (#""shards":8"#, #""shards":0"#),
            (#""shards":8"#, #""shards":65"#), (#""node_id":7"#, #""node_id":65536"#),
            (#""group":0"#, #""group":256"#), (#""group":0,"#, ""),
            (#""members":[7,9,300],"#, ""), ("[7,9,300]", "[7,9,9]"),
            ("[7,9,300]", "[9,7,300]"), ("[7,9,300]", "[7,9,65536]"),
            ("[7,9,300]", "[1,2,3,4,5,6,7,8]"), ("[7,9,300]", "7"),
        ])
    func anIdentityOutsideItsLimitsIsRefused(_ part: String, _ other: String) {
        let text = String(decoding: Self.sample.text, as: UTF8.self)
        #expect(DirectoryIdentity(Array(text.replacing(part, with: other).utf8)) == nil)
    }
}
