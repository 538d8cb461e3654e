import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import PaymentPrograms

/// Which events the provider reports to the nodes. Reporting must never delay a payment.
struct ProviderWebhookTests {
    private let directory: TemporaryDirectory
    private let node: StubServer
    private let nodeLoop: EventLoop
    private let provider: ProviderFixture

    init() throws {
        directory = try TemporaryDirectory()
        nodeLoop = try makeLoop()
        node = try StubServer(loop: nodeLoop) { _ in .json(.ok, "") }
        provider = try ProviderFixture(in: directory, webhookURLs: [try node.webhookURL()])
    }

    /// Runs both loops until the node has received `count` events.
    private func hear(_ count: Int) throws {
        try provider.iterate {
            nodeLoop.iterate(waitingAtMost: .zero)
            return node.requests.count >= count
        }
    }

    private var types: [String?] { node.requests.map { $0.json?["type"]?.text } }

    /// Makes a payment that succeeds after its call has been answered.
    private func payLate(_ id: String) throws {
        let reference = try provider.createID(id, token: "tok_slow_2501")
        var reply: Reply?
        try provider.send(.post, "/v1/payments/\(reference)/confirm") { reply = $0 }
        try provider.iterate { (try? provider.fetch(id))?["status"]?.text == "processing" }
        provider.clock.advance(by: Milliseconds(2_500))
        _ = try provider.fetch(id)
        provider.clock.advance(by: Milliseconds(1))
        #expect(try provider.fetch(id).status == 200)
        try provider.iterate { reply != nil }
        #expect(reply?["status"]?.text == "processing", "a node waits for only three seconds")
    }

    @Test func onlyAPaymentThatOutlastsItsCallSendsAWebhook() throws {
        _ = try provider.confirm(try provider.createID("pay_0", token: "tok_slow_0"))
        _ = try provider.confirm(try provider.createID("pay_1"))
        _ = try provider.confirm(try provider.createID("pay_2", token: "tok_declined"))
        _ = try provider.cancel(try provider.createID("pay_3"))
        _ = try provider.confirm(try provider.createID("pay_4", token: "tok_unknown"))
        try payLate("pay_5")
        try hear(1)
        #expect(types == ["payment.succeeded"])
        #expect(node.requests[0].json?["data"]?["attempt_id"]?.text == "pay_5")
    }

    @Test func aRepeatedRefundSendsOneWebhook() throws {
        let id = try provider.createID("pay_1")
        _ = try provider.confirm(id)
        for _ in 0..<3 { _ = try provider.refund("ref_1", of: id, amount: 1) }
        try hear(1)
        try payLate("pay_2")
        try hear(2)
        #expect(types == ["refund.succeeded", "payment.succeeded"])
    }

    /// The node's loop is stalled, so it accepts connections and never answers.
    @Test func aNodeThatHangsDoesNotHoldUpPayments() throws {
        for number in 1...50 {
            let id = try provider.createID("pay_\(number)")
            _ = try provider.confirm(id)
            _ = try provider.refund("ref_\(number)", of: id, amount: 1)
        }
        #expect(try provider.charges().count == 50)
        #expect(node.requests.isEmpty)
        try hear(50)
        let heard = node.requests.compactMap { $0.json?["data"]?["attempt_id"]?.text }
        #expect(Set(heard).count == 50)
    }
}
