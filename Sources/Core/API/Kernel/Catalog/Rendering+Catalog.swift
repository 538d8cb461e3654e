import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// The responses for venues, events and layouts. Caches may keep them, so this file also handles
// `ETag`, `If-None-Match`, `Cache-Control` and `Vary`.

extension Rendering {
    /// The response after a venue was created or changed.
    func writtenVenue(
        _ venue: VenueView, _ replay: Replay, _ document: () -> [UInt8]
    ) -> HTTPResponse {
        if incoming.endpoint != .amendVenue {
            return created("/venues/" + venue.content.venue.text, replay, document())
        }
        return incoming.response(.ok, document()) { headers in
            headers.add("Content-Type", "application/json")
            headers.add("Cache-Control", "no-store")
        }
    }

    /// - Parameter document: called only if the client doesn't have the current bytes.
    func venue(_ venue: VenueView, _ document: () -> [UInt8]) -> HTTPResponse {
        // The tag covers the venue as it was created, its changeable details such as the name, and
        // the response's schema.
        let tag = EntityTag(
            "\(Layout.text(ofHash: venue.content.bodyHash ^ UInt128(venue.detailsDigest)))-"
                + SchemaFingerprint.text)
        return conditional(
            tag, revision: nil, cacheControl: configuration.cacheControl("max-age=30"),
            document)
    }

    func event(_ event: EventView, _ replay: Replay) -> HTTPResponse {
        if incoming.endpoint == .createEvent {
            return created(
                "/events/" + event.content.event.event.text, replay, .json(.event, event))
        }
        var hash = StableHash()
        event.combine(into: &hash)
        let tag = event.version.tag(Hex.encode(hash.value))
        if incoming.endpoint == .amendEvent {
            return incoming.json(.ok, .event, event) { headers in
                if let tag { headers.add("ETag", tag.headerValue) }
                headers.add("Cache-Control", "no-store")
            }
        }
        return conditional(
            tag, revision: event.revision,
            cacheControl: configuration.cacheControl(
                incoming.acceptsCached ? "max-age=1, stale-while-revalidate=3" : "no-cache")
        ) { .json(.event, event) }
    }

    /// - Parameters:
    ///   - hash: the page's hash.
    ///   - document: called only if the client doesn't have the current bytes.
    func events(_ hash: UInt128, _ document: () -> [UInt8]) -> HTTPResponse {
        conditional(
            EntityTag(Layout.text(ofHash: hash)), revision: nil,
            cacheControl: configuration.cacheControl("max-age=30"), document)
    }

    /// - Parameter document: called only if the client doesn't have the current bytes.
    func layout(_ layout: Layout, _ document: () -> [UInt8]) -> HTTPResponse {
        conditional(
            EntityTag("\(layout.hashText)-\(SchemaFingerprint.text)"), revision: nil,
            cacheControl: configuration.cacheControl("max-age=31536000, immutable"), document)
    }

    /// Returns a read's response with its `ETag`, or 304 if the client already has that version
    /// (RFC 9110 §13.1.2).
    func conditional(
        _ tag: EntityTag?, revision: Revision?, cacheControl: HTTPHeaderValue,
        contentType: HTTPHeaderValue = "application/json", _ body: () -> [UInt8]
    ) -> HTTPResponse {
        let isUnchanged =
            tag?.matches(ifNoneMatch: incoming.head.fields.values("if-none-match")) ?? false
        return incoming.response(isUnchanged ? .notModified : .ok, isUnchanged ? [] : body()) {
            headers in
            if !isUnchanged { headers.add("Content-Type", contentType) }
            if let tag { headers.add("ETag", tag.headerValue) }
            switch incoming.consistency {
            // A shared cache must not give an organization's list to the public.
            case .local where incoming.organization != nil && configuration.hasPublicCatalog:
                headers.add("Cache-Control", "private, no-cache")
            case .local: headers.add("Cache-Control", cacheControl)
            case .linearizable: headers.add("Cache-Control", "no-store")
            }
            if let vary { headers.add("Vary", vary) }
            addRevision(revision, to: &headers)
        }
    }

    /// The request headers on which the answer depends.
    private var vary: HTTPHeaderValue? {
        switch (incoming.endpoint, configuration.hasPublicCatalog) {
        case (.readSeatMap, true): "Accept"
        case (.readSeatMap, false): "Accept, Authorization"
        case (_, true): nil
        case (_, false): "Authorization"
        }
    }

    /// Adds the revision and staleness of a read's data.
    func addRevision(_ revision: Revision?, to headers: inout HeaderBlock) {
        guard incoming.route.isRead else { return }
        if let revision { headers.add("Holdfast-Revision", HTTPHeaderValue(revision.rawValue)) }
        if let staleness {
            headers.add("Holdfast-Staleness-Ms", HTTPHeaderValue(staleness.rawValue))
        }
    }

    private func created(
        _ location: String, _ replay: Replay, _ document: [UInt8]
    ) -> HTTPResponse {
        incoming.response(.created, document) { headers in
            headers.add("Content-Type", "application/json")
            headers.add("Location", HTTPHeaderValue(location) ?? "")
            addReplay(replay, to: &headers)
        }
    }
}

extension APIConfiguration {
    /// Whether venues, events and seat maps can be read without a key.
    var hasPublicCatalog: Bool { openSales || openReads }

    /// Returns a `Cache-Control` value with this lifetime. It is `public` only if the catalog needs
    /// no key, because shared caches must not keep other responses.
    func cacheControl(_ age: String) -> HTTPHeaderValue {
        HTTPHeaderValue((hasPublicCatalog ? "public, " : "private, ") + age) ?? "no-store"
    }
}

extension EventPage {
    var document: [UInt8] { .json(.eventPage, (events, next.map(EventCursor.text))) }

    /// Covers everything that decides the page's content.
    var hash: UInt128 { UInt128(hash(seed: 1)) << 64 | UInt128(hash(seed: 2)) }

    private func hash(seed: UInt64) -> UInt64 {
        var hash = StableHash(seed: seed)
        hash.combine(SchemaFingerprint.number)
        for event in events { event.combine(into: &hash) }
        hash.combine(next == nil ? 0 : 1 as UInt64)
        return hash.value
    }
}
