import HTTPProtocol
import Primitives

/// Finds a request's endpoint in a tree of path segments, made from the endpoints' paths.
struct Router: Sendable {
    enum Result: Hashable, Sendable {
        /// `parameter` is the path's variable segment, decoded. Empty if there is none. If there
        /// are two, a slash separates them.
        case found(Endpoint, parameter: SharedText)
        case noSuchPath
        /// The path has escapes that aren't UTF-8.
        case malformedPath
        /// `allow` names the methods of the path.
        case methodNotAllowed(allow: String)
    }

    private struct Node: Sendable {
        var literals: [(text: [UInt8], node: Int)] = []
        var variable: Int?
        var routes: [Route] = []
    }

    private var nodes = [Node()]

    init(_ routes: [Route] = Route.all) {
        for route in routes { insert(route) }
    }

    /// `path` is as sent, with its first slash.
    func route(_ method: HTTPMethod, _ path: ArraySlice<UInt8>) -> Result {
        path.withUnsafeBufferPointer { route(method, $0, of: path) }
    }

    // Walks the tree by index, without copying, because copying a node or a segment would cost more
    // than everything else here.
    private func route(
        _ method: HTTPMethod, _ path: UnsafeBufferPointer<UInt8>, of whole: ArraySlice<UInt8>
    ) -> Result {
        var node = 0
        var parameter = ArraySlice<UInt8>()
        // `start` is the index after a segment's slash. The path `/` has no segment, so start
        // beyond its end, which skips the loop.
        var start = path.count == 1 && path[0] == UInt8(ascii: "/") ? 2 : 1
        while start <= path.count {
            var end = start
            var hasEscape = false
            while end < path.count, path[end] != UInt8(ascii: "/") {
                if path[end] == UInt8(ascii: "%") { hasEscape = true }
                end += 1
            }
            var decoded: ArraySlice<UInt8>?
            if hasEscape {
                guard let text = try? PathSegments(ArraySlice(path[start..<end])).text(0) else {
                    return .malformedPath
                }
                decoded = ArraySlice(text.utf8)
            }
            let next =
                decoded.map { $0.withUnsafeBufferPointer { child(of: node, named: $0) } }
                ?? child(of: node, named: path.extracting(start..<end))
            guard let next else { return .noSuchPath }
            if next == nodes[node].variable {
                let segment = decoded ?? whole[whole.startIndex + start..<whole.startIndex + end]
                // A second variable is appended to the first, after a slash.
                parameter = parameter.isEmpty ? segment : parameter + "/".utf8 + segment
            }
            node = next
            start = end + 1
        }
        return endpoint(at: node, method, SharedText(utf8: parameter))
    }

    /// The child node for a decoded segment.
    private func child(of node: Int, named segment: UnsafeBufferPointer<UInt8>) -> Int? {
        for index in nodes[node].literals.indices
        where nodes[node].literals[index].text.withUnsafeBufferPointer({
            $0.hasSameBytes(as: segment)
        }) {
            return nodes[node].literals[index].node
        }
        return segment.isEmpty ? nil : nodes[node].variable
    }

    private func endpoint(at node: Int, _ method: HTTPMethod, _ parameter: SharedText) -> Result {
        let routes = nodes[node].routes
        guard !routes.isEmpty else { return .noSuchPath }
        let wanted: HTTPMethod = method == .head ? .get : method
        guard let route = routes.first(where: { $0.method == wanted }) else {
            let methods = routes.map { $0.method == .get ? "GET, HEAD" : "\($0.method.name)" }
            return .methodNotAllowed(allow: methods.joined(separator: ", "))
        }
        return .found(route.endpoint, parameter: parameter)
    }

    private mutating func insert(_ route: Route) {
        var node = 0
        let path = route.path.withUTF8Buffer { Array($0) }
        for segment in path.dropFirst().split(separator: UInt8(ascii: "/")) {
            let isVariable = segment.first == UInt8(ascii: "{")
            let known =
                isVariable
                ? nodes[node].variable
                : nodes[node].literals.first { segment.elementsEqual($0.text) }?.node
            if let known {
                node = known
                continue
            }
            nodes.append(Node())
            if isVariable {
                nodes[node].variable = nodes.count - 1
            } else {
                nodes[node].literals.append((Array(segment), nodes.count - 1))
            }
            node = nodes.count - 1
        }
        nodes[node].routes.append(route)
    }
}
