package import HTTPProtocol
import Inventory
package import NodeCore
package import Primitives

/// Turns the answers of the core (`NodeCore`) into responses. It caches rendered seat maps, venues,
/// layouts and lists without a lock, so every HTTP thread has its own renderer. Answers that need
/// no cache are passed on to `Rendering`.
package struct ResponseRenderer: Sendable {
    private let shared: Rendering.Shared
    package var configuration: APIConfiguration { shared.configuration }
    private let seatMapCacheControl: HTTPHeaderValue
    private var seatMaps: SeatMapCache
    private var documents: DocumentCache
    /// The last response to a new hold. It has already been copied to its connection, so the next
    /// response reuses its storage.
    private var lastHold = HTTPResponse(.ok)

    package init(_ configuration: APIConfiguration) {
        shared = Rendering.Shared(configuration)
        seatMapCacheControl = configuration.seatMapCacheControl
        documents = DocumentCache(bytesMax: configuration.documentBytesCachedMax)
        seatMaps = SeatMapCache(
            interval: configuration.seatMapInterval, countMax: configuration.seatMapsCachedMax,
            seatsMax: configuration.seatMapSeatsCachedMax, stalenessMax: configuration.stalenessMax)
    }

    /// The next step for a request that the core has answered.
    package enum NextStep: Sendable {
        case respond(HTTPResponse)
        /// A seat map must be rendered again, but the last rendering is too recent. Call `respond`
        /// with the same reply at this time.
        case wait(until: MonotonicTime)
    }

    /// A cached seat map, which saves asking the core. Nil if there is none, or if the request is
    /// for something else.
    package mutating func cachedResponse(
        to incoming: Incoming, at now: MonotonicTime
    ) -> HTTPResponse? {
        guard incoming.endpoint == .readSeatMap, incoming.consistency == .local,
            let event = incoming.event,
            // A key or token that is limited to one event may read only that event's map.
            incoming.issued?.event ?? event == event,
            let index = seatMaps.fresh(event, at: now),
            // The response must not need a large layout that has yet to be written.
            largeDocument(of: seatMaps.entries[index].bodies.view, incoming) == nil,
            // An organization's key may read only that organization's events.
            Owner.isVisible(
                seatMaps.entries[index].bodies.view.event.content.event.owner,
                to: incoming.organization)
        else { return nil }
        return seatMap(index, incoming, at: now)
    }

    /// Returns the error that replaces a local read whose data is too old, or nil if it is fresh.
    package func staleness(of reply: Reply, at now: MonotonicTime) -> Answer? {
        guard let staleness = reply.freshAsOf.map({ now.milliseconds(since: $0) }),
            staleness > configuration.stalenessMax
        else { return nil }
        return .unavailable(.stale(staleness, max: configuration.stalenessMax))
    }

    package mutating func respond(
        to incoming: Incoming, with reply: Reply, at now: MonotonicTime
    ) -> NextStep {
        guard case .seatMap(let view) = reply.answer else {
            let staleness = reply.freshAsOf.map { now.milliseconds(since: $0) }
            let rendering = rendering(incoming, staleness)
            return .respond(
                document(reply.answer, rendering) ?? rendering.responseUnlessStale(reply.answer))
        }
        switch seatMaps.lookUp(view, reply.freshAsOf, incoming.consistency, at: now) {
        case .ready(let index): return .respond(seatMap(index, incoming, at: now))
        case .wait(let until): return .wait(until: until)
        }
    }

    /// The response to an answer that uses the renderer's caches or buffers. Nil for other answers.
    private mutating func document(_ answer: Answer, _ rendering: Rendering) -> HTTPResponse? {
        switch answer {
        case .outcome(.hold(let hold, let replay)) where rendering.incoming.endpoint == .hold:
            rendering.write(hold, replay, over: &lastHold)
            return lastHold
        case .layout(let layout):
            return rendering.staleResponse
                ?? rendering.layout(layout) {
                    documents.bytes(of: .layout(layout.hash)) { .json(.layout, layout) }
                }
        case .events(let page):
            let hash = page.hash
            return rendering.staleResponse
                ?? rendering.events(hash) {
                    documents.bytes(of: .events(hash)) { page.document }
                }
        case .outcome(.venue(let venue, let replay)):
            func document() -> [UInt8] {
                documents.bytes(of: venue.documentKey) { .json(.venue, venue) }
            }
            return rendering.incoming.endpoint == .readVenue
                ? rendering.staleResponse ?? rendering.venue(venue, document)
                : rendering.writtenVenue(venue, replay, document)
        default: return nil
        }
    }

    private func rendering(_ incoming: Incoming, _ staleness: Milliseconds?) -> Rendering {
        Rendering(incoming: incoming, staleness: staleness, shared: shared)
    }

    private mutating func seatMap(
        _ index: Int, _ incoming: Incoming, at now: MonotonicTime
    ) -> HTTPResponse {
        let entry = seatMaps.entries[index]
        let rendering = rendering(incoming, entry.staleness(at: now))
        if let response = rendering.staleResponse { return response }
        let form = incoming.seatMapForm
        let layout = entry.bodies.view.event.content.layout
        return rendering.conditional(
            entry.bodies.tag(form), revision: entry.bodies.view.event.revision,
            cacheControl: seatMapCacheControl,
            contentType: form == .binary ? "application/octet-stream" : "application/json"
        ) {
            seatMaps.body(index, form) {
                documents.bytes(of: .layout(layout.hash)) { .json(.layout, layout) }
            }
        }
    }
}

