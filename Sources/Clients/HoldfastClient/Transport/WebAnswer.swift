import Foundation
import HTTPProtocol

/// A node's answer to one attempt.
struct WebAnswer: Sendable {
    var status: Int
    /// The target of a redirect.
    var location: URL?
    var retryAfter: Duration?
    var body = Data()
    /// The `Holdfast-Warning` header, as after a second charge for one payment.
    var warning: String?
    /// Whether a proxy in front of the nodes has already sent this request to a node that didn't
    /// answer. That attempt may have had an effect.
    var isAfterLostAttempt = false
    /// The `RateLimit-Policy` of a 429, such as `"holds-by-user";q=20;w=60`.
    var limit: String?

    /// The answer for a log line, such as `429 rate_limited (limit holds-by-user: 20 per 60 s)`.
    var summary: String {
        let code = status >= 400 ? problem.map { " \($0.code)" } : nil
        // `"holds-by-user";q=20;w=60` splits into the name, `q`, the quota, `w` and the seconds.
        let parts = limit?.split { "\";=".contains($0) } ?? []
        let note = parts.count == 5 ? " (limit \(parts[0]): \(parts[2]) per \(parts[4]) s)" : ""
        return "\(status)\(code ?? "")\(note)"
    }

    var outcome: Attempts.Outcome {
        switch status {
        case 307: location.map { .redirected($0) } ?? .unknown
        case 503: .unavailable(retryAfter: retryAfter)
        case 500...: .unknown
        default: .answered
        }
    }

    /// Whether the node refuses the request only for the moment.
    var asksToWait: Bool {
        status == 429 || status == 409 && problem?.code == "idempotency_in_progress"
    }

    /// Whether the request may have taken effect, whatever the status says. A node's 503 has a
    /// problem document, and guarantees that nothing was done. A 503 without one comes from a
    /// proxy, and guarantees nothing.
    var mayHideAnEffect: Bool { isAfterLostAttempt || status == 503 && problem == nil }

    /// Whether the cluster only lacks time or space, and nothing was done. A new connection
    /// wouldn't help, and one for each retry would use up the shop's ports.
    var isShortage: Bool {
        status == 503 && !mayHideAnEffect
            && ["overloaded", "storage_full", "memory_full"].contains(problem?.code)
    }

    private var problem: Problem? { try? decoded(body) as Problem }

    /// The body of a 2xx answer. For any other status, throws a ``Problem``.
    func content(of requestID: String, afterLostAnswer: Bool) throws -> Data {
        if 200..<300 ~= status { return body }
        var problem =
            problem
            ?? Problem(code: "", status: status, detail: "The response isn't from Holdfast.")
        problem.afterLostAnswer = afterLostAnswer
        problem.requestID = problem.requestID ?? requestID
        throw problem
    }
}

extension WebAnswer {
    init(_ response: HoldfastResponse) {
        let headers = response.headers
        // A redirect leads to the same path at another node.
        let origin = headers["location"].flatMap { HTTPURL($0) }?.origin
        self.init(
            status: response.status, location: origin.flatMap { URL(string: $0) },
            retryAfter: headers["retry-after"].flatMap { Int($0) }.map { .seconds($0) },
            body: response.body, warning: headers["holdfast-warning"],
            isAfterLostAttempt: headers["holdfast-lost-attempt"] == "true",
            limit: headers["ratelimit-policy"])
    }
}

extension Problem {
    init(code: String, status: Int, detail: String) {
        self.init(
            code: code, status: status, detail: detail, conflicts: nil, reason: nil, movedTo: nil,
            admittedAt: nil, gate: nil, amount: nil, currency: nil)
    }
}
