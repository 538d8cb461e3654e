package import HTTPProtocol
package import Primitives

// Helpers with which commands and daemons read the API's JSON documents and write request bodies.

extension ClusterClient.Answer {
    /// The refusal's explanation, in one sentence.
    package var detail: String {
        document?["detail"]?.text ?? "the node responded with status \(status)"
    }

    /// The delay before a retry. If an edge gives a date instead, the delay is one second.
    package var retryAfter: Milliseconds {
        .seconds(min(max(fields.text("retry-after").flatMap { Int64($0) } ?? 1, 1), 86_400))
    }

    /// The detail, plus the errors in individual fields or seats of the call.
    package func explanation(of call: ClusterClient.Call) -> String {
        guard let document else { return detail }
        let sent = (try? JSONValue(parsing: call.body))?.list("seat_ids") ?? []
        let fieldErrors = document.list("errors").map { error in
            let field = error["field"]?.text ?? ""
            // `seat_ids[2]` means little to a user who typed the seats' names.
            let seat = sent.indices.first { field == "seat_ids[\($0)]" }.flatMap { sent[$0].text }
            return "\(seat ?? field) \(error["message"]?.text ?? "")"
        }
        let seats = document.list("conflicts").map { conflict in
            "\(conflict["seat_id"]?.text ?? "") is \(conflict["state"]?.text ?? "")"
        }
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

    /// Whether `holdfast order import` has booked the order without `--mail`. An exchange shows the
    /// payment of the order that it replaces, but its tickets are new.
    package var isImportedWithoutMail: Bool {
        self["payment"]?["method"]?.text == ImportMark.method && self["exchange"] == nil
            && self["metadata"]?[ImportMark.mailKey] == nil
    }

    /// Whether the order's guest is yet to pay at a till.
    package var isPayLater: Bool {
        orderStatus == .pending && self["payment"]?["reservation"] != nil
    }
}
