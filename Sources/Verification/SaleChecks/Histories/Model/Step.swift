/// One request and its answer, as the linearizability checker's search sees them: what the request
/// may do to its hold (the effect), and what the answer says about it (the claim).
///
/// For example, a successful release has the effect `release`, and the claim that the hold is
/// released. If its answer was lost, it has the same effect but no claim.
struct Step: Hashable {
    /// Its index in the history.
    var operation: Int32
    /// In nanoseconds. An unanswered operation returns at `Step.never`.
    var call: Int64
    var returned: Int64
    /// The hold that the step concerns, or that its key would create. Nil for a seat map.
    var hold: Int32?
    var effect: Effect?
    /// The answer's claim about the hold. Nil if there is no answer or no claim.
    var claim: Claim?
    /// The seat states in the answer, all observed at the same moment as the claim.
    var observedSeats: [ObservedSeat] = []

    static let never = Int64.max

    /// Whether the answer must be explained.
    var isAnswered: Bool { returned != Step.never }

    /// Whether the effect and the answer happen at the same moment. That is false for a commit (a
    /// request to pay), whose payment begins before its answer.
    var takesEffectAtAnswer: Bool {
        guard isAnswered, let effect else { return false }
        if case .pay = effect { return false }
        return true
    }
}

/// A seat's state according to an answer.
struct ObservedSeat: Hashable {
    var seat: Int32
    var kinds: SeatKinds
}

/// A request's effect on its hold, if the hold's state allows it.
enum Effect: Hashable {
    /// The hold is created. `body` says which of the distinct requests with its idempotency key
    /// this is.
    case accept(body: UInt8)
    case release
    case amend(Amendment)
    /// A payment begins: the seats are locked for payment.
    case pay(payment: UInt8)
    /// Its order is cancelled.
    case cancel
}

/// A requested change of a hold: an extension, fewer seats, or both.
struct Amendment: Hashable {
    /// Its bit in `HoldState.amended`.
    var bit: UInt64
    /// The bits of all amendments with its idempotency key, including its own. At most one applies.
    var ofKey: UInt64
    var extends: Bool
    /// A bit for each seat that it gives back.
    var dropped: UInt64
}

/// An answer's claim about its hold.
enum Claim: Hashable {
    /// The hold as an answer showed it, or as a refusal implies.
    case seen(ObservedHold)
    /// No hold existed for the request's idempotency key or id.
    case absent
    /// A different request was accepted with the same idempotency key.
    case otherBody(than: UInt8)
    /// The one extension had been used, and the hold was held.
    case extended
    /// No payment had begun.
    case unordered
    /// The order had been cancelled.
    case cancelled
    /// Includes the order's seats, if the answer showed them.
    case payment(PaymentClaim, payment: UInt8, kept: UInt64?)
}

/// A hold as an answer shows it. Nil fields aren't shown.
struct ObservedHold: Hashable {
    var statuses: StatusSet
    /// A bit for each requested seat that the hold still has.
    var kept: UInt64?
    /// Nil if unknown. The deadline reveals whether the hold was extended.
    var isExtended: Bool?
    /// The bit of an amendment that must have been made.
    var amendment: UInt64 = 0
    /// The bits of amendments that must not have been made.
    var notAmended: UInt64 = 0
    /// The body that was accepted.
    var body: UInt8?
}

/// The answers to a commit.
enum PaymentClaim: Hashable {
    case booked
    case underWay
    case declined
    case otherUnderWay
    case released
    case expired
}
