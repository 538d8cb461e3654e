import HTTPProtocol

/// Each connection holds seats and pays for them. Only the payment is measured.
final class PurchaseWorkload: Workload {
    let goal = "holds paid"
    private let holds: HoldWorkload
    /// By connection: the hold to pay for next.
    private var holdIDs: [Int: String] = [:]

    init(_ holds: HoldWorkload) { self.holds = holds }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        guard let holdID = holdIDs[connection] else {
            return holds.next(on: connection, to: &bytes)
        }
        var body: [UInt8] = []
        body.appendJSONObject { object in
            object.field("payment_token", "tok_visa")
            object.field("idempotency_key", holdID)
        }
        bytes.appendRequest("POST", "/reservations/\(holdID)/commit", body: body)
        return .leader
    }

    func judge(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> Judgement {
        if holdIDs.removeValue(forKey: connection) != nil {
            return status == 200 ? .good : status == 402 ? .refused : .wrong
        }
        guard status == 201,
            let id = try? JSONValue(parsing: [UInt8](copying: body))["hold_id"]?.text
        else { return .wrong }
        holdIDs[connection] = id
        return .preparation
    }
}
