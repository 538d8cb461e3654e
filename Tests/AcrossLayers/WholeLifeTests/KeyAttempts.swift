import Inventory
import Primitives

extension Attempt {
    private static let key = IssueKey(
        digest: Digest256(high: 1, low: 2), name: "till", role: "seller", organization: "globe",
        expiresAt: Sale.start, issuer: "root")

    static let issuedKeys = [
        Attempt("", .keys(.issue(key))),
        Attempt(
            "for an event",
            .keys(
                .issue(
                    IssueKey(
                        digest: Digest256(high: 3, low: 4), name: "gate", role: "door",
                        issuer: "root",
                        event: EventID(group: Sale.group, shard: ShardID(0), bits: 1))))),
    ]
    static let revokedKeys = [
        Attempt("", .keys(.issue(key)), .keys(.revoke(RevokeKey(key: key.id))))
    ]
}
