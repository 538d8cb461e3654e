import Foundation
import HTTPProtocol

/// A request that is the same at every node and each time it is sent.
struct Call {
    private let method: String
    private let path: [String]
    var query: [String: String]
    private let body: Data?
    private let idempotencyKey: String?
    /// The `Holdfast-Call` header. The leader carries out only one of the attempts that share it,
    /// and gives the others the same answer. Reads have none.
    private var id: String?
    /// The `X-Request-Id` header, by which all attempts of this call are found in the logs.
    fileprivate var requestID = ""

    /// - Parameter path: the path's segments, unescaped.
    init(
        _ method: String, _ path: [String], query: [String: String?] = [:], body: Data? = nil,
        key: String? = nil
    ) {
        self.method = method.uppercased()
        self.path = path
        self.query = query.compactMapValues { $0 }
        self.body = body
        idempotencyKey = key
    }

    init(_ method: String, _ path: [String], _ body: some Encodable, key: String? = nil) throws {
        // Sorts the JSON keys, so that a retry from another process has the same bytes.
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        self.init(method, path, body: try encoder.encode(body), key: key)
    }

    func to(group: Int?) -> Call {
        var call = self
        call.query["group"] = group.map { "\($0)" }
        return call
    }

    private var isRead: Bool { ["GET", "HEAD"].contains(method) }

    func withNewID() -> Call {
        var call = self
        // Joins two UUIDs, because one has only 122 random bits.
        call.id = isRead ? nil : UUID().uuidString + UUID().uuidString
        return call
    }

    /// The words that the API has in places where other paths have an id.
    private static let fixedSegments: Set = [
        "entries", "flush", "hall", "list", "members", "open", "owed", "reports", "results",
        "search", "snapshot", "status", "transfer",
    ]

    /// The call without its ids, for logs, such as `POST /reservations/{id}/commit`. Paths
    /// alternate between words and ids, and an id may be a secret.
    var route: String {
        let segments = path.enumerated().map { index, segment in
            let isFixed =
                index.isMultiple(of: 2)
                ? segment.allSatisfy { $0.isLowercase || ".-".contains($0) }
                : Self.fixedSegments.contains(segment)
            return isFixed ? segment : "{id}"
        }
        return "\(method) /" + segments.joined(separator: "/")
    }

    func retry(because reason: String, after wait: Duration, isRoutine: Bool) -> Retry {
        let seconds = String(format: "%g", wait / .seconds(1))
        let when = wait > .zero ? "in \(seconds) s" : "now"
        return Retry(
            message: "Holdfast: \(route): \(reason). Retrying \(when) (request \(requestID))",
            isRoutine: isRoutine, requestID: requestID, wait: wait)
    }

    /// Whether it is a read, or has an idempotency key. Only then may another node be asked while
    /// the first attempt may still be under way.
    var isReadOrKeyed: Bool {
        if isRead || idempotencyKey != nil { return true }
        // Repeating a report about a payment, a payout or a dispute changes nothing.
        if path.count == 2, path[0] == "payments" { return true }
        if path.count == 3, path[0] == "payments", ["payout", "disputes"].contains(path[2]) {
            return true
        }
        let fields = body.flatMap { try? JSONSerialization.jsonObject(with: $0) as? [String: Any] }
        return ["client_reservation_id", "idempotency_key", "scan_id"].contains {
            fields?[$0] is String
        }
    }

    private var target: String {
        let pairs = query.map { "\(percentEncoded($0.key))=\(percentEncoded($0.value))" }.sorted()
        return path.map { "/" + percentEncoded($0) }.joined()
            + (pairs.isEmpty ? "" : "?" + pairs.joined(separator: "&"))
    }

    func request(to node: URL, key bearerToken: String?) throws -> HoldfastRequest {
        guard let url = URL(string: node.base + target), method.allSatisfy(\.isLetter) else {
            throw URLError(.badURL)
        }
        if let idempotencyKey, !idempotencyKey.fitsInHeader {
            throw Problem(code: "invalid_field", status: 400, detail: "The key isn't printable.")
        }
        // A node gives up on a forwarded request after 10 s.
        let wait = query["wait_seconds"].flatMap { UInt8($0) } ?? 0
        var request = HoldfastRequest(
            method: method, url: url, body: body, timeout: .seconds(10 + Int(wait)))
        if body != nil { request.headers["Content-Type"] = "application/json" }
        // Without this, a leader of 0.7.0 would ignore unknown and invalid fields.
        request.headers["Prefer"] = "handling=strict"
        // Without a malformed key, the call gets 401 if it needs one.
        if let bearerToken, bearerToken.fitsInHeader {
            request.headers["Authorization"] = "Bearer \(bearerToken)"
        }
        request.headers["X-Request-Id"] = requestID
        request.headers["Holdfast-Call"] = id
        request.headers["Idempotency-Key"] = idempotencyKey
        return request
    }
}

