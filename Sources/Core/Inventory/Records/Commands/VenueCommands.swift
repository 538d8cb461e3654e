package import Primitives

// The commands that import a venue, and the one that keeps a webhook without a payment. They go to
// the system shard, which has everything that belongs to no event.

/// A piece of a venue's encoded layout. It is invisible until the venue is published.
package struct ImportVenuePart: Hashable, Sendable {
    package var venue: VenueID
    /// 0…`count` - 1.
    package var part: UInt32
    package var count: UInt32
    package var bytes: [UInt8]
    /// The time of the first part's entry. Set when that entry is applied, and not part of the
    /// command.
    package var receivedAt: WallTime
    package init(
        venue: VenueID, part: UInt32, count: UInt32, bytes: [UInt8], receivedAt: WallTime = .zero
    ) {
        self.venue = venue
        self.part = part
        self.count = count
        self.bytes = bytes
        self.receivedAt = receivedAt
    }
}

/// Ends an import. The parts become a visible venue, all of them or none.
package struct PublishVenue: Hashable, Sendable {
    package var venue: VenueID
    /// The API key that created it.
    package var owner: String
    package var name: String
    package var partCount: UInt32
    /// The first 128 bits of the SHA-256 hash of the whole encoded layout. It is the layout's
    /// public hash, and verifies the parts.
    package var layoutHash: UInt128
    /// The first 128 bits of the SHA-256 hash of the request's content. Requests with the same hash
    /// are equal.
    package var bodyHash: UInt128
    /// A name from the IANA database, such as `Europe/Berlin`.
    package var timeZone: String?
    package var address: String?
    package init(
        venue: VenueID, owner: String, name: String, partCount: UInt32, layoutHash: UInt128,
        bodyHash: UInt128
    ) {
        self.venue = venue
        self.owner = owner
        self.name = name
        self.partCount = partCount
        self.layoutHash = layoutHash
        self.bodyHash = bodyHash
    }
}

/// Keeps a genuine webhook that matches nothing of ours, so that an operator can look into it.
package struct KeepWebhook: Hashable, Sendable {
    package var provider: String
    /// The first 128 bits of the SHA-256 hash of the raw body. Duplicates are kept only once.
    package var bodyHash: UInt128
    package var body: [UInt8]
    package init(provider: String, bodyHash: UInt128, body: [UInt8]) {
        self.provider = provider
        self.bodyHash = bodyHash
        self.body = body
    }
}
