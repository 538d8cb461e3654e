import Foundation
import HoldfastClient
import Synchronization
import Testing

/// A shop's own transport, which uses only the public API. Its first node never answers.
private final class OwnTransport: HoldfastTransport {
    let requests = Mutex([HoldfastRequest]())

    func send(_ request: HoldfastRequest) async throws -> HoldfastResponse {
        requests.withLock { $0.append(request) }
        if request.url.host == "silent.invalid" { try await Task.sleep(for: .seconds(600)) }
        return HoldfastResponse(
            status: 200, headers: [("HOLDFAST-WARNING", "ignored")], body: Data("ok".utf8))
    }
}

@Test(.timeLimit(.minutes(2))) func anOwnTransportCarriesAttemptsAndProbes() async throws {
    let nodes = ["https://silent.invalid", "https://well.invalid"].compactMap { URL(string: $0) }
    let transport = OwnTransport()
    let warnings = Mutex([String]())
    var client = HoldfastClient(node: nodes[0], others: [nodes[1]], key: "k", transport: transport)
    client.onRetry = { _ in }
    client.onWarning = { line in warnings.withLock { $0.append(line) } }
    #expect(try await client.call("PUT", ["shop"], body: Data(), key: "1") == Data("ok".utf8))
    let requests = transport.requests.withLock { $0 }
    let writes = requests.filter { $0.method == "PUT" }
    #expect(writes.map(\.url) == nodes.map { $0.appending(path: "shop") })
    #expect(writes.allSatisfy { $0.headers["Authorization"] == "Bearer k" })
    #expect(requests.contains { $0.url.path == "/healthz" })
    #expect(warnings.withLock { $0 } == ["Holdfast: PUT /shop: ignored"])
}
