import HTTPProtocol
import HTTPConnections
import PaymentProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import PaymentPrograms

/// Which node gets a webhook and when, until one accepts it.
struct PaymentNotifierTests {
    private let loop: EventLoop
    private let clock = ManualClock()
    private let nodes: [StubServer]

    init() throws {
        let loop = try makeLoop(.manual(clock))
        self.loop = loop
        nodes = try (0..<3).map { _ in try StubServer(loop: loop) { _ in .json(.ok, "") } }
    }

    private func sender(_ limits: WebhookLimits = .quick) throws -> PaymentNotifier {
        PaymentNotifier(
            loop: loop, secret: SavedSecret(file: Array("secret".utf8)),
            urls: try nodes.map { try $0.webhookURL() },
            eventPrefix: "evt_x", limits: limits)
    }

    private func event(_ number: Int = 1) -> PaymentEvent {
        .payment(
            ProviderPayment(
                id: "pay_\(number)", reference: "pi_\(number)", status: .succeeded,
                amount: 4_500, currency: "EUR"))
    }

    @Test func aWebhookGoesToOneNodeOnce() throws {
        let sender = try sender()
        sender.announce(event())
        try loop.iterate { sender.outstanding == 0 }
        #expect(nodes.map(\.requests.count) == [1, 0, 0])
        #expect(nodes[0].requests[0].path == "/payments/webhooks/simulated")
        #expect(nodes[0].requests[0].head.fields.text("content-type") == "application/json")
        #expect(sender.dropped == 0)
    }

    @Test func aRefusedWebhookGoesToTheNextNodeAtOnce() throws {
        nodes[0].answer = { _ in .json(.serviceUnavailable, "") }
        nodes[1].answer = { _ in .hangUp }
        // The clock is stopped, so a pause would never end.
        let sender = try sender()
        sender.announce(event())
        try loop.iterate { sender.outstanding == 0 }
        #expect(nodes.map(\.requests.count) == [1, 1, 1])
    }

    @Test func aRedirectIsAFailure() throws {
        nodes[0].answer = { _ in .json(.temporaryRedirect, "") }
        let sender = try sender()
        sender.announce(event())
        try loop.iterate { sender.outstanding == 0 }
        #expect(nodes.map(\.requests.count) == [1, 1, 0])
    }

    /// A node that failed is not tried first again until another has failed.
    @Test func laterEventsGoFirstToTheNodeThatAcceptedOne() throws {
        nodes[0].answer = { _ in .json(.serviceUnavailable, "") }
        let sender = try sender()
        for number in 1...5 {
            sender.announce(event(number))
            try loop.iterate { sender.outstanding == 0 }
        }
        #expect(nodes.map(\.requests.count) == [1, 5, 0])
    }

    private func silence(_ node: StubServer) {
        (node.answer, node.probeAnswer) = ({ _ in .silence }, .silence)
    }

    /// - Returns: the time that has passed on the loop's clock.
    @discardableResult
    private func passTime(until isDone: () -> Bool) throws -> Milliseconds {
        let start = loop.now
        for _ in 0..<2_000 where !isDone() {
            clock.advance(by: Milliseconds(10))
            loop.iterate(waitingAtMost: .zero)
        }
        try #require(isDone())
        return loop.now.milliseconds(since: start)
    }

    @Test func aSilentNodeDelaysWebhooksByLessThanTwoSecondsAndOnlyOnce() throws {
        let sender = try sender()
        sender.announce(event())
        try loop.iterate { sender.outstanding == 0 }
        silence(nodes[0])
        // One goes on the kept connection, and the others on new ones.
        for number in 2...4 { sender.announce(event(number)) }
        #expect(try passTime { sender.outstanding == 0 } < .seconds(2))
        #expect(nodes.map(\.requests.count) == [4, 3, 0])
        // The clock is stopped, so a round that includes the silent node would never end.
        var refusals = 2
        for node in nodes[1...] {
            node.answer = { _ in
                refusals -= 1
                return .json(refusals < 0 ? .ok : .serviceUnavailable, "")
            }
        }
        sender.announce(event(5))
        try loop.iterate { sender.outstanding == 0 }
        #expect(nodes.map(\.requests.count) == [4, 5, 1])
    }

    @Test func aSlowNodeThatAnswersProbesIsWaitedFor() throws {
        nodes[0].answer = { _ in .silence }
        let sender = try sender()
        sender.announce(event())
        try passTime { nodes[0].probeCount == 10 }
        nodes[0].release(.json(.ok, ""))
        try loop.iterate { sender.outstanding == 0 }
        #expect(nodes.map(\.requests.count) == [1, 0, 0])
    }

