import Inventory
import Primitives

extension World {
    /// An order paid by card.
    mutating func paidOrder(
        _ event: EventID, _ seats: [UInt32], user: String = "u"
    ) throws -> OrderView? {
        let order = try paid(event, seats, user: user)
        return inventory.order(order)
    }
}
