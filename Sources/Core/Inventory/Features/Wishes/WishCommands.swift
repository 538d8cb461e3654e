// The commands, answers and refusals for wishes. A *wish* is a buyer's standing request for seats,
// such as "two together, for at most 50 EUR each". When seats fit, it gets an *offer*, which is a
// hold.

package import Primitives

package enum WishCommand: Hashable, Sendable {
    case set(SetWishes)
    case make(MakeWish)
    case withdraw(WithdrawWish)

    var traits: FeatureCommandTraits {
        switch self {
        // Urgent, because it may bring the public random value for which a draw waits only a
        // minute.
        case .set(let command): .init(event: command.event, name: "set_wishes", isUrgent: true)
        case .make(let command): .init(event: command.event, name: "wish", user: command.user)
        case .withdraw(let command): .init(event: command.event, name: "withdraw_wish")
        }
    }

    func visit(_ visitor: inout some CommandVisitor, _ shard: ShardID) {
        switch self {
        case .set(let command): visitor.visit(command, shard)
        case .make(let command): visitor.visit(command, shard)
        case .withdraw(let command): visitor.visit(command, shard)
        }
    }
}

/// The order in which wishes are served.
package enum WishOrder: String, Sendable, FieldValue {
    case arrival
    /// A draw orders the wishes that are made before the sale opens. Later ones follow by arrival.
    case lot

    package static var blank: Self { .arrival }
}

/// Opens an event's wishes or changes their settings. Fields that are nil stay as they are.
package struct SetWishes: Hashable, Sendable {
    /// The allowed values of `offerSeconds`: up to a week.
    package static let offerLengths: ClosedRange<UInt32> = 1...604_800

    package var event: EventID
    package var state: WishListState?
    package var order: WishOrder?
    package var offerSeconds: UInt32?
    /// Drawn at random by the node that received the request, in case this command sets the order
    /// to `.lot`.
    package var secret: Digest256
    /// A public random value that the draw will depend on. It must be named before the first wish.
    package var beacon: DrawBeacon?
    /// That value, which can be submitted once the sale has opened.
    package var beaconValue: Digest256?

    package init(
        event: EventID, state: WishListState?, order: WishOrder? = nil,
        offerSeconds: UInt32? = nil, secret: Digest256, beacon: DrawBeacon? = nil,
        beaconValue: Digest256? = nil
    ) {
        self.event = event
        self.state = state
        self.order = order
        self.offerSeconds = offerSeconds
        self.secret = secret
        self.beacon = beacon
        self.beaconValue = beaconValue
    }
}

/// Adds a user's wish, unless they already have one.
package struct MakeWish: Hashable, Sendable {
    /// The most wishes that one event can have, including those that are over.
    package static let countMax = 500_000
    package static let sectionsMax = 100

    package var event: EventID
    package var user: String
    /// The seats that the user wants. Its sections are sorted.
    package var pick: SeatPick
    package var validUntil: WallTime?
    package var holder: TicketHolder?
    /// Drawn at random by the node that received the request. The first 96 bits begin the wish's
    /// id.
    package var randomBits: UInt128
    /// The sections as the client named them, until the leader has put their numbers into `pick`.
    package var sectionNames: [String] = []
    /// Whether the client has used up its quota of held seats. Only the leader sees this, because
    /// it isn't written to the log.
    package var isBeyondQuota = false

    package init(
        event: EventID, user: String, pick: SeatPick, validUntil: WallTime? = nil,
        randomBits: UInt128
    ) {
        self.event = event
        self.user = user
        self.pick = pick
        self.validUntil = validUntil
        self.randomBits = randomBits
    }
}

/// Ends a wish, and releases its offer.
package struct WithdrawWish: Hashable, Sendable {
    package var event: EventID
    package var wish: WishID

    package init(event: EventID, wish: WishID) {
        self.event = event
        self.wish = wish
    }
}

package enum WishOutcome: Sendable {
    case list(WishListView)
    case wish(WishView, Replay)
}

package enum WishRefusal: Hashable, Sendable {
    /// The event has no wishes, or they are off.
    case noList
    case noWish
    /// A new list needs a state.
    case noState
    case outOfRange
    /// The order `.lot` can be chosen only before the sale opens.
    case lotTooLate
    /// Somebody has already made a wish, and was told the order.
    case orderFixed
    case closed
    case full
    case validUntilPassed
    /// The venue has no such seats.
    case neverFits
    /// The wish would overtake the buyers in the event's waiting room, because seats that fit are
    /// free or may be soon.
    case needsTurn
    /// The wish would get its offer at once, but its sender may hold no more seats.
    case beyondQuota
    /// The user already has a different wish.
    case exists(WishID)
    /// The public can't take seats until the ballot, the first round of offers after a draw, has
    /// ended.
    case ballotRuns
    /// The same while a search for wishes that fit takes more than one step.
    case searchRuns
    /// A ballot's record isn't complete yet, or there is no ballot.
    case noRecord
}

extension Refusal {
    package static func wishes(_ refusal: WishRefusal) -> Self { .feature(.wishes(refusal)) }
}

extension Outcome {
    package static func wishes(_ outcome: WishOutcome) -> Self { .feature(.wishes(outcome)) }
}
