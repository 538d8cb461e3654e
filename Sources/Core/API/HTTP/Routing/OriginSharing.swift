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

/// The pages that may read an answer. Indirect, because few requests have one, and the others then
/// carry only a single word.
indirect enum OriginSharing: Hashable, Sendable {
    /// This page may not, but another page could.
    case refused
    /// The page of this origin may.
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

    /// Answers a browser that asks before it makes a call.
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
    /// The page that may read the answer to a request. Nil if no page of another origin ever may.
    /// If a member's node has stopped, its page may continue with another member.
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
        let isNamed = isForBuyers && corsOrigins.contains { $0.text == origin }
        if let origin, isNamed || isMember(origin), let value = HTTPHeaderValue(origin) {
            return .allowed(value)
        }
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
