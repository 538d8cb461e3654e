package import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO

/// Chooses among the nodes that a program was given.
extension ClusterClient {
    /// Makes an idempotent call at one node after another, until one is able to answer.
    /// - Parameter call: its `url` is only a path.
    package func answerOfAnyNode(to call: Call) throws(CommandFailure) -> Answer {
        try make(call, by: askEachNode)
    }

    private func askEachNode(_ call: Call) throws(CommandFailure) -> Answer {
        var attemptsLeft = nodes.count
        while true {
            var attempt = call
            attempt.url = nodes[0] + call.url
            do throws(CommandFailure) {
                return try answerOfLeader(to: attempt)
            } catch {
                guard error.isOfNode, call.isIdempotent else { throw error }
                switchToNextNode()
                attemptsLeft -= 1
                guard attemptsLeft > 0 else { throw error }
            }
        }
    }

    /// Skips the nodes that were silent recently, unless all were.
    package func switchToNextNode() {
        let next = (1...nodes.count).first { silence(of: nodes[$0 % nodes.count]) == nil } ?? 1
        nodes = Array(nodes[next...] + nodes[..<next])
    }

    /// Whether the node has no leader, is shutting down, or doesn't answer. A node that was removed
    /// still answers many calls, but what it is told never reaches the members.
    package func isUnready(_ node: String, query: String = "") -> Bool {
        let answer = try? send(Call(method: .get, url: "\(node)/readyz\(query)"), with: .none)
        return answer?.status ?? 503 == 503
    }

    /// Watches whether `nodes` is running out, while this client waits or calls. Nil if an address
    /// has a path, because that leads to a proxy.
    package func watchNodeList(
        of program: String, in setting: String, group: UInt8?, warn: @escaping (String) -> Void
    ) -> NodeListWatch? {
        let urls = nodes.compactMap { HTTPURL($0) }
        guard urls.allSatisfy({ $0.target == RequestTarget("/") }) else { return nil }
        return NodeListWatch(
            loop: loop, nodes: urls.map { ServerURL($0) }, group: group,
            authorization: authorization, program: program, setting: setting, warn: warn)
    }

    /// How long ago the URL's node was given up. Nil if it wasn't, or if that is forgotten.
    func silence(of url: String) -> Milliseconds? {
        let age = silences[HTTPURL(url)?.origin ?? url].map(loop.exactNow.milliseconds(since:))
        return age.flatMap { $0 < SilenceWatch.memory ? $0 : nil }
    }

    func hasAlternative(to url: String) -> Bool {
        nodes.contains { HTTPURL($0)?.origin != HTTPURL(url)?.origin && silence(of: $0) == nil }
    }

    /// Whether the call may end before its timeout if the node is silent.
    func mayGiveUp(_ call: Call, at url: String) -> Bool {
        call.isIdempotent && (call.isDispensable || hasAlternative(to: url))
    }
}
