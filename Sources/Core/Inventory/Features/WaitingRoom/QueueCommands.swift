package import Primitives

// Commands for an event's waiting room, which the API calls a queue. A buyer joins it and gets a
// *place* and a *ticket* that proves it. The leader admits people at a set rate, and only admitted
// people may hold seats. A *draw* can shuffle those who join before the sale opens.

/// Whether an event's buyers have to wait for their turn. Raw values are those in the database
/// column.
package enum QueueState: UInt8, CaseIterable, Sendable {
    /// Everybody may hold seats.
    case off = 0
    case open = 1
    /// No more people are admitted. People who were already admitted can still buy.
    case paused = 2
}

/// Opens an event's waiting room or changes its settings. Fields that are nil stay as they are, or
/// get their default in a new room.
package struct SetQueue: Hashable, Sendable {
    package var event: EventID
    package var state: QueueState?
    /// The most people admitted per second.
    package var ratePerSecond: UInt32?
    /// The most people who may be admitted at the same time. 0 means no limit.
    package var activeMax: UInt32?
    /// How long an admission lasts.
    package var sessionSeconds: UInt32?
    /// Whether a draw decides the order of the people who join before the sale.
    package var hasDraw: Bool?
    /// Generated at random by the node that received the request. If this command begins a draw,
    /// the secret decides its order.
    package var secret: Digest256
    /// The public random value that the draw depends on. It must be named before anybody joins.
    package var beacon: DrawBeacon?
    /// The beacon's value, which can be set once the sale has opened and nobody can enter the draw.
    package var beaconValue: Digest256?
    /// Whether a user whose admission ended without an order may take a new place.
    package var allowsRejoin: Bool?
    package init(
        event: EventID, state: QueueState?, ratePerSecond: UInt32? = nil, activeMax: UInt32? = nil,
        sessionSeconds: UInt32? = nil, hasDraw: Bool? = nil, secret: Digest256,
        beacon: DrawBeacon? = nil, beaconValue: Digest256? = nil, allowsRejoin: Bool? = nil
    ) {
        self.allowsRejoin = allowsRejoin
        self.beacon = beacon
        self.beaconValue = beaconValue
        self.event = event
        self.state = state
        self.ratePerSecond = ratePerSecond
        self.activeMax = activeMax
        self.sessionSeconds = sessionSeconds
        self.hasDraw = hasDraw
        self.secret = secret
    }
}

extension SetQueue {
    /// The range that the state machine accepts for each setting.
    package static let ratesPerSecond: ClosedRange<UInt32> = 1...10_000
    package static let activeCounts: ClosedRange<UInt32> = 0...1_000_000
    package static let sessionLengths: ClosedRange<UInt32> = 1...7_200
}

/// Gives a user a place in an event's waiting room, unless they already have one. A user whose
/// admission ended without an order may get a new place, if the room `allowsRejoin`.
package struct JoinQueue: Hashable, Sendable {
    package var event: EventID
    package var user: String
    /// Generated at random by the node that received the request. If the user gets a new
    /// place, the first 96 bits begin the ticket, and the place fills the rest.
    package var ticketBits: UInt128
    package init(event: EventID, user: String, ticketBits: UInt128) {
        self.event = event
        self.user = user
        self.ticketBits = ticketBits
    }
}

/// Ends expired admissions and admits the next people. How many is decided only when the command is
/// applied, from the rate and the log entry's time. So it is harmless if two leaders propose the
/// command, or one proposes it late.
package struct AdmitNext: Hashable, Sendable {
    package var event: EventID
    /// The most people to admit: the leader's estimate of how many the cluster can serve.
    package var limit: UInt32
    package init(event: EventID, limit: UInt32) {
        self.event = event
        self.limit = limit
    }
}

extension QueueState: FieldValue { package static var blank: Self { .off } }
