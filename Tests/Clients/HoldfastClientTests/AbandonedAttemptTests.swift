import Foundation
import Synchronization
import Testing

@testable import HoldfastClient

private let transports = [ConnectionPool.shared, FoundationTransport()]

/// A listener alone is like a frozen node: its kernel takes a request, and nobody answers.
extension Listener {
    /// Makes an attempt, and abandons it once it has arrived. Returns when the client has closed.
    fileprivate func abandon(
        _ request: HoldfastRequest, of transport: any HoldfastTransport, cancelling: Bool = true
    ) async throws {
        let trip = Task { try await transport.roundTrip(request) }
        try await wait(for: POLLIN, on: descriptor)
        let connection = accept(descriptor, nil, nil)
        defer { close(connection) }
        try await wait(for: POLLIN, on: connection)
        if cancelling { trip.cancel() }
        _ = try await trip.value
        // POLLRDHUP, which Glibc's Swift module leaves out.
        try await wait(for: 0x2000, on: connection)
    }

    private func wait(for event: Int32, on descriptor: Int32) async throws {
        var request = pollfd(fd: descriptor, events: Int16(event), revents: 0)
        while poll(&request, 1, 0) < 1 { try await Task.sleep(for: .milliseconds(1)) }
    }
}

/// The method and a path of each write, from the page that is generated from the routes.
private func allWrites() throws -> [(method: String, path: [String])] {
    let page = URL(filePath: #filePath)
        .appending(path: "../../../../Sources/Documentation/Reference/API/Calls.md").standardized
    return try String(contentsOf: page, encoding: .utf8).matches(of: /\n\| `(?!GET)(\w+) (\S+)`/)
        .map { (String($0.1), $0.2.split(separator: "/").map(String.init)) }
}

@Test(.timeLimit(.minutes(2)))
func allAttemptsOfEveryWriteHaveOneIDAndAbandonedOnesAreClosed() async throws {
    let (node, writes) = (try Listener(), try allWrites())
    #expect(writes.contains { $0 == ("PATCH", ["orders", "{id}"]) })
    var used: Set<String> = []
    for (method, path) in writes {
        let ids = Mutex([String]())
        var client = HoldfastClient(
            nodes: [node.url], key: nil, timeLimit: .seconds(600),
            time: ClientClock(now: { .now }, wait: { _ in })
        ) { request in
            let count = ids.withLock { ids in
                ids.append(request.headers["Holdfast-Call"] ?? "")
                return ids.count
            }
            if count > 1 { return WebAnswer(status: [504, 503, 429, 204][count - 2]) }
            try await node.abandon(request, of: ConnectionPool.shared)
            return nil
        }
        client.onRetry = { _ in }
        _ = try await client.call(method, path, body: Data("{}".utf8))
        let sent = ids.withLock { $0 }
        #expect(sent[0].count >= 32 && sent == Array(repeating: sent[0], count: 5), "\(path)")
        #expect(used.insert(sent[0]).inserted)
    }
}

@Test(arguments: [Attempts.Outcome.silent, .unknown])
private func foundationGetsTimeToCloseAnAbandonedAttempt(_ outcome: Attempts.Outcome) throws {
    var attempts = Attempts(nodes: ["http://a:1", "http://b:2"].compactMap { URL(string: $0) })
    let step = attempts.next(after: outcome)
    #expect(try #require(step).pause > .zero)
}

/// Nothing listens at the port, so each attempt ends by itself at about the time of `cancel`.
@Test(.timeLimit(.minutes(2)), arguments: transports)
func anAttemptMayBeAbandonedJustAsItEnds(_ transport: any HoldfastTransport) async throws {
    let node = try Listener(refuses: true)
    let request = HoldfastRequest(url: node.url.appending(path: "shop"), timeout: .seconds(600))
    for step in 0..<500 {
        let trip = Task { try await transport.roundTrip(request) }
        try await Task.sleep(for: .microseconds(step))
        trip.cancel()
        #expect(try await trip.value == nil)
    }
    withExtendedLifetime(node) {}
}

/// Foundation's own timeout is a minute.
@Test(.timeLimit(.minutes(1)), arguments: transports)
func anAttemptEndsAndClosesAtTheTimeoutOfItsRequest(_ transport: any HoldfastTransport) async throws
{
    let node = try Listener()
    let request = HoldfastRequest(url: node.url.appending(path: "shop"), timeout: .seconds(1))
    try await node.abandon(request, of: transport, cancelling: false)
}

/// An attempt that has waited for a connection may have only a fraction of a second left.
@Test(.timeLimit(.minutes(1)), arguments: transports)
func anAttemptWithLessThanASecondStillWaitsForItsAnswer(_ transport: any HoldfastTransport)
    async throws
{
    let (node, start) = (try Listener(), ContinuousClock.now)
    let request = HoldfastRequest(url: node.url, timeout: .milliseconds(900))
    #expect(try await transport.roundTrip(request) == nil)
    #expect(start.duration(to: .now) >= request.timeout)
    withExtendedLifetime(node) {}
}

@Test(arguments: [(nil, 10.0), ("25", 35), ("-1", 10), ("1e99", 10)] as [(String?, Double)])
func anAttemptGetsTenSecondsBeyondTheWaitThatItAsksFor(wait: String?, seconds: Double) throws {
    let call = Call("GET", ["changes"], query: ["wait_seconds": wait])
    let node = try #require(URL(string: "http://a:1"))
    #expect(try call.request(to: node, key: nil).timeout == .seconds(seconds))
}
