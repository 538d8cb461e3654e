import Foundation
import Testing

@testable import HoldfastClient

// Which node the client asks next, depending on the last result.

private let nodes = (1...3).compactMap { URL(string: "http://node-\($0):8100") }

private func step(_ number: Int, _ milliseconds: Int) -> Attempts.Step {
    Attempts.Step(node: nodes[number - 1], pause: .milliseconds(milliseconds))
}

@Test func anAnswerEndsTheAttempts() {
    var attempts = Attempts(nodes: nodes)
    #expect(attempts.first == nodes[0])
    #expect(attempts.next(after: .answered) == nil)
}

@Test func aRedirectIsFollowedAtOnce() {
    var attempts = Attempts(nodes: nodes)
    #expect(attempts.next(after: .redirected(nodes[2])) == step(3, 0))
}

@Test func aRedirectLoopIsAbandoned() {
    var attempts = Attempts(nodes: nodes)
    for _ in 1...5 { #expect(attempts.next(after: .redirected(nodes[2])) == step(3, 0)) }
    #expect(attempts.next(after: .redirected(nodes[2])) == step(2, 100))
    #expect(attempts.next(after: .redirected(nodes[2])) == step(3, 0))
}

/// 503 means that nothing was done, so another node may do it now.
@Test func anUnavailableNodeIsSkippedAtOnce() {
    var attempts = Attempts(nodes: nodes)
    #expect(attempts.next(after: .unavailable(retryAfter: .seconds(1))) == step(2, 0))
    #expect(attempts.next(after: .unavailable(retryAfter: .seconds(1))) == step(3, 0))
    #expect(attempts.next(after: .unavailable(retryAfter: .seconds(1))) == step(1, 1_000))
    #expect(attempts.next(after: .unavailable(retryAfter: nil)) == step(2, 0))
}

@Test func aSingleNodesRetryAfterIsRespected() {
    var attempts = Attempts(nodes: [nodes[0]])
    #expect(attempts.next(after: .unavailable(retryAfter: .seconds(3))) == step(1, 3_000))
    #expect(attempts.next(after: .unavailable(retryAfter: nil)) == step(1, 200))
}

@Test func pausesGrowAfterUnansweredAttempts() {
    var attempts = Attempts(nodes: nodes)
    let pauses = (1...7).map { _ in attempts.next(after: .unknown)?.pause }
    #expect(pauses == [100, 200, 400, 800, 1_600, 2_000, 2_000].map { .milliseconds($0) })
}