/// The JSON of a large venue or layout. Writing it would delay other requests for too long, so
/// another thread does that.
package struct LargeDocument: Sendable {
    package let key: DocumentKey
    /// Roughly the memory for writing it.
    package let bytesMax: Int
    /// To be called on another thread.
    package let write: @Sendable () -> [UInt8]

    /// A layout with this many seats is written within a millisecond.
    private static let seatsMin = 20_000

    fileprivate init?(
        _ key: DocumentKey, of layout: Layout, write: @escaping @Sendable () -> [UInt8]
    ) {
        guard layout.seatCount > Self.seatsMin else { return nil }
        self.key = key
        bytesMax = 32 * layout.seatCount
        self.write = write
    }
}

extension ResponseRenderer {
    /// Returns a document that must be written and passed to `keep` before this answer is rendered.
    /// Usually nil. Only `mutating` because Swift would otherwise copy the renderer for the call.
    package mutating func largeDocument(for incoming: Incoming, _ answer: Answer) -> LargeDocument?
    {
        switch answer {
        case .layout(let layout): unlessCached(layout)
        case .seatMap(let view): largeDocument(of: view, incoming)
        case .outcome(.venue(let venue, _)):
            unlessCached(
                LargeDocument(venue.documentKey, of: venue.layout) { .json(.venue, venue) })
        default: nil
        }
    }

    private func largeDocument(of view: SeatMapView, _ incoming: Incoming) -> LargeDocument? {
        incoming.endpoint == .readSeatMap && incoming.seatMapForm == .full
            ? unlessCached(view.event.content.layout) : nil
    }

    private func unlessCached(_ layout: Layout) -> LargeDocument? {
        unlessCached(LargeDocument(.layout(layout.hash), of: layout) { .json(.layout, layout) })
    }

    private func unlessCached(_ document: LargeDocument?) -> LargeDocument? {
        document.flatMap { documents.has($0.key) ? nil : $0 }
    }

    /// Keeps a document that another thread has written, even if it is small. For example, a hall
    /// with only standing places has few bytes, and would otherwise be written again and again.
    package mutating func keep(_ bytes: [UInt8], _ key: DocumentKey) {
        documents.keep(bytes, of: key)
    }
}

extension APIConfiguration {
    /// Browsers may keep a map for `seatMapMaxAgeSeconds`, which is at least 5. Shared caches get 4
    /// s less, because the time that a map spends there adds to the time until a page polls again.
    fileprivate var seatMapCacheControl: HTTPHeaderValue {
        let shared = hasPublicCatalog ? "s-maxage=\(seatMapMaxAgeSeconds - 4), " : ""
        return cacheControl(
            "max-age=\(seatMapMaxAgeSeconds), \(shared)"
                + "stale-while-revalidate=\(seatMapStaleSeconds)")
    }
}
