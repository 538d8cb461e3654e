package import Primitives

/// The public details of a draw.
package struct DrawView: Hashable, Sendable {
    /// SHA-256 of the secret.
    package var commitment: Digest256
    /// Nil until the draw has taken place.
    package var secret: Digest256?
    /// Whether the draw depends on the list of its entries.
    package var isOfEntries = true
    /// Nil if the draw uses no public value.
    package var beacon: DrawBeacon?
    /// Nil until the lobby is closed.
    package var entries: LobbyView?
    package init(
        commitment: Digest256, secret: Digest256?, beacon: DrawBeacon? = nil,
        entries: LobbyView? = nil
    ) {
        self.commitment = commitment
        self.secret = secret
        self.beacon = beacon
        self.entries = entries
    }
}

/// A summary of the draw's list of entries.
package struct LobbyView: Hashable, Sendable {
    package var count: UInt32
    package var digest: Digest256
    /// When the list became complete.
    package var closedAt: WallTime
    package init(count: UInt32, digest: Digest256, closedAt: WallTime) {
        self.count = count
        self.digest = digest
        self.closedAt = closedAt
    }
}
