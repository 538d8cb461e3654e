import HTTPProtocol
import Primitives

// Several independent clusters, called groups, may share an address. Each id names its group, and
// the proxy in front of the nodes (the edge) routes by it. A node never passes a request on to
// another group. It only rejects the request with 421.

extension RouteGroup {
    static let groups = RouteGroup(
        routes: [
            Route(
                .listGroups, .get, "/groups", for: .open,
                "List the clusters that share this address", [.forBuyersPages, .forOperatorsPage],
                answers: [.json(.ok, .groups)]
            ) { request, _ in
                let response = request.incoming.json(.ok, .groups, request.configuration) {
                    $0.add("Cache-Control", "public, max-age=5")
                }
                return .respond(response)
            }
        ], documents: [.groups])
}

extension NamedSchema {
    fileprivate static let groups = ResponseBody<APIConfiguration>("Groups") { node, fields in
        fields.always("groups", node.map { Array(0..<$0.groupCount) })
        fields.always("group", node?.group.rawValue)
    }
}

extension APIConfiguration {
    /// Whether this is another group at the same address. False for a group that doesn't exist, so
    /// that such an id goes on to the core, and gets 404 like any unknown id.
    func isOther(_ group: GroupID?) -> Bool {
        group.map { $0 != self.group && $0.rawValue < groupCount } ?? false
    }

    /// Throws `wrong_group` if the group is another one at this address.
    func requireOwnGroup(_ group: GroupID?) throws(Problem) {
        guard let number = group?.rawValue, isOther(group) else { return }
        var problem = Problem(
            .wrongGroup,
            "This call is for group \(number), but has reached group \(self.group.rawValue). "
                + "Nothing was done.")
        problem.members = [JSONValue.Member("group", .integer(Int64(number)))]
        throw problem
    }

    /// Throws unless the request is for this group. Like the edge, it goes by the id in the path,
    /// or else by `?group=`.
    func checkGroup(of head: RequestHead, for route: Route, _ parameter: SharedText) throws(Problem)
    {
        if route.hasID {
            return try requireOwnGroup(
                GroupID(ofID: parameter.utf8.prefix { $0 != UInt8(ascii: "/") }))
        }
        let query: QueryParameters
        do { query = try QueryParameters(head.query) } catch { throw Problem(error) }
        guard let number = try query.integer("group", 0...Int(UInt8.max)) else {
            // Erasing needs an explicit group. Otherwise a client that knows nothing of groups
            // would believe that it has erased a user everywhere.
            guard route.endpoint == .erasePersonalData else { return }
            throw .invalid("group", "is required; erase the user in each group of GET /groups")
        }
        guard number < groupCount else { throw Problem(.notFound, "There is no such group.") }
        try requireOwnGroup(GroupID(UInt8(number)))
    }
}
