import API
import Glibc
import HTTPConnections
package import HTTPProtocol
package import Inventory
import NodeCore
import NodeDirectory
import NodeRuntime
import PaymentProtocol
package import Primitives
package import SystemIO
import Telemetry

// A whole node on which tests stage HTTP requests, to see each answer and what it cost.

/// A node's answer to a request, and what it cost.
package struct StagedAnswer: Sendable {
    package var head: ResponseHead?
    /// For a stream, only its beginning.
    package var body: [UInt8] = []
    /// The size, including the head.
    package var bytes = 0
    /// Processor time of the node's thread in all iterations, and in the longest. An iteration
    /// blocks all other requests.
    package var nanoseconds: UInt64 = 0
    package var longestNanoseconds: UInt64 = 0
    /// Processor time of the process's other threads meanwhile.
    package var otherNanoseconds: Int64 = 0

    /// Zero if the connection ended without an answer.
    package var status: Int { head.map { Int($0.statusCode) } ?? 0 }
}

/// A node on one thread: its core, its request handler and its server. A client on the same thread
/// sends one request at a time. Time passes only while the node waits for it.
package final class NodeStage {
    package static let owner = "boss"
    package static let key = "boss-key"
    package static let shardCount = 8
    package static let start = WallTime(1_795_343_730_000)
    /// Test targets can't find this out themselves, because they are never optimised.
    package static let isOptimised = !_isDebugAssertConfiguration()
    /// The secret of the cluster, and of its payment provider.
    private static let secret = "sixteen bytes ok"
    package static let tokenSecret = "a secret with thirty-two letters"
    // All stages share these, because they take longer to create than everything else.
    private static let metrics = NodeMetrics(shards: [], program: .running)
    private static let documents = Result {
        FixedDocuments(try configuration(shardCount: shardCount))
    }

    let node: SoleNode
    private let clock: ManualClock
    private let loop: EventLoop
    private let handler: RequestHandler
    package let address: SocketAddress
    private var buffer = [UInt8](repeating: 0, count: 1 << 16)

    /// - Parameters:
    ///   - inventory: with every shard at the same entry.
    ///   - hasLimits: whether calls are counted by user and address.
    package convenience init(_ inventory: consuming Inventory, hasLimits: Bool = true) throws {
        let now = Instant(monotonic: .zero + .seconds(3_600), wall: Self.start)
        let configuration = try Self.configuration(shardCount: inventory.shardCount)
        try self.init(
            SoleNode.State(configuration.core, inventory, at: now), at: now, hasLimits: hasLimits)
    }

    init(_ state: consuming SoleNode.State, at now: Instant, hasLimits: Bool = true) throws {
        let configuration = try Self.configuration(
            shardCount: state.core.inventory.shardCount, hasLimits: hasLimits)
        clock = ManualClock(at: now)
        loop = try EventLoop(wakeup: Wakeup(), clock: .manual(clock))
        node = SoleNode(state, loop)
        let listener = try ListeningSocket(at: .ipv4(0x7F00_0001, port: 0))
        address = listener.address
        handler = RequestHandler(
            loop: loop, configuration: configuration, fixed: try Self.documents.get(),
            metrics: Self.metrics, node: node)
        handler.serve(
            try HTTPServer(
                loop: loop, listener: listener, limits: configuration.server, service: handler))
        handler.learn(node.state.core.inventory.keyring)
        pass(.zero)
    }

    private static func configuration(shardCount: Int, hasLimits: Bool = true) throws
        -> NodeConfiguration
    {
        let url = "http://127.0.0.1:8101"
        // These limits refuse nothing here, but they read addresses and users.
        let limits = (hasLimits ? ["holds", "joins", "wishes", "payments"] : []).flatMap { calls in
            ["user", "address"].map {
                #"{"calls": "\#(calls)", "by": "\#($0)", "quota": 1000000, "window_seconds": 1}"#
            }
        }.joined(separator: ",")
        let text = """
            {"cluster_id": "00112233445566778899aabbccddeeff", "node_id": 1, "data_dir": "data",
            "http_listen": "127.0.0.1:0", "raft_listen": "127.0.0.1:0", "http_url": "\(url)",
            "members": [{"node_id": 1, "raft_address": "a:9101", "http_url": "\(url)"}],
            "cluster_secret": "\(secret)", "shards": \(shardCount),
            "payment_provider": {"kind": "simulated", "url": "http://127.0.0.1:10100",
            "webhook_secret_file": "hook"},
            "buyer_tokens": [{"kid": "shop", "secret_file": "tokens"}],
            "open_sales": true, "trusted_proxies": ["127.0.0.1"], "limits": [\(limits)],
            "seats_per_hold_max": 100, "api_keys": [{"name": "\(owner)", "role": "admin",
            "sha256": "\(Hex.encode(SHA256.digest(Array(key.utf8)).bytes))"}]}
            """
        return try NodeConfiguration(file: "node.json") { path in
            Array(
                (path.hasSuffix("hook") ? secret : path.hasSuffix("tokens") ? tokenSecret : text)
                    .utf8)
        }
    }

    var now: Instant { clock.now }

    /// The value of `Stripe-Signature` with which the provider would send this body.
    package static func signature(of body: [UInt8], at now: WallTime) -> String {
        let secret = SavedSecret(quoted: secret, textBytesMin: 1)
        let codes = WebhookSignature(body, secret: secret, at: now).codes
        return "t=\(now.rawValue / 1_000)" + codes.map { ",v1=" + Hex.encode($0) }.joined()
    }

    package func iterate() {
        loop.iterate(waitingAtMost: .zero)
        node.iterate(with: handler)
    }

    /// Jumps ahead in time, as for a paused process, and lets the node do what is due.
    func pass(_ span: Milliseconds) {
        clock.advance(by: span)
        var iterations = span > .zero ? 20 : 1
        while iterations > 0 || !node.isSettled {
            iterations -= 1
            invariant(iterations > -1_000, "the node has no end of work after \(span.rawValue) ms")
            if iterations > 0 || node.isSettled || !node.state.core.isLeading {
                clock.advance(by: Milliseconds(100))
            }
            iterate()
        }
    }

    /// Sends a request on a connection of its own. The answer has no status if there was none
    /// within a minute.
    package func send(_ request: [UInt8]) throws -> StagedAnswer {
        let socket = try StreamSocket.connect(to: address)
        // A reset, so that millions of closed connections don't use up the ports.
        var reset = linger(l_onoff: 1, l_linger: 0)
        setsockopt(
            socket.descriptor.rawValue, SOL_SOCKET, SO_LINGER, &reset,
            socklen_t(MemoryLayout<linger>.size))
        var output = OutputBuffer(byteLimit: .max)
        output.append(request)
        var received: [UInt8] = []
        var answer = StagedAnswer()
        var quietIterations = 0
        let others = Self.otherThreadsNanoseconds()
        let deadline = clock.now.monotonic + .seconds(60)
        exchange: while clock.now.monotonic < deadline {
            let before = (output.count, received.count)
            if !output.isEmpty, (try? output.flush(to: socket)) == nil {
                output = OutputBuffer(byteLimit: .max)
            }
            let start = ProcessUsage.threadCPUNanoseconds()
            iterate()
            let span = ProcessUsage.threadCPUNanoseconds() - start
            answer.nanoseconds += span
            answer.longestNanoseconds = max(answer.longestNanoseconds, span)
            receiving: while true {
                switch (try? socket.receiveBytes(into: &buffer)) ?? .closed {
                case .wouldBlock: break receiving
                case .bytes(let count): received += buffer[..<count]
                case .closed: break exchange
                }
            }
            guard !handler.waitsForOtherThreads else {
                usleep(100)
                continue
            }
            quietIterations = before == (output.count, received.count) ? quietIterations + 1 : 0
            // A stream has no end.
            if quietIterations > 20, !received.isEmpty { break }
            if quietIterations > 10, node.isSettled { clock.advance(by: Milliseconds(50)) }
            if quietIterations > 1_000 { clock.advance(by: Milliseconds(10)) }
        }
        answer.otherNanoseconds = Self.otherThreadsNanoseconds() - others
        answer.read(received, answering: request.starts(with: "HEAD".utf8) ? .head : .get)
        return answer
    }

    private static func otherThreadsNanoseconds() -> Int64 {
        Int64(ProcessUsage.processCPUNanoseconds()) - Int64(ProcessUsage.threadCPUNanoseconds())
    }
}

extension StagedAnswer {
    fileprivate mutating func read(_ received: [UInt8], answering method: HTTPMethod) {
        bytes = received.count
        var parser = ResponseParser(limits: HTTPLimits(headBytesMax: 65_535, bodyBytesMax: .max))
        parser.feed(received)
        parser.receiveClose()
        guard case .head(let found) = parser.next(answering: method) else { return }
        head = found
        while case .bodyPart(let part) = parser.next(answering: method) { body += part }
    }
}
