import Foundation

/// Says whom to ask next about one request, and when: the API reference's rules in "Any
/// node may be asked". It has no clock and no connection.
struct Attempts {
    /// What came back.
    enum Outcome: Hashable {
        /// 2xx or 4xx: this is the answer.
        case answered
        /// 307 to this node.
        case redirected(URL)
        /// 503: nothing was done.
        case unavailable(retryAfter: Duration?)
        /// 504, or no answer: it may have been done.
        case unknown
    }

    struct Step: Hashable {
        var node: URL
        /// How long to wait first.
        var pause: Duration
    }

    /// Nodes that have just changed their leader may send a client to and fro.
    private static let redirectsMax = 5
    private static let pauseMin = Duration.milliseconds(100)
    private static let pauseMax = Duration.seconds(2)

    private let nodes: [URL]
    private var place = 0
    private var pause = pauseMin
    private var redirects = 0
    /// Nodes that have said 503 since somebody last waited.
    private var unavailable = 0

    init(nodes: [URL]) { self.nodes = nodes }

    /// Whom to ask first.
    var first: URL { nodes[0] }

    /// What to do after this outcome; nil: nothing more.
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

    /// Another node after a moment, each time a longer one.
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
