/// The type that Stripe checks a parameter against before a call begins.
enum StripeParameterKind: Hashable, Sendable {
    case text
    case integer
    case boolean
    case choice([String])
    /// Objects, arrays, and values that can have more than one type.
    case other
}

/// Parameters that are checked alike.
struct StripeParameterRule: Hashable, Sendable {
    let kind: StripeParameterKind
    let names: Set<String>

    /// - Parameter names: separated by spaces.
    init(_ kind: StripeParameterKind, _ names: String) {
        self.kind = kind
        self.names = Set(names.split(separator: " ").map(String.init))
    }
}

extension StripeEndpoint {
    /// The parameters that the call accepts, according to Stripe's OpenAPI description of version
    /// 2026-05-27 (github.com/stripe/openapi).
    var parameters: [StripeParameterRule] {
        switch self {
        case .createIntent: Self.createParameters
        case .confirmIntent: Self.confirmParameters
        case .cancelIntent:
            [
                .init(
                    .choice(["abandoned", "duplicate", "fraudulent", "requested_by_customer"]),
                    "cancellation_reason"),
                .init(.other, "expand"),
            ]
        case .createPaymentMethod:
            [.init(.choice(["card"]), "type"), .init(.other, "card expand metadata")]
        case .createRefund:
            [
                .init(.integer, "amount"),
                .init(.boolean, "refund_application_fee reverse_transfer"),
                .init(.choice(["duplicate", "fraudulent", "requested_by_customer"]), "reason"),
                .init(.choice(["customer_balance"]), "origin"),
                .init(.text, "charge currency customer instructions_email payment_intent"),
                .init(.other, "expand metadata"),
            ]
        case .fetchIntent: [.init(.text, "client_secret"), .init(.other, "expand")]
        // Stripe.js makes this call, and its parameters are undocumented.
        case .createConfirmationToken:
            [
                .init(.integer, "amount"), .init(.choice(["payment"]), "mode"),
                .init(.text, "key currency type return_url"),
                .init(.other, "payment_method_types card billing_details"),
            ]
        case .createTestToken: [.init(.text, "payment_method")]
        case .updateDispute:
            [.init(.boolean, "submit"), .init(.other, "evidence expand metadata")]
        case .fetchRefund, .fetchEvent, .fetchConfirmationToken, .fetchDispute:
            [.init(.other, "expand")]
        case .searchIntents:
            [.init(.integer, "limit"), .init(.text, "page query"), .init(.other, "expand")]
        case .listIntents:
            [
                .init(.integer, "limit"), .init(.other, "created expand"),
                .init(.text, "customer customer_account ending_before starting_after"),
            ]
        case .listRefunds:
            [
                .init(.integer, "limit"), .init(.other, "created expand"),
                .init(.text, "charge ending_before payment_intent starting_after"),
            ]
        case .listEvents:
            [
                .init(.integer, "limit"), .init(.boolean, "delivery_success"),
                .init(.text, "ending_before starting_after type"),
                .init(.other, "created expand types"),
            ]
        }
    }

    var requiredParameters: [String] {
        switch self {
        case .createIntent: ["amount", "currency"]
        case .createPaymentMethod: ["type"]
        case .createConfirmationToken: ["key", "mode", "amount", "currency", "type"]
        case .createTestToken: ["payment_method"]
        case .searchIntents: ["query"]
        case .confirmIntent, .cancelIntent, .createRefund, .fetchIntent, .fetchRefund, .fetchEvent,
            .fetchConfirmationToken, .fetchDispute, .updateDispute, .listIntents, .listRefunds,
            .listEvents:
            []
        }
    }

    private static let captureMethods = StripeParameterKind.choice([
        "automatic", "automatic_async", "manual",
    ])

    private static let createParameters: [StripeParameterRule] = [
        .init(.integer, "amount application_fee_amount"),
        .init(.boolean, "confirm error_on_requires_action use_stripe_sdk"),
        .init(captureMethods, "capture_method"),
        .init(.choice(["automatic", "manual"]), "confirmation_method"),
        .init(.choice(["off_session", "on_session"]), "setup_future_usage"),
        .init(
            .text,
            """
            confirmation_token currency customer customer_account description mandate on_behalf_of \
            payment_method payment_method_configuration receipt_email return_url \
            statement_descriptor statement_descriptor_suffix transfer_group
            """),
        .init(
            .other,
            """
            amount_details automatic_payment_methods excluded_payment_method_types expand hooks \
            mandate_data metadata off_session payment_details payment_method_data \
            payment_method_options payment_method_types radar_options shipping transfer_data
            """),
    ]

    private static let confirmParameters: [StripeParameterRule] = [
        .init(.integer, "amount_to_confirm"),
        .init(.boolean, "error_on_requires_action use_stripe_sdk"),
        .init(captureMethods, "capture_method"),
        .init(.choice(["", "off_session", "on_session"]), "setup_future_usage"),
        .init(
            .text,
            "client_secret confirmation_token mandate payment_method receipt_email return_url"),
        .init(
            .other,
            """
            amount_details excluded_payment_method_types expand hooks mandate_data off_session \
            payment_details payment_method_data payment_method_options payment_method_types \
            radar_options shipping
            """),
    ]
}
