package import HTTPConnections
import HTTPProtocol
import Synchronization
package import SystemIO

/// A shell in which a command runs, with a node whose answers a test decides.
package final class Shell {
    private final class Ending<Result: Sendable>: Sendable {
        let result = Mutex<Result?>(nil)
    }

    package let loop: EventLoop
    package let node: StubServer
    package let directory: TemporaryDirectory

    package init(_ answer: @escaping (IncomingRequest) -> StubServer.Answer) throws {
        loop = try makeLoop()
        node = try StubServer(loop: loop, answer: answer)
        directory = try TemporaryDirectory()
    }

    /// The requests that the node received, such as `POST /venues {"name":"H"}`.
    package var requests: [String] {
        node.requests.map { request in
            let body = String(decoding: request.body, as: UTF8.self)
            return "\(request.head.method.name) \(request.path)" + (body.isEmpty ? "" : " \(body)")
        }
    }

    /// Answers requests until the work, which may block, has ended.
    package func run<Result: Sendable>(_ work: @escaping @Sendable () -> Result) throws -> Result {
        let ending = Ending<Result>()
        let thread = try Thread.start(name: "command") {
            let result = work()
            ending.result.withLock { $0 = result }
        }
        try loop.iterate { ending.result.withLock { $0 != nil } }
        thread.join()
        guard let result = ending.result.withLock({ $0 }) else { throw NeverHappened() }
        return result
    }
}
