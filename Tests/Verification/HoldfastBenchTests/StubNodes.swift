import HTTPProtocol
import HTTPConnections
import TestSupport
import Testing

@testable import holdfast_bench

extension StubServer.Answer {
    static func answer(_ status: HTTPStatus, body: String = "{}") -> Self { .json(status, body) }

    /// A 200 with this `ETag`.
    static func tagged(_ tag: HTTPHeaderValue) -> Self {
        var headers = HeaderBlock()
        headers.add("ETag", tag)
        return .response(HTTPResponse(.ok, headers: headers))
    }
}

extension IncomingRequest {
    var pathText: String { String(decoding: head.path, as: UTF8.self) }
}

extension Driver {
    /// Shows no progress.
    init(at nodes: [StubServer]) throws {
        self.init(
            loop: nodes[0].loop, nodes: ClusterNodes(nodes.map(\.address)),
            key: try #require(AdminKey(file: Array("key".utf8))), progress: Progress { _ in })
    }
}
