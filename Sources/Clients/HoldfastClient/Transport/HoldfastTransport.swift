public import Foundation

/// Carries the client's requests. Implement it to use your server's own HTTP client, such as
/// Vapor's or AsyncHTTPClient. Retries, redirects and the choice of a node stay with the client.
public protocol HoldfastTransport: Sendable {
    /// Sends the request once, and returns the whole response, whatever its status.
    ///
    /// Never repeat a request or follow a redirect, because the client must know of each attempt.
    /// If the task is cancelled or the request's `timeout` passes, close the connection before you
    /// throw, because a node goes on with a request while its connection is open.
    /// - Throws: any error, if no whole response has arrived. The request may then have had an
    ///   effect.
    func send(_ request: HoldfastRequest) async throws -> HoldfastResponse
}

/// One attempt of a call.
public struct HoldfastRequest: Hashable, Sendable {
    /// Such as `POST`.
    public var method = "GET"
    /// The node's address, with the path and the query.
    public var url: URL
    /// All headers except for `Host` and `Content-Length`.
    public var headers: [String: String] = ["User-Agent": "holdfast-swift"]
    /// Nil if the request has no body.
    public var body: Data?
    /// How long the attempt may take.
    public var timeout: Duration
}

/// A response as it has arrived.
public struct HoldfastResponse: Hashable, Sendable {
    /// The HTTP status.
    public let status: Int
    /// The first value of each header, by its name in lower case.
    public let headers: [String: String]
    /// The body, without any transfer or content encoding.
    public let body: Data

    /// Creates a response. The headers' names may be in any case.
    public init(status: Int, headers: some Sequence<(String, String)>, body: Data) {
        self.status = status
        self.headers = Dictionary(headers.map { ($0.lowercased(), $1) }) { first, _ in first }
        self.body = body
    }
}

/// Sends a request once. Returns nil if there was no answer.
typealias RoundTrip = @Sendable (HoldfastRequest) async throws -> WebAnswer?

extension HoldfastTransport {
    var roundTrip: RoundTrip { { (try? await send($0)).map(WebAnswer.init) } }
}

/// No whole response has arrived.
struct NoResponse: Error {}
