import HTTPProtocol
import Inventory
import NodeCore

/// The body of `POST /orders/{id}/cancel`, which cancels an order or some of its seats, and refunds
/// them. Without a body, it cancels all seats and refunds their full price.
struct CancellationBody: RequestBody {
    let seatsMax: Int
    /// Nil for all seats.
    private(set) var seats: [String]?
    /// The amount to refund. Nil if the field is missing, and `.some(nil)` if it asks for the full
    /// price.
    private(set) var refund: Int64??
    /// An unknown field whose value is a list, which was probably meant as `seat_ids`. Ignoring it
    /// would cancel all seats.
    private var misnamedSeatList: IgnoredField?
    var limits = CancellationLimits()

    init(seatsMax: Int) { self.seatsMax = seatsMax }

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.optional("seat_ids", &seats, .seats(max: seatsMax))
        fields.ignoringIfInvalid { $0.nullable("refund", &refund, RefundKind()) }
    }

    mutating func inspectIgnored(_ field: IgnoredField) throws(JSONError) {
        let value = try field.value()
        if case .array = value, !FieldName(field.name).isRemark { misnamedSeatList = field }
        limits.inspect(field.name, value, refusal: field.refusal)
    }

    func check() throws(Problem) {
        if let misnamedSeatList { throw misnamedSeatList.refusal(use: "seat_ids") }
    }
}

/// The amount of a refund. Nil for `true` and `"full"`, with which clients have always been able to
/// ask for the full price.
private struct RefundKind: FieldKind {
    var schema: Schema { .count }

    func read(_ body: inout BodyReader) throws(JSONError) -> Int64? {
        switch try body.peek() {
        case .boolean(true), .string("full"):
            try body.json.skipValue()
            return nil
        default: return try body.json.integer(in: 0...Int64.max)
        }
    }
}

extension Request {
    mutating func cancellation(_ random: () -> UInt128) throws(Problem) -> Decision {
        let id: OrderID = try id(.order)
        // A retry is harmless without an idempotency key, so only the key's form is checked.
        _ = try incoming.idempotencyKey()
        let emptyBody = CancellationBody(seatsMax: configuration.seatsOfAnyRequestMax)
        var wanted = bytes.isEmpty ? emptyBody : try body(emptyBody)
        for field in parameterFields { wanted.limits.inspect(parameter: field.key, field.value) }
        // `limits` has what unknown fields seem to ask for, such as `quantity` or `amount`. Those
        // guesses don't matter if the request also has the proper field, `seat_ids` or `refund`.
        if wanted.seats != nil { wanted.limits.seatCounts = [] }
        if wanted.refund != nil { wanted.limits.refundLimits = [] }
        // An unknown field, such as `amount`, may ask for less than this cancellation would do.
        // Only the order can tell, so read it first, and then decode this request again.
        if !wanted.limits.isEmpty {
            guard case .found(.order(let order, _)) = incoming.decoding.lookup else {
                return readThenDecodeAgain(.order(id))
            }
            try wanted.limits.check(cancelling: wanted.seats, of: order)
        }
        return .write(
            .cancelOrder(
                id, seats: wanted.seats, refund: wanted.refund ?? nil, refundBits: random()))
    }
}
