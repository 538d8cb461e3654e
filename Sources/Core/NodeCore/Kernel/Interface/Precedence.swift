/// Which requests come first under overload. If a payment can't continue, the sale loses the seats
/// that are being paid for. Organizers, on the other hand, can wait until a rush is over.
package enum Precedence: Sendable {
    /// Requests from organizers, accountants and shops' databases. Also places in a waiting room,
    /// because nobody should lose a seat for them.
    case backOffice
    /// New holds, and what buyers look at.
    case sale
    /// Everything that ends a hold: its payment, its release, or news from the provider. Also
    /// requests that can end a rush.
    case payment

    /// The number of requests at which further ones of this kind are rejected. `limit` applies to
    /// the sale. The back office is rejected earlier, and payments have a reserve.
    package func share(of limit: Int) -> Int {
        switch self {
        case .backOffice: limit - limit / 4
        case .sale: limit
        case .payment: limit + limit / 4
        }
    }
}

extension Operation {
    /// How early the request is rejected under overload.
    package var precedence: Precedence {
        switch self {
        case .write(let operation): operation.traits.precedence
        case .read(let operation, _): operation.traits.precedence
        case .administer: .payment
        }
    }
}
