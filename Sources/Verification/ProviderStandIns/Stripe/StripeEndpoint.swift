import HTTPProtocol
import PaymentProviders

/// The endpoints that our test double of Stripe supports, each with the id from its path.
enum StripeEndpoint: Hashable, Sendable {
    case createIntent
    case listIntents
    case searchIntents
    case fetchIntent(String)
    case confirmIntent(String)
    case cancelIntent(String)
    case createPaymentMethod
    case createConfirmationToken
    case createTestToken
    case fetchConfirmationToken(String)
    case createRefund
    case listRefunds
    case fetchRefund(String)
    case listEvents
    case fetchEvent(String)
    case fetchDispute(String)
    case updateDispute(String)
    case listDisputes
    case createSession
    case listSessions
    case fetchSession(String)
    case expireSession(String)

    init(_ request: WebRequest) throws(StripeProblem) {
        let segments = request.path.split(separator: "/").map(String.init)
        let name = segments.dropFirst().first ?? ""
        let id = segments.count > 2 ? segments[2] : ""
        switch (request.method, segments.first, name, segments.count) {
        case ("POST", "v1", "payment_intents", 2): self = .createIntent
        case ("GET", "v1", "payment_intents", 2): self = .listIntents
        case ("GET", "v1", "payment_intents", 3):
            self = id == "search" ? .searchIntents : .fetchIntent(id)
        case ("POST", "v1", "payment_intents", 4) where segments[3] == "confirm":
            self = .confirmIntent(id)
        case ("POST", "v1", "payment_intents", 4) where segments[3] == "cancel":
            self = .cancelIntent(id)
        case ("POST", "v1", "payment_methods", 2): self = .createPaymentMethod
        case ("POST", "v1", "confirmation_tokens", 2): self = .createConfirmationToken
        case ("POST", "v1", "test_helpers", 3) where id == "confirmation_tokens":
            self = .createTestToken
        case ("GET", "v1", "confirmation_tokens", 3): self = .fetchConfirmationToken(id)
        case ("GET", "v1", "disputes", 3): self = .fetchDispute(id)
        case ("POST", "v1", "disputes", 3): self = .updateDispute(id)
        case ("POST", "v1", "refunds", 2): self = .createRefund
        case ("GET", "v1", "refunds", 2): self = .listRefunds
        case ("GET", "v1", "refunds", 3): self = .fetchRefund(id)
        case ("GET", "v1", "events", 2): self = .listEvents
        case ("GET", "v1", "events", 3): self = .fetchEvent(id)
        case ("GET", "v1", "disputes", 2): self = .listDisputes
        case ("POST", "v1", "checkout", 3) where id == "sessions": self = .createSession
        case ("GET", "v1", "checkout", 3) where id == "sessions": self = .listSessions
        case ("GET", "v1", "checkout", 4) where id == "sessions": self = .fetchSession(segments[3])
        case ("POST", "v1", "checkout", 5) where id == "sessions" && segments[4] == "expire":
            self = .expireSession(segments[3])
        default:
            throw StripeProblem(404, "There is no \(request.method) \(request.path).")
        }
    }

    /// The operation's name, without the id. Rate limits are counted by this name.
    var name: String {
        switch self {
        case .createIntent: "create payment_intent"
        case .listIntents: "list payment_intents"
        case .searchIntents: "search payment_intents"
        case .fetchIntent: "fetch payment_intent"
        case .confirmIntent: "confirm payment_intent"
        case .cancelIntent: "cancel payment_intent"
        case .createPaymentMethod: "create payment_method"
        case .createConfirmationToken, .createTestToken: "create confirmation_token"
        case .fetchConfirmationToken: "fetch confirmation_token"
        case .createRefund: "create refund"
        case .listRefunds: "list refunds"
        case .fetchRefund: "fetch refund"
        case .listEvents: "list events"
        case .fetchEvent: "fetch event"
        case .fetchDispute: "fetch dispute"
        case .updateDispute: "update dispute"
        case .listDisputes: "list disputes"
        case .createSession: "create session"
        case .listSessions: "list sessions"
        case .fetchSession: "fetch session"
        case .expireSession: "expire session"
        }
    }

    /// The PaymentIntent that the call changes.
    var changedIntent: String? {
        switch self {
        case .confirmIntent(let id), .cancelIntent(let id): id
        case .createIntent, .listIntents, .searchIntents, .fetchIntent, .createPaymentMethod,
            .createConfirmationToken, .fetchConfirmationToken, .createRefund, .listRefunds,
            .fetchRefund, .listEvents, .fetchEvent, .fetchDispute, .updateDispute, .createTestToken,
            .listDisputes, .createSession, .listSessions, .fetchSession, .expireSession:
            nil
        }
    }
}
