package import HTTPProtocol
package import Primitives

// Helpers with which commands and daemons read the API's JSON documents and write request bodies.

/// The body of a refusal (RFC 9457). Any member may be missing, because the answer may be from a
/// proxy and not from a node.
struct APIProblem {
    /// It stays a text here, because the enum `ProblemCode` is in a module that this one lacks.
    let code: String?
    /// Whether there is a `code` of any JSON type.
    let hasCode: Bool
    let isInProgress: Bool
    let detail: String?
    /// For people: what is wrong with each field, and the state of each seat that wasn't free.
    let fieldErrors: [(field: String, message: String)]
    let conflicts: [(seat: String, state: String)]

    init(_ problem: JSONValue) {
        code = problem["code"]?.text
        hasCode = problem["code"] != nil
        isInProgress = code == "idempotency_in_progress"
        detail = problem["detail"]?.text
        fieldErrors = problem.list("errors").map {
            ($0["field"]?.text ?? "", $0["message"]?.text ?? "")
        }
        conflicts = problem.list("conflicts").map {
            ($0["seat_id"]?.text ?? "", $0["state"]?.text ?? "")
        }
    }
}

extension ClusterClient.Answer {
    /// Nil if the body isn't JSON.
    var problem: APIProblem? { document.map(APIProblem.init) }

    /// The refusal's explanation, in one sentence.
    package var detail: String {
        problem?.detail ?? "the node responded with status \(status)"
    }

    /// The delay before a retry. If a proxy gives a date instead, the delay is one second.
    package var retryAfter: Milliseconds {
        .seconds(min(max(fields.text("retry-after").flatMap { Int64($0) } ?? 1, 1), 86_400))
    }

    /// The detail, plus the errors in individual fields or seats of the call.
    package func explanation(of call: ClusterClient.Call) -> String {
        guard let problem else { return detail }
        let sent = (try? JSONValue(parsing: call.body))?.list("seat_ids") ?? []
        let fieldErrors = problem.fieldErrors.map { field, message in
            // `seat_ids[2]` means little to a user who typed the seats' names.
            let seat = sent.indices.first { field == "seat_ids[\($0)]" }.flatMap { sent[$0].text }
            return "\(seat ?? field) \(message)"
        }
        let seats = problem.conflicts.map { "\($0.seat) is \($0.state)" }
        // Skips anything that the detail already says.
        let more = (fieldErrors + seats).filter { !detail.contains($0) }
        return ([detail] + more.map { "  \($0)" }).joined(separator: "\n")
    }
}

extension JSONValue {
    /// A member's elements. Empty if it isn't an array.
    package func list(_ key: String) -> [JSONValue] {
        guard case .array(let elements)? = self[key] else { return [] }
        return elements
    }
}

/// How `holdfast order import` marks its orders, so that later imports and the mail daemon
/// recognize them.
package enum ImportMark {
    /// The `method` of their payments.
    package static let method = "import"
    /// The key in `metadata` that asks for the tickets to be mailed.
    package static let mailKey = "import_mail"
}

/// A JSON object as a request's body.
package func jsonBody(_ write: (inout JSONObjectWriter) -> Void) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.appendJSONObject(write)
    return bytes
}

extension JSONValue {
    package var currency: Currency { Currency(self["currency"]?.text ?? "") }
    package var seatIDs: [String] { list("seat_ids").compactMap(\.text) }

    package func time(_ key: String) -> WallTime? {
        self[key]?.text.flatMap { WallTime(rfc3339: Array($0.utf8)) }
    }

    /// Whether the order's guest is yet to pay at a till.
    package var isPayLater: Bool {
        orderStatus == .pending && self["payment"]?["reservation"] != nil
    }
}
