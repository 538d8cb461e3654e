import Inventory
import Primitives

extension CommandSamples {
    static let keys: [[Sample]] = [
        CommandForms(
            "15d7e71", "issueKey",
            IssueKey(
                digest: Digest256(high: 1, low: .max), name: "Kasse ü", role: "seller",
                issuer: "root"), system: { .keys(.issue($0)) }
        ).with([
            "of an organization": { $0.organization = "globe" },
            "that expires": { $0.expiresAt = WallTime(9) },
        ]),
        CommandForms(
            "6a18edf", "issueEventKey",
            IssueKey(
                digest: Digest256(high: 1, low: .max), name: "gate", role: "door", issuer: "root",
                event: id(1)), system: { .keys(.issue($0)) }
        ).with(),
        CommandForms(
            "15d7e71", "revokeKey", RevokeKey(key: KeyID(group: .first, shard: .system, bits: 1)),
            system: { .keys(.revoke($0)) }
        ).with(),
    ]
}
