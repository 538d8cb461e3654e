import HTTPProtocol
import Primitives

/// An order that another system has sold.
struct SoldOrder {
    struct Ticket {
        /// A seat's id, or a section's id if any of its standing places will do.
        var seat: String
        var isAnyPlace = false
        var line = 0
        var price: Int64 = 0
        var type: String?
    }

    /// The old system's number. If the table has none, the id of the order's first seat.
    let number: String
    let line: Int
    var tickets: [Ticket] = []
    var user, name, email, reference: String?
    var metadata: [JSONValue.Member] = []

    /// Identifies the order in every later run, because a payment's reference never changes. The
    /// prefix keeps a shop from mistaking it for one of its own charges when it pays refunds.
    var paymentReference: String { "import-\(number)" }
    var amount: Int64 { tickets.sum(\.price) }

    /// The owner of an order whose table names no user. Two events may each have an order 1001
    /// from different buyers, who must not share a user.
    func placeholderUser(at event: String) -> String {
        let digest = SHA256.digest(Array("\(event) \(paymentReference)".utf8))
        return "import-" + Hex.encode(Array(digest.bytes.prefix(12)))
    }
}
