// The documents that no schema gives. The other files in this folder are generated.

/// A change to a field that can also be removed.
public enum FieldChange<Value: Encodable & Hashable & Sendable>: Encodable, Hashable, Sendable {
    case set(Value)
    case remove

    /// Encodes the new value, or `null` to remove the field.
    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        switch self {
        case .set(let value): try container.encode(value)
        case .remove: try container.encodeNil()
        }
    }
}

extension SeatMap {
    /// One seat of a row.
    public struct Seat: Decodable, Hashable, Sendable {
        /// The seat's label within its row, such as `12`.
        public let id: String
        /// Whether it is an accessible seat.
        public let accessible: Bool

        private enum CodingKeys: CodingKey { case id, accessible }

        /// Decodes an object, or a bare label, which is how the API writes an ordinary seat.
        public init(from decoder: any Decoder) throws {
            // The label is tried first, because each failed attempt builds an error.
            if let label = try? String(from: decoder) {
                (id, accessible) = (label, false)
                return
            }
            let fields = try decoder.container(keyedBy: CodingKeys.self)
            id = try fields.decode(String.self, forKey: .id)
            accessible = try fields.decodeIfPresent(Bool.self, forKey: .accessible) ?? false
        }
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

struct RefundRequest: Encodable {
    let amount: Int64
    let paymentID: String?
    let paid: PaidRefund?

    private enum CodingKeys: String, CodingKey {
        case amount, paid
        case paymentID = "payment_id"
    }
}
