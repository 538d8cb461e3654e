import Foundation
import Synchronization

#if canImport(FoundationNetworking)
    import FoundationNetworking
#endif

/// Sends a request once. Returns nil if there was no answer.
typealias Transport = @Sendable (URLRequest) async throws -> WebAnswer?

/// A node's answer to one attempt.
struct WebAnswer: Sendable {
    var status: Int
    /// The target of a redirect.
    var location: URL?
    var retryAfter: Duration?
    var body = Data()
    /// The `Holdfast-Warning` header, which names the request's fields that were ignored.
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
    init(_ head: HTTPURLResponse, _ body: Data) {
        let location = head.value(forHTTPHeaderField: "Location")
        let seconds = head.value(forHTTPHeaderField: "Retry-After").flatMap { Int($0) }
        self.init(
            status: head.statusCode, location: location.flatMap(URL.init(string:))?.origin,
            retryAfter: seconds.map { .seconds($0) }, body: body,
            warning: head.value(forHTTPHeaderField: "Holdfast-Warning"),
            isAfterLostAttempt: head.value(forHTTPHeaderField: "Holdfast-Lost-Attempt") == "true",
            limit: head.value(forHTTPHeaderField: "RateLimit-Policy"))
    }
}

extension URL {
    /// The scheme, host and port. A redirect leads to the same path at another node.
    fileprivate var origin: URL? {
        var parts = URLComponents(url: self, resolvingAgainstBaseURL: false)
        parts?.path = ""
        parts?.query = nil
        return parts?.url
    }
}

extension Problem {
    init(code: String, status: Int, detail: String) {
        (self.code, self.status, self.detail, conflicts) = (code, status, detail, nil)
        (reason, movedTo, admittedAt, gate, amount, currency) = (nil, nil, nil, nil, nil, nil)
    }
}

/// Sends one request over a connection of its own. Connections are never reused because of a bug:
/// if a server closes a reused connection instead of answering, as a killed node does, Foundation
/// sends the request again unseen, and hangs if the request has a body (Swift 6.3).
final class WebRoundTrip: NSObject, URLSessionDataDelegate {
    private let body = Mutex(Data())
    private let answers: AsyncStream<WebAnswer>.Continuation

    private init(_ answers: AsyncStream<WebAnswer>.Continuation) { self.answers = answers }

    /// Sends the request, without following redirects. Returns nil if there is no answer, or if the
    /// caller's task is cancelled first.
    ///
    /// Even after a cancellation, it returns only when Foundation has ended the transfer. A node
    /// goes on with a request while its connection is open, so an earlier return would let the
    /// caller's retry overlap with this attempt.
    static func send(_ request: URLRequest) async throws -> WebAnswer? {
        let (answers, continuation) = AsyncStream.makeStream(of: WebAnswer.self)
        let configuration = URLSessionConfiguration.ephemeral
        configuration.urlCache = nil
        // Foundation ignores a timeout that was passed to the request's initializer (Swift 6.3).
        configuration.timeoutIntervalForRequest = request.timeoutInterval
        let session = URLSession(
            configuration: configuration, delegate: WebRoundTrip(continuation), delegateQueue: nil)
        let task = session.dataTask(with: request)
        task.resume()
        session.finishTasksAndInvalidate()
        // Waits for the delegate to finish the stream, which has at most one answer. The wait has a
        // task of its own, because a cancelled task would stop waiting at once.
        let completion = Task { await answers.reduce(nil) { $1 } as WebAnswer? }
        return await withTaskCancellationHandler {
            await completion.value
        } onCancel: {
            // Foundation crashes if a transfer is cancelled just as it ends (Swift 6.3). Cancelling
            // on the delegate's queue avoids that race, provided that no cache delays the
            // cancellation. That is why `urlCache` is nil.
            session.delegateQueue.addOperation { task.cancel() }
        }
    }

    func urlSession(_: URLSession, dataTask _: URLSessionDataTask, didReceive data: Data) {
        body.withLock { $0.append(data) }
    }

    /// Declines redirects, because Foundation would follow them without the `Authorization` header.
    /// `HoldfastClient.answer(to:)` follows them instead.
    func urlSession(
        _: URLSession, task _: URLSessionTask, willPerformHTTPRedirection _: HTTPURLResponse,
        newRequest _: URLRequest, completionHandler: @escaping (URLRequest?) -> Void
    ) {
        completionHandler(nil)
    }

    func urlSession(_: URLSession, task: URLSessionTask, didCompleteWithError error: (any Error)?) {
        if error == nil, let head = task.response as? HTTPURLResponse {
            answers.yield(WebAnswer(head, body.withLock { $0 }))
        }
        answers.finish()
    }
}
