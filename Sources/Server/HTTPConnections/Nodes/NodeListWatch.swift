package import HTTPProtocol
import Primitives
package import SystemIO

/// Asks a program's nodes for their status every few seconds, and warns when too few of the
/// configured addresses still lead to members (see `NodeList`).
package final class NodeListWatch {
    private let loop: EventLoop
    private let nodes: [ServerURL]
    private let query: String
    private let authorization: HTTPHeaderValue?
    private let describe: (NodeShortage) -> String
    private let warn: (String) -> Void
    private var list: NodeList
    /// The clients of the current survey. Each survey has new ones, because a load balancer may
    /// send a new connection to another node.
    private var clients: [HTTPClient] = []
    private var results: [Int: NodeList.ProbeResult] = [:]

    /// The current warning, which says what to do. Nil while the list is long enough.
    package private(set) var incident: String?

    private static let interval = Milliseconds.seconds(5)
    private static let timeout = Milliseconds.seconds(3)

    /// - Parameters:
    ///   - setting: where the operator changes the list.
    ///   - warn: gets each new incident, for the program's log.
    package init(
        loop: EventLoop, nodes: [ServerURL], group: UInt8? = nil,
        authorization: HTTPHeaderValue? = nil, program: String, setting: String,
        warn: @escaping (String) -> Void
    ) {
        self.loop = loop
        self.nodes = nodes
        self.authorization = authorization
        self.warn = warn
        query = group.map { "?group=\($0)" } ?? ""
        describe = { $0.advice(to: program, toChange: setting) }
        list = NodeList(nodes.map(\.host.text))
        scheduleSurvey()
    }

    private func scheduleSurvey() {
        loop.schedule(after: Self.interval) { [weak self] in self?.survey() }
    }

    private func survey() {
        results = [:]
        clients = nodes.map {
            HTTPClient(
                loop: loop, server: $0, connectionsMax: 1, waitingMax: 1,
                limits: .foreign(bodyBytesMax: 64 * 1_024))
        }
        for index in nodes.indices {
            ask(index, "/cluster/status") { watch, response in
                // If this program may not read the status, ask only whether the node is ready.
                if response?.status == 401 || response?.status == 403 {
                    return watch.ask(index, "/readyz") {
                        $0.record(.undisclosed(isReady: $1?.status == 200), at: index)
                    }
                }
                let status = response.flatMap { try? JSONValue(parsing: $0.body) }
                guard let status, status["node_id"] != nil else {
                    return watch.record(.nothing, at: index)
                }
                watch.record(.status(status), at: index)
            }
        }
    }

    private func ask(
        _ index: Int, _ path: String, completion: @escaping (NodeListWatch, ClientResponse?) -> Void
    ) {
        guard let request = nodes[index].probe(path + query, authorization: authorization) else {
            return completion(self, nil)
        }
        clients[index].send(request, timeout: Self.timeout) { [weak self] result in
            if let self { completion(self, try? result.get()) }
        }
    }

    private func record(_ probeResult: NodeList.ProbeResult, at index: Int) {
        results[index] = probeResult
        guard results.count == nodes.count else { return }
        list.record(nodes.indices.compactMap { results[$0] })
        let found = list.shortage.map(describe)
        if let found, found != incident { warn(found) }
        incident = found
        // Release the clients later, because a client must outlive its own completion.
        loop.schedule(after: .zero) { [weak self] in self?.clients = [] }
        scheduleSurvey()
    }
}
