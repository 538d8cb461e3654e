import Primitives

// The behaviour of one buyer in `holdfast-bench sale`, as a state machine without I/O.
//
// For example, a session with the intent `buyAfterDecline` holds its seats, pauses to think, pays
// with a card that is declined, pays with another card, and ends as `booked`.

/// One call that a buyer makes. `SaleWriter` derives its idempotency key from the call and the
/// session's number.
enum SaleCall: Hashable, Sendable {
    case hold
    /// The first or second payment of the session.
    case purchase(PaymentMethod, attempt: Int)
    /// The buyer opens this page at their bank.
    case authenticate(path: String)
    /// The shop has taken the money for this payment.
    case reportPaid(String)
    case drop(SeatNumber)
    case release
    case readHold
    case cancelOrder(String)
}

/// How a session ended.
enum SessionResult: Hashable, Sendable {
    /// Another buyer had one of the seats.
    case refused
    case released
    case lapsed
    case booked(OrderReceipt)
    /// Booked, and cancelled by the organizer.
    case cancelled(OrderReceipt)
    /// The cluster misbehaved.
    case wrong(String)
}

/// The buyer's next step.
enum SessionStep: Hashable, Sendable {
    case call(SaleCall)
    case pause(Milliseconds)
    case leave(SessionResult)
}

/// One buyer's path through the sale, starting with the seats that they want. It checks every
/// answer against earlier requests and promises.
struct BuyerSession: Sendable {
    /// An arrow names the states that can follow.
    private enum State {
        /// → deciding
        case arriving
        /// Has a hold and thinks. → paying, dropping, releasing, lapsing
        case deciding
        /// → paying (another attempt), authenticating, reporting, cancelling
        case paying(PaymentMethod, attempt: Int)
        /// → paying
        case authenticating(PaymentMethod, attempt: Int)
        /// → cancelling
        case reporting
        /// → paying
        case dropping(SeatNumber)
        case releasing
        /// Has checked `polls` times whether the hold has lapsed.
        case lapsing(polls: Int)
        case cancelling(OrderReceipt)
    }

    let plan: SessionPlan
    let visitor: Visitor
    private let stadium: Stadium
    private let ttl: Milliseconds
    private let startedAt: MonotonicTime
    private var state = State.arriving
    /// Nil until a hold is promised.
    private(set) var holdID: String?
    /// The seats that were promised and not released.
    private(set) var seats: [SeatNumber] = []

    /// How long a buyer who lets their hold lapse waits before checking it: 1.25 times its life.
    private var lapseSpan: Milliseconds { Milliseconds(ttl.rawValue / 4 * 5) }
    private static var expiryPollInterval: Milliseconds { Milliseconds(500) }
    private static var expiryPollsMax: Int { 20 }
    /// The pause before a pending payment is repeated.
    private static var pollInterval: Milliseconds { Milliseconds(250) }
    /// How much the log's clock may be ahead of this machine's within a hold's life.
    private static var clockSlack: Milliseconds { Milliseconds(250) }

    init(
        _ plan: SessionPlan, of visitor: Visitor, stadium: Stadium, ttl: Milliseconds,
        startingAt now: MonotonicTime
    ) {
        self.plan = plan
        self.visitor = visitor
        self.stadium = stadium
        self.ttl = ttl
        startedAt = now
    }

    /// How every session begins.
    var firstStep: SessionStep { .call(.hold) }

    /// Continues after a pause.
    mutating func resume() -> SessionStep {
        switch state {
        case .deciding:
            return decide()
        case .paying(let method, let attempt):
            return .call(.purchase(method, attempt: attempt))
        case .lapsing(let polls):
            state = .lapsing(polls: polls + 1)
            return .call(.readHold)
        case .arriving, .dropping, .releasing, .cancelling, .authenticating, .reporting:
            invariantFailure("session \(plan.number) pauses in \(state)")
        }
    }

    /// Handles the answer to the last step's call.
    mutating func takeAnswer(_ answer: SaleAnswer, at now: MonotonicTime) -> SessionStep {
        switch state {
        case .arriving: receiveHold(answer)
        case .deciding: invariantFailure("session \(plan.number) asked nothing: \(answer)")
        case .paying(let method, let attempt): receivePayment(answer, method, attempt, now)
        case .authenticating(let method, let attempt): pay(method, attempt: attempt)
        case .reporting: receivePayment(answer, .ownCheckout, 1, now)
        case .dropping(let seat): receiveDrop(answer, seat, now)
        case .releasing: receiveRelease(answer, now)
        case .lapsing(let polls): receiveRead(answer, polls)
        case .cancelling(let order): receiveCancellation(answer, order)
        }
    }

    private mutating func receiveHold(_ answer: SaleAnswer) -> SessionStep {
        switch answer {
        case .hold(let hold):
            guard hold.seats == plan.seats, hold.userID == visitor.user, hold.status == "held",
                hold.amount == stadium.price(of: plan.seats)
            else { return wrong("a hold was answered with \(hold)") }
            holdID = hold.holdID
            seats = plan.seats
            state = .deciding
            return .pause(plan.think)
        case .problem(409, "seats_unavailable"):
            return leave(.refused)
        case .problem(410, "hold_expired"):
            // The first answer was lost, and the hold lapsed before the retry.
            return leave(.lapsed)
        case .order, .done, .problem, .unreadable:
            return wrong("a hold was answered with \(answer)")
        }
    }

