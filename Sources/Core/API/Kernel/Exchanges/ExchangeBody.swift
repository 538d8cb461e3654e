import HTTPProtocol
import Inventory
import NodeCore
import Primitives

/// `"exchange": {"order_id", "seat_ids"}`
struct ExchangeBody: RequestBody {
    let seatsMax: Int
    private(set) var order = ""
    private(set) var seats: [String] = []

    init(seatsMax: Int) { self.seatsMax = seatsMax }

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("order_id", &order, .text(.id(OrderID.self)))
        fields.required("seat_ids", &seats, .seats(max: seatsMax))
    }

    func check() throws(Problem) {
        guard OrderID(order) != nil else { throw Problem(.order) }
    }
}
