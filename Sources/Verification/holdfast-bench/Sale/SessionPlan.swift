import Primitives

// What the buyers in `holdfast-bench sale` intend to do, and how they pay. Each session draws its
// plan at random.

/// A buyer's plan for the seats, if they get them.
enum Intent: Hashable, Sendable, CaseIterable {
    /// Pays at once.
    case buy
    /// Pays with a card whose bank takes 300 ms.
    case buySlowly
    /// Pays with a card whose charge succeeds although the provider's answer is lost.
    case buyWithLostAnswer
    /// Is declined, then pays with another card under another idempotency key.
    case buyAfterDecline
    /// Gives one seat back, then pays for the rest.
    case buyFewer
    /// Pays, and the organizer cancels the order.
    case buyThenCancel
    /// Releases the hold.
    case cancel
    /// Goes away and lets the hold lapse.
    case lapse

    /// The frequency per thousand sessions. The values add up to 1,000.
    var perMille: Int {
        switch self {
        case .buy: 695
        case .buySlowly: 40
        case .buyWithLostAnswer: 5
        case .buyAfterDecline: 50
        case .buyFewer: 60
        case .buyThenCancel: 20
        case .cancel: 80
        case .lapse: 50
        }
    }

    /// The first payment method, or nil if the buyer never pays.
    var firstMethod: PaymentMethod? {
        switch self {
        case .buy, .buyFewer, .buyThenCancel: .visa
        case .buySlowly: .slow
        case .buyWithLostAnswer: .answerLost
        case .buyAfterDecline: .declined
        case .cancel, .lapse: nil
        }
    }

    static func draw(_ random: inout PRNG) -> Intent {
        var point = random.next(in: 0...999)
        for intent in allCases {
            if point < intent.perMille { return intent }
            point -= intent.perMille
        }
        invariantFailure("the shares of intents are less than 1,000")
    }
}

/// One session of a buyer at the sale.
struct SessionPlan: Hashable, Sendable {
    /// Unique within the run, counted from 1. Idempotency keys are derived from it.
    var number: Int
    var seats: [SeatNumber]
    var intent: Intent
    /// How long the buyer thinks after getting a hold.
    var think: Milliseconds
    /// Whether any card may be declined. A provider that fails during a payment reports a decline.
    var mayDeclineAnyCard = false
    /// In a shop, the method that replaces an immediate card payment.
    var shopMethod: PaymentMethod?

    var firstMethod: PaymentMethod { shopMethod ?? intent.firstMethod ?? .visa }

    /// A shop's buyers draw their method uniformly from this list.
    private static let shopMethods: [PaymentMethod] = [
        .visa, .visa, .authenticated, .cash, .ownCheckout,
    ]
    static var seatsMax: Int { 4 }
    /// One buyer in this many uses a stale seat map, and requests seats that may be taken.
    private static var staleMapOneIn: UInt64 { 12 }

    /// Draws a session. Returns nil if no seat is believed to be free.
    /// - Parameter shop: whether the sale goes through a shop, which also takes cash and has its
    ///   own checkout.
    static func draw(
        number: Int, _ pool: SeatPool, _ stadium: Stadium, thinkMax: Milliseconds,
        in shop: Bool = false, _ random: inout PRNG
    ) -> SessionPlan? {
        guard var first = pool.any(&random) else { return nil }
        let size = random.next(in: 1...seatsMax)
        let hasStaleMap = random.next(below: staleMapOneIn) == 0
        if hasStaleMap { first = SeatNumber(random.next(in: 0...(stadium.seatCount - 1))) }
        let seats = stadium.neighbours(of: first, size: size) { hasStaleMap || pool.contains($0) }
        var plan = SessionPlan(
            number: number, seats: seats, intent: .draw(&random),
            think: Milliseconds(Int64(random.next(in: 0...Int(thinkMax.rawValue)))))
        plan.mayDeclineAnyCard = shop
        if shop, plan.intent == .buy {
            plan.shopMethod = shopMethods[random.next(in: 0...(shopMethods.count - 1))]
        }
        return plan
    }
}

/// How a buyer pays.
enum PaymentMethod: Hashable, Sendable {
    case visa
    case declined
    /// The bank is slow to answer.
    case slow
    /// The charge succeeds, but the provider's answer is lost.
    case answerLost
    /// The bank requires the buyer to authenticate.
    case authenticated
    /// At the shop's till, before the sale is reported to Holdfast.
    case cash
    /// In the shop's own checkout, while Holdfast keeps the seats.
    case ownCheckout
}

/// The card provider, which determines the card tokens.
enum CardProvider: Hashable, Sendable {
    case simulated
    case stripe

    /// Nil if the method isn't a card.
    func token(for method: PaymentMethod) -> String? {
        switch (method, self) {
        case (.visa, .simulated): "tok_visa"
        case (.declined, .simulated): "tok_declined"
        case (.slow, .simulated): "tok_slow_300"
        case (.answerLost, .simulated): "tok_unknown"
        case (.authenticated, .simulated): "tok_3ds"
        // Our test double of Stripe loses answers by itself if it is set to misbehave.
        case (.visa, .stripe), (.answerLost, .stripe): "pm_card_visa"
        case (.declined, .stripe): "pm_card_chargeDeclined"
        case (.slow, .stripe): "pm_card_slow"
        case (.authenticated, .stripe): "pm_card_threeDSecure2Required"
        case (.cash, _), (.ownCheckout, _): nil
        }
    }
}
