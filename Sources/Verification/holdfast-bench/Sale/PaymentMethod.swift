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
        // The stand-in loses answers by itself if it is set to misbehave.
        case (.visa, .stripe), (.answerLost, .stripe): "pm_card_visa"
        case (.declined, .stripe): "pm_card_chargeDeclined"
        case (.slow, .stripe): "pm_card_slow"
        case (.authenticated, .stripe): "pm_card_threeDSecure2Required"
        case (.cash, _), (.ownCheckout, _): nil
        }
    }
}
