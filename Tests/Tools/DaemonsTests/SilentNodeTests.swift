import CommandSupport
import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

/// The client of the commands and daemons, while one node answers nothing at all.
struct SilentNodeTests {
    private let shell: Shell
    private let silent: StubServer
    private let liveURL: String
    private let silentURL: String

    init() throws {
        shell = try Shell { _ in .json(.ok, "{}") }
        silent = try StubServer(loop: shell.loop) { _ in .silence }
        silent.probeAnswer = .silence
        (liveURL, silentURL) = ("http://\(shell.node.address)", "http://\(silent.address)")
    }

    /// - Returns: the reason of the failure, or nil.
    private func call(
        _ nodes: [String], _ work: @escaping @Sendable (ClusterClient) throws -> Void
    ) throws -> String? {
        try shell.run {
            do {
                let client = try ClusterClient(keyFile: nil)
                client.nodes = nodes
                try work(client)
                return nil
            } catch {
                return "\(error)"
            }
        }
    }

    @Test func anIdempotentWriteLeavesASilentNodeAndDoesNotReturnToIt() throws {
        let failure = try call([silentURL, liveURL]) { client in
            for _ in 1...3 {
                _ = try client.answerOfAnyNode(
                    to: .init(method: .put, url: "/a", retryPolicy: .always))
            }
        }
        #expect(failure == nil)
        #expect(silent.requests.count == 1 && silent.probeCount > 0)
        #expect(shell.requests == ["PUT /a", "PUT /a", "PUT /a"])
    }

    @Test func attemptsOfOneWriteShareAnIDAndTheNextWriteHasAnother() throws {
        let failure = try call([silentURL, liveURL]) { client in
            for _ in 1...2 {
                _ = try client.answerOfAnyNode(
                    to: .init(method: .put, url: "/a", retryPolicy: .always))
            }
        }
        let ids = (silent.requests + shell.node.requests).map {
            $0.head.fields.text("holdfast-call")
        }
        #expect(failure == nil && ids.count == 3 && !ids.contains(nil))
        #expect(ids[0] == ids[1] && ids[1] != ids[2])
    }

    @Test func refusalAfterALostAttemptDoesNotClaimThatNothingWasDone() throws {
        shell.node.answer = { _ in .json(.conflict, #"{"detail":"No. Nothing was done."}"#) }
        let failure = try call([silentURL, liveURL]) {
            _ = try $0.answerOfAnyNode(to: .init(method: .put, url: "/a", retryPolicy: .always))
        }
        #expect(failure == "No.\nAn attempt got no answer, so the change may have been made.")
    }

    @Test func aKeyThatARemovedNodeRefusesIsTriedAtTheNextNode() throws {
        silent.answer = { .json($0.path == "/readyz" ? .serviceUnavailable : .unauthorized, "{}") }
        let failure = try call([silentURL, liveURL]) {
            _ = try $0.answerOfAnyNode(to: .init(method: .get, url: "/a"))
        }
        #expect(failure == nil)
    }

    @Test func aDownloadFromASilentNodeFailsLongBeforeItsTimeout() throws {
        let failure = try call([liveURL]) { [silentURL] client in
            try client.stream("\(silentURL)/a", silence: .seconds(30)) { _, _ in .more }
        }
        #expect(failure?.hasSuffix("it is silent") == true)
    }

    @Test func aReadThatIsRedirectedToASilentLeaderAsksAgainWhoLeads() throws {
        var answers: [StubServer.Answer] = [.redirect("\(silentURL)/a")]
        shell.node.answer = { _ in answers.popLast() ?? .json(.ok, "{}") }
        let failure = try call([]) { [liveURL] in
            _ = try $0.answer(to: .init(method: .get, url: "\(liveURL)/a"))
        }
        #expect(failure == nil)
        #expect(silent.requests.count == 1 && silent.probeCount > 0)
    }

    @Test func aRedirectedWriteThatIsNotIdempotentIsNeverSentTwice() throws {
        var answers: [StubServer.Answer] = [.hangUp]
        silent.answer = { _ in answers.popLast() ?? .json(.ok, "{}") }
        shell.node.answer = { [silentURL] _ in .redirect("\(silentURL)/a") }
        let failure = try call([liveURL, silentURL]) { [liveURL] in
            try $0.change(.post, "\(liveURL)/a")
        }
        #expect(failure?.contains("doesn't answer") == true)
        #expect(silent.requests.count == 1)
    }
}
