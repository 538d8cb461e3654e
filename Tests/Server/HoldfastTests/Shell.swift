import CommandSupport
import HTTPProtocol
import HTTPConnections
import Synchronization
import SystemIO
import TestSupport
import Testing

@testable import holdfast

/// A shell in which an organizer types, with a node whose answers a test decides.
final class Shell {
    private final class Ending<Result: Sendable>: Sendable {
        let result = Mutex<Result?>(nil)
    }

    let loop: EventLoop
    let node: StubServer
    let directory: TemporaryDirectory

    init(_ answer: @escaping (IncomingRequest) -> StubServer.Answer) throws {
        loop = try makeLoop()
        node = try StubServer(loop: loop, answer: answer)
        directory = try TemporaryDirectory()
    }

    /// The requests that the node received, such as `POST /venues {"name":"H"}`.
    var requests: [String] {
        node.requests.map { request in
            let body = String(decoding: request.body, as: UTF8.self)
            return "\(request.head.method.name) \(request.path)" + (body.isEmpty ? "" : " \(body)")
        }
    }

    /// Runs `holdfast` with these arguments, and answers its requests until it exits.
    /// - Returns: the exit code.
    func type(_ argumentList: String...) throws -> Int32 { try type(argumentList) }

    func type(_ argumentList: [String]) throws -> Int32 {
        let line = Array(argumentList.dropFirst()) + ["--url", "http://\(node.address)/"]
        let command = argumentList[0]
        return try run {
            CommandLineProgram.tree.commands.first { $0.name == command }?.run(line) ?? -1
        }
    }

    /// Answers requests until the work, which may block, has ended.
    func run<Result: Sendable>(_ work: @escaping @Sendable () -> Result) throws -> Result {
        let ending = Ending<Result>()
        let thread = try Thread.start(name: "command") {
            let result = work()
            ending.result.withLock { $0 = result }
        }
        try loop.iterate { ending.result.withLock { $0 != nil } }
        thread.join()
        return try #require(ending.result.withLock { $0 })
    }
}
