import Foundation
import Synchronization

#if canImport(FoundationNetworking)
    import FoundationNetworking
#endif

/// The transport where `ConnectionPool` can't serve. That pool loads the system's libcurl, which a
/// fully static program can't do, so neither transport can replace the other.
///
/// Each request gets a connection of its own. If a server closes a reused connection instead of
/// answering, as a killed node does, Foundation sends the request again unseen (Swift 6.3).
struct FoundationTransport: HoldfastTransport {
    /// Even after a cancellation, this returns only when Foundation has ended the transfer.
    func send(_ given: HoldfastRequest) async throws -> HoldfastResponse {
        var request = URLRequest(url: given.url)
        request.httpMethod = given.method
        request.allHTTPHeaderFields = given.headers
        request.httpBody = given.body
        let (answers, continuation) = AsyncStream.makeStream(of: HoldfastResponse.self)
        let configuration = URLSessionConfiguration.ephemeral
        configuration.urlCache = nil
        // Foundation rounds down to whole seconds (Swift 6.3). With less than a second, it would
        // send the request and give up at once.
        configuration.timeoutIntervalForRequest = (given.timeout / .seconds(1)).rounded(.up)
        let session = URLSession(
            configuration: configuration, delegate: Receiver(continuation), delegateQueue: nil)
        let task = session.dataTask(with: request)
        task.resume()
        session.finishTasksAndInvalidate()
        // Waits for the delegate to finish the stream, which has at most one answer. The wait has a
        // task of its own, because a cancelled task would stop waiting at once.
        let completion = Task { await answers.reduce(nil) { $1 } as HoldfastResponse? }
        let response = await withTaskCancellationHandler {
            await completion.value
        } onCancel: {
            // Foundation crashes if a transfer is cancelled just as it ends (Swift 6.3). Cancelling
            // on the delegate's queue avoids that race, provided that no cache delays the
            // cancellation. That is why `urlCache` is nil.
            session.delegateQueue.addOperation { task.cancel() }
        }
        guard let response else { throw NoResponse() }
        return response
    }
}

private final class Receiver: NSObject, URLSessionDataDelegate {
    private let body = Mutex(Data())
    private let answers: AsyncStream<HoldfastResponse>.Continuation

    init(_ answers: AsyncStream<HoldfastResponse>.Continuation) { self.answers = answers }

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
            let headers = head.allHeaderFields.map { ("\($0)", "\($1)") }
            answers.yield(
                .init(status: head.statusCode, headers: headers, body: body.withLock { $0 }))
        }
        answers.finish()
    }
}