extension String {
    /// A line break would end the header, and begin another.
    fileprivate var fitsInHeader: Bool { utf8.allSatisfy { $0 >= 0x20 } }
}

extension URL {
    /// A node's address without a final slash.
    var base: String {
        absoluteString.hasSuffix("/") ? String(absoluteString.dropLast()) : absoluteString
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
        var call = call.withNewID()
        call.requestID = "req_" + UUID().uuidString.lowercased().filter { $0 != "-" }
        let end = time.now() + timeLimit
        // A *silent* node doesn't even answer probes.
        var attempts = Attempts(nodes: silence?.inOrder(nodes) ?? nodes) {
            silence?.isSilent($0) ?? false
        }
        var node = attempts.first
        var mayHaveTakenEffect = false
        // The nodes at which an attempt was abandoned because they seemed silent. A second attempt
        // there runs to its end, because the node may merely be far away.
        var abandonedNodes: Set<String> = []
        while true {
            silence?.probeSilent(among: nodes)
            let others =
                abandonedNodes.contains(node.base) ? [] : nodes.filter { $0.base != node.base }
            let (answer, wasAbandoned) = try await attempt(call, at: node, against: others)
            if let answer, answer.status >= 500 { silence?.recordFailure(of: node) }
            if let leader = answer?.location { silence?.probeSilent(among: [leader]) }
            if wasAbandoned { abandonedNodes.insert(node.base) }
            var outcome = answer?.outcome ?? (wasAbandoned ? .silent : .unknown)
            if answer?.mayHideAnEffect == true { mayHaveTakenEffect = true }
            // A refusal for the moment, such as a 429, doesn't say whether an earlier attempt took
            // effect. So it can't be the final answer, and is retried like a 503.
            if mayHaveTakenEffect, let answer, answer.asksToWait {
                outcome = .unavailable(retryAfter: answer.retryAfter)
                // The leader would repeat its 409 for the same call id, so the retry needs a new
                // one.
                if answer.status == 409 { call = call.withNewID() }
            }
            if outcome == .unknown || outcome == .silent { mayHaveTakenEffect = true }
            let failure = answer?.summary ?? (wasAbandoned ? "the node is silent" : "no answer")
            let reason = "\(node.base): \(failure)"
            guard let step = attempts.next(after: outcome) else {
                guard let answer else { throw NoAnswer(requestID: call.requestID, reason: reason) }
                if let warning = answer.warning { onWarning("Holdfast: \(call.route): \(warning)") }
                return try answer.content(of: call.requestID, afterLostAnswer: mayHaveTakenEffect)
            }
            guard time.now() + step.pause < end else {
                guard let answer, !mayHaveTakenEffect else {
                    throw NoAnswer(requestID: call.requestID, reason: reason)
                }
                return try answer.content(of: call.requestID, afterLostAnswer: false)
            }
            let isRoutine = answer?.status == 307 && step.pause == .zero
            log(call.retry(because: reason, after: step.pause, isRoutine: isRoutine))
            try await time.wait(step.pause)
            node = step.node
        }
    }

    /// Sends the request once. It may end early if its node is silent while one of `others` isn't.
    private func attempt(_ call: Call, at node: URL, against others: [URL]) async throws
        -> (answer: WebAnswer?, wasAbandoned: Bool)
    {
        try Task.checkCancellation()
        let request = try call.request(to: node, key: key)
        // A task of its own, so that a caller who cancels still learns what became of the request.
        let trip = Task { try await roundTrip(request) }
        guard let silence, !others.isEmpty else { return (try await trip.value, false) }
        let watch = Task {
            try await silence.watch(node, against: others)
            if call.isReadOrKeyed { trip.cancel() }
        }
        defer { watch.cancel() }
        return (try await trip.value, trip.isCancelled)
    }
}
