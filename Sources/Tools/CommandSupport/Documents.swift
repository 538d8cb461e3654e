package import HTTPProtocol
package import Primitives

extension ClusterClient.Answer {
    /// What a refusal says, in one sentence.
    package var detail: String {
        document?["detail"]?.text ?? "the node responded with status \(status)"
    }

    /// When the caller may come again. An edge may say it as a date: then it is asked each second.
    package var retryAfter: Milliseconds {
        .seconds(min(max(fields.text("retry-after").flatMap { Int64($0) } ?? 1, 1), 86_400))
    }

    /// The same, and what is wrong with which field or seat of the call.
    package func explanation(of call: ClusterClient.Call) -> String {
        guard let document else { return detail }
        let sent = (try? JSONValue(parsing: call.body))?.list("seat_ids") ?? []
        let faults = document.list("errors").map { error in
            let field = error["field"]?.text ?? ""
            // `seat_ids[2]` says little to whoever has typed the seats.
            let seat = sent.indices.first { field == "seat_ids[\($0)]" }.flatMap { sent[$0].text }
            return "\(seat ?? field) \(error["message"]?.text ?? "")"
        }
        let seats = document.list("conflicts").map { conflict in
            "\(conflict["seat_id"]?.text ?? "") is \(conflict["state"]?.text ?? "")"
        }
        // The sentence may say it already.
        let more = (faults + seats).filter { !detail.contains($0) }
        return ([detail] + more.map { "  \($0)" }).joined(separator: "\n")
    }
}

extension JSONValue {
    /// The elements of a member; none where it is no array.
    package func list(_ key: String) -> [JSONValue] {
        guard case .array(let elements)? = self[key] else { return [] }
        return elements
    }
}

/// A JSON object as a request's body.
package func jsonBody(_ write: (inout JSONObjectWriter) -> Void) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.appendJSONObject(write)
    return bytes
}
