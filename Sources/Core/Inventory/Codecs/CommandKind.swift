/// The first byte of each command in the log, which says which fields follow. It is below 128.
///
/// A released number and its fields never change. Many commands have several kinds, each with its
/// own fields. For example, a `HoldSeats` is written as `hold`, or as `pricedHold` if a seller has
/// set its prices. A new field needs no new kind: see `AddedFields.swift`.
package enum CommandKind: UInt8, Sendable {
    // Commands of the system shard.
    case importVenuePart = 1
    case publishVenue = 2
    case keepWebhook = 3
    case expireSystem = 4
    case issueKey = 5
    case revokeKey = 6
    /// `issueKey` for one event's door.
    case issueEventKey = 13
    case amendVenue = 7
    /// `publishVenue` with a time zone.
    case publishZonedVenue = 8
    case drawingPart = 9
    /// `publishVenue` and `amendVenue` with an address.
    case publishAddressedVenue = 10
    case addressVenue = 11
    case setShop = 12
    // Commands of event shards.
    case createEvent = 16
    case setBlocked = 17
    case hold = 18
    case amendHold = 19
    case releaseHold = 20
    case beginPayment = 21
    case observePayment = 22
    case cancelOrder = 23
    case observeRefund = 24
    /// No longer written. It occurs in old logs, from when each node forgot ended holds by its own
    /// setting.
    case expireShard = 25
    case archiveEvent = 26
    case purgeEvent = 27
    case expireHolds = 28
    /// A hold with prices set by its seller.
    case pricedHold = 29
    /// A payment that isn't cancelled at its deadline.
    case beginCheckout = 30
    case bookPaid = 31
    case trackPayment = 32
    case settlePayment = 33
    case cancelSeats = 34
    /// Any report about a refund, except that the provider has made it.
    case settleRefund = 35
    /// `expireHolds` that also says how long the feed keeps its changes.
    case expireAll = 36
    case setQueue = 37
    case joinQueue = 38
    case admitNext = 39
    /// A hold with a ticket, priced or not.
    case admittedHold = 40
    case amendEvent = 41
    /// A hold of any kind that asks for more than named seats.
    case holdWithOptions = 42
    /// `amendHold` that adds seats.
    case growHold = 43
    /// `setBlocked` for an allotment.
    case allotSeats = 44
    case setAllotment = 45
    case giveOrder = 46
    /// `holdWithOptions` whose exchange may take another user's seats.
    case handoverHold = 50
    /// A prefix: a seller has requested the hold or the change of a hold that follows.
    case bySeller = 53
    /// `setQueue` with a public value for the draw, or without a change of the state.
    case setDraw = 54
    /// `observePayment` that includes why the payment was declined.
    case declinePayment = 55
    case observeDispute = 56
    /// `createEvent` for an event that is paused or unlisted, or whose sale has an end.
    case createEventWithTerms = 58
    /// `amendEvent` that also changes when the show ends, or its ticket types.
    case amendShow = 59
    /// A hold of any kind with annotations, ticket types, or seats from another event.
    case createHoldWithDetails = 60
    /// `growHold` that changes annotations or fares. It needn't add seats.
    case amendHoldDetails = 61
    /// `beginCheckout` and `bookPaid` with annotations.
    case annotatedPayment = 62
    case annotatedBooking = 63
    /// `giveOrder` that changes annotations. It needn't name a user.
    case annotateOrder = 64
    case erasePersonalData = 65
    /// `cancelOrder` and `cancelSeats` that say how much is refunded.
    case cancelOrderFor = 66
    case cancelSeatsFor = 67
    /// A prefix that names the API key that asked for the command that follows.
    case signed = 70
    // The four steps of a *move*, an exchange for seats of another event (see `MoveStep`).
    case pledgeSeats = 80
    case releasePledge = 81
    case finishMove = 82
    case refundMove = 83
    case admitGuests = 84
    case letOut = 85
    case setWishes = 86
    case makeWish = 87
    case withdrawWish = 88
    /// `setDraw` that says whether users may join again.
    case setRejoin = 89
    case issueCertificate = 90
    /// `amendShow` that also schedules the event's cancellation, or takes it back.
    case scheduleCancellation = 100
    case reissueOrder = 101
    case refundOrder = 102
    /// `createHoldWithDetails` with the ticket types of the seats that it replaces.
    case typedExchange = 103
    /// `pledgeSeats` for a payment that has succeeded after its hold ended.
    case pledgeForPayment = 104
    /// `observePayment` for such a payment.
    case bookPledged = 105
    /// `refundMove` for money that is given back without cancelling a seat.
    case passGoodwill = 106
    /// `makeWish` with a holder.
    case namedWish = 107
    case resendTickets = 108
    /// `createEventWithTerms` and `scheduleCancellation` with a description or a picture.
    case createDescribedEvent = 109
    case describeEvent = 110
    /// `setAllotment` that says what becomes of its seats when it closes.
    case setAllotmentEnd = 111
    case bookOrders = 112

    var isOfSystemShard: Bool { rawValue < 16 }

    /// The feature level that a program needs to read this kind.
    var level: FeatureLevel {
        switch self {
        case .importVenuePart, .publishVenue, .keepWebhook, .expireSystem, .createEvent,
            .setBlocked, .hold, .amendHold, .releaseHold, .beginPayment, .observePayment,
            .cancelOrder, .observeRefund, .expireShard:
            .v1
        case .archiveEvent, .purgeEvent: .v2
        case .expireHolds: .v3
        case .pricedHold, .beginCheckout, .bookPaid, .trackPayment, .settlePayment, .cancelSeats,
            .settleRefund, .expireAll:
            .v5
        case .setQueue, .joinQueue, .admitNext, .admittedHold: .v6
        case .amendEvent: .v7
        case .holdWithOptions, .growHold, .allotSeats, .setAllotment, .giveOrder: .v8
        case .issueKey, .revokeKey, .amendVenue, .publishZonedVenue, .drawingPart, .handoverHold,
            .bySeller, .setDraw, .declinePayment, .observeDispute, .createEventWithTerms,
            .amendShow, .createHoldWithDetails, .amendHoldDetails, .annotatedPayment,
            .annotatedBooking,
            .annotateOrder, .erasePersonalData, .cancelOrderFor, .cancelSeatsFor, .signed,
            .pledgeSeats, .releasePledge, .finishMove, .refundMove, .admitGuests, .letOut,
            .setWishes, .makeWish, .withdrawWish, .setRejoin, .issueCertificate:
            .v9
        case .issueEventKey: .v10
        case .scheduleCancellation, .reissueOrder, .refundOrder, .typedExchange, .pledgeForPayment,
            .bookPledged, .passGoodwill, .namedWish, .resendTickets, .publishAddressedVenue,
            .addressVenue, .setShop, .createDescribedEvent, .describeEvent, .setAllotmentEnd:
            .v10
        case .bookOrders: .v16
        }
    }
}
