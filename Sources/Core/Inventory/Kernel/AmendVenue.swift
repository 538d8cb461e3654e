import Primitives

// Changes to a published venue, and the reads that show venues to clients.

/// Changes a venue's name, time zone or address. Its layout never changes.
package struct AmendVenue: Hashable, Sendable {
    package var venue: VenueID
    /// Nil leaves it as it is.
    package var name: String?
    /// Nil leaves them as they are, and an empty text removes them.
    package var timeZone, address: String?
    package init(venue: VenueID, name: String? = nil, timeZone: String? = nil) {
        self.venue = venue
        self.name = name
        self.timeZone = timeZone
    }
}

extension SystemShard {
    /// The plan is the changed venue.
    func decideVenueChange(_ command: AmendVenue) -> Decision<PublishedVenue> {
        guard let before = venues[command.venue] else { return .refuse(.notFound(.venue)) }
        var venue = before
        venue.row.content.name = command.name ?? before.row.content.name
        if let zone = command.timeZone { venue.row.content.timeZone = zone.isEmpty ? nil : zone }
        if let text = command.address { venue.row.content.address = text.isEmpty ? nil : text }
        return venue.view.detailsDigest == before.view.detailsDigest
            ? .answer(.venue(venue.view, .replayed)) : .perform(venue)
    }
}

extension VenueView {
    /// Changes whenever the venue is amended.
    package var detailsDigest: UInt64 {
        [content.name, content.timeZone ?? "", content.address ?? ""].fieldsDigest
            &+ VenueRow(content: content, createdAt: .zero).addedFieldsHash
    }
}

/// The details of a venue that its events show.
package struct VenueLocation: Hashable, Sendable {
    package var timeZone, address: String?
    package init(timeZone: String?, address: String? = nil) {
        self.timeZone = timeZone
        self.address = address
    }
}

extension Inventory {
    /// Adds the venue's time zone and address to the event's view. No rule depends on them, so
    /// event shards don't store them.
    func withVenueLocation(_ event: EventView) -> EventView {
        var event = event
        if let venue = system.venues[event.content.event.venue]?.row.content,
            venue.timeZone != nil || venue.address != nil
        {
            event.venueLocation = VenueLocation(timeZone: venue.timeZone, address: venue.address)
        }
        return event
    }

    /// At most `limit` venues after the first `skipped`, oldest first, and how many were looked at
    /// so far. That number is nil at the end.
    package func venues(
        skipping skipped: Int, limit: Int, in organization: String? = nil
    ) -> (venues: [VenueView], next: Int?) {
        var found = [VenueView]()
        var next = skipped
        for id in system.venueOrder.dropFirst(skipped).prefix(Self.venuesScannedMax) {
            if let venue = venue(id), Owner.isVisible(venue.content.owner, to: organization) {
                if found.count == limit { break }
                found.append(venue)
            }
            next += 1
        }
        return (found, next < system.venueOrder.count ? next : nil)
    }

    /// The most venues that one page examines, because most may belong to other organizations.
    private static let venuesScannedMax = 10_000
}
