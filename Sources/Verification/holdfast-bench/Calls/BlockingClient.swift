import Primitives
import SystemIO

/// Makes calls to the cluster one at a time, and runs the event loop while it waits. A benchmark
/// uses it before and after the load.
final class BlockingClient {
    private let loop: EventLoop
    private let nodes: ClusterNodes
    private let caller: Caller
    private var answer: (status: UInt16, body: [UInt8])?

    init(loop: EventLoop, nodes: ClusterNodes, timeout: Milliseconds = .seconds(20)) {
        self.loop = loop
        self.nodes = nodes
        caller = Caller(loop: loop, nodes: nodes, timeout: timeout)
        caller.handler = { [unowned self] status, body in
            answer = (status, [UInt8](copying: body))
        }
    }

    /// Makes the call, with retries, and waits for its final answer.
    /// - Parameter what: names the call in errors.
    func perform(
        _ what: String, _ destination: Destination = .leader,
        within limit: Milliseconds = .seconds(60),
        _ write: (inout [UInt8]) -> Void
    ) throws(BenchError) -> (status: UInt16, body: [UInt8]) {
        answer = nil
        let deadline = SystemClock.monotonicNow() + limit
        caller.call(destination, write)
        while true {
            loop.iterate(waitingAtMost: Milliseconds(100))
            if let answer { return answer }
            if loop.now >= deadline {
                caller.abandon()
                throw .unanswered(
                    call: what, seconds: limit.rawValue / 1_000, unknownLeader: nodes.unknownLeader)
            }
        }
    }

    /// Makes a call whose answer must have this status, and a body that `read` understands.
    func expect<Value>(
        _ status: UInt16, _ what: String, _ destination: Destination = .leader,
        _ write: (inout [UInt8]) -> Void, reading read: ([UInt8]) -> Value? = { _ in () }
    ) throws(BenchError) -> Value {
        let answer = try perform(what, destination, write)
        guard answer.status == status, let value = read(answer.body) else {
            let start = String(decoding: answer.body.prefix(400), as: UTF8.self)
            throw .unexpected(call: what, status: answer.status, body: start)
        }
        return value
    }
}

extension [UInt8] {
    /// Copies the bytes of a span, which can't be stored itself.
    init(copying span: Span<UInt8>) {
        self = span.withUnsafeBufferPointer { Array($0) }
    }
}
