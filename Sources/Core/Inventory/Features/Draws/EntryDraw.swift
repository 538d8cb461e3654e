// The lottery that waiting rooms and wishes share.
//
// People who join before the sale opens are in the *lobby*, and each of them is an *entry*. When
// the sale opens, the lobby closes and a draw puts the entries in order. The order follows from a
// secret whose hash was published in advance, from the list of entries, and optionally from a
// *beacon*: a public random value that nobody knows before the lobby closes.
//
// For example, a sale with a beacon opens at 10:00:00, which closes the lobby. The draw takes place
// as soon as the beacon's value is submitted, or at 10:01:00 without it.

package import Primitives

/// A draw that depends on the list of all entries, so nobody can predict it while people join.
package struct EntryDraw: Hashable, Sendable {
    /// When the lobby closed. People who join later are placed behind everybody in the draw.
    package var closedAt: WallTime?
    package var beacon: DrawBeacon?
    package init(closedAt: WallTime? = nil, beacon: DrawBeacon? = nil) {
        self.closedAt = closedAt
        self.beacon = beacon
    }

    /// How long the draw waits for the beacon's value.
    package static let beaconTimeout = Milliseconds.seconds(60)
}

/// A public random value that was named before anybody joined.
package struct DrawBeacon: Hashable, Sendable {
    /// The source that publishes the value, such as `drand-quicknet`.
    package var chain: String
    package var round: UInt64
    /// The value as it was submitted after the lobby closed.
    package var value: Digest256?
    package init(chain: String, round: UInt64, value: Digest256? = nil) {
        self.chain = chain
        self.round = round
        self.value = value
    }
}

/// Why a draw's settings are refused.
package enum DrawError: Hashable, Sendable {
    /// Somebody has already joined, and was told whether there is a draw.
    case drawFixed
    /// Somebody has already joined, and was told which public value decides the draw.
    case beaconFixed
    /// There is no draw, or the draw doesn't use a public value.
    case noBeacon
    /// The lobby is still open. If the value were known while people join, some of them could
    /// choose their places.
    case beaconTooEarly
    /// The draw has already taken place, with a different value or without one.
    case drawStands
}

extension Refusal {
    package static func drawInvalid(_ error: DrawError) -> Self { .feature(.draw(error)) }
}

/// The facts that a draw needs about its event.
struct DrawnEvent {
    /// Whether it is time for the lobby to close.
    let hasOpened: Bool
    /// While the sale is paused, the wait for the beacon's value doesn't time out. A cluster that
    /// was restored from a backup is paused, and may have lost the value. If it drew without it, it
    /// would get other winners than the original cluster.
    let isPaused: Bool
    /// The time from which the lobby counts as closed. If the cluster was down from 09:59 to 10:05,
    /// this is still 10:00. So it stays before the beacon's value, which may have been published
    /// meanwhile.
    var closingTime: WallTime
    /// When the lobby was actually closed, if that was long after `closingTime`: 10:05 in that
    /// example.
    let closedLateAt: WallTime?

    init(_ event: EventState, at now: WallTime, _ level: FeatureLevel) {
        let opensAt = event.row.content.onSaleAt
        isPaused = event.row.terms?.status == .paused
        // A paused event without an opening time is a draft, whose lobby stays open.
        hasOpened = event.hasOpened(at: now) && !(level.fixesDraws && isPaused && opensAt == nil)
        // The lobby closes when the sale opens. If the organizer has moved the opening into the
        // past, it closes at the time of that change (`openedEarlyAt`).
        let dueAt = max(opensAt ?? now, event.row.openedEarlyAt ?? .zero)
        closingTime = level.fixesDraws ? min(now, dueAt) : now
        closedLateAt = event.row.closedLateAt
    }
}

/// What the draws of waiting rooms and of wishes need from the kernel. They record their times in
/// the event's row.
protocol DrawKernel: KernelView {
    mutating func updateEvent(_ index: EventIndex, _ change: (inout EventRow) -> Void)
}

extension DrawnEvent {
    /// Records that a lobby was closed more than a second late, so that the wait for the beacon's
    /// value begins only now.
    func recordLateClosing(_ index: EventIndex, at now: WallTime, _ kernel: inout some DrawKernel) {
        if closingTime + .seconds(1) < now { kernel.updateEvent(index) { $0.closedLateAt = now } }
    }

    /// Called when an event with a lobby has changed. If the sale's opening was moved into the
    /// past, this records the time of the change, because people could join the lobby until then.
    static func recordEarlyOpening(
        _ index: EventIndex, from before: EventRow, at now: WallTime,
        _ kernel: inout some DrawKernel
    ) {
        let opensAt = kernel.events[index].row.content.onSaleAt
        guard kernel.level.fixesDraws, opensAt != before.content.onSaleAt, opensAt ?? now < now
        else { return }
        kernel.updateEvent(index) { $0.openedEarlyAt = now }
    }
}

extension EntryDraw {
    enum Step {
        case close
        /// Also closes the lobby if it is still open.
        case draw
    }

    /// The step that is due, for a draw that hasn't taken place.
    func step(at now: WallTime, of event: DrawnEvent, entries: UInt32) -> Step? {
        guard closedAt != nil || event.hasOpened else { return nil }
        guard let beacon else { return .draw }
        let deadline = deadline(closedLateAt: event.closedLateAt) ?? WallTime(.max)
        let hasTimedOut = deadline <= now && !event.isPaused
        if beacon.value != nil || entries == 0 || hasTimedOut { return .draw }
        // The draw must wait for the beacon's value, but the lobby closes now.
        return closedAt == nil ? .close : nil
    }

    /// When the draw stops waiting for the beacon's value. Nil while the lobby is open.
    func deadline(closedLateAt: WallTime?) -> WallTime? {
        closedAt.map { max($0, closedLateAt ?? $0) + Self.beaconTimeout }
    }

    /// Stores the beacon's value. Submitting the same value again changes nothing.
    mutating func accept(_ value: Digest256, isDrawn: Bool, hasOpened: Bool) throws(Refusal) {
        guard beacon?.value != value else { return }
        guard beacon != nil else { throw .drawInvalid(.noBeacon) }
        guard !isDrawn else { throw .drawInvalid(.drawStands) }
        guard hasOpened || closedAt != nil else { throw .drawInvalid(.beaconTooEarly) }
        beacon?.value = value
    }
}

extension DrawBeacon {
    func isSameRound(as other: DrawBeacon) -> Bool {
        round == other.round && chain.hasSameUTF8(as: other.chain)
    }
}

extension EntryDraw: FieldValue {
    package static var blank: Self { EntryDraw() }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("closed_at", &closedAt)
        try visitor.field("beacon", &beacon)
        var value = beacon?.value
        try visitor.field("beacon_value", &value)
        beacon?.value = value
    }
}

extension DrawBeacon: FieldValue {
    package static var blank: Self { DrawBeacon(chain: "", round: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("chain", &chain)
        try visitor.field("round", &round)
    }
}

/// The public details of a draw.
package struct DrawView: Hashable, Sendable {
    /// SHA-256 of the secret.
    package var commitment: Digest256
    /// Nil until the draw has taken place.
    package var secret: Digest256?
    /// False for a draw that an earlier version began, which depends only on the secret.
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
