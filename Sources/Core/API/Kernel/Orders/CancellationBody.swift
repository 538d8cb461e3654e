import HTTPProtocol
import Inventory
import NodeCore

/// The body of `POST /orders/{id}/cancel`, which cancels an order or some of its seats, and refunds
/// them. Without a body, it cancels all seats and refunds their full price.
struct CancellationBody: RequestBody {
    let seatsMax: Int
    /// Nil for all seats.
    private(set) var seats: [String]?
    /// Nil for the full price.
    private(set) var refund: Int64?

    init(seatsMax: Int) { self.seatsMax = seatsMax }

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.optional("seat_ids", &seats, .seats(max: seatsMax))
        fields.nullable("refund", &refund, IntegerKind(0...Int64.max))
    }
}

extension Request {
    mutating func cancellation(_ random: () -> UInt128) throws(Problem) -> Decision {
        let id: OrderID = try id(.order)
        // A retry is harmless without an idempotency key, so only the key's form is checked.
        _ = try incoming.idempotencyKey()
        let emptyBody = CancellationBody(seatsMax: configuration.seatsOfAnyRequestMax)
        let wanted = bytes.isEmpty ? emptyBody : try body(emptyBody)
        return .write(
            .cancelOrder(id, seats: wanted.seats, refund: wanted.refund, refundBits: random()))
    }
}
