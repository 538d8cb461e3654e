import HTTPProtocol

/// A load in which each connection holds seats and pays for them. Only the payment's last call is
/// measured.
final class PurchaseWorkload: Workload {
    /// The party that takes the money.
    enum Payee {
        case provider
        /// A seller who commits with `paid`.
        case cashDesk(AdminKey)
        /// A seller who commits with `paying`, and then reports the payment.
        case checkout(AdminKey)
    }

    private enum Step {
        case commit(HoldAnswer)
        case report(payment: String)
    }

    let goal = "holds paid"
    private let holds: HoldWorkload
    /// By connection: what comes after its hold.
    private var steps: [Int: Step] = [:]
    /// By connection: the buyer who uses it.
    private var buyers: [Int: Int] = [:]
    private let payee: Payee

    init(_ holds: HoldWorkload, payee: Payee = .provider) {
        self.holds = holds
        self.payee = payee
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        switch steps[connection] {
        case nil:
            buyers[connection] = holds.nextBuyer
            return holds.next(on: connection, to: &bytes)
        case .commit(let hold)?:
            appendCommit(of: hold, buyer: buyers[connection] ?? 0, to: &bytes)
        case .report(let payment)?:
            bytes.appendRequest(
                "POST", "/payments/\(payment)", key: key,
                body: Array(#"{"status":"succeeded"}"#.utf8))
        }
        return .leader
    }

    private var key: AdminKey? {
        switch payee {
        case .provider: nil
        case .cashDesk(let key), .checkout(let key): key
        }
    }

    private func appendCommit(of hold: HoldAnswer, buyer: Int, to bytes: inout [UInt8]) {
        if let browsers = holds.browsers, case .provider = payee {
            return browsers.appendCommit(of: hold.id, buyer: buyer, to: &bytes)
        }
        let body = jsonObject { object in
            object.field("idempotency_key", hold.id)
            switch payee {
            case .provider: object.field("payment_token", "tok_visa")
            case .cashDesk:
                object.object("paid") { paid in
                    paid.field("method", "cash")
                    paid.field("reference", "till")
                    paid.field("amount", hold.amount)
                    paid.field("currency", "EUR")
                }
            case .checkout:
                object.object("paying") { _ in }
                object.field("expected_amount", hold.amount)
            }
        }
        bytes.appendRequest("POST", "/reservations/\(hold.id)/commit", key: key, body: body)
    }

    func classify(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> AnswerVerdict {
        switch (steps.removeValue(forKey: connection), payee) {
        case (nil, _):
            guard status == 201, let hold = HoldAnswer(body) else { return .wrong }
            steps[connection] = .commit(hold)
            return .preparation
        case (.commit?, .checkout):
            guard status == 202, let payment = HoldAnswer(body)?.payment else { return .wrong }
            steps[connection] = .report(payment: payment)
            return .preparation
        case (.commit?, .provider), (.commit?, .cashDesk), (.report?, _):
            return status == 200 ? .good : status == 402 ? .refused : .wrong
        }
    }
}

/// The fields of a new hold, or of its pending order, that the load needs. They are found
/// without building a tree of JSON, because the load shares the processor with the nodes.
struct HoldAnswer: Hashable {
    private(set) var id = ""
    private(set) var amount: Int64 = 0
    private(set) var revision = 0
    private(set) var payment: String?

    /// Reads JSON without white space, as nodes write it. Nil if it has no `hold_id`.
    init?(_ body: Span<UInt8>) {
        body.withUnsafeBufferPointer { read($0) }
        if id.isEmpty { return nil }
    }

    private mutating func read(_ bytes: UnsafeBufferPointer<UInt8>) {
        let quote = UInt8(ascii: "\"")
        var index = 0
        var depth = 0
        // The value that follows `key`, if that key begins at `index` in the outermost object.
        func value(after key: StaticString, while belongs: (UInt8) -> Bool) -> String? {
            let key = UnsafeBufferPointer(start: key.utf8Start, count: key.utf8CodeUnitCount)
            guard depth == 1, bytes[index...].starts(with: key) else { return nil }
            let value = bytes[(index + key.count)...].prefix(while: belongs)
            return String(decoding: value, as: UTF8.self)
        }
        while index < bytes.count {
            switch bytes[index] {
            case UInt8(ascii: "{"): depth += 1
            case UInt8(ascii: "}"): depth -= 1
            case quote:
                if let text = value(after: #""hold_id":""#, while: { $0 != quote }) { id = text }
                payment = payment ?? value(after: #""payment_id":""#, while: { $0 != quote })
                if let text = value(after: #""amount":"#, while: { 0x30...0x39 ~= $0 }) {
                    amount = Int64(text) ?? 0
                }
                if let text = value(after: #""revision":"#, while: { 0x30...0x39 ~= $0 }) {
                    revision = Int(text) ?? 0
                }
                // Skip to the string's closing quote, so that braces inside it don't count.
                index += 1
                while index < bytes.count, bytes[index] != quote {
                    index += bytes[index] == UInt8(ascii: "\\") ? 2 : 1
                }
            default: break
            }
            index += 1
        }
    }
}
