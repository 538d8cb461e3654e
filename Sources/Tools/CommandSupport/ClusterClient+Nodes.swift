package import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO

/// Fails over among the nodes that a program was given. The first of `nodes` is the one in use. A
/// node that has stopped answering is remembered as *silent* for a while, and is skipped.
extension ClusterClient {
    /// Makes an idempotent call at one node after another, until one is able to answer.
    /// - Parameter call: its `url` is only a path.
    package func answerOfAnyNode(to call: Call) throws(CommandError) -> Answer {
        try make(call, by: askEachNode)
    }

    private func askEachNode(_ call: Call) throws(CommandError) -> Answer {
        var attemptsLeft = nodes.count
        while true {
            var attempt = call
            attempt.url = nodes[0] + call.url
            do throws(CommandError) {
                return try answerOfLeader(to: attempt)
            } catch {
                guard error.isNodeUnavailable, call.isIdempotent else { throw error }
                switchToNextNode()
                attemptsLeft -= 1
                guard attemptsLeft > 0 else { throw error }
            }
        }
    }

    /// Rotates `nodes` to the next node. It skips the nodes that were silent recently, unless all
    /// were.
    package func switchToNextNode() {
        let next = (1...nodes.count).first { silence(of: nodes[$0 % nodes.count]) == nil } ?? 1
        nodes = Array(nodes[next...] + nodes[..<next])
    }

    /// Whether the node has no leader, is shutting down, or doesn't answer. A node that was removed
    /// still answers many calls, but what it is told never reaches the members.
    package func isUnready(_ node: String, query: String = "") -> Bool {
        let answer = try? send(Call(method: .get, url: "\(node)/readyz\(query)"), with: .none)
        return answer == nil || answer?.status == 503
    }

    /// Starts a watch that warns if the configured `nodes` are ceasing to be the cluster's members.
    /// It runs while this client waits or calls. Nil if an address has a path, because that leads
    /// to a proxy.
    package func watchNodeList(
        of program: String, in setting: String, group: UInt8?, warn: @escaping (String) -> Void
    ) -> NodeListWatch? {
        let urls = nodes.compactMap { HTTPURL($0) }
        guard urls.allSatisfy({ $0.target == RequestTarget("/") }) else { return nil }
        return NodeListWatch(
            loop: loop, nodes: urls.map { ServerURL($0) }, group: group,
            authorization: authorization, program: program, setting: setting, warn: warn)
    }

    /// How long ago the URL's node was found silent. Nil if it wasn't, or if that was too long ago.
    func silence(of url: String) -> Milliseconds? {
        let age = silences[HTTPURL(url)?.origin ?? url].map(loop.exactNow.milliseconds(since:))
        return age.flatMap { $0 < SilenceWatch.avoidanceTime ? $0 : nil }
    }

    func hasAlternative(to url: String) -> Bool {
        nodes.contains { HTTPURL($0)?.origin != HTTPURL(url)?.origin && silence(of: $0) == nil }
    }

    /// Whether the call may end before its timeout if the node is silent.
    func mayGiveUp(_ call: Call, at url: String) -> Bool {
        call.isIdempotent && (call.isDispensable || hasAlternative(to: url))
    }
}

/// Tracks the attempts of one write across retries and nodes. It gives them one id, and remembers
/// whether an attempt may have taken effect without an answer, so that an error doesn't claim that
/// nothing was done.
final class Attempts {
    /// The value of `Holdfast-Call`. The leader carries out only one attempt with this id.
    private(set) var id = Attempts.newID()
    /// Whether an attempt may have had an effect that no answer has reported.
    private(set) var isAnyLost = false

    func record(_ answer: ClusterClient.Answer) {
        if answer.status == 504 || answer.fields.text("holdfast-lost-attempt") != nil {
            isAnyLost = true
        }
        // After "still in progress", use a new id, because the leader would repeat this answer to
        // the same id.
        if answer.isInProgress { id = Self.newID() }
    }

    func recordLoss() { isAnyLost = true }

    /// If an attempt got no answer, replaces "Nothing was done." in the error with a warning.
    func qualify(_ failure: CommandError) -> CommandError {
        guard isAnyLost else { return failure }
        var failure = failure
        let known = failure.reason.replacing(" Nothing was done.", with: "")
        failure.reason = "\(known)\nAn attempt got no answer, so the change may have been made."
        return failure
    }

    static func newID() -> String {
        var random = SecureRandom()
        return String(random.nextUInt128(), radix: 36)
    }
}

/// The groups that an address leads to. A group is one of several independent clusters behind one
/// reverse proxy (the *edge*).
package struct ReachedGroups {
    /// The numbers of the groups that can be reached: all of them through the edge, and a single
    /// one at a node.
    package var numbers = [0]
    /// How many groups there are.
    package var count = 1
}

extension ClusterClient {
    /// Asks which groups the address leads to. An address that doesn't answer counts as one
    /// group, because the next call reports that.
    package func groups(at url: String) -> ReachedGroups {
        let ask = { (query: String) in
            try? self.send(Call(method: .get, url: "\(url)/groups\(query)"), with: .none)
        }
        guard let answer = ask("")?.document, let own = answer["group"]?.integer.map(Int.init)
        else { return ReachedGroups() }
        let all = answer.list("groups").compactMap(\.integer).map(Int.init)
        // Ask for another group. A node answers 421, and the edge passes the request on.
        let other = all.first { $0 != own }
        let isNode = if let other { ask("?group=\(other)")?.status == 421 } else { true }
        return ReachedGroups(numbers: isNode ? [own] : all, count: all.count)
    }

    /// The reachable groups that accept the client's key, because a key from `POST /keys` is valid
    /// only in its own group. If no group knows the key, all are returned, so that the next call
    /// reports the error.
    package func groupsThatKnowKey(at url: String) -> ReachedGroups {
        var groups = groups(at: url)
        guard groups.numbers.count > 1 else { return groups }
        let knowing = groups.numbers.filter { group in
            let call = Call(method: .get, url: "\(url)/venues?limit=1&group=\(group)")
            return (try? send(call, with: .key))?.status != 401
        }
        if !knowing.isEmpty { groups.numbers = knowing }
        return groups
    }
}
