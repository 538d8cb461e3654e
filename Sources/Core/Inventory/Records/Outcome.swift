// What a command can answer: a result, or the reason why the rules refuse it. The views that
// results carry are in `Views.swift`.

package import Primitives

/// The result of a command. It is decided when the command's entry is applied, and is the same on
/// all nodes.
package indirect enum Outcome: Sendable {
    /// There is nothing that a client waits for (an expiry step, a venue's part, a kept webhook).
    case done
    /// The step has cancelled paid orders. These refunds are now due.
    case refundsDue([RefundID])
    case venue(VenueView, Replay)
    case event(EventView, Replay)
    /// `orders` has the orders of the seats that are taken, if the command includes such seats.
    case blocked(event: EventID, revision: Revision, orders: [OrderID]? = nil)
    case hold(HoldView, Replay)
    /// The hold was released, now or before.
    case released
    /// The payment that the command started or found. Its order shows how far it has come.
    case payment(PaymentDetails, Replay)
    case order(OrderView, Replay)
    case orders([OrderView], Replay)
    /// The ledger has a payout of this amount for the refund.
    case paidOut(amount: Int64, Replay)
    /// The answer to a report of a payout's status.
    case payout(PayoutView, Replay)
    case feature(FeatureOutcome)
    case refused(Refusal)
}

/// Whether an answer repeats one given before.
package enum Replay: Sendable {
    case first
    case replayed
}

/// Why the rules refuse a command. Each case is one `code` of the HTTP contract.
package enum Refusal: Error, Hashable, Sendable {
    case notFound(Missing)
    /// The event is archived. Its orders can only be read and cancelled.
    case eventArchived
    /// Every seat that is not available, in the request's order. The event's layout has the seats'
    /// names.
    case seatsUnavailable([SeatConflict], in: Layout)
    /// A seller has reported a payment after its hold ended, and doesn't get the seats again,
    /// although they may be free. The buyer would have more than the event allows, the show is
    /// over, or the same report was refused before.
    case seatsRefused(RefusedReport.Cause)
    case idempotencyKeyReused
    case idempotencyInProgress
    case paymentPending
    case holdCommitted(OrderID)
    case holdExpired
    case holdReleased
    case notOnSale(opensAt: WallTime)
    /// The organizer has paused or ended the sale, or its time is up.
    case saleClosed(EventStatus)
    case limitExceeded(Limit)
    case ttlOutOfRange(HoldTTL)
    /// The payment with this idempotency key was declined. The hold may still exist.
    case paymentDeclined(PaymentDetails)
    /// A part of a venue's upload is missing, or the bytes don't match the announced hash.
    case layoutIncomplete
    /// The seat is not in the event's layout, or not one of the hold's.
    case unknownSeat(SeatIndex)
    case pricesInvalid(PriceError)
    /// The hold costs this much, but the seller reports another amount.
    case amountMismatch(Int64, String)
    /// This much is to be paid, for a hold or as a payout, but the caller expects another amount.
    case amountChanged(Int64, String)
    /// The purchase needs a provider, but the shop takes all money itself.
    case noProvider
    case feature(FeatureRefusal)
    case eventInvalid(EventChangeError)
    /// Only this many seats could be chosen in the requested way.
    case tooFewSeats(available: Int)
    case optionRefused(HoldOptionError)
    case fareInvalid(FareError)
    /// At most this much can be refunded for the seats, in minor units.
    case refundTooHigh(max: Int64)
    /// The seats are already cancelled, and this much was refunded for them.
    case refundDiffers(Int64)
    /// Somebody has already paid the refund out.
    case refundPaid
    /// The seats were exchanged or reissued.
    case orderReplaced(by: OrderID)
    /// The order at this position of a `BookOrders` can't be booked.
    case factsRefused(Int, StatedOrderError)
}

/// An error in an event's prices. A text is a key, or names what has no price.
package enum PriceError: Error, Hashable, Sendable {
    /// The section has no price of its own, there is none for `*`, and not all of its rows have
    /// one.
    case missing(section: String)
    /// The same for a seat, if the list has prices for seats.
    case missingSeat(String)
    /// The venue has no such section, row, seat or run.
    case unknownSection(String)
    /// Standing places are interchangeable, so they all cost the same.
    case standingPlace(String)
    case backwardRun(String)
    case overlappingRun(String, with: String)
    /// The command wouldn't fit into a log entry.
    case tooMany
    case repeated(section: String)
    /// Not within 0…`SectionPrice.amountMax`.
    case outOfRange(section: String)
}

/// The kind of thing that an id names but this shard doesn't have.
package enum Missing: UInt8, Sendable {
    case venue
    case event
    case hold
    case order
    case payment
    case refund
    /// The event has no waiting room.
    case queue
    case ticket
    /// The waiting room has no draw with a public list of entries.
    case draw
}

/// The limit that a request would exceed.
package enum Limit: Hashable, Sendable {
    case seatsPerUser(max: UInt32)
    /// A hold can be extended only once.
    case extensions
    /// The changes with an idempotency key that one hold remembers.
    case amendments
    /// A hold must have 1…`max` different seats.
    case seatsPerHold(max: UInt32)
    /// The payments for one hold.
    case payments(max: UInt32)
    /// Venue imports that were started but not published yet.
    case unpublishedVenues(max: UInt32)
    /// Places in one event's waiting room.
    case queuePlaces(max: UInt32)
    /// Disputes about one payment.
    case disputes(max: UInt32)
    /// Refunds of one order that cancel no seat.
    case refunds(max: UInt32)
}

/// A seat that could not be held.
package struct SeatConflict: Hashable, Sendable {
    /// Why the seat is not available, as clients see it.
    package enum State: UInt8, Sendable {
        case held
        case booked
        case blocked
    }
    package var seat: SeatIndex
    package var state: State
    package init(seat: SeatIndex, state: State) {
        self.seat = seat
        self.state = state
    }
}
