import Foundation

#if canImport(FoundationNetworking)
    import FoundationNetworking
#endif

/// A request that is the same at every node and each time it is sent.
struct Call {
    private let method: String
    private let path: [String]
    var query: [String: String]
    private let body: Data?
    private let idempotencyKey: String?

    /// - Parameter path: the path's segments, unescaped.
    init(
        _ method: String, _ path: [String], query: [String: String?] = [:], body: Data? = nil,
        key: String? = nil
    ) {
        self.method = method
        self.path = path
        self.query = query.compactMapValues { $0 }
        self.body = body
        idempotencyKey = key
    }

    init(_ method: String, _ path: [String], _ body: some Encodable, key: String? = nil) throws {
        // A repetition in another process then has the same bytes.
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        self.init(method, path, body: try encoder.encode(body), key: key)
    }

    func to(group: Int?) -> Call {
        var call = self
        call.query["group"] = group.map { "\($0)" }
        return call
    }

    /// For logs, which must not have the ids of holds and orders, because those are secrets.
    var route: String { "\(method) " + path.map { $0.contains("_") ? "/{id}" : "/\($0)" }.joined() }

    private var target: String {
        let free = CharacterSet.alphanumerics.intersection(CharacterSet(charactersIn: "\0"..."~"))
            .union(CharacterSet(charactersIn: "-._~"))
        func escaped(_ text: String) -> String {
            text.addingPercentEncoding(withAllowedCharacters: free) ?? ""
        }
        let pairs = query.map { "\(escaped($0.key))=\(escaped($0.value))" }.sorted()
        return path.map { "/" + escaped($0) }.joined()
            + (pairs.isEmpty ? "" : "?" + pairs.joined(separator: "&"))
    }

    func request(to node: URL, key: String?, isStrict: Bool) throws -> URLRequest {
        let base = node.absoluteString
        let origin = base.hasSuffix("/") ? String(base.dropLast()) : base
        guard let url = URL(string: origin + target) else { throw URLError(.badURL) }
        // A node gives up on a forwarded request after 10 s.
        var request = URLRequest(url: url, timeoutInterval: 10)
        request.httpMethod = method
        request.httpBody = body
        if body != nil { request.setValue("application/json", forHTTPHeaderField: "Content-Type") }
        if isStrict { request.setValue("handling=strict", forHTTPHeaderField: "Prefer") }
        if let key { request.setValue("Bearer \(key)", forHTTPHeaderField: "Authorization") }
        if let idempotencyKey {
            // Foundation would drop such a header without a word.
            guard !idempotencyKey.utf8.contains(where: { $0 < 0x20 }) else {
                throw Problem(
                    code: "invalid_field", status: 400, detail: "The key isn't printable.")
            }
            request.setValue(idempotencyKey, forHTTPHeaderField: "Idempotency-Key")
        }
        return request
    }
}

let timeFormat = Date.ISO8601FormatStyle(includingFractionalSeconds: true)

func decoded<Document: Decodable>(_ json: Data) throws -> Document {
    let decoder = JSONDecoder()
    decoder.dateDecodingStrategy = .custom { try Date(String(from: $0), strategy: timeFormat) }
    return try decoder.decode(Document.self, from: json)
}

extension HoldfastClient {
    func document<Document: Decodable>(_ call: Call) async throws -> Document {
        try decoded(await answer(to: call))
    }

    /// The body of the cluster's final answer.
    func answer(to call: Call) async throws -> Data {
        let end = time.now() + timeLimit
        var attempts = Attempts(nodes: nodes)
        var node = attempts.first
        var mayHaveTakenEffect = false
        while true {
            let answer = try await transport(
                try call.request(to: node, key: key, isStrict: isStrict))
            var outcome = answer?.outcome ?? .unknown
            // "Not now" says nothing about an earlier attempt, so it can't be the final answer.
            if mayHaveTakenEffect, let answer, answer.asksToWait {
                outcome = .unavailable(retryAfter: answer.retryAfter)
            }
            if outcome == .unknown { mayHaveTakenEffect = true }
            guard let step = attempts.next(after: outcome) else {
                guard let answer else { throw NoAnswer() }
                if let warning = answer.warning { onWarning("Holdfast: \(call.route): \(warning)") }
                return try answer.content
            }
            guard time.now() + step.pause < end else {
                guard let answer, !mayHaveTakenEffect else { throw NoAnswer() }
                return try answer.content
            }
            try await time.wait(step.pause)
            node = step.node
        }
    }
}
