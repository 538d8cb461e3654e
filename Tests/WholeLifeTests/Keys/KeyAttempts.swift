import Inventory
import Primitives

extension Attempt {
    private static let key = IssueKey(
        digest: Digest256(high: 1, low: 2), name: "till", role: "seller", organization: "globe",
        expiresAt: Sale.start, issuer: "root")

    static let issuedKeys = [Attempt("", .keys(.issue(key)))]
    static let revokedKeys = [
        Attempt("", .keys(.issue(key)), .keys(.revoke(RevokeKey(key: key.id))))
    ]
}
