import HTTPProtocol

// Cross-origin resource sharing (Fetch Standard, "HTTP CORS protocol"). Browsers let a page of
// another origin make calls and read the answers only if this API names that origin.

/// The origin of a page: scheme, host and port.
package struct WebOrigin: Hashable, Sendable {
    /// As browsers write it in `Origin`.
    package let text: String

    /// Reads `https://shop.example`. Nil if no browser would write it like that, for example with a
    /// path, capital letters, or the scheme's default port.
    package init?(_ text: String) {
        guard let url = HTTPURL(text), text == text.lowercased() else { return nil }
        let (prefix, ownPort) =
            switch url.scheme {
            case .http: ("http://", ":80")
            case .https: ("https://", ":443")
            }
        let host = text.dropFirst(prefix.count)
        guard !host.contains("/"), !host.contains("?"), !host.hasSuffix(ownPort) else { return nil }
        self.text = text
    }

    /// The hosts whose pages may call `holdfast dev`, from any port.
    static let localHosts = ["localhost", "*.localhost", "127.0.0.1"]

    static func isLocal(_ origin: String) -> Bool {
        guard let host = HTTPURL(origin)?.host else { return false }
        return localHosts.contains(host) || host == "::1" || host.hasSuffix(".localhost")
    }
}

/// Whether the page that made a request may read the response. The enum is indirect, because few
/// requests have one, and the others then carry only a pointer.
indirect enum OriginSharing: Hashable, Sendable {
    /// This page may not read it, but a page of another origin could.
    case refused
    /// The page of this origin may read it.
    case allowed(HTTPHeaderValue)

    func addSharingHeaders(to headers: inout HeaderBlock) {
        switch self {
        case .refused: break
        case .allowed(let origin):
            headers.add("Access-Control-Allow-Origin", origin)
            headers.add("Access-Control-Expose-Headers", Self.answerHeaders)
        }
        // Otherwise a cache would give one page's answer to another.
        headers.add("Vary", "Origin")
    }

    /// Adds the headers that answer a browser's preflight request.
    static func permit(
        _ method: HTTPMethod, from origin: HTTPHeaderValue, in headers: inout HeaderBlock
    ) {
        headers.add("Access-Control-Allow-Origin", origin)
        headers.add("Access-Control-Allow-Methods", HTTPHeaderValue("\(method.name)") ?? "")
        headers.add("Access-Control-Allow-Headers", requestHeaders)
        // Browsers ask again after two hours at the latest.
        headers.add("Access-Control-Max-Age", "7200")
        headers.add("Vary", "Origin")
    }

    private static let answerHeaders = list(
        "ETag", "Holdfast-Lost-Attempt", "Holdfast-Revision", "Holdfast-Staleness-Ms",
        "Holdfast-Warning", "Idempotent-Replayed", "Location", "RateLimit", "RateLimit-Policy",
        "Request-Id", "Retry-After")
    private static let requestHeaders = list(
        "Authorization", "Content-Type", "Holdfast-Call", "Idempotency-Key", "If-Match",
        "If-None-Match", "Last-Event-ID", "Prefer", "Queue-Ticket", "X-Request-Id")

    private static func list(_ names: String...) -> HTTPHeaderValue {
        HTTPHeaderValue(names.joined(separator: ", ")) ?? ""
    }
}

extension APIConfiguration {
    /// Decides whether the requesting page may read the response. Nil if no page of another origin
    /// ever may. Pages that other nodes of the cluster serve are allowed, so that a page can
    /// continue with another node if its own has stopped.
    func sharing(of route: Route, with head: RequestHead) -> OriginSharing? {
        if isDev {
            let origin = head.fields.text("origin") ?? ""
            guard WebOrigin.isLocal(origin) else { return .refused }
            return HTTPHeaderValue(origin).map { .allowed($0) }
        }
        let isForBuyers = route.isOpenToTokens || route.traits.contains(.forBuyersPages)
        let isForStaff =
            route.limit?.broad == .backOffice || route.traits.contains(.forOperatorsPage)
        guard isForBuyers || isForStaff else { return nil }
        let origin = head.fields.text("origin")
        let isConfigured = isForBuyers && corsOrigins.contains { $0.text == origin }
        if let origin, isConfigured || isMember(origin), let value = HTTPHeaderValue(origin) {
            return .allowed(value)
        }
        // `.refused` adds `Vary: Origin`, which caches need if a configured origin would be
        // allowed.
        return isForBuyers && !corsOrigins.isEmpty ? .refused : nil
    }

    /// Whether a member serves the pages of this origin. If several members share one machine, a
    /// browser there can reach `http://127.0.0.1:8101` as `http://localhost:8101`, too.
    private func isMember(_ origin: String) -> Bool {
        if members.contains(where: { $0.httpURL == origin }) { return true }
        guard members.count > 1, let port = Self.loopbackPort(of: origin) else { return false }
        return members.contains { Self.loopbackPort(of: $0.httpURL) == port }
    }

    private static func loopbackPort(of origin: String) -> Substring? {
        loopbackPrefixes.first { origin.utf8.starts(with: $0.utf8) }
            .map { origin.dropFirst($0.count) }
    }

    private static let loopbackPrefixes = [
        "http://localhost:", "http://127.0.0.1:", "http://[::1]:",
    ]
}

// Protection against cross-site request forgery. In open sales, requests need no key, so any
// website could make its visitors' browsers hold seats. Browsers send a body of type JSON to
// another origin only if the server agrees, which this API does not (Fetch Standard,
// "CORS-safelisted request-header"). So browsers must send this type.

extension RequestHead {
    /// Whether a web page's script made the request. A script can't follow a redirect to a node
    /// whose address the page doesn't know. Programs other than browsers send none of these
    /// headers.
    var isByPage: Bool {
        if fields.first("origin") != nil { return true }
        guard let mode = fields.text("sec-fetch-mode") else { return false }
        return mode != "navigate"
    }

    /// Whether a page of another origin made the request. Other programs send none of these
    /// headers.
    func isCrossOrigin(_ configuration: APIConfiguration) -> Bool {
        // Set by the browser, never by a page, and correct even if a proxy changes `Host`.
        switch fields.text("sec-fetch-site") {
        case "same-origin", "none": return false
        case "same-site", "cross-site": return true
        default: break
        }
        guard let origin = fields.text("origin") else { return false }
        // An opaque origin is `null`.
        guard let page = HTTPURL(origin) else { return true }
        // Without `Sec-Fetch-Site`, compare the page's origin with the host that the request was
        // sent to, and with the cluster's nodes.
        let hosts = (fields.values("host") + fields.values("x-forwarded-host")).flatMap { value in
            String(decoding: value, as: UTF8.self).split(separator: ",").compactMap { host in
                HTTPURL("\(page.scheme)://\(host.drop { $0 == " " })")
            }
        }
        let own = configuration.members.compactMap { HTTPURL($0.httpURL) }
        return !(hosts + own).contains { $0.isOnSameServer(as: page) }
    }
}

extension HTTPURL {
    fileprivate func isOnSameServer(as other: HTTPURL) -> Bool {
        port == other.port && host.lowercased() == other.host.lowercased()
    }
}
