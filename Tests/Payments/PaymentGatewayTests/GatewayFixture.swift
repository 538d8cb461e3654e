import HTTPConnections
import HTTPProtocol
import PaymentPrograms
import PaymentProviders
import Primitives
import SystemIO
import Telemetry
import TestSupport

@testable import PaymentGateway

/// A gateway, nodes that receive its notices, and a client that calls it as a node does, on one
/// loop. The provider is a stub server or a stand-in.
final class GatewayFixture {
    let loop: EventLoop
    let nodes: [StubServer]
    let gateway: PaymentGateway
    private let client: HTTPClient
    private var replies: [Reply] = []

    init(
        provider: SocketAddress, loop: EventLoop, adapter: (any ProviderAdapter)? = nil,
        _ adjust: (inout CallLimits) -> Void = { _ in }
    ) throws {
        self.loop = loop
        let nodes = try (0..<2).map { _ in
            try StubServer(loop: loop) { _ in .json(.ok, #"{"received":true}"#) }
        }
        self.nodes = nodes
        let urls = nodes.compactMap {
            ServerURL("http://\($0.address)/payments/webhooks/stripe")
        }
        var configuration = GatewayConfiguration(
            listen: [.loopback],
            adapter: adapter
                ?? StripeAdapter(
                    key: "sk_test_1", webhookSecrets: [Array("whsec_1".utf8)],
                    returnURL: "http://shop.example/back", publishableKey: "pk_test_1"),
            providerURL: "http://\(provider)", nodes: urls,
            nodeSecret: SavedSecret(file: Array("secret".utf8)))
        configuration.limits.pauseMin = Milliseconds(1)
        configuration.limits.pauseMax = Milliseconds(1)
        adjust(&configuration.limits)
        gateway = try PaymentGateway(
            loop: loop, configuration: configuration,
            logger: Logger(level: .error, node: nil, now: SystemClock.wallNow, sink: { _ in }))
        guard let address = gateway.address else { throw NeverHappened() }
        client = HTTPClient(loop: loop, addresses: [address], connectionsMax: 64, waitingMax: 64)
    }

    /// Uses short iterations, because a stand-in on the same loop may consume an answer's wakeup.
    func iterate(until isDone: () -> Bool) throws {
        try TestSupport.iterate({ gateway.iterate(waitingAtMost: Milliseconds(5)) }, until: isDone)
    }

    /// An answer's status and body.
    typealias Reply = (status: UInt16, body: JSONValue?)

    func send(
        _ method: HTTPMethod, _ path: String, _ body: String = "", headers: HeaderBlock? = nil,
        completion: @escaping (Reply) -> Void
    ) throws {
        guard let target = RequestTarget(path), let host = HTTPHost("gateway") else {
            throw NeverHappened()
        }
        var own = HeaderBlock()
        own.add("Idempotency-Key") { $0 += "key:\(path.utf8.count)".utf8 }
        let request = HTTPRequest(
            method, target, host: host, headers: headers ?? own, body: Array(body.utf8))
        client.send(request, timeout: .seconds(3_600)) { result in
            guard let response = try? result.get() else { return completion((0, nil)) }
            completion((response.status, try? JSONValue(parsing: response.body)))
        }
    }

    func call(
        _ method: HTTPMethod, _ path: String, _ body: String = "", headers: HeaderBlock? = nil
    ) throws -> Reply {
        var reply: Reply?
        try send(method, path, body, headers: headers) { reply = $0 }
        try iterate { reply != nil }
        guard let reply else { throw NeverHappened() }
        return reply
    }

    func create(_ id: String = "pay_1", token: String = "pm_card_visa") throws -> Reply {
        try call(
            .post, "/v1/payments",
            #"{"attempt_id":"\#(id)","amount":4500,"currency":"EUR","token":"\#(token)"}"#)
    }

    /// Sends a create that lets the gateway confirm. `outcome` returns its answer.
    func purchase(token: String = "pm_1", address: String? = nil, age: Int64 = 0) throws {
        var headers = HeaderBlock()
        headers.add("Holdfast-Confirm", fixed: "pay_1:confirm:1")
        if let address { headers.add("Holdfast-Receipt-Email") { $0 += address.utf8 } }
        let body =
            #"{"attempt_id":"pay_1","amount":4500,"currency":"EUR","token":"\#(token)","#
            + #""created":\#(loop.instant.wall.rawValue / 1_000 - age)}"#
        try send(.post, "/v1/payments", body, headers: headers) { [unowned self] in
            replies.append($0)
        }
    }

    /// Waits for the purchase's answer, and returns the payment's status or the HTTP status.
    func outcome() throws -> String {
        try iterate { !replies.isEmpty }
        let reply = replies.removeFirst()
        return reply.body?["status"]?.text ?? "\(reply.status)"
    }

    /// The statuses in the notices that the nodes have received.
    var notices: [String?] { nodes.flatMap(\.requests).map { $0.json?["data"]?["status"]?.text } }

    func metrics() throws -> String {
        let response = gateway.metrics.response
        return String(decoding: response.body, as: UTF8.self)
    }
}

extension StubServer {
    /// Stripe's answer for a payment in this status.
    static func intent(_ status: String, id: String = "pi_1") -> Answer {
        .json(
            .ok,
            #"{"id":"\#(id)","object":"payment_intent","status":"\#(status)","amount":4500,"#
                + #""amount_received":4500,"currency":"eur","#
                + #""metadata":{"holdfast_attempt":"pay_1"}}"#)
    }
}
