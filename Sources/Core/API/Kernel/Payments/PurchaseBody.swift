import HTTPProtocol
import Inventory
import NodeCore
import PaymentProtocol

/// The body of `POST /reservations/{id}/commit`, which turns a hold into an order. It has at most
/// one of three ways to pay:
/// - `"payment_token": "tok_visa"`: the cluster charges the buyer through the payment provider.
/// - `"paid": {"method": "cash", …}`: a seller has already taken the money.
/// - `"paying": {"seconds": 600}`: a seller is about to take the money, and reports the outcome
///   within that time.
struct PurchaseBody: RequestBody {
    private var token: String?
    private var signature: String?
    /// The idempotency key. Nil if it is in the header instead.
    private(set) var key: String?
    private var paid: PaidBody?
    private var paying: PayingBody?
    private(set) var expectedAmount: Int64?
    private(set) var annotations = AnnotationFields()

    init() {}

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.nullable("payment_token", &token, .id)
        fields.nullable("payment_signature", &signature, .id)
        fields.nullable("idempotency_key", &key, .id)
        fields.optional("paid", &paid, .object(PaidBody(), .moneyTaken))
        fields.optional("paying", &paying, PayingKind())
        fields.nullable("expected_amount", &expectedAmount, .expectedAmount)
        annotations.visit(&fields)
    }

    func check() throws(Problem) {
        guard [token != nil, paid != nil, paying != nil].count(where: \.self) <= 1 else {
            throw .unprocessable(
                paying == nil ? "paid" : "paying",
                "is one way to pay too many; send only one of payment_token, paid and paying")
        }
        // Reject a card number, so that it is never stored. Anyone who stores one must protect it
        // as the card companies demand (PCI DSS 3.5).
        guard token?.hasCardNumber != true else {
            throw .invalid(
                "payment_token",
                "looks like a card number; send the token from the payment provider's form")
        }
        guard signature == nil || token != nil else {
            throw .invalid("payment_token", "is required with payment_signature")
        }
    }

    func form(of incoming: Incoming) throws(Problem) -> PurchaseForm {
        if let paid {
            try incoming.requireSeller("paid")
            return .paid(
                method: paid.method, reference: paid.reference, amount: paid.amount,
                currency: paid.currency)
        }
        if let paying {
            try incoming.requireSeller("paying")
            return try paying.form()
        }
        // An empty token means that the buyer pays in the provider's window, or has nothing to pay.
        return .token(token ?? "")
    }

    /// The provider's signature for a payment that the buyer has made in the provider's own form.
    var proof: PaymentProof? {
        guard let token, let signature else { return nil }
        return PaymentProof(payment: token, signature: signature)
    }
}

extension FieldKind where Self == IntegerKind<Int64> {
    /// What a client believes the price to be. An exchange for cheaper seats has a negative price.
    static var expectedAmount: Self { IntegerKind(-Int64.max...Int64.max) }
}

/// `"paid": {"method", "reference", "amount", "currency"}`
private struct PaidBody: RequestBody {
    var method = ""
    var reference = ""
    var amount: Int64 = 0
    var currency = ""

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("method", &method, .id)
        fields.required("reference", &reference, .id)
        fields.required("amount", &amount, IntegerKind(0...Int64.max))
        fields.required("currency", &currency, CurrencyKind(isNormalized: false))
    }
}

/// `"paying": {"seconds"?, "reservation"?}`. With `reservation`, it is a pay-later order, whose
/// seats are kept until the guest pays a seller.
private struct PayingBody: RequestBody {
    var seconds: UInt32?
    var isPayLater: Bool?

    private static let weekSeconds: UInt32 = 604_800

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.nullable("seconds", &seconds, IntegerKind(1...PurchaseForm.payLaterSecondsMax))
        fields.nullable("reservation", &isPayLater, .flag)
    }

    func form() throws(Problem) -> PurchaseForm {
        if isPayLater == true {
            return .paying(
                seconds: seconds ?? PurchaseForm.payLaterSecondsMax, isPayLater: true)
        }
        guard seconds ?? 0 <= Self.weekSeconds else {
            throw .invalid(
                "paying.seconds", "must be at most \(Self.weekSeconds), except for a reservation")
        }
        return .paying(seconds: seconds)
    }
}

private struct PayingKind: FieldKind {
    var schema: Schema { .named(.moneyExpected) }

