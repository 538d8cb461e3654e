import Primitives
import SystemIO
import Testing

@testable import holdfast_bench

struct CallOutcomeTests {
    @Test(arguments: [
        (AttemptResult.status(200), CallOutcome.definite), (.status(201), .definite),
        (.status(202), .definite), (.status(204), .definite), (.status(402), .definite),
        (.status(404), .definite), (.status(409), .definite), (.status(410), .definite),
        (.status(422), .definite), (.status(500), .definite), (.status(307), .redirected),
        (.status(503), .retryElsewhere), (.status(429), .retrySameNode),
        (.status(504), .retrySameNode),
        (.unreachable, .retryElsewhere), (.lost, .retryElsewhere),
    ])
    func anAnswerIsDefiniteOrTheCallIsRepeated(result: AttemptResult, outcome: CallOutcome) {
        #expect(CallOutcome(result) == outcome)
    }

    @Test func theFirstRedirectsAreFollowedAtOnce() {
        #expect(CallOutcome.redirected.pause(afterAttempt: 1) == .zero)
        #expect(CallOutcome.redirected.pause(afterAttempt: 2) == .zero)
        #expect(CallOutcome.redirected.pause(afterAttempt: 3) > .zero)
    }

    @Test(arguments: [CallOutcome.retryElsewhere, .retrySameNode])
    func pausesGrowUpToALimit(outcome: CallOutcome) {
        let pauses = (1...40).map { outcome.pause(afterAttempt: $0) }
        #expect(pauses[0] == Milliseconds(5))
        #expect(pauses == pauses.sorted())
        #expect(pauses.last == Milliseconds(20))
    }

    @Test func attemptsAreCountedByReason() {
        var tally = CallTally()
        let results: [AttemptResult] = [
            .status(307), .status(503), .status(429), .status(504), .lost, .unreachable, .lost,
        ]
        for result in results { tally.count(result) }
        #expect(
            tally
                == CallTally(
                    redirected: 1, unavailable: 2, outcomeUnknown: 1, lost: 2, refused: 1))
        #expect(
            tally.text
                == "redirected 1, unavailable 2, outcome unknown 1, lost 2, unreachable 1")
    }
}

struct ClusterNodesTests {
    private let nodes = ClusterNodes([
        .ipv4(0x7F00_0001, port: 8_101), .ipv4(0x7F00_0001, port: 8_102),
        .ipv4(0x7F00_0001, port: 8_103),
    ])

    @Test func aLocationNamesTheLeader() {
        nodes.follow(location: "http://127.0.0.1:8103/events/evt_1/reservations")
        #expect(nodes.leader == NodeIndex(2))
        nodes.follow(location: "http://127.0.0.1:8102")
        #expect(nodes.leader == NodeIndex(1))
    }

    @Test(arguments: [
        "", "/events", "https://127.0.0.1:8102/", "http://127.0.0.1:9999/", "http://leader/",
    ])
    func anUnknownLocationChangesNothing(location: String) {
        nodes.follow(location: location)
        #expect(nodes.leader == NodeIndex(0))
    }

    @Test func aSuspectedLeaderIsReplacedByTheNextNode() {
        nodes.suspect(NodeIndex(0))
        #expect(nodes.leader == NodeIndex(1))
        // A late report about a node that is already suspected.
        nodes.suspect(NodeIndex(0))
        #expect(nodes.leader == NodeIndex(1))
        nodes.suspect(NodeIndex(1))
        nodes.suspect(NodeIndex(2))
        #expect(nodes.leader == NodeIndex(0))
    }
}
