import HTTPProtocol
import HTTPConnections
import PaymentProviders
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import PaymentGateway

struct ProviderLinkTests {
    private let loop: EventLoop

    init() throws { loop = try makeLoop() }

    private func link(to base: String) -> ProviderLink {
        ProviderLink(loop: loop, base: base, callsMax: 4, timeout: .seconds(3_600))
    }

    private func answer(
        to request: WebRequest, by link: ProviderLink
    ) throws -> ProviderAnswer {
        link.send(request, as: 7)
        var answers: [ProviderAnswer] = []
        try iterate({ loop.iterate(waitingAtMost: Milliseconds(5)) }) {
            answers += link.takeAnswers()
            return !answers.isEmpty
        }
        #expect(answers.count == 1)
        #expect(answers[0].call == 7)
        return answers[0]
    }

    @Test func aCallGetsItsAnswer() throws {
        let server = try StubServer(loop: loop) { _ in .json(.paymentRequired, "{}") }
        let link = link(to: "http://\(server.address)/base")
        let request = WebRequest(
            "POST", "/v1/x?a=%5B1%5D", headers: ["Authorization": "Bearer 1"],
            body: Array("a=1".utf8))
        for count in 1...2 {
            let response = try #require(try answer(to: request, by: link).response)
            #expect(response.status == 402)
            #expect(response.headers["content-length"] == "2")
            #expect(response.body == Array("{}".utf8))
            #expect(server.requests.count == count)
        }
        let received = try #require(server.requests.first)
        #expect(received.head.method == .post)
        #expect(Array(received.head.pathAndQuery) == Array("/base/v1/x?a=%5B1%5D".utf8))
        #expect(received.head.fields.text("authorization") == "Bearer 1")
        #expect(received.body == request.body)
    }

    /// A list of a hundred Stripe payments takes a few hundred KiB.
    @Test func aLongListIsRead() throws {
        let list = String(repeating: "x", count: 500_000)
        let server = try StubServer(loop: loop) { _ in .json(.ok, list) }
        let link = link(to: "http://\(server.address)")
        let response = try answer(to: WebRequest("GET", "/"), by: link).response
        #expect(response?.body.count == 500_000)
    }

    /// The target of a redirect must not get our key.
    @Test func aRedirectIsReturnedNotFollowed() throws {
        let other = try StubServer(loop: loop) { _ in .json(.ok, "{}") }
        let server = try StubServer(loop: loop) { _ in .redirect("http://\(other.address)/") }
        let link = link(to: "http://\(server.address)")
        #expect(try answer(to: WebRequest("GET", "/"), by: link).response?.status == 307)
        #expect(other.requests.isEmpty)
    }

    @Test func anAuthenticationChallengeIsReturnedAsIs() throws {
        let server = try StubServer(loop: loop) { _ in .challenge("{}") }
        let link = link(to: "http://\(server.address)")
        for count in 1...10 {
            let response = try answer(to: WebRequest("GET", "/"), by: link).response
            #expect(response?.status == 401 && response?.body == Array("{}".utf8))
            #expect(server.requests.count == count)
        }
    }

    @Test func aRefusedConnectionGivesNoResponse() throws {
        let address: SocketAddress
        do { address = try ListeningSocket(at: .loopback).address }
        let found = try answer(
            to: WebRequest("GET", "/"), by: link(to: "http://\(address)"))
        #expect(found.response == nil)
        #expect(!found.failure.isEmpty)
    }

    /// A server without TLS stands in for any server that can't prove its identity.
    @Test func anUnverifiedServerGetsNoRequest() throws {
        let server = try StubServer(loop: loop) { _ in .json(.ok, "{}") }
        let link = link(to: "https://\(server.address)")
        #expect(try answer(to: WebRequest("GET", "/"), by: link).response == nil)
        #expect(server.requests.isEmpty)
    }
}
