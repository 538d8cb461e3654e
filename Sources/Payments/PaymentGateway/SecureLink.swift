import Foundation
import FoundationNetworking
import PaymentProviders
import Primitives
import Synchronization
import SystemIO

/// Calls over TLS. Foundation's own threads wait for the answers, which come back through a mailbox
/// to the loop that owns this.
final class SecureLink: ProviderLink {
    private let base: String
    private let session: URLSession
    private let delegate: AnswerCollector
    private let answers: Mailbox<ProviderAnswer>
    private var arrived: [ProviderAnswer] = []

    /// - Parameters:
    ///   - base: the provider's URL without a trailing slash.
    ///   - callsMax: the limit on concurrent calls.
    init(base: String, callsMax: Int, timeout: Milliseconds, wakeup: Wakeup) {
        self.base = base
        answers = Mailbox(capacity: callsMax, wakeup: wakeup)
        delegate = AnswerCollector(answers: answers)
        let configuration = URLSessionConfiguration.ephemeral
        configuration.timeoutIntervalForRequest = Double(timeout.rawValue) / 1_000
        // Connections are reused, because a handshake takes 50 ms of a core. If a server closes one
        // instead of answering a request with a body, Foundation hangs until the timeout (Swift
        // 6.3). The call is then retried.
        configuration.httpMaximumConnectionsPerHost = callsMax
        configuration.httpCookieAcceptPolicy = .never
        configuration.httpShouldSetCookies = false
        configuration.requestCachePolicy = .reloadIgnoringLocalCacheData
        configuration.urlCache = nil
        session = URLSession(
            configuration: configuration, delegate: delegate, delegateQueue: nil)
    }

    deinit { session.invalidateAndCancel() }

    func send(_ request: WebRequest, as call: UInt64) {
        guard let url = URL(string: base + request.target) else {
            invariantFailure("INV-65: \(request.target) is not a valid target")
        }
        var sent = URLRequest(url: url)
        sent.httpMethod = request.method
        for field in request.headers.fields {
            sent.setValue(field.value, forHTTPHeaderField: field.name)
        }
        if !request.body.isEmpty { sent.httpBody = Data(request.body) }
        let task = session.dataTask(with: sent)
        delegate.expect(task, as: call)
        task.resume()
    }

    func takeAnswers() -> [ProviderAnswer] {
        answers.drain(into: &arrived)
        return arrived
    }
}

/// Assembles answers on Foundation's threads.
private final class AnswerCollector: NSObject, URLSessionDataDelegate {
    private struct Part {
        let call: UInt64
        var body: [UInt8] = []
    }

    private let parts = Mutex<[Int: Part]>([:])
    private let answers: Mailbox<ProviderAnswer>

    init(answers: Mailbox<ProviderAnswer>) { self.answers = answers }

    func expect(_ task: URLSessionTask, as call: UInt64) {
        parts.withLock { $0[task.taskIdentifier] = Part(call: call) }
    }

    func urlSession(_: URLSession, dataTask: URLSessionDataTask, didReceive data: Data) {
        let task = dataTask.taskIdentifier
        let isTooLong = parts.withLock { parts in
            parts[task]?.body.append(contentsOf: data)
            return parts[task].map { $0.body.count > answerBytesMax }
        }
        if isTooLong == true { dataTask.cancel() }
    }

    /// No provider's API redirects, and the target of a redirect must not get our key.
    func urlSession(
        _: URLSession, task _: URLSessionTask, willPerformHTTPRedirection _: HTTPURLResponse,
        newRequest _: URLRequest, completionHandler: @escaping (URLRequest?) -> Void
    ) {
        completionHandler(nil)
    }

    /// Stripe's 401 asks for a password. Foundation then waits for one instead of completing the
    /// task, although the whole answer has arrived.
    func urlSession(
        _: URLSession, task: URLSessionTask, didReceive _: URLAuthenticationChallenge,
        completionHandler: @escaping (URLSession.AuthChallengeDisposition, URLCredential?) -> Void
    ) {
        finish(task, nil)
        completionHandler(.cancelAuthenticationChallenge, nil)
    }

    func urlSession(_: URLSession, task: URLSessionTask, didCompleteWithError error: (any Error)?) {
        finish(task, error)
    }

    private func finish(_ task: URLSessionTask, _ error: (any Error)?) {
        let part = parts.withLock { $0.removeValue(forKey: task.taskIdentifier) }
        guard let part else { return }
        var response: WebResponse?
        var failure = ""
        if let error {
            // The error itself contains the URL, and perhaps more.
            let cause = (error as NSError).userInfo[NSUnderlyingErrorKey] as? NSError
            failure = (cause ?? error as NSError).localizedDescription
        } else if let head = task.response as? HTTPURLResponse {
            var headers = WebHeaders()
            for (name, value) in head.allHeaderFields { headers["\(name)"] = "\(value)" }
            response = WebResponse(head.statusCode, headers: headers, body: part.body)
        }
        let hasRoom = answers.offer(
            ProviderAnswer(call: part.call, response: response, failure: failure))
        invariant(hasRoom, "INV-66: more answers than calls under way")
    }
}
