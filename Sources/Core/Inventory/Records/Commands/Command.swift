package import Primitives

/// The changes that the log replicates. Every command names exactly one shard. Applying it reads
/// and writes only that shard, the entry's stamp and the immutable layouts.
package enum Command: Hashable, Sendable {
    case system(SystemCommand)
    case shard(ShardID, ShardCommand)
    /// A shard's command together with the name and organization of the API key that asked for it
    /// (see `Owner`).
    indirect case attributed(by: String, ShardID, ShardCommand)
}

// Commands, outcomes and operations are indirect, because they are passed on a dozen times. So each
// copy is a single reference.

/// Commands of the system shard, for the catalog of venues and everything that belongs to no event.
package indirect enum SystemCommand: Hashable, Sendable {
    case importVenuePart(ImportVenuePart)
    case publishVenue(PublishVenue)
    case amendVenue(AmendVenue)
    /// A provider's message that matches no payment. It is kept for 30 days, and operators are
    /// alerted.
    case keepWebhook(KeepWebhook)
    /// Forgets abandoned imports and old webhooks.
    case expireDue(ExpireDue)
    case feature(SystemFeatureCommand)
}

/// Commands of one event shard.
package indirect enum ShardCommand: Hashable, Sendable {
    case createEvent(CreateEvent)
    case amendEvent(AmendEvent)
    case setBlocked(SetBlocked)
    case feature(FeatureCommand)
    case hold(HoldSeats)
    case amendHold(AmendHold)
    case releaseHold(HoldID)
    case beginPayment(BeginPayment)
    case bookPaid(BookPaid)
    case trackPayment(TrackPayment)
    case observePayment(ObservePayment)
    case observeDispute(ObserveDispute)
    case settlePayment(SettlePayment)
    case cancelOrder(CancelOrder)
    case cancelSeats(CancelSeats)
    case giveOrder(GiveOrder)
    case correctOrder(OrderCorrection)
    case bookOrders(BookOrders)
    case moveStep(MoveStep)
    case erasePersonalData(ErasePersonalData)
    case observeRefund(ObserveRefund)
    case expireDue(ExpireDue)
    /// Ends an event's sale for good. None of its seats can be sold or changed any more, and its
    /// seats and holds are forgotten. Its orders stay.
    case archiveEvent(RetireEvent)
    /// Forgets an archived event with its orders, payments and refunds.
    case purgeEvent(RetireEvent)
}

/// The *expiry step*, which the leader proposes to end what is due by the entry's time. In an event
/// shard, holds expire, overdue payments begin to be cancelled, and ended holds are forgotten once
/// retries no longer need them. In the system shard, abandoned imports and old webhooks are
/// forgotten.
package struct ExpireDue: Hashable, Sendable {
    /// The most things to end in this step.
    package var limit: UInt32
    /// How long an event shard remembers ended holds. This is the leader's setting, so that all
    /// nodes forget the same holds.
    package var replayWindowSeconds: UInt32
    /// How long changes stay in the feed that a shop's systems read. Nil if some members don't
    /// support the feed.
    package var feedSeconds: UInt32?
    package static let replayWindowSecondsDefault: UInt32 = 3_600
    package init(
        limit: UInt32, replayWindowSeconds: UInt32 = Self.replayWindowSecondsDefault,
        feedSeconds: UInt32? = nil
    ) {
        self.limit = limit
        self.replayWindowSeconds = replayWindowSeconds
        self.feedSeconds = feedSeconds
    }

    package var replayWindow: Milliseconds { .seconds(Int64(replayWindowSeconds)) }
}
