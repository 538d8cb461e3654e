package import HTTPProtocol
package import Inventory
import Primitives

/// Renders the Server-Sent Events of `GET /events/{id}/stream`: the event's seats once, then each
/// change, and whose turn it is in its waiting room. A piece is the bytes of one or more such
/// messages. Each piece is rendered once for all clients.
package struct EventStream: Sendable {
    /// A piece that was sent, and the revisions before and after it.
    private struct Change: Sendable {
        let from: Revision
        let to: Revision
        let piece: [UInt8]
    }

    private var bodies: SeatMapBodies
    /// The newest changes, each of which starts where the previous one ends, and their size.
    private var changes: [Change] = []
    private var changeBytes = 0

    /// How many changes are kept, so that clients that were disconnected for some seconds can
    /// continue where they were.
    private static let changesMax = 256
    /// The kept changes may always take this many bytes. A larger event may keep one byte for each
    /// seat, which is the size of its whole map. Beyond that, sending the map is cheaper.
    private static let changeBytesMin = 4_096

    /// Clients that are further behind are disconnected. This is enough for the largest map and
    /// some changes.
    package static let bytesBehindMax = 4 << 20
    /// Sent when there is nothing else, because proxies and clients close silent connections.
    package static let comment: [UInt8] = Array(":\n\n".utf8)

    package init(_ view: SeatMapView) { bodies = SeatMapBodies(of: view) }

    private var version: EventVersion { bodies.view.event.version }

    /// Returns the first piece for a client. If its `Last-Event-ID` is recent enough, that is the
    /// changes since then, which may overlap what it has. Otherwise it is the whole map.
    package mutating func beginning(for incoming: Incoming) -> [UInt8] {
        beginning(after: incoming.lastEventID)
    }

    mutating func beginning(after known: EventVersion?) -> [UInt8] {
        var piece = Array("retry: 3000\n\n".utf8)
        let first = changes.first?.from ?? version.revision
        // A restore from a backup begins a new history, in which the same revision may mean another
        // state. So revisions can be compared only within one history.
        if let known, known.history == version.history,
            first <= known.revision, known.revision <= version.revision
        {
            for change in changes where change.to > known.revision { piece += change.piece }
        } else {
            // The client may have missed that the event has gained seats.
            if known != nil, !bodies.view.event.content.formerVenues.isEmpty {
                piece += Self.piece(of: bodies.view.event)
            }
            piece += snapshot()
        }
        return piece + featureMessages()
    }

    /// The current state of everything but the seats, such as the waiting room.
    private func featureMessages() -> [UInt8] {
        RouteGroup.all.flatMap { $0.streamMessages(nil, bodies.view) ?? [] }
    }

    private mutating func snapshot() -> [UInt8] {
        Self.piece("snapshot", version, bodies.availabilityBody())
    }

    /// Updates the stream to the event's current state.
    /// - Returns: the piece to send to all clients, or nil if nothing has changed.
    package mutating func advance(to view: SeatMapView) -> [UInt8]? {
        let before = bodies.view
        // An event that was purged may be created again with the same id.
        guard before.event.content.createdAt == view.event.content.createdAt else {
            self = EventStream(view)
            return snapshot() + featureMessages()
        }
        // The event has gained seats, so the kept changes are of no use.
        guard before.event.content.layout.hash == view.event.content.layout.hash else {
            guard view.event.revision > before.event.revision else { return nil }
            self = EventStream(view)
            return Self.piece(of: view.event) + snapshot() + featureMessages()
        }
        var piece = view.event.revision > before.event.revision ? changes(to: view) : []
        // A change of the venue's time zone or address gives the event no new revision, so the line
        // above has missed it. Clients still need the event's new document.
        if view.event.revision == before.event.revision,
            view.event.venueLocation != before.event.venueLocation
        {
            bodies = SeatMapBodies(of: view)
            piece = Self.piece(of: view.event)
        }
        for message in RouteGroup.all.compactMap({ $0.streamMessages(before, view) }) {
            // If only a feature has changed, nothing above has stored the new view yet.
            if piece.isEmpty { bodies = SeatMapBodies(of: view) }
            piece += message
        }
        return piece.isEmpty ? nil : piece
    }

    private mutating func changes(to view: SeatMapView) -> [UInt8] {
        let before = bodies.view
        bodies = SeatMapBodies(of: view)
        var eventMessage: [UInt8] = []
        if before.event.content.changedAt != view.event.content.changedAt
            || before.event.venueLocation != view.event.venueLocation
        {
            eventMessage = Self.piece(of: view.event)
        }
        var data: [UInt8] = []
        data.appendJSONObject { object in
            object.field("revision", view.event.revision.rawValue)
            object.field("changes", SeatChanges(before: before, after: view))
        }
        let piece = eventMessage + Self.piece("seats", view.event.version, data)
        keep(Change(from: before.event.revision, to: view.event.revision, piece: piece))
        return piece
    }

    private mutating func keep(_ change: Change) {
        changes.append(change)
        changeBytes += change.piece.count
        let bytesMax = max(Self.changeBytesMin, bodies.view.states.count)
        guard changes.count > Self.changesMax || changeBytes > bytesMax else { return }
        // Removes half of them at once, because each removal moves the others.
        var dropped = 0
        while changes.count - dropped > Self.changesMax / 2 || changeBytes > bytesMax / 2 {
            changeBytes -= changes[dropped].piece.count
            dropped += 1
        }
        changes.removeFirst(dropped)
    }

    private static func piece(of event: EventView) -> [UInt8] {
        Array("event: event\ndata: ".utf8) + [UInt8].json(.event, event) + [0x0A, 0x0A]
    }

    private static func piece(_ name: String, _ version: EventVersion, _ data: [UInt8]) -> [UInt8] {
        Array("event: \(name)\nid: \(version.text)\ndata: ".utf8) + data + [0x0A, 0x0A]
    }
}

