package import Primitives

// API keys from the configuration file, their roles, and how a request's key is looked up.

/// A key's permissions.
package enum KeyRole: String, CaseIterable, Sendable {
    case buyer
    /// For a box office, a checkout of the shop's own, or the program that updates its database.
    /// Includes all that buyers may do.
    case seller
    /// Includes all that sellers may do.
    case organizer
    /// For a scanner: admits guests, and reads events and venues.
    case door
    /// The cluster's own calls, but none of the sale's.
    case `operator`
    /// Only metrics and the cluster's status.
    case monitoring
    /// Everything.
    case admin
}

/// A key as the configuration stores it. Only its holder knows the text.
package struct APIKey: Hashable, Sendable {
    /// The holder's name. Venues and events belong to the holder, and idempotency keys are scoped
    /// to it.
    package var name: String
    /// SHA-256 of the key's text.
    package var digest: Digest256
    package var role: KeyRole
    package init(name: String, digest: Digest256, role: KeyRole) {
        self.name = name
        self.digest = digest
        self.role = role
    }
}

/// The sender of a request.
package enum Caller: Hashable, Sendable {
    case anonymous
    /// The holder of an API key. The text has the key's name and organization (see `Owner`).
    case holder(of: String)
}

extension ArraySlice<UInt8> {
    /// The key in this value of an `Authorization` header. The scheme may have any case.
    var bearerToken: ArraySlice<UInt8>? {
        let scheme: StaticString = "bearer "
        // Setting the bit 0x20 turns a capital into its lower-case letter.
        guard count > scheme.utf8CodeUnitCount,
            zip(self, 0...).prefix(scheme.utf8CodeUnitCount).allSatisfy({
                $0 | 0x20 == scheme.utf8Start[$1]
            })
        else { return nil }
        return dropFirst(scheme.utf8CodeUnitCount).drop { $0 == UInt8(ascii: " ") }
    }
}

extension APIConfiguration {
    /// Returns the configured key with exactly this text. All digests are compared, each in
    /// constant time, so the duration reveals nothing about them.
    func key(text: ArraySlice<UInt8>) -> APIKey? {
        var hash = SHA256()
        hash.update(text)
        let digest = hash.finish()
        var found: APIKey?
        for key in keys {
            let difference = (key.digest.high ^ digest.high) | (key.digest.low ^ digest.low)
            if difference == 0 { found = key }
        }
        return found
    }
}
