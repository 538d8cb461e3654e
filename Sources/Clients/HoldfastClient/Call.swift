import Foundation

#if canImport(FoundationNetworking)
    import FoundationNetworking
#endif

/// A request that is the same at every node and each time it is sent.
struct Call {
    private let method: String
    private let target: String
    private let body: Data?

    /// - Parameter path: the path's segments, unescaped.
    init(_ method: String, _ path: [String], query: [URLQueryItem] = []) {
        self.init(method, path, query, body: nil)
    }

    init(_ method: String, _ path: [String], _ body: some Encodable) throws {
        self.init(method, path, [], body: try JSONEncoder().encode(body))
    }

    private init(_ method: String, _ path: [String], _ query: [URLQueryItem], body: Data?) {
        let free = CharacterSet.alphanumerics.intersection(CharacterSet(charactersIn: "\0"..."~"))
            .union(CharacterSet(charactersIn: "-._~"))
        func escaped(_ text: String) -> String {
            text.addingPercentEncoding(withAllowedCharacters: free) ?? ""
        }
        let pairs = query.map { "\($0.name)=\(escaped($0.value ?? ""))" }
        self.method = method
        self.body = body
        target =
            path.map { "/" + escaped($0) }.joined()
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
        return request
    }
}

extension HoldfastClient {
    func document<Document: Decodable>(_ call: Call) async throws -> Document {
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .custom { decoder in
            let text = try decoder.singleValueContainer().decode(String.self)
            return try Date(
                text, strategy: Date.ISO8601FormatStyle(includingFractionalSeconds: true))
        }
        return try decoder.decode(Document.self, from: try await answer(to: call))
    }

    /// The body of the cluster's final answer.
    func answer(to call: Call) async throws -> Data {
        let end = time.now() + timeLimit
        var attempts = Attempts(nodes: nodes)
        var node = attempts.first
        var mayBeDone = false
        while true {
            let answer = try await transport(
                try call.request(to: node, key: key, isStrict: isStrict))
            var outcome = answer?.outcome ?? .unknown
            // "Not now" says nothing about an earlier attempt, so it can't be the final answer.
            if mayBeDone, let answer, answer.asksToWait {
                outcome = .unavailable(retryAfter: answer.retryAfter)
            }
            if outcome == .unknown { mayBeDone = true }
            guard let step = attempts.next(after: outcome) else {
                guard let answer else { throw NoAnswer() }
                return try answer.content
            }
            guard time.now() + step.pause < end else {
                guard let answer, !mayBeDone else { throw NoAnswer() }
                return try answer.content
            }
            try await time.wait(step.pause)
            node = step.node
        }
    }
}
