import HTTPConnections
import HTTPProtocol
import Primitives
import ProviderStandIns
import PaymentPrograms
@testable import holdfast_stand_in
import SystemIO
import TestSupport

/// A stand-in for Stripe and a shop on one loop. Dropping it simulates a kill: nothing is closed.
final class ServiceFixture {
    let loop: EventLoop
    let clock = ManualClock()
    let service: StandInService<StripeAccount>
    let client: HTTPClient
    let host: HTTPHost

    init(
        in directory: TemporaryDirectory, webhookURL: ServerURL? = nil, seed: UInt64? = nil,
        misbehaviour: Misbehaviour = .none, loop: EventLoop? = nil
    ) throws {
        self.loop = try loop ?? makeLoop(.manual(clock))
        service = try StandInService(
            loop: self.loop, listen: [.loopback], directory: directory.path,
            provider: StripeStandIn(
                key: "sk_test_1", webhookSecrets: WebhookSecrets("whsec_1"),
                misbehaviour: misbehaviour, limits: .unlimited),
            seed: seed, webhookURL: webhookURL)
        guard let address = service.address, let host = HTTPHost("\(address)") else {
            throw NeverHappened()
        }
        self.host = host
        client = HTTPClient(
            loop: self.loop, addresses: [address], connectionsMax: 8, waitingMax: 64)
    }

    func iterate(until isDone: () -> Bool) throws {
        try TestSupport.iterate(service.iterate, until: isDone)
    }

    /// Nil if the connection broke.
    func call(_ method: HTTPMethod, _ path: String, _ body: String = "") throws -> JSONValue? {
        guard let target = RequestTarget(path) else { throw NeverHappened() }
        var headers = HeaderBlock()
        headers.add("Authorization", "Bearer sk_test_1")
        headers.add("Content-Type", "application/x-www-form-urlencoded")
        let request = HTTPRequest(
            method, target, host: host, headers: headers, body: Array(body.utf8))
        var answer: JSONValue??
        client.send(request, timeout: waitLimit) { result in
            answer = .some((try? result.get()).flatMap { try? JSONValue(parsing: $0.body) })
        }
        try iterate { answer != nil }
        return answer ?? nil
    }

    /// Pays and returns the intent's id.
    @discardableResult
    func pay(_ attempt: String) throws -> String {
        let created = try call(
            .post, "/v1/payment_intents",
            "amount=4500&currency=eur&payment_method_types[]=card"
                + "&metadata[holdfast_attempt]=\(attempt)"
        )
        guard let id = created?["id"]?.text else { throw NeverHappened() }
        _ = try call(.post, "/v1/payment_intents/\(id)/confirm", "payment_method=pm_card_visa")
        return id
    }

    func paidAttempts() throws -> [String] {
        guard case .array(let charges)? = try call(.get, "/charges")?["data"] else {
            throw NeverHappened()
        }
        return charges.compactMap { $0["attempt_id"]?.text }
    }
}
