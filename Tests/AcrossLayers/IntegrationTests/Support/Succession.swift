import Glibc
import HTTPProtocol
import Primitives

/// When followers replace a leader that they no longer hear from.
enum Succession {
    /// Later than any stall of a machine, so only a test moves the leadership.
    case byOrder
    /// After two seconds, for tests in which a leader dies while something waits for it.
    case late
    /// After the example configurations' timeout. On a busy machine, even a healthy leader may be
    /// deposed. See `LostPrecondition`.
    case bySilence
    /// Only when the leader's connections end.
    case byDisconnection

    var settings: [String: String] {
        switch self {
        case .byOrder: Self.electionTimeout(10_000...11_000)
        case .late: Self.electionTimeout(2_000...2_500)
        case .bySilence: [:]
        case .byDisconnection:
            Self.electionTimeout(60_000...60_010).filter { $0.key != "disconnect_timeout_ms" }
        }
    }

    /// The short timeout of the node that wins the first election.
    static let shortTimeout = electionTimeout(200...400)

    private static func electionTimeout(_ span: ClosedRange<Int>) -> [String: String] {
        [
            "election_timeout_min_ms": "\(span.lowerBound)",
            "election_timeout_max_ms": "\(span.upperBound)",
            "disconnect_timeout_ms": "\(span.upperBound)",
        ]
    }
}

/// A test's setup was lost through no fault of the test or the program, for example because the
/// machine stalled for a second. `withCluster` then restarts the test.
struct LostPrecondition: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}

extension TestCluster {
    /// Starts nodes with long election timeouts. One node first runs with a short timeout, so it
    /// leads, hands over as it stops, and then restarts with the long timeout.
    func startWithALeader() throws {
        let first = nodes.lowerBound
        var settings = Succession.shortTimeout
        // The first release doesn't know this setting.
        if program != Program.holdfast { settings["disconnect_timeout_ms"] = nil }
        try start(first, with: files.variant(of: first, settings: settings))
        for node in nodes.dropFirst() { try start(node) }
        _ = try eventually("a node leads") {
            nodes.contains { (try? status($0))?.role == "leader" } ? true : nil
        }
        let process = try process(first)
        process.signal(SIGINT)
        guard try process.wait() == .exited(0) else {
            throw ClusterFailure("node \(first) did not end in order")
        }
        try files.folder.remove("node-\(first)/node.log")
        try start(first)
    }

    /// Ends the test's attempt if leadership has moved by itself.
    func expectLeadership(of leader: Int, since term: Int64) throws {
        let status = try status(leader)
        guard status.role == "leader", status.term == term else {
            throw LostPrecondition("node \(leader) leads no more, as it did in term \(term)")
        }
    }

    /// Ends the test's attempt if a stopped node used its whole shutdown time, because it is then
    /// allowed to cut off the requests in progress.
    func expectTimeToStop(_ node: Int) throws {
        let times = try ["stopping", "stopped"].map { message in
            try log(of: node).last { $0["message"]?.text == message }?["ts"]?.text
                .flatMap { WallTime(rfc3339: $0.utf8) }
        }
        guard let begin = times[0], let end = times[1] else { return }
        if end - begin >= .seconds(3) {
            throw LostPrecondition("node \(node) could not end in the time that it gives itself")
        }
    }
}
