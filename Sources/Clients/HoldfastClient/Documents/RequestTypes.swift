/// What to hold: `seats`, or a `pick`. A client with a buyer's token needs no `user`.
public struct HoldFields: Encodable, Hashable, Sendable {
    public var user: String?
    public var seats: [String]?
    public var pick: Pick?
    public var seconds: Int?
    public var queueTicket: String?
    public var allotment: String?
    public var code: String?
    /// The ticket type of each seat.
    public var tickets: [String: String]?
    public var amounts: [String: Int64]?
    public var exchange: Exchange?
    public var reference: String?
    public var metadata: [String: String]?
    public var holder: Holder?

    public init(
        user: String? = nil, seats: [String]? = nil, pick: Pick? = nil, seconds: Int? = nil,
        queueTicket: String? = nil, allotment: String? = nil, code: String? = nil,
        tickets: [String: String]? = nil, amounts: [String: Int64]? = nil,
        exchange: Exchange? = nil, reference: String? = nil, metadata: [String: String]? = nil,
        holder: Holder? = nil
    ) {
        self.user = user
        self.seats = seats
        self.pick = pick
        self.seconds = seconds
        self.queueTicket = queueTicket
        self.allotment = allotment
        self.code = code
        self.tickets = tickets
        self.amounts = amounts
        self.exchange = exchange
        self.reference = reference
        self.metadata = metadata
        self.holder = holder
    }

    public struct Pick: Encodable, Hashable, Sendable {
        public var quantity: Int
        public var sections: [String]?
        public var priceMax: Int64?
        public var together: Bool?
        /// How many of the seats are wheelchair places.
        public var accessible: Int?

        public init(
            quantity: Int, sections: [String]? = nil, priceMax: Int64? = nil, together: Bool? = nil,
            accessible: Int? = nil
        ) {
            self.quantity = quantity
            self.sections = sections
            self.priceMax = priceMax
            self.together = together
            self.accessible = accessible
        }

        private enum CodingKeys: String, CodingKey {
            case quantity, sections, together, accessible
            case priceMax = "price_max"
        }
    }

    public struct Exchange: Encodable, Hashable, Sendable {
        public var order: String
        public var seats: [String]

        public init(order: String, seats: [String]) {
            self.order = order
            self.seats = seats
        }

        private enum CodingKeys: String, CodingKey {
            case order = "order_id"
            case seats = "seat_ids"
        }
    }

    private enum CodingKeys: String, CodingKey {
        case pick, allotment, code, tickets, amounts, exchange, reference, metadata, holder
        case user = "user_id"
        case seats = "seat_ids"
        case seconds = "ttl_seconds"
        case queueTicket = "queue_ticket"
    }
}

/// A change to a field that can also be removed.
public enum FieldChange<Value: Encodable & Hashable & Sendable>: Encodable, Hashable, Sendable {
    case set(Value)
    case remove

    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        switch self {
        case .set(let value): try container.encode(value)
        case .remove: try container.encodeNil()
        }
    }
}

/// A change to a hold.
public struct ChangeFields: Encodable, Hashable, Sendable {
    public var extendSeconds: Int?
    public var addSeats: [String]?
    public var releaseSeats: [String]?
    public var tickets: [String: String]?
    public var amounts: [String: Int64]?
    public var reference: FieldChange<String>?
    public var metadata: FieldChange<[String: String]>?
    public var holder: FieldChange<Holder>?

    public init(
        extendSeconds: Int? = nil, addSeats: [String]? = nil, releaseSeats: [String]? = nil,
        tickets: [String: String]? = nil, amounts: [String: Int64]? = nil,
        reference: FieldChange<String>? = nil, metadata: FieldChange<[String: String]>? = nil,
        holder: FieldChange<Holder>? = nil
    ) {
        self.extendSeconds = extendSeconds
        self.addSeats = addSeats
        self.releaseSeats = releaseSeats
        self.tickets = tickets
        self.amounts = amounts
        self.reference = reference
        self.metadata = metadata
        self.holder = holder
    }