    func read(_ body: inout BodyReader) throws(JSONError) -> PayingBody {
        var paying = PayingBody()
        var start = body.json
        do { try body.readObject(into: &paying) } catch {
            // PHP writes an empty object as `[]`.
            guard (try? start.value()) == .array([]) else { throw error }
            body.json = start
        }
        return paying
    }
}

extension Request {
    mutating func newPayment(_ random: () -> UInt128) throws(Problem) -> WriteOperation {
        let hold: HoldID = try id(.hold)
        let header = try incoming.idempotencyKey()
        let purchase = try body(PurchaseBody())
        let form = try purchase.form(of: incoming)
        let (paymentBits, orderBits) = (random().sorting(at: now), random().sorting(at: now))
        func operation(_ key: String) -> WriteOperation {
            var payment = NewPayment(
                hold: hold, key: key, form, proof: purchase.proof, paymentBits: paymentBits,
                orderBits: orderBits)
            payment.annotations = purchase.annotations.additions
            payment.expectedAmount = purchase.expectedAmount
            return .purchase(payment)
        }
        // The idempotency key may be in the body or the header. If it is in both, they must agree.
        if let key = purchase.key {
            guard header?.matches(key) != false else {
                throw .invalid("idempotency_key", "differs from the Idempotency-Key header")
            }
            return operation(key)
        }
        guard let header else {
            throw Problem(
                .idempotencyKeyMissing,
                "This call requires an idempotency_key or an Idempotency-Key header.")
        }
        // A key in quotes may be stored with or without them, so the header decides what to try.
        return try header.operation(operation)
    }
}

extension NamedSchema {
    static let purchase = NamedSchema(
        "Purchase",
        examples: [
            ("by_card", #"{"payment_token": "tok_visa", "idempotency_key": "pay-7d1f63c0"}"#),
            (
                "money_taken",
                #"""
                {"paid": {"method": "cash", "reference": "R-17", "amount": 9000,
                 "currency": "EUR"}, "idempotency_key": "till-17"}
                """#
            ),
            ("money_expected", #"{"paying": {"seconds": 600}, "idempotency_key": "till-18"}"#),
        ]
    ) { _ in
        PurchaseBody().schema
            .with(
                "dependentRequired",
                .members([("payment_signature", .array([.string("payment_token")]))])
            )
    }

    static let moneyTaken = NamedSchema("MoneyTaken") { _ in PaidBody().schema }
    static let moneyExpected = NamedSchema("MoneyExpected") { _ in PayingBody().schema }
}

extension String {
    /// Whether the text has digits, possibly with spaces and dashes between them, that begin like a
    /// card number and have a valid check digit (ISO/IEC 7812-1). More digits may follow, such as
    /// the card's expiry date and code.
    var hasCardNumber: Bool {
        // Looking up a character's properties is slow, and most tokens have too few digits.
        if utf8.count(where: { $0 >= 0x80 || $0 &- UInt8(ascii: "0") < 10 }) < 13 { return false }
        var digits: [Int] = []
        // Not by `Character`, because a combining mark after a digit would hide it.
        for scalar in unicodeScalars {
            let properties = scalar.properties
            if properties.numericType == .decimal, let digit = properties.numericValue {
                digits.append(Int(digit))
            } else if !" -./_".unicodeScalars.contains(scalar), !properties.isGraphemeExtend {
                if Self.beginWithCard(digits) { return true }
                digits = []
            }
        }
        return Self.beginWithCard(digits)
    }

    /// Whether the digits begin with a card number. If there are too many for one, the usual
    /// lengths are tried.
    private static func beginWithCard(_ digits: [Int]) -> Bool {
        // Card numbers have 13 to 19 digits, and those of the major networks begin with 2 to 6.
        guard digits.count >= 13, 2...6 ~= digits[0] else { return false }
        let lengths = digits.count <= 19 ? [digits.count] : [15, 16]
        return lengths.contains { passesLuhnCheck(digits[..<$0]) }
    }

    /// Whether the last digit is the right check digit, by Luhn's algorithm.
    private static func passesLuhnCheck(_ digits: ArraySlice<Int>) -> Bool {
        let sum = digits.reversed().enumerated().reduce(0) { sum, next in
            let doubled = next.offset.isMultiple(of: 2) ? next.element : next.element * 2
            return sum + (doubled > 9 ? doubled - 9 : doubled)
        }
        return sum.isMultiple(of: 10)
    }
}
