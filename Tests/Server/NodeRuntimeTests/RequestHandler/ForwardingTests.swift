import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Raft
import Testing
import Wire

@testable import NodeRuntime

// Requests that a follower forwards, and forwarded requests that a leader receives.

private let path = "/reservations/hold_001g0000000000000000000000006"
private let leader = LeaderHint(leader: NodeID(1), term: Term(7))

@Suite struct ForwardingTests {
    /// A client whose request has been forwarded to the leader.
    private func forwarded(_ threads: HTTPThreads) throws -> (HandlerStage, WireClient) {
        let stage = try HandlerStage(threads, ["leader_routing": #""forward""#])
        let client = try WireClient(stage)
        try client.send(["DELETE \(path)?_=1"])
        stage.iterate { stage.node.submitted.count == 1 }
        stage.answer(0, .notLeader(leader))
        stage.iterate { stage.node.forwarded.count == 1 }
        return (stage, client)
    }

    private func handler(of stage: HandlerStage) -> any HandlerInterface {
        stage.handlers[RequestID(stage.node.forwarded[0].request.id).handler]
    }

    @Test(arguments: HTTPThreads.allCases)
    func aFollowerRelaysTheLeadersAnswer(_ threads: HTTPThreads) throws {
        let (stage, client) = try forwarded(threads)
        let (request, to) = stage.node.forwarded[0]
        #expect(to == NodeID(1))
        #expect(request.method == "DELETE")
        #expect(request.target == "\(path)?_=1")
        let response = ForwardResponse(
            id: request.id, status: 410, headers: ["Request-Id": "r0"],
            body: Array(#"{"code":"hold_expired"}"#.utf8))
        handler(of: stage).receiveForwardResponse(response)
        // A second answer is ignored.
        handler(of: stage).receiveForwardResponse(response)
        handler(of: stage).peerWasLost(NodeID(1))
        let answer = client.await(1)[0]
        #expect(answer.status == 410)
        #expect(answer.requestID == "r0")
        #expect(answer.body?["code"]?.text == "hold_expired")
        try client.send(["GET /healthz"])
        #expect(client.await(2).map(\.status) == [410, 200])
    }

    /// The request was not executed, and another node may lead by now.
    @Test(arguments: HTTPThreads.allCases)
    func aRequestThatWasNotForwardedIsResubmitted(_ threads: HTTPThreads) throws {
        let (stage, client) = try forwarded(threads)
        handler(of: stage).notForwarded(RequestID(stage.node.forwarded[0].request.id))
        stage.iterate { stage.node.submitted.count == 2 }
        stage.answer(1, .outcome(.released))
        #expect(client.await(1).map(\.status) == [204])
    }

    @Test(arguments: HTTPThreads.allCases)
    func losingTheLeaderMakesTheOutcomeUnknown(_ threads: HTTPThreads) throws {
        let (stage, client) = try forwarded(threads)
        handler(of: stage).peerWasLost(NodeID(3))
        for _ in 0..<5 { stage.iterate() }
        client.receive()
        #expect(client.responses.isEmpty)
        handler(of: stage).peerWasLost(NodeID(1))
        let answer = client.await(1)[0]
        #expect(answer.status == 504)
        #expect(answer.body?["code"]?.text == "outcome_unknown")
    }

    private func forward(_ id: UInt64, padding: Int = 0, to stage: HandlerStage) {
        let headers: ForwardHeaders = ["host": "a", "x": String(repeating: "x", count: padding)]
        stage.receive(
            ForwardRequest(id: id, method: "DELETE", target: path, headers: headers, body: []),
            from: NodeID(3))
    }

    @Test func forwardedRequestsAreSpreadOverTheHTTPThreads() throws {
        let stage = try HandlerStage(.onTwoLoops)
        for id in 0..<64 as Range<UInt64> { forward(id, to: stage) }
        stage.iterate { stage.node.submitted.count == 64 }
        let handlers = stage.node.submitted.map(\.id.handler)
        #expect((0...2).map { number in handlers.count { $0 == number } } == [0, 32, 32])
    }

    @Test func forwardedRequestsCannotFillAnHTTPThreadsMailbox() throws {
        let stage = try HandlerStage(.onTwoLoops)
        forward(1, padding: 9_000, to: stage)
        for link in stage.handlers.dropFirst() {
            for _ in 0..<ForwardRouter.waitingMessagesMax { link.peerWasLost(NodeID(1)) }
        }
        forward(2, to: stage)
        #expect(stage.node.submitted.map(\.id.handler) == [0, 0])
    }

    @Test(arguments: HTTPThreads.allCases)
    func aStoppingNodeWaitsForItsAnswersToPeers(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        forward(1, to: stage)
        for handler in stage.handlers { handler.drain() }
        stage.iterate {
            stage.node.submitted.count == 1 && stage.node.drained == stage.handlers.count - 1
        }
        stage.answer(0, .outcome(.released))
        stage.iterate { stage.node.drained == stage.handlers.count }
        #expect(stage.node.answered.map(\.response.status) == [204])
    }

    @Test(arguments: HTTPThreads.allCases)
    func aFormerLeaderDoesNotForwardAPeersRequestAgain(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads, ["leader_routing": #""forward""#])
        forward(5, to: stage)
        forward(6, to: stage)
        stage.iterate { stage.node.submitted.count == 2 }
        stage.answer(1, .outcome(.released))
        stage.answer(0, .notLeader(leader))
        stage.iterate { stage.node.answered.count == 2 }
        #expect(stage.node.answered.map(\.response.id) == [6, 5])
        #expect(stage.node.answered.map(\.response.status) == [204, 503])
        #expect(stage.node.answered.map(\.peer) == [NodeID(3), NodeID(3)])
        #expect(stage.node.forwarded.isEmpty)
    }
}

private let shopKeys = """
    [{"name": "shop", "role": "buyer", "sha256": \
    "\(Hex.encode(SHA256.digest(Array("shop key".utf8)).bytes))"}]
    """

/// The URL to which a follower redirects the caller, or nil if it forwards the call.
private func redirection(
    _ settings: [String: String], key: String?, to leader: LeaderHint = leader
) throws -> String? {
    let stage = try HandlerStage(
        .onTheNodesThread, settings.merging(["api_keys": shopKeys]) { $1 })
    let client = try WireClient(stage)
    try client.send(["DELETE \(path)?_=1"], key: key)
    stage.iterate { stage.node.submitted.count == 1 }
    stage.answer(0, .notLeader(leader))
    stage.iterate {
        client.receive(); return stage.node.forwarded.count + client.responses.count > 0
    }
    #expect(client.responses.map(\.status) == (stage.node.forwarded.isEmpty ? [307] : []))
    return client.responses.first?.location
}

/// Clients drop their keys when they follow a redirect to another port.
@Test func aRequestWithAKeyIsRedirectedOnlyIfConfigured() throws {
    let url = "http://127.0.0.1:8101\(path)?_=1"
    let redirect = ["leader_routing": #""redirect""#]
    #expect(try redirection([:], key: nil) == url)
    #expect(try redirection([:], key: "shop key") == nil)
    #expect(try redirection(redirect, key: nil) == url)
    #expect(try redirection(redirect, key: "shop key") == url)
}

/// The log's addresses are set with an operator's key, and a client that follows a redirect may
/// send secrets there: its own key, the hold's id, a payment's token.
@Test(arguments: ["forward_keyed", "redirect"], [nil, "shop key"])
func redirectsGoOnlyToAddressesInTheNodesOwnFile(_ routing: String, _ key: String?) throws {
    let settings = ["leader_routing": "\"\(routing)\""]
    var moved = leader
    moved.httpURL = "http://127.0.0.1:666"
    #expect(try redirection(settings, key: key, to: moved) == nil)
    let nonMember = LeaderHint(leader: NodeID(9), term: Term(7), httpURL: "http://127.0.0.1:8101")
    #expect(try redirection(settings, key: key, to: nonMember) == nil)
}
