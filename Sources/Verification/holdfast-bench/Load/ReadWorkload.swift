/// Repeats one read, on every node in turn.
final class ReadWorkload: Workload {
    let goal: String
    private let request: [UInt8]
    private let nodes: [NodePlace]
    private let expected: UInt16

    private init(
        _ goal: String, _ path: String, _ fields: String, nodes: ClusterNodes,
        expecting expected: UInt16 = 200
    ) {
        self.goal = goal
        request = Array("GET \(path) HTTP/1.1\r\nHost: holdfast\r\n\(fields)\r\n\r\n".utf8)
        self.nodes = nodes.places
        self.expected = expected
    }

    /// Reads an event's whole binary seat map.
    static func seatMaps(eventID: String, nodes: ClusterNodes) -> ReadWorkload {
        ReadWorkload(
            "seat maps read", seatMap(of: eventID), "Accept: application/octet-stream",
            nodes: nodes)
    }

    /// Asks whether the client's cached seat map is still current.
    static func knownSeatMaps(eventID: String, nodes: ClusterNodes) -> ReadWorkload {
        ReadWorkload(
            "seat maps known", seatMap(of: eventID),
            "Accept: application/octet-stream\r\nIf-None-Match: *", nodes: nodes, expecting: 304)
    }

    private static func seatMap(of eventID: String) -> String {
        "/events/\(eventID)/seatmap?include=availability"
    }

    /// The list of events.
    static func browsing(nodes: ClusterNodes) -> ReadWorkload {
        ReadWorkload("event lists read", "/events", "Accept: application/json", nodes: nodes)
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        bytes.append(contentsOf: request)
        return .node(nodes[connection % nodes.count])
    }

    func judge(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> Judgement {
        status == expected && (body.count > 0) == (status == 200) ? .good : .wrong
    }
}
