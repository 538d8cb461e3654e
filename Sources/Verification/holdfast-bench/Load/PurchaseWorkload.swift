import HTTPProtocol

/// Each connection holds seats and pays for them. Only the payment is measured.
final class PurchaseWorkload: Workload {
    let goal = "holds paid"
    private let holds: HoldWorkload
    /// By connection: the hold to pay for next.
    private var unpaid: [Int: (id: String, amount: Int64)] = [:]
    /// By connection: the buyer who uses it.
    private var buyers: [Int: Int] = [:]
    private let till: AdminKey?

    /// - Parameter till: the key of a seller who takes cash. If nil, buyers pay by card.
    init(_ holds: HoldWorkload, till: AdminKey? = nil) { (self.holds, self.till) = (holds, till) }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        guard let (holdID, amount) = unpaid[connection] else {
            buyers[connection] = holds.nextBuyer
            return holds.next(on: connection, to: &bytes)
        }
        if let browsers = holds.browsers, let buyer = buyers[connection], till == nil {
            browsers.appendCommit(of: holdID, buyer: buyer, to: &bytes)
            return .leader
        }
        var body: [UInt8] = []
        body.appendJSONObject { object in
            object.field("idempotency_key", holdID)
            guard till != nil else { return object.field("payment_token", "tok_visa") }
            object.object("paid") { paid in
                paid.field("method", "cash")
                paid.field("reference", "till")
                paid.field("amount", amount)
                paid.field("currency", "EUR")
            }
        }
        bytes.appendRequest("POST", "/reservations/\(holdID)/commit", key: till, body: body)
        return .leader
    }

    func judge(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> Judgement {
        if unpaid.removeValue(forKey: connection) != nil {
            return status == 200 ? .good : status == 402 ? .refused : .wrong
        }
        guard status == 201, let hold = HoldAnswer(body) else { return .wrong }
        unpaid[connection] = (hold.id, hold.amount)
        return .preparation
    }
}
