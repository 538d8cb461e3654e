import CommandSupport
import HTTPProtocol

/// What a line tells a person, in place of a step or besides it. A finding is about its line's
/// order or charge, and its amounts are in their currency.
indirect enum Finding {
    case unreadFile
    case unknownStatus(UnknownStatus)
    case order(OfOrder)
    case lostOrder(OfLostOrder)
    case money(OfMoney)
    case charge(OfCharge)
    case event(OfEvent)

    /// An order that the cluster has.
    enum OfOrder {
        case openPayment, providerIsBeingAsked, soldAgain
        case unclearExchange(seats: [String], lacksNewOrder: Bool)
        /// Its steps stop at an exchange that a closed sale prevents.
        case exchangeImpossible(last: OrderState)
        case paidTwice(Int64, first: String, second: String)
        case bookedForOtherAmount(paid: Int64, booked: Int64)
        case unexplainedRefund(Int64)
        case feeRefunded(refunds: Int64, recorded: Int64)
        case bookedWithoutSeller(String)
        /// The refund came from a cancellation of its event that the restore has lost.
        case refundedButKeepsSeats(Int64)
    }

    /// A lost order that can't be sold again.
    enum OfLostOrder {
        case refundedByProvider, seatsContested, seatsTaken, eventMissing, eventArchived
        case seatsNotFreed(owner: OrderState)
        case perhapsHonoured(by: OrderState)
        case exchangedSeatsGone([String], of: String)
        case saleClosed(APIEventStatus, paidBack: Int64)
    }

    /// Disputes and refunds.
    enum OfMoney {
        case disputeOfLostPayment(Dispute)
        case disputeOfCash(Dispute)
        case payoutNotDueYet(Payout)
        case payoutWasPending(Int64, reference: String)
        case surplusPayout(Refund, alsoPaidAs: String?)
        case otherCreditor(Refund, recorded: Holder, current: Holder)
        case refundFailed(Refund)
        case unusedMoneyDue(Refund, charge: String)
        case payoutDue(Refund)
        case providersRefundUnknown(Refund)
    }

    /// A charge in the provider's export.
    enum OfCharge {
        case refundedTooMuch(Int64)
        case refundedForUnknownSeats(Int64)
        case refundedForUnknownRefund(Int64)
        case partWithoutOrder(Int64)
        case chargeWithoutOrder
        /// With an order that has one of the charge's seats. That seat can't be set aside.
        case chargeNotBooked(Obstacle, owner: OrderState? = nil)
        case refundDue(Int64, isDisputed: Bool)
        case cancelledWithoutRefund
    }

    /// An event or a venue.
    enum OfEvent {
        case lostEvent(LostEvent)
        case eventFailed(reason: String)
        case eventClosed(APIEventStatus, payouts: Int)
        case cancellationWasScheduled(RecordedTime)
        case venueRenamed
        case settingChanged(EventEdits.Setting, at: RecordedTime)
    }
}

/// A question that a person must answer before a line's step is taken.
enum Doubt {
    case changedSinceRestore(String, at: RecordedTime)
    case nameErased(order: String)
    case replacesVenue(String)
    /// Only a key of this organization can take the step.
    case needsKey(organization: String)
}

/// An event that a person must create again.
struct LostEvent {
    /// Nil if only the changes of its orders are known.
    let state: EventState?
    let organization: String?
    let orderCount: Int
    let isLocked: Bool
    /// The sum of its open refunds, for printing. Nil unless it was cancelled.
    var owed: String?
}