    private enum CodingKeys: String, CodingKey {
        case tickets, amounts, reference, metadata, holder
        case extendSeconds = "extend_seconds"
        case addSeats = "add_seat_ids"
        case releaseSeats = "release_seat_ids"
    }
}

/// A change to an order.
public struct OrderFields: Encodable, Hashable, Sendable {
    public var user: String?
    public var reference: FieldChange<String>?
    public var metadata: FieldChange<[String: String]>?
    public var holder: FieldChange<Holder>?

    public init(
        user: String? = nil, reference: FieldChange<String>? = nil,
        metadata: FieldChange<[String: String]>? = nil, holder: FieldChange<Holder>? = nil
    ) {
        self.user = user
        self.reference = reference
        self.metadata = metadata
        self.holder = holder
    }

    private enum CodingKeys: String, CodingKey {
        case reference, metadata, holder
        case user = "user_id"
    }
}

/// The recipient of the new tickets.
public struct ReissueFields: Encodable, Hashable, Sendable {
    public var user: String?
    public var holder: FieldChange<Holder>?

    public init(user: String? = nil, holder: FieldChange<Holder>? = nil) {
        self.user = user
        self.holder = holder
    }

    private enum CodingKeys: String, CodingKey {
        case holder
        case user = "user_id"
    }
}

/// How a hold is paid: with at most one of `token`, `paid` and `paying`.
public struct PaymentFields: Encodable, Hashable, Sendable {
    public var token: String?
    public var signature: String?
    public var paid: Paid?
    public var paying: Paying?
    /// What the buyer was shown. If the hold costs something else, nothing is charged, and the
    /// call throws a `Problem` with the code `amount_changed`.
    public var expectedAmount: Int64?
    public var reference: String?
    public var metadata: [String: String]?
    public var holder: Holder?

    public init(
        token: String? = nil, signature: String? = nil, paid: Paid? = nil, paying: Paying? = nil,
        reference: String? = nil, metadata: [String: String]? = nil, holder: Holder? = nil
    ) {
        self.token = token
        self.signature = signature
        self.paid = paid
        self.paying = paying
        self.reference = reference
        self.metadata = metadata
        self.holder = holder
    }

    // A further parameter of the initializer above would break protocols that name it.
    public init(
        token: String? = nil, signature: String? = nil, paid: Paid? = nil, paying: Paying? = nil,
        expectedAmount: Int64?, reference: String? = nil, metadata: [String: String]? = nil,
        holder: Holder? = nil
    ) {
        self.init(
            token: token, signature: signature, paid: paid, paying: paying, reference: reference,
            metadata: metadata, holder: holder)
        self.expectedAmount = expectedAmount
    }

    /// Money that you have taken.
    public struct Paid: Encodable, Hashable, Sendable {
        public var method: String
        public var reference: String
        public var amount: Int64
        public var currency: String

        public init(method: String, reference: String, amount: Int64, currency: String) {
            self.method = method
            self.reference = reference
            self.amount = amount
            self.currency = currency
        }
    }

    /// Money that you are about to take. Without `seconds`, the seats wait for your report.
    public struct Paying: Encodable, Hashable, Sendable {
        public var seconds: Int?
        public var reservation: Bool?

        public init(seconds: Int? = nil, reservation: Bool? = nil) {
            self.seconds = seconds
            self.reservation = reservation
        }
    }

    private enum CodingKeys: String, CodingKey {
        case paid, paying, reference, metadata, holder
        case token = "payment_token"
        case signature = "payment_signature"
        case expectedAmount = "expected_amount"
    }
}

/// Adds the idempotency key to a body.
struct KeyedRequest<Fields: Encodable>: Encodable {
    enum Name: String, CodingKey {
        case hold = "client_reservation_id"
        case payment = "idempotency_key"
    }

    let fields: Fields
    let name: Name
    let key: String

    func encode(to encoder: any Encoder) throws {
        try fields.encode(to: encoder)
        var container = encoder.container(keyedBy: Name.self)
        try container.encode(key, forKey: name)
    }
}

struct CancellationRequest: Encodable {
    let seatIDs: [String]?
    let refund: Int64?

    private enum CodingKeys: String, CodingKey {
        case seatIDs = "seat_ids"
        case refund
    }
}
