import Inventory
import Primitives
import Testing

@Suite struct KeyringTests {
    private var world = World()

    private mutating func issue(_ number: Int, in organization: String? = nil) -> Outcome {
        let key = IssueKey(
            digest: Digest256(high: UInt128(number), low: 7), name: "till", role: "seller",
            organization: organization, issuer: "root")
        return world.apply(.system(.keys(.issue(key))))
    }

    private mutating func revoke(_ number: UInt128) -> Outcome {
        world.apply(
            .system(
                .keys(.revoke(RevokeKey(key: KeyID(group: .first, shard: .system, bits: number))))))
    }

    @Test mutating func keysSurviveARestartUntilTheyAreRevoked() throws {
        _ = issue(1)
        let before = world.inventory.digest
        _ = issue(2, in: "globe")
        #expect(world.inventory.digest != before)
        #expect(try world.restored().keyring.keys(of: nil).count == 2)
        #expect(try world.restored().keyring.keys(of: "globe").count == 1)
        #expect(world.inventory.keyring.keys(of: "glob").isEmpty)
        #expect(revoke(2).tag == "done" && world.inventory.digest == before)
        #expect(revoke(2).refusal == .feature(.keys(.notFound)))
        try world.expectSameAfterRestart()
    }

    @Test mutating func anOrganizationCannotUseUpTheClustersKeys() {
        for number in 1...Keyring.organizationCountMax { _ = issue(number, in: "globe") }
        #expect(issue(999, in: "globe").refusal == .feature(.keys(.tooMany(inOrganization: true))))
        #expect(issue(999, in: "rose").tag == "key")
        #expect(revoke(1).tag == "done" && issue(998, in: "globe").tag == "key")
    }

    @Test func clusterLimitsItsNumberOfKeys() {
        var inventory = Inventory(shardCount: 1)
        inventory.beginEntry(LogIndex(1), stamp: .zero, level: .current)
        let refusals = (0...Keyring.countMax).compactMap { number in
            let key = IssueKey(
                digest: Digest256(high: UInt128(number), low: 0), name: "k", role: "buyer",
                issuer: "root")
            return inventory.apply(.system(.keys(.issue(key)))).refusal
        }
        #expect(refusals == [.feature(.keys(.tooMany(inOrganization: false)))])
    }
}
