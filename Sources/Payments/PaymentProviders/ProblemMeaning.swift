import HTTPProtocol
import PaymentProtocol

/// The meaning, for a node, of the payment protocol's answers other than 200.
enum ProblemMeaning {
    /// The provider will never make this payment, because the request is wrong.
    case refused
    /// The provider hasn't made this payment and never will, but may make an identical new one.
    case notMade
    /// The provider has no such payment.
    case absent
    /// Nothing was done. Retry soon.
    case busy
    /// The outcome isn't known yet. Look it up.
    case unknown
    /// The provider rejects our key or our request, so a person has to investigate.
    case misconfigured
    /// The shop's balance at the provider is less than the refund.
    case balanceTooLow

    var http: HTTPStatus {
        switch self {
        case .refused: .unprocessableContent
        case .absent: .notFound
        case .busy: .tooManyRequests
        case .unknown: .serviceUnavailable
        case .misconfigured: .badGateway
        case .notMade, .balanceTooLow: .paymentRequired
        }
    }
}
