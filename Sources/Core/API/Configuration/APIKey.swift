package import Primitives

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
    /// The holder of an API key, as `Owner` writes its name and organization.
    case holder(of: String)
}

/// The key that a request needs.
package enum Access: Hashable, Sendable {
    /// None. The request proves itself, like a webhook with its signature, or asks for something
    /// public, such as whether the node is healthy. Programs that probe this can't keep secrets.
    case open
    /// A key only if the configuration requires it.
    case monitoring
    /// A buyer's key, or none in an open sale.
    case buyer
    /// A buyer's key, even in an open sale, because the answer has data that nobody may find by
    /// guessing.
    case keyedBuyer
    /// For the programs that follow a cluster.
    case sellerOrOperator
    case seller
    case organizer
    /// For actions that both an event's organizer and an operator may need in a rush.
    case organizerOrOperator
    case door
    case `operator`
    case admin
}

extension KeyRole {
    /// Whether the role is enough for this access.
    package func permits(_ access: Access) -> Bool {
        switch (self, access) {
        case (.admin, _), (_, .open): true
        case (.buyer, .buyer), (.seller, .buyer), (.seller, .seller): true
        case (.buyer, .keyedBuyer), (.seller, .keyedBuyer), (.organizer, .keyedBuyer): true
        case (.organizer, .buyer), (.organizer, .seller), (.organizer, .organizer): true
        case (.organizer, .organizerOrOperator), (.operator, .organizerOrOperator): true
        case (.operator, .operator), (.operator, .monitoring), (.monitoring, .monitoring): true
        case (_, .sellerOrOperator): permits(.seller) || permits(.operator)
        case (.door, .door), (.organizer, .door): true
        case (.buyer, _), (.seller, _), (.organizer, _), (.operator, _), (.monitoring, _): false
        case (.door, _): false
        }
    }
}

extension ArraySlice<UInt8> {
    /// The key in this value of an `Authorization` header. The scheme may have any case.
    var bearerToken: ArraySlice<UInt8>? {
        let scheme: StaticString = "bearer "
        guard count > scheme.utf8CodeUnitCount,
            zip(self, 0...).prefix(scheme.utf8CodeUnitCount).allSatisfy({
                $0 | 0x20 == scheme.utf8Start[$1]
            })
        else { return nil }
        return dropFirst(scheme.utf8CodeUnitCount).drop { $0 == UInt8(ascii: " ") }
    }
}

extension APIConfiguration {
    /// The key with exactly this text. All digests are compared, each in one step, so the time
    /// reveals nothing about them.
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
