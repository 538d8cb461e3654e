import HTTPProtocol
package import Primitives
package import SystemIO

/// Tells a silent node from a slow one, for an `HTTPClient` whose requests may go to another node.
///
/// A machine that loses power closes no connection, and a timeout can't be short, because a long
/// poll or a backup takes long on a healthy node too. So when an answer is late, the watch asks for
/// `/healthz` on a second connection. The node is silent if nothing arrives on either of them.
package final class SilenceWatch {
    private let loop: EventLoop
    private let server: ServerURL
    private let mayGiveUp: () -> Bool
    private var prober: HTTPClient?
    /// How long nothing has arrived. It is counted in the client's sweeps (one every 50 ms), so
    /// that a stall of this process isn't blamed on the node.
    private var quietSweeps = 0
    private var gaveUpAt: MonotonicTime?

    /// For how long a silent node is avoided.
    package static let avoidanceTime = Milliseconds.seconds(10)
    /// The time between two probes: 0.4 s.
    private static let probeIntervalSweeps = 8
    /// The silence after which the node is given up: 1.4 s, which leaves time to ask another node
    /// within two seconds.
    private static let quietSweepsMax = 28

    /// - Parameter mayGiveUp: whether there is another node to ask.
    package init(loop: EventLoop, server: ServerURL, mayGiveUp: @escaping () -> Bool = { true }) {
        self.loop = loop
        self.server = server
        self.mayGiveUp = mayGiveUp
    }

    /// Whether the node was given up recently, and hasn't been heard since.
    package var isSilent: Bool { gaveUpAt.map { loop.now < $0 + Self.avoidanceTime } ?? false }

    func didHearFromServer() { (quietSweeps, gaveUpAt) = (0, nil) }

    /// What to do with the requests that are in flight.
    enum Advice { case keepWaiting, giveUp }

    /// Call this in each sweep.
    func recordSweep(isWaiting: Bool) -> Advice {
        quietSweeps = isWaiting ? quietSweeps + 1 : 0
        if quietSweeps >= Self.quietSweepsMax, mayGiveUp() {
            quietSweeps = 0
            gaveUpAt = loop.now
            prober = nil
            return .giveUp
        }
        if isWaiting, quietSweeps.isMultiple(of: Self.probeIntervalSweeps) { probe() }
        return .keepWaiting
    }

    /// Asks for `/healthz`. Any status counts as a sign of life, because a proxy may answer 404.
    private func probe() {
        guard let request = server.probe("/healthz") else { return }
        // Two connections are allowed, because an earlier probe that is still in flight may have
        // lost a packet.
        let client =
            prober
            ?? HTTPClient(
                loop: loop, server: server, connectionsMax: 2, waitingMax: 2,
                limits: .foreign(bodyBytesMax: 64 * 1_024))
        prober = client
        client.send(request, timeout: .seconds(2)) { [weak self] result in
            if case .success = result { self?.didHearFromServer() }
        }
    }
}

extension ServerURL {
    /// A request that asks the server about itself. Its user agent sets it apart in logs.
    func probe(_ path: String, authorization: HTTPHeaderValue? = nil) -> HTTPRequest? {
        var headers = HeaderBlock()
        headers.add("User-Agent", fixed: "holdfast-probe")
        headers.add("Accept", fixed: "*/*")
        if let authorization { headers.add("Authorization", authorization) }
        return RequestTarget(path).map { HTTPRequest(.get, $0, host: host, headers: headers) }
    }
}
