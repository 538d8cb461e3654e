package import HTTPProtocol
import Primitives
package import SystemIO

/// Keeps asking a program's nodes for their status, and says when its list of them is running out.
package final class NodeListWatch {
    private let loop: EventLoop
    private let nodes: [ServerURL]
    private let query: String
    private let authorization: HTTPHeaderValue?
    private let describe: (NodeShortage) -> String
    private let warn: (String) -> Void
    private var list: NodeList
    /// Those of the current survey. An edge may send a new connection to another node.
    private var clients: [HTTPClient] = []
    private var sightings: [Int: NodeList.Sighting] = [:]

    /// Says what to do. Nil while the list is long enough.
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
        (self.loop, self.nodes, self.authorization, self.warn) = (loop, nodes, authorization, warn)
        query = group.map { "?group=\($0)" } ?? ""
        describe = { $0.advice(to: program, toChange: setting) }
        list = NodeList(nodes.map(\.host.text))
        scheduleSurvey()
    }

    private func scheduleSurvey() {
        loop.schedule(after: Self.interval) { [weak self] in self?.survey() }
    }

    private func survey() {
        sightings = [:]
        clients = nodes.map {
            HTTPClient(
                loop: loop, server: $0, connectionsMax: 1, waitingMax: 1,
                limits: .foreign(bodyBytesMax: 64 * 1_024))
        }
        for place in nodes.indices {
            ask(place, "/cluster/status") { watch, response in
                guard response?.status != 401, response?.status != 403 else {
                    return watch.ask(place, "/readyz") {
                        $0.note(.undisclosed(isReady: $1?.status == 200), at: place)
                    }
                }
                let status = response.flatMap { try? JSONValue(parsing: $0.body) }
                guard let status, status["node_id"] != nil else {
                    return watch.note(.nothing, at: place)
                }
                watch.note(.status(status), at: place)
            }
        }
    }

    private func ask(
        _ place: Int, _ path: String, then take: @escaping (NodeListWatch, ClientResponse?) -> Void
    ) {
        guard let request = nodes[place].probe(path + query, authorization: authorization) else {
            return take(self, nil)
        }
        clients[place].send(request, timeout: Self.timeout) { [weak self] result in
            if let self { take(self, try? result.get()) }
        }
    }

    private func note(_ sighting: NodeList.Sighting, at place: Int) {
        sightings[place] = sighting
        guard sightings.count == nodes.count else { return }
        list.note(nodes.indices.compactMap { sightings[$0] })
        let found = list.shortage.map(describe)
        if let found, found != incident { warn(found) }
        incident = found
        // A client must outlive its own completion.
        loop.schedule(after: .zero) { [weak self] in self?.clients = [] }
        scheduleSurvey()
    }
}