    private mutating func decide() -> SessionStep {
        switch plan.intent {
        case .cancel:
            state = .releasing
            return .call(.release)
        case .lapse:
            state = .lapsing(polls: 0)
            return .pause(lapseSpan)
        case .buyFewer:
            guard seats.count > 1, let last = seats.last else { return pay(.visa, attempt: 1) }
            state = .dropping(last)
            return .call(.drop(last))
        case .buy, .buySlowly, .buyWithLostAnswer, .buyAfterDecline, .buyThenCancel:
            return pay(plan.firstMethod, attempt: 1)
        }
    }

    private mutating func pay(_ method: PaymentMethod, attempt: Int) -> SessionStep {
        state = .paying(method, attempt: attempt)
        return .call(.purchase(method, attempt: attempt))
    }

    private mutating func receivePayment(
        _ answer: SaleAnswer, _ method: PaymentMethod, _ attempt: Int, _ now: MonotonicTime
    ) -> SessionStep {
        switch answer {
        case .order(let order) where order.status == "pending":
            // The buyer must visit their bank, or the shop must report its own payment. Otherwise,
            // repeat the purchase after a pause.
            if let path = order.bankPath {
                state = .authenticating(method, attempt: attempt)
                return .call(.authenticate(path: path))
            }
            if let payment = order.openPayment {
                state = .reporting
                return .call(.reportPaid(payment))
            }
            return .pause(Self.pollInterval)
        case .order(let order):
            guard order.status == "confirmed", order.holdID == holdID, order.userID == visitor.user,
                order.seats == seats, order.amount == stadium.price(of: seats), method != .declined
            else { return wrong("a payment by \(method) was answered with \(order)") }
            guard plan.intent == .buyThenCancel else { return leave(.booked(order)) }
            state = .cancelling(order)
            return .call(.cancelOrder(order.orderID))
        case .problem(402, "payment_declined")
        where method == .declined || plan.mayDeclineAnyCard:
            return pay(.visa, attempt: attempt + 1)
        case .problem(409, "idempotency_in_progress"), .problem(409, "payment_pending"):
            return .pause(Self.pollInterval)
        case .problem(410, "hold_expired"):
            return expired(now)
        case .hold, .done, .problem, .unreadable:
            return wrong("a payment by \(method) was answered with \(answer)")
        }
    }

    private mutating func receiveDrop(
        _ answer: SaleAnswer, _ seat: SeatNumber, _ now: MonotonicTime
    ) -> SessionStep {
        switch answer {
        case .hold(let hold):
            let rest = seats.filter { $0 != seat }
            guard hold.seats == rest, hold.holdID == holdID, hold.status == "held",
                hold.amount == stadium.price(of: rest)
            else { return wrong("giving one seat back was answered with \(hold)") }
            seats = rest
            return pay(.visa, attempt: 1)
        case .problem(410, "hold_expired"):
            return expired(now)
        case .order, .done, .problem, .unreadable:
            return wrong("giving one seat back was answered with \(answer)")
        }
    }

    private mutating func receiveRelease(_ answer: SaleAnswer, _ now: MonotonicTime) -> SessionStep
    {
        switch answer {
        case .done: leave(.released)
        case .problem(410, "hold_expired"): expired(now)
        case .hold, .order, .problem, .unreadable:
            wrong("a release was answered with \(answer)")
        }
    }

    private mutating func receiveRead(_ answer: SaleAnswer, _ polls: Int) -> SessionStep {
        switch answer {
        case .hold(let hold) where hold.status == "expired" && hold.holdID == holdID:
            return leave(.lapsed)
        case .hold(let hold) where hold.status == "held" && polls < Self.expiryPollsMax:
            return .pause(Self.expiryPollInterval)
        case .hold, .order, .done, .problem, .unreadable:
            return wrong("a hold that has lapsed reads \(answer)")
        }
    }

    private mutating func receiveCancellation(
        _ answer: SaleAnswer, _ order: OrderReceipt
    ) -> SessionStep {
        guard case .order(let cancelled) = answer, cancelled.status == "cancelled",
            cancelled.orderID == order.orderID, cancelled.amount == order.amount
        else { return wrong("the cancellation of \(order.orderID) was answered with \(answer)") }
        return leave(.cancelled(order))
    }

    /// A hold may lapse while its buyer is using it, but not before its deadline.
    private mutating func expired(_ now: MonotonicTime) -> SessionStep {
        let age = now.milliseconds(since: startedAt)
        guard age + Self.clockSlack >= ttl else {
            return wrong("a hold expired \(age.rawValue) ms after it was asked for")
        }
        return leave(.lapsed)
    }

    private mutating func leave(_ ending: SessionResult) -> SessionStep {
        // Only a buyer with an order keeps their seats.
        if case .booked = ending {} else { seats = [] }
        return .leave(ending)
    }

    /// Ends the session with a wrong answer. It keeps the seats, because their state is unknown.
    private func wrong(_ what: String) -> SessionStep {
        .leave(.wrong("session \(plan.number): \(what)"))
    }
}
