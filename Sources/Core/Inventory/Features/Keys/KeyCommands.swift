// The commands that issue and revoke API keys. The cluster stores only each key's SHA-256.

package import Primitives

package enum KeyKind: ResourceKind { package static var prefix: StaticString { "key_" } }
package typealias KeyID = ResourceID<KeyKind>

extension ResourceID where Kind == KeyKind {
    /// The id is the first half of the key's SHA-256, so hashing a request's key gives its id. The
    /// key has 256 random bits, so the id doesn't help to guess it. The stored id always names the
    /// first group of clusters. The API puts in the real group when it shows the id.
    package init(digest: Digest256) { self.init(group: .first, shard: .system, bits: digest.high) }
}

/// Changes the keys that the cluster has issued.
package enum KeyCommand: Hashable, Sendable {
    case issue(IssueKey)
    case revoke(RevokeKey)

    func visit(_ visitor: inout some CommandVisitor) {
        switch self {
        case .issue(let command): visitor.visit(command, .system)
        case .revoke(let command): visitor.visit(command, .system)
        }
    }
}

/// Adds an API key. Its text is never in the log.
package struct IssueKey: Hashable, Sendable {
    /// SHA-256 of the key's text.
    package var digest: Digest256
    package var name: String
    /// The role's name in the API.
    package var role: String
    package var organization: String?
    package var expiresAt: WallTime?
    /// The name of the API key with which this one was requested.
    package var issuer: String
    /// The only event that the key gives access to. Nil for all.
    package var event: EventID?

    package init(
        digest: Digest256, name: String, role: String, organization: String? = nil,
        expiresAt: WallTime? = nil, issuer: String, event: EventID? = nil
    ) {
        self.digest = digest
        self.name = name
        self.role = role
        self.organization = organization
        self.expiresAt = expiresAt
        self.issuer = issuer
        self.event = event
    }

    package var id: KeyID { KeyID(digest: digest) }
}

/// Deletes an API key.
package struct RevokeKey: Hashable, Sendable {
    package var key: KeyID
    package init(key: KeyID) { self.key = key }
}

package enum KeyRefusal: Hashable, Sendable {
    /// The request's own key was revoked or has expired since the request was admitted.
    case invalid
    /// The request names a key that doesn't exist.
    case notFound
    /// A buyer's token or a door key is for another event.
    case otherEvent
    case tooMany(inOrganization: Bool)
}
