import HTTPProtocol
import Inventory
import NodeCore

/// `POST /orders/{id}/cancel`
struct CancellationBody: RequestBody {
    let seatsMax: Int
    /// Nil for all seats.
    private(set) var seats: [String]?
    private(set) var refund: Int64??
    /// Any other list was probably meant as seats. Ignoring it would cancel all of them.
    private var misnamedSeatList: IgnoredField?
    var limits = CancellationLimits()

    init(seatsMax: Int) { self.seatsMax = seatsMax }

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.optional("seat_ids", &seats, .seats(max: seatsMax))
        fields.added { $0.nullable("refund", &refund, RefundKind()) }
    }

    mutating func notice(_ field: IgnoredField) throws(JSONError) {
        let value = try field.value()
        if case .array = value, !FieldName(field.name).isRemark { misnamedSeatList = field }
        limits.notice(field.name, value, refusal: field.refusal)
    }

    func check() throws(Problem) {
        if let misnamedSeatList { throw misnamedSeatList.refusal(use: "seat_ids") }
    }
}

/// The size of a refund. Nil for the full price, which programs have always been able to ask for in
/// words.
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
    mutating func cancellation(_ draw: () -> UInt128) throws(Problem) -> Decision {
        let id: OrderID = try id(.order)
        // The request can be repeated without a key, but a key must be well formed.
        _ = try incoming.idempotencyKey()
        let all = CancellationBody(seatsMax: configuration.seatsOfAnyRequestMax)
        var wanted = bytes.isEmpty ? all : try body(all)
        for field in parameterFields { wanted.limits.notice(parameter: field.key, field.value) }
        if wanted.seats != nil { wanted.limits.onCount = [] }
        if wanted.refund != nil { wanted.limits.onRefund = [] }
        if !wanted.limits.isEmpty {
            guard case .found(.order(let order, _)) = incoming.notes.lookup else {
                return lookUp(.order(id))
            }
            try wanted.limits.check(cancelling: wanted.seats, of: order)
        }
        return .write(
            .cancelOrder(id, seats: wanted.seats, refund: wanted.refund ?? nil, refundBits: draw()))
    }
}