    @Test func theLastNodeThatIsLeftIsWaitedForEvenIfItIsSilent() throws {
        nodes.forEach(silence)
        let sender = try sender()
        sender.announce(event())
        let end = loop.now + .seconds(8)
        try passTime { loop.now >= end }
        nodes[2].release(.json(.ok, ""))
        try loop.iterate { sender.outstanding == 0 }
        #expect(nodes.map(\.requests.count) == [1, 1, 1])
    }

    @Test func aWebhookIsRetriedUntilANodeAcceptsIt() throws {
        var refusals = 0
        for node in nodes {
            node.answer = { _ in
                refusals += 1
                return refusals <= 7 ? .json(.serviceUnavailable, "") : .json(.ok, "")
            }
        }
        let sender = try sender()
        sender.announce(event())
        try loop.iterate {
            clock.advance(by: Milliseconds(1))
            return sender.outstanding == 0
        }
        #expect(nodes.map(\.requests.count) == [3, 3, 2])
        #expect(Set(nodes.flatMap(\.requests).map(\.body)).count == 1)
        #expect(sender.dropped == 0)
    }

    @Test func aWebhookIsDroppedAfterTheLastRound() throws {
        for node in nodes { node.answer = { _ in .json(.badRequest, "") } }
        var limits = WebhookLimits.quick
        limits.roundsMax = 4
        let sender = try sender(limits)
        sender.announce(event())
        try loop.iterate {
            clock.advance(by: Milliseconds(1))
            return sender.outstanding == 0
        }
        #expect(nodes.map(\.requests.count) == [4, 4, 4])
        #expect(sender.dropped == 1)
    }

    @Test func eventsHaveUniqueIDs() throws {
        let sender = try sender()
        for number in 1...3 { sender.announce(event(number)) }
        try loop.iterate { sender.outstanding == 0 }
        let ids = nodes[0].requests.compactMap { $0.json?["id"]?.text }
        #expect(Set(ids) == ["evt_x_1", "evt_x_2", "evt_x_3"])
    }

    /// No node answers. The backlog is bounded, and the rest is left to the nodes' polls.
    @Test func eventsBeyondTheBacklogLimitAreDropped() throws {
        for node in nodes { node.answer = { _ in .silence } }
        var limits = WebhookLimits.quick
        limits.outstandingMax = 10
        let sender = try sender(limits)
        for number in 1...25 { sender.announce(event(number)) }
        #expect(sender.outstanding == 10)
        #expect(sender.dropped == 15)
    }

    @Test func theCallerLearnsWhetherAWebhookWasDelivered() throws {
        var limits = WebhookLimits.quick
        limits.roundsMax = 1
        let sender = try sender(limits)
        var ends: [PaymentNotifier.Outcome] = []
        sender.announce(event()) { ends.append($0) }
        try loop.iterate { ends.count == 1 }
        for node in nodes { node.answer = { _ in .json(.serviceUnavailable, "") } }
        sender.announce(event()) { ends.append($0) }
        try loop.iterate { ends.count == 2 }
        #expect(ends == [.accepted, .dropped])
    }

    @Test func withoutNodesNoWebhookIsQueued() throws {
        let sender = PaymentNotifier(
            loop: loop, secret: SavedSecret(file: [1]), urls: [], eventPrefix: "evt_x")
        sender.announce(event())
        #expect(sender.outstanding == 0)
    }

    @Test func pausesDoubleUpToALimit() {
        let limits = WebhookLimits()
        let pauses = (1...10).map { limits.pause(afterRounds: $0).rawValue }
        #expect(
            pauses == [500, 1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 64_000, 64_000, 64_000])
    }

    @Test(arguments: [
        ("http://127.0.0.1:8101/payments/webhooks/simulated", true), ("http://[::1]:80", true),
        ("http://127.0.0.1:8101?x=1", true), ("https://127.0.0.1:8101/", true),
        ("http://127.0.0.1/", true), ("http://127.0.0.1:99999/", false), ("127.0.0.1:80", false),
        ("http://:80/", false), ("http://127.0.0.1:80/a b", false), ("", false),
    ])
    func aWebhookURLMustBeHTTPWithAKnownHost(text: String, isGood: Bool) {
        #expect((ServerURL(text) != nil) == isGood)
    }
}

extension WebhookLimits {
    /// Short pauses, and far more time for an answer.
    static var quick: WebhookLimits {
        var limits = WebhookLimits()
        limits.timeout = .seconds(3_600)
        limits.pauseMin = Milliseconds(1)
        limits.pauseDoublingsMax = 1
        return limits
    }
}