/// The changed seats by number, with the letters of their states: `[[12,"H"],[13,"A"]]`. A seat
/// that has changed and changed back is included, because some clients may know only the state in
/// between.
private struct SeatChanges: JSONEncodable {
    let before: SeatMapView
    let after: SeatMapView

    func appendJSON(to bytes: inout [UInt8]) {
        bytes.append(UInt8(ascii: "["))
        var isFirst = true
        for seat in after.versions.indices where before.versions[seat] != after.versions[seat] {
            let letter = SeatClass(after.states[seat]).letter
            // A seat's version counts its changes. Skip a single change that clients can't see,
            // such as from held to being paid for.
            let hasChangedOnce = after.versions[seat] == before.versions[seat] + 1
            if hasChangedOnce, SeatClass(before.states[seat]).letter == letter { continue }
            bytes += "\(isFirst ? "" : ",")[\(seat),\"".utf8
            bytes.append(letter)
            bytes += "\"]".utf8
            isFirst = false
        }
        bytes.append(UInt8(ascii: "]"))
    }
}

extension Incoming {
    /// The state up to which the client has followed the event, or that of the map it has.
    var lastEventID: EventVersion? {
        head.fields.text("last-event-id").flatMap { EventVersion($0) }
    }

    /// Whether the client has followed the event before.
    package var isReconnect: Bool { lastEventID != nil }

    /// The answer if no more clients can follow events.
    package var streamRefusal: HTTPResponse {
        problemResponse(
            Problem(
                .overloaded,
                "This node has too many open event streams. Load the seat map, or retry later."
            ).with(.retryAfter(seconds: 10)))
    }

    /// The head of a stream of events.
    package var streamResponse: HTTPResponse {
        response(.ok) { headers in
            headers.add("Content-Type", "text/event-stream")
            headers.add("Cache-Control", "no-store")
            // Stops nginx from buffering the stream.
            headers.add("X-Accel-Buffering", "no")
        }
    }
}
