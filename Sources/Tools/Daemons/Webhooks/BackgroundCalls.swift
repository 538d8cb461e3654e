import SystemIO

/// Makes blocking calls on a thread of its own, one at a time, so that deliveries go on while a
/// node is slow.
final class BackgroundCalls<Request: Sendable, Reply: Sendable> {
    private let requests: Mailbox<Request>
    private let replies: Mailbox<Result<Reply, any Error>>
    /// The request whose reply hasn't been taken.
    private(set) var pending: Request?

    /// - Parameters:
    ///   - wakeup: signalled when there is a reply.
    ///   - makeCaller: runs on the new thread, because a client's loop belongs to one thread.
    init(
        name: String, wakeup: Wakeup,
        makeCaller: @escaping @Sendable () throws -> (Request) throws -> Reply
    ) throws {
        requests = Mailbox(capacity: 1, wakeup: try Wakeup())
        replies = Mailbox(capacity: 1, wakeup: wakeup)
        _ = try Thread.start(name: name) { [requests, replies] in
            let caller = Result { try makeCaller() }
            var batch: [Request] = []
            while requests.wait(into: &batch) == .messages {
                for request in batch { _ = replies.offer(Result { try caller.get()(request) }) }
            }
        }
    }

    deinit { requests.close() }

    /// Does nothing while another request is pending.
    func begin(_ request: Request) {
        if pending == nil, requests.offer(request) { pending = request }
    }

    /// Nil until the pending call has ended. Throws the call's error.
    func takeReply() throws -> (request: Request, reply: Reply)? {
        var batch: [Result<Reply, any Error>] = []
        replies.drain(into: &batch)
        guard let result = batch.first, let request = pending.take() else { return nil }
        return (request, try result.get())
    }
}
