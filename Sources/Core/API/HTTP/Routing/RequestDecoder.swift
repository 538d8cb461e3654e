package import HTTPProtocol
import Inventory
package import NodeCore
import Primitives

/// Turns clients' requests into operations for the core (`NodeCore`), in two steps. `admit`, in
/// this file, finds the route and checks the key from the request's head alone. `decode`, in
/// `Request.swift`, then reads the body. The decoder has no state, and every HTTP thread has its
/// own.
package final class RequestDecoder: Sendable {
    package let configuration: APIConfiguration
    private let router: Router

    package init(_ configuration: APIConfiguration) {
        self.configuration = configuration
        router = Router(configuration.isDev ? Route.withDevRoutes : Route.all)
    }

    /// Whether a request is accepted, by its head.
    package enum Admission: Sendable {
        /// Read a body of at most this many bytes, then call `decode`.
        case admitted(Incoming, bodyBytesMax: Int)
        /// Send this answer. Then read the body, if one is coming, or close the connection.
        case refused(HTTPResponse)
    }

    /// Checks path, method, group, key and the body's type, in this order.
    /// - Parameters:
    ///   - tag: the request's id, if it was admitted before.
    ///   - random: 128 bits that nobody can guess, different in each call.
    ///   - keys: those that the cluster has issued, besides those in the configuration.
    ///   - isUnderRepair: whether the cluster is being repaired after a restore.
    ///   - standing: whether the keys in the configuration are still the cluster's.
    package func admit(
        _ head: RequestHead, as tag: RequestTag? = nil, isUnderRepair: Bool = false,
        standing: KeyStanding = .current, random: () -> UInt128, keys: () -> KnownKeys? = { nil }
    ) -> Admission {
        let requestID = tag ?? RequestTag(of: head, random: random)
        do {
            let incoming = try incoming(
                for: head, requestID, isUnderRepair: isUnderRepair, standing, keys)
            // An unconfirmed key is unknown here, but may have just been issued. It may also be a
            // stranger's guess, so it never gets a route's higher limit.
            let limit =
                incoming.hasUnconfirmedKey
                ? configuration.bodyBytesMax : bodyBytesMax(of: incoming.endpoint)
            return .admitted(incoming, bodyBytesMax: limit)
        } catch {
            // A browser's preflight request ends up here, because no route has the method OPTIONS.
            if let response = preflight(head, requestID) { return .refused(response) }
            return .refused(refusal(error, of: head, requestID))
        }
    }

    private func refusal(_ problem: Problem, of head: RequestHead, _ id: RequestTag) -> HTTPResponse
    {
        var response = problem.response(id, instance: String(decoding: head.path, as: UTF8.self))
        if let endpoint = endpoint(of: head) {
            configuration.sharing(of: endpoint.route, with: head)?.addSharingHeaders(
                to: &response.headers)
        }
        return response
    }

    /// The answer to a browser that asks whether a page of another origin may make a call (Fetch
    /// Standard, "CORS-preflight fetch"). Nil for any other `OPTIONS`.
    private func preflight(_ head: RequestHead, _ requestID: RequestTag) -> HTTPResponse? {
        guard head.method == .options,
            let name = head.fields.first("access-control-request-method"),
            let method = HTTPMethod.allCases.first(where: {
                name.elementsEqual($0.name.withUTF8Buffer { Array($0) })
            }),
            case .found(let endpoint, _) = router.route(method, head.path),
            case .allowed(let origin)? = configuration.sharing(of: endpoint.route, with: head)
        else { return nil }
        var headers = HeaderBlock()
        requestID.addHeader(to: &headers)
        OriginSharing.permit(method, from: origin, in: &headers)
        return HTTPResponse(.noContent, headers: headers)
    }

    /// The answer to a request that isn't read, because its head is malformed, its body is too
    /// large or too slow, or the node is overloaded.
    /// - Parameter head: nil if it is malformed.
    package func problemResponse(
        _ problem: Problem, of head: RequestHead?, random: () -> UInt128
    ) -> HTTPResponse {
        guard let head else { return problem.response(RequestTag(random: random()), instance: nil) }
        return refusal(problem, of: head, RequestTag(of: head, random: random))
    }

    /// The same for a parser's error.
    package func problemResponse(
        _ error: HTTPParseError, of head: RequestHead?, random: () -> UInt128
    ) -> HTTPResponse {
        var problem = Problem(error)
        if error == .bodyTooLarge, let endpoint = head.flatMap(endpoint(of:)) {
            let limit = bodyBytesMax(of: endpoint)
            problem.detail = "The body is too large. The limit for this call is \(limit) bytes."
        }
        return problemResponse(problem, of: head, random: random)
    }

    /// The endpoint that a request names, even if its key doesn't allow it.
    package func endpoint(of head: RequestHead) -> Endpoint? {
        guard case .found(let endpoint, _) = router.route(head.method, head.path) else {
            return nil
        }
        return endpoint
    }

    /// Whether a write is forwarded to the leader. Otherwise its client is redirected there.
    ///
    /// Always forwarded are:
    /// - webhooks, because payment providers treat a 3xx as a failure;
    /// - a node's own removal, because a leader must hand over before it is removed;
    /// - everything, if the leader's address in the log differs from that in this node's
    ///   configuration file. Anybody with an operator's key can set the log's addresses, and a
    ///   redirect would send clients' keys, hold ids and payment tokens there.
    package func shouldForward(_ incoming: Incoming, bodyBytes: Int, to hint: LeaderHint) -> Bool {
        let removesThisNode =
            incoming.endpoint == .removeMember
            && incoming.parameter == configuration.node.description
        if incoming.endpoint == .webhook || removesThisNode { return true }
        guard let leader = configuration.member(hint.leader),
            hint.httpURL == nil || hint.httpURL == leader.httpURL
        else { return true }
        return switch configuration.leaderRouting {
        case .redirect: false
        case .forward: true
        case .forwardKeyed:
            // Clients drop their key or token at a redirect, and a page's script can't follow one.
            (incoming.caller != .anonymous || incoming.buyer != nil || incoming.head.isByPage)
                && bodyBytes <= configuration.forwardedBytesMax
        }
    }

    private func bodyBytesMax(of endpoint: Endpoint) -> Int {
        switch endpoint {
        case .createVenue, .setDrawing, .readSeatingPlan: configuration.venueBodyBytesMax
        // Allow 512 bytes for each scan of a batch.
        case .admitGuests: max(configuration.bodyBytesMax, AdmitGuests.scansMax * 512)
        case .bookOrders: max(configuration.bodyBytesMax, StatedOrdersBody.bytesMax)
        default: configuration.bodyBytesMax
        }
    }

    private func incoming(
        for head: RequestHead, _ requestID: RequestTag, isUnderRepair: Bool,
        _ standing: KeyStanding, _ keys: () -> KnownKeys?
    ) throws(Problem) -> Incoming {
        switch router.route(head.method, head.path) {
        case .found(let endpoint, let parameter):
            let route = endpoint.route
            // Check the group (the cluster at this address) before the key, because a request for
            // another group may have a key that only that group knows.
            if configuration.groupCount > 1 {
                try configuration.checkGroup(of: head, for: route, parameter)
            }
            var credential = try credential(of: head, for: route, standing, keys)
            if isUnderRepair { try route.checkDuringRepair(credential, head) }
            try credential.actForSeller(namedIn: head, on: route)
            if route.takesBody, !credential.isUnconfirmed { try checkCoding(of: head) }
            if route.isJSON, !credential.isUnconfirmed { try checkContentType(of: head) }
            return Incoming(
                route: route, head: head, requestID: requestID, credential: credential,
                parameter: parameter, sharing: configuration.sharing(of: route, with: head))
        case .noSuchPath:
            throw Problem(.notFound, "There is nothing at this path.")
        case .malformedPath:
            throw Problem(.malformedRequest, "The path has a malformed percent escape.")
        case .methodNotAllowed(let allow):
            throw Problem(.methodNotAllowed, "This path supports only \(allow).")
                .with(.allow(methods: allow))
        }
    }

    /// Finds the request's key, and checks that it allows the call.
    private func credential(
        of head: RequestHead, for route: Route, _ standing: KeyStanding, _ keys: () -> KnownKeys?
    ) throws(Problem) -> Credential {
        let needsKey = configuration.needsKey(for: route)
        let isPublic = route.access == .open || (route.access == .monitoring && !needsKey)
        guard let authorization = head.fields.first("authorization") else {
            guard needsKey else { return Credential() }
            throw Problem(.unauthenticated, "This call requires a key: Authorization: Bearer KEY.")
                .with(.authenticate)
        }
        let text = authorization.bearerToken ?? []
        let found: Credential
        if route.endpoint == .listProblems {
            // For `GET /health`, a key only adds details, so an unknown key is ignored. Confirming
            // it would need a leader, whose absence may be the very problem to report.
            guard let known = validCredential(text, standing) else {
                return (try? keys()?.credential(of: text)) ?? Credential()
            }
            found = known
        } else if isPublic {
            // Anybody may call a public route, so an API key is ignored, except in two cases. If it
            // belongs to an organization and the route is about an id or the cluster, the caller is
            // kept to that organization. And one file of the web pages lists the nodes, but only
            // for keys that may know them (`WebPages`). The metrics also show more to some keys.
            if route.endpoint == .metrics, let known = validCredential(text, standing) {
                return known
            }
            guard KnownKeys.mayHaveIssued(text),
                let issued = try? keys()?.credential(of: text),
                route.endpoint == .readPageFile || route.endpoint == .metrics
                    || (route.hasID || route.isAboutCluster) && issued.issued?.organization != nil
            else { return Credential() }
            found = issued
        } else if let token = try signedToken(text, keys) {
            return try permit(token, toCall: route)
        } else if !text.isEmpty, let key = configuration.key(text: text) {
            try standing.check(configured: key)
            found = Credential(caller: .holder(of: key.name), role: key.role)
        } else if configuration.openSales, Session.isToken(text) {
            let buyer = Buyer(user: Session.user(of: text), isSigned: false)
            return try permit(Credential(buyer: buyer), toCall: route)
        } else {
            found = try issuedCredential(text, of: head, standing, keys())
            if found.isUnconfirmed { return found }
        }
        guard !needsKey || found.role.map(route.isOpen) == true else {
            throw Problem(.forbidden, "The API key's role doesn't permit this call.")
        }
        guard found.issued?.organization == nil || !route.isAboutCluster else {
            throw Problem(.forbidden, "An organization's key can't make calls about the cluster.")
        }
        return found
    }

    /// Nil unless the text is a key of the configuration file that the cluster still accepts.
    private func validCredential(_ text: ArraySlice<UInt8>, _ standing: KeyStanding) -> Credential?
    {
        guard let key = configuration.key(text: text), (try? standing.check(configured: key)) != nil
        else { return nil }
        return Credential(caller: .holder(of: key.name), role: key.role)
    }

    private func permit(_ token: Credential, toCall route: Route) throws(Problem) -> Credential {
        guard route.isOpenToTokens else {
            throw Problem(.forbidden, "A buyer's token doesn't permit this call.")
        }
        return token
    }

    /// Nil if the text is not a token. Tokens are tried before keys, because looking a token up
    /// among the keys would make each hold more expensive.
    private func signedToken(
        _ text: ArraySlice<UInt8>, _ keys: () -> KnownKeys?
    ) throws(Problem) -> Credential? {
        guard !configuration.tokenSecrets.isEmpty, let keys = keys() else { return nil }
        do {
            var token = keys.tokens.remembered(text)
            if token == nil { token = try keys.tokens.verify(text) }
            return try token?.credential(at: keys.tokenTime)
        } catch {
            // The text looked like a token, but a configured key may have two dots, too.
            guard configuration.key(text: text) != nil else { throw error }
            return nil
        }
    }

    private func issuedCredential(
        _ text: ArraySlice<UInt8>, of head: RequestHead, _ standing: KeyStanding, _ keys: KnownKeys?
    ) throws(Problem) -> Credential {
        if let keys, KnownKeys.mayHaveIssued(text) {
            if let credential = try keys.credential(of: text) { return credential }
            // The key may be too new for this node. Wait and see only if the body is small, because
            // strangers must not make a node read large bodies.
            let bytes = head.fields.text("content-length").flatMap { Int($0) } ?? 0
            if !keys.areCurrent, bytes <= configuration.bodyBytesMax {
                return Credential(isUnconfirmed: true)
            }
        }
        throw standing.refusal(ofUnknown: text)
    }

    /// Bodies are not decompressed, so `Content-Encoding` must not name a coding.
    private func checkCoding(of head: RequestHead) throws(Problem) {
        guard let coding = head.fields.first("content-encoding"),
            !MediaType.isPlain(contentEncoding: coding)
        else { return }
        let name = String(decoding: coding, as: UTF8.self)
        throw Problem(
            .unsupportedMediaType,
            "The Content-Encoding \(name) is not supported. Send the body uncompressed."
        ).with(.acceptEncoding)
    }

    private func checkContentType(of head: RequestHead) throws(Problem) {
        if let type = head.fields.first("content-type") {
            guard !MediaType.isJSON(type) else { return }
            throw Problem(
                .unsupportedMediaType, "The Content-Type must be application/json, in UTF-8.")
        }
        guard head.isCrossOrigin(configuration) else { return }
        throw Problem(
            .unsupportedMediaType,
            "Requests from another site's pages must have Content-Type: application/json.")
    }
}

extension Problem {
    /// The problem of a message that a parser can't read.
    package init(_ error: HTTPParseError) { self.init(ProblemCode(error), "\(error.detail)") }
}
