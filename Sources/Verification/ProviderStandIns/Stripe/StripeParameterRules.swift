// The parameters that each call of our test double of Stripe accepts, and their types.

/// The type that Stripe checks a parameter against before a call begins.
enum StripeParameterKind: Hashable, Sendable {
    case text
    case integer
    case boolean
    case choice([String])
    /// Objects, arrays, and values that can have more than one type. `StripeType` checks these.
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
        case .fetchRefund, .fetchEvent, .fetchConfirmationToken, .fetchDispute, .fetchSession,
            .expireSession:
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
        case .createSession: Self.sessionParameters
        case .listSessions:
            [
                .init(.integer, "limit"), .init(.other, "created"),
                .init(.choice(["complete", "expired", "open"]), "status"),
                .init(.text, "ending_before payment_intent starting_after"),
            ]
        case .listDisputes:
            [.init(.integer, "limit"), .init(.text, "ending_before payment_intent starting_after")]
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
        case .createSession: ["mode", "line_items", "success_url"]
        case .confirmIntent, .cancelIntent, .createRefund, .fetchIntent, .fetchRefund, .fetchEvent,
            .fetchConfirmationToken, .fetchDispute, .updateDispute, .listIntents, .listRefunds,
            .listEvents, .listDisputes, .listSessions, .fetchSession, .expireSession:
            []
        }
    }

    /// Stripe has more, such as taxes and discounts. Ignoring those would charge another amount.
    private static let sessionParameters: [StripeParameterRule] = [
        .init(.integer, "expires_at"), .init(.choice(["payment"]), "mode"),
        .init(.choice(["hosted_page"]), "ui_mode"),
        .init(
            .text, "cancel_url client_reference_id customer_email locale submit_type success_url"),
        .init(
            .other,
            """
            automatic_tax expand line_items managed_payments metadata payment_intent_data \
            payment_method_types
            """),
    ]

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

/// The amounts that Stripe accepts, in a currency's minor unit as Stripe counts it
/// (docs.stripe.com/currencies).
enum StripeAmounts {
    private static let currencies = Set(
        """
        aed afn all amd ang aoa ars aud awg azn bam bbd bdt bhd bif bmd bnd bob brl bsd bwp \
        byn bzd cad cdf chf clp cny cop crc cve czk djf dkk dop dzd egp etb eur fjd fkp gbp \
        gel gip gmd gnf gtq gyd hkd hnl htg huf idr ils inr isk jmd jod jpy kes kgs khr kmf \
        krw kwd kyd kzt lak lbp lkr lrd lsl mad mdl mga mkd mmk mnt mop mur mvr mwk mxn myr \
        mzn nad ngn nio nok npr nzd omr pab pen pgk php pkr pln pyg qar ron rsd rub rwf sar \
        sbd scr sek sgd shp sle sos srd std szl thb tjs tnd top try ttd twd tzs uah ugx usd \
        uyu uzs vnd vuv wst xaf xcd xof xpf yer zar zmw
        """.split(separator: " ").map(String.init))

    private static let smallest: [String: Int64] = [
        "usd": 50, "eur": 50, "chf": 50, "aud": 50, "cad": 50, "nzd": 50, "sgd": 50, "brl": 50,
        "inr": 50, "zar": 50, "gbp": 30, "aed": 200, "pln": 200, "ron": 200, "myr": 200,
        "dkk": 250, "nok": 300, "sek": 300, "hkd": 400, "mxn": 1_000, "thb": 1_000, "czk": 1_500,
        "jpy": 50, "krw": 50, "huf": 17_500,
    ]

    /// Cards take up to twelve digits.
    private static let largest: Int64 = 999_999_999_999

    /// The step between valid amounts, where the unit is finer than the currency. ISK and UGX have
    /// no decimals and are sent times 100. The others have three decimals, and the last is unused.
    private static let steps: [String: Int64] = [
        "isk": 100, "ugx": 100, "bhd": 10, "jod": 10, "kwd": 10, "omr": 10, "tnd": 10,
    ]

    static func check(_ amount: Int64, _ currency: String) throws(StripeProblem) {
        guard currencies.contains(currency) else {
            throw .invalidParameter("currency", "\(currency) is not supported by this account.")
        }
        guard amount >= max(1, smallest[currency, default: 1]) else {
            throw StripeProblem(
                code: "amount_too_small", parameter: "amount",
                "\(amount) is less than the smallest charge in \(currency).")
        }
        guard amount <= largest else {
            throw StripeProblem(
                code: "amount_too_large", parameter: "amount", "\(amount) is too much.")
        }
        let step = steps[currency, default: 1]
        guard amount.isMultiple(of: step) else {
            throw .invalidParameter(
                "amount", "An amount in \(currency) must be a multiple of \(step).")
        }
    }
}
