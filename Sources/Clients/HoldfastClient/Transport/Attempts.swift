import Foundation

/// Decides which node to try next for one request, and when, by the rules of
/// the API reference, "Any node may be asked". It has no clock and no connection.
struct Attempts {
    /// The result of an attempt.
    enum Outcome: Hashable {
        /// 2xx or 4xx: the final answer.
        case answered
        /// 307 to this node.
        case redirected(URL)
        /// 503: nothing was done.
        case unavailable(retryAfter: Duration?)
        /// 504, or no answer: the request may have taken effect.
        case unknown
        /// No answer, and the client gave up early because the node doesn't answer probes either
        /// (`Silence`). The request may have taken effect.
        case silent
    }

    struct Step: Hashable {
        var node: URL
        /// How long to wait first.
        var pause: Duration
    }

    /// Just after a change of leader, nodes may redirect a client back and forth.
    private static let redirectsMax = 5
    private static let pauseMin = Duration.milliseconds(100)
    private static let pauseMax = Duration.seconds(2)
    /// An abandoned attempt's connection must be closed before the next attempt. Foundation's
    /// client closes it just after the transfer has ended, and doesn't say when (Swift 6.3).
    private static let closingTime = Duration.milliseconds(20)

    private let nodes: [URL]
    private let isSilent: (URL) -> Bool
    private var nodeIndex: Int
    private var pause = pauseMin
    private var redirects = 0
    /// The number of nodes that have answered 503 since the last pause.
    private var unavailable = 0

    /// The node to try first.
    let first: URL

    init(nodes: [URL], isSilent: @escaping (URL) -> Bool = { _ in false }) {
        self.nodes = nodes
        self.isSilent = isSilent
        nodeIndex = nodes.firstIndex { !isSilent($0) } ?? 0
        first = nodes[nodeIndex]
    }

    /// The next step after this outcome, or nil if the request is finished.
    mutating func next(after outcome: Outcome) -> Step? {
        switch outcome {
        case .answered: return nil
        case .redirected(let node):
            redirects += 1
            if redirects > Self.redirectsMax || isAvoided(node) { return afterBackoff() }
            return Step(node: node, pause: .zero)
        case .unavailable(let retryAfter):
            unavailable += 1
            guard unavailable >= nodes.count else { return Step(node: nextNode(), pause: .zero) }
            var step = afterBackoff()
            step.pause = max(step.pause, retryAfter ?? .zero)
            return step
        case .unknown: return afterBackoff()
        case .silent: return Step(node: nextNode(), pause: Self.closingTime)
        }
    }

    /// Whether to skip the node. Silent nodes are skipped until the pause has grown to its maximum.
    /// By then the other nodes have failed several times, so every node is worth trying.
    private func isAvoided(_ node: URL) -> Bool { isSilent(node) && pause < Self.pauseMax }

    /// Tries another node after a pause, which grows each time.
    private mutating func afterBackoff() -> Step {
        defer { pause = min(pause * 2, Self.pauseMax) }
        redirects = 0
        unavailable = 0
        return Step(node: nextNode(), pause: pause)
    }

    private mutating func nextNode() -> URL {
        let rotation = (1...nodes.count).map { (nodeIndex + $0) % nodes.count }
        nodeIndex = rotation.first { !isAvoided(nodes[$0]) } ?? rotation[0]
        return nodes[nodeIndex]
    }
}
