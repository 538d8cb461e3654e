import HTTPConnections
import HTTPProtocol
import PaymentPrograms
import Primitives
import SystemIO
import TestSupport

/// A provider and its client on one loop, in one directory. Dropping the fixture simulates a kill:
/// nothing is closed cleanly.
final class ProviderFixture {
    let loop: EventLoop
    /// Shared by provider and client. It advances only when a test moves it.
    let clock = ManualClock()
    let service: ProviderService
    let client: HTTPClient
    let address: SocketAddress

    init(
        in directory: TemporaryDirectory, webhookSecret: String = "secret",
        webhookURLs: [ServerURL] = []
    ) throws {
        loop = try makeLoop(.manual(clock))
        service = try ProviderService(
            loop: loop,
            configuration: ProviderConfiguration(
                listen: [.loopback], directory: directory.path,
                webhookSecret: SavedSecret(file: Array(webhookSecret.utf8)),
                webhookURLs: webhookURLs))
        guard let address = service.address else { throw NeverHappened() }
        self.address = address
        client = HTTPClient(
            loop: loop, addresses: [address], connectionsMax: 512, waitingMax: 100_000,
            limits: HTTPLimits(bodyBytesMax: 64 << 20))
    }

    func iterate(until isDone: () -> Bool) throws {
        try TestSupport.iterate(service.iterate, until: isDone)
    }

    /// Sends a request and doesn't wait for its reply.
    func send(
        _ method: HTTPMethod, _ path: String, _ body: String = "",
        headers: HeaderBlock = HeaderBlock(), completion: @escaping (Reply) -> Void = { _ in }
    ) throws {
        guard let target = RequestTarget(path), let host = HTTPHost("\(address)") else {
            throw NeverHappened()
        }
        let request = HTTPRequest(
            method, target, host: host, headers: headers, body: Array(body.utf8))
        client.send(request, timeout: waitLimit) { result in
            switch result {
            case .success(let response):
                completion(
                    .answer(
                        response.status, try? JSONValue(parsing: response.body)))
            case .failure:
                completion(.noAnswer)
            }
        }
    }

    func call(_ method: HTTPMethod, _ path: String, _ body: String = "") throws -> Reply {
        var reply: Reply?
        try send(method, path, body) { reply = $0 }
        try iterate { reply != nil }
        guard let reply else { throw NeverHappened() }
        return reply
    }

    func create(_ id: String, amount: Int = 4_500, token: String = "tok_visa") throws -> Reply {
        try call(
            .post, "/v1/payments",
            """
            {"attempt_id":"\(id)","amount":\(amount),"currency":"EUR","token":"\(token)"}
            """)
    }

    /// Creates a payment and returns the provider's id for it.
    func createID(_ id: String, amount: Int = 4_500, token: String = "tok_visa") throws
        -> String
    {
        let reply = try create(id, amount: amount, token: token)
        guard let reference = reply["payment_id"]?.text else { throw NeverHappened() }
        return reference
    }

    func confirm(_ payment: String) throws -> Reply {
        try call(.post, "/v1/payments/\(payment)/confirm")
    }

    func cancel(_ payment: String) throws -> Reply {
        try call(.post, "/v1/payments/\(payment)/cancel")
    }

    /// - Parameter more: further members, each after a comma.
    func refund(
        _ refund: String, of payment: String, amount: Int, _ more: String = ""
    ) throws -> Reply {
        try call(
            .post, "/v1/refunds",
            """
            {"refund_id":"\(refund)","payment_id":"\(payment)","amount":\(amount)\(more)}
            """)
    }

    func fetch(_ id: String) throws -> Reply {
        try call(.get, "/v1/payments?attempt_id=\(id)")
    }

    /// Every charge, in the order of capture.
    func charges(_ query: String = "") throws -> [Charge] {
        guard case .array(let charges)? = try call(.get, "/charges\(query)")["data"] else {
            throw NeverHappened()
        }
        return try charges.map { charge in
            guard let id = charge["attempt_id"]?.text, let amount = charge["amount"]?.integer,
                let refunded = charge["amount_refunded"]?.integer
            else { throw NeverHappened() }
            return Charge(id: id, amount: amount, refunded: refunded)
        }
    }
}

struct Charge: Hashable {
    var id: String
    var amount: Int64
    var refunded: Int64
}

/// A response, or the fact that the server closed the connection without one.
enum Reply: Hashable {
    case answer(UInt16, JSONValue?)
    case noAnswer

    var status: UInt16? {
        guard case .answer(let status, _) = self else { return nil }
        return status
    }

    subscript(key: String) -> JSONValue? {
        guard case .answer(_, let value) = self else { return nil }
        return value?[key]
    }
}

extension StubServer {
    /// The webhook URL of the node that this stub stands in for.
    func webhookURL() throws -> ServerURL {
        guard let url = ServerURL("http://\(address)/payments/webhooks/simulated") else {
            throw NeverHappened()
        }
        return url
    }
}
