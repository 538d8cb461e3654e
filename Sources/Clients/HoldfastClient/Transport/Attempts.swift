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

    private let nodes: [URL]
    private var place = 0
    private var pause = pauseMin
    private var redirects = 0
    /// The number of nodes that have answered 503 since the last pause.
    private var unavailable = 0

    init(nodes: [URL]) { self.nodes = nodes }

    /// The node to try first.
    var first: URL { nodes[0] }

    /// The next step after this outcome, or nil if the request is finished.
    mutating func next(after outcome: Outcome) -> Step? {
        switch outcome {
        case .answered: return nil
        case .redirected(let node):
            redirects += 1
            guard redirects > Self.redirectsMax else { return Step(node: node, pause: .zero) }
            return later()
        case .unavailable(let retryAfter):
            unavailable += 1
            guard unavailable >= nodes.count else { return Step(node: another(), pause: .zero) }
            var step = later()
            step.pause = max(step.pause, retryAfter ?? .zero)
            return step
        case .unknown: return later()
        }
    }

    /// Tries another node after a pause, which grows each time.
    private mutating func later() -> Step {
        defer { pause = min(pause * 2, Self.pauseMax) }
        (redirects, unavailable) = (0, 0)
        return Step(node: another(), pause: pause)
    }

    private mutating func another() -> URL {
        place = (place + 1) % nodes.count
        return nodes[place]
    }
}
