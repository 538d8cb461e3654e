import API
import HTTPProtocol
import NodeCore
import NodeDirectory
import Primitives

@testable import NodeRuntime

extension PendingRequest {
    /// A peer's request, identified by its forward id.
    static func sample(
        _ number: UInt64, startedAt: MonotonicTime = .zero, _ waiting: Waiting = .forCore
    ) throws -> PendingRequest {
        var parser = RequestParser()
        parser.feed(Array("GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n".utf8))
        let decoder = RequestDecoder(try sampleConfiguration().api)
        guard case .head(let head) = parser.next(),
            case .admitted(let incoming, _) = decoder.admit(head, random: { 1 })
        else { throw HTTPParseError.missingHost }
        return PendingRequest(
            incoming: incoming, origin: .peer(NodeID(1), forward: number), body: [],
            startedAt: startedAt, waiting: waiting)
    }
}
