import HTTPProtocol

// Rejects the parts of a request that its route wouldn't read: unknown query parameters, and a body
// if the route takes none. Otherwise `POST …/cancel?dry_run=true` would cancel.

extension Request {
    /// Whether unknown parameters and needless bodies are rejected. They are accepted from payment
    /// providers, and in reads that buyers may make, because browsers, caches and links in mail add
    /// parameters of their own.
    var isStrict: Bool {
        let route = incoming.route
        guard route.method == .get else { return route.access != .open }
        return configuration.needsKey(for: route) && !KeyRole.buyer.permits(route.access)
    }

    /// Every route also takes `group`, which picks a cluster, and `_`, which bypasses caches.
    func requireKnownParameters() throws(Problem) {
        let known = incoming.route.queryNames
        let query = try query()
        // With several groups, `admit` has checked that the request is for this one.
        if try query.integer("group", 0...Int(UInt8.max)) != nil, configuration.groupCount == 1 {
            try configuration.checkGroup(
                of: incoming.head, for: incoming.route, incoming.sharedParameter)
        }
        for name in query.parameters.map(\.name) where name != "_" && name != "group" {
            guard !known.has(name) else { continue }
            guard known.isEmpty else {
                throw .invalid(name, UnknownName(name, among: known).message)
            }
            throw .invalid(name, "is unknown; this call takes no query parameters")
        }
    }

    /// Accepts only the bodies that HTTP libraries send if they have nothing to say.
    func requireNoBody() throws(Problem) {
        let text = bytes.count <= 8 ? bytes.filter { !" \t\r\n".utf8.contains($0) } : bytes
        if ["", "[]", "null"].contains(where: { text.elementsEqual($0.utf8) }) { return }
        _ = try body(EmptyBody())
    }
}

private struct EmptyBody: RequestBody {
    func visitFields(_ fields: inout BodyReader) {}
}
