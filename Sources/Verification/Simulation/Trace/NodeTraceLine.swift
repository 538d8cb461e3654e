import NodeCore
import Primitives
import Raft

/// Formats one line of the simulator's trace: a transition of a node's Raft, and the node's state
/// after that step.
struct NodeTraceLine {
    var time: UInt64
    var node: NodeID
    var summary: NodeSummary
    var voterSets: VoterSets
    var event: NodeTraceEvent

    // MARK: columns

    /// Formats a time as milliseconds with three decimals, right-aligned.
    static func column(time: UInt64) -> String {
        let (milliseconds, microseconds) = (time / 1_000_000, time / 1_000 % 1_000)
        let fraction = String(1_000 + microseconds).dropFirst()
        return rightAligned("\(milliseconds).\(fraction)", 11)
    }

    /// The line for people. All columns have a fixed width, except for the event at the end.
    var column: String {
        [
            Self.column(time: time), Self.rightAligned("\(node)", 2), summary.role.letter,
            Self.rightAligned("\(summary.term.rawValue)", 4),
            Self.rightAligned(summary.vote.map { "\($0)" } ?? "-", 2),
            Self.rightAligned("\(summary.commit.rawValue)", 6),
            Self.rightAligned("\(summary.applied.rawValue)", 6),
            Self.rightAligned("\(summary.last.text)", 9), " \(event.column)",
        ].joined(separator: " ")
    }

    private static func rightAligned(_ text: String, _ width: Int) -> String {
        String(repeating: " ", count: max(0, width - text.utf8.count)) + text
    }

    // MARK: JSON

    static func json(fault description: String, at time: UInt64) -> String {
        "{\"time_us\":\(time / 1_000),\"event\":\"fault\",\"fault\":\"\(description)\"}"
    }

    var json: String {
        var fields = [
            "\"time_us\":\(time / 1_000)", "\"event\":\"\(event.name)\"", "\"node\":\(node)",
            "\"role\":\"\(summary.role.traceName)\"", "\"term\":\(summary.term.rawValue)",
            "\"vote\":\(summary.vote.map { "\($0)" } ?? "null")",
            "\"commit\":\(summary.commit.rawValue)", "\"applied\":\(summary.applied.rawValue)",
            "\"last\":\(summary.last.json)",
            "\"configuration\":{\"voters\":[\(Self.list(voterSets.voters))],"
                + "\"outgoing_voters\":[\(Self.list(voterSets.outgoingVoters))],"
                + "\"learners\":[\(Self.list(voterSets.learners))]}",
        ]
        fields += event.jsonFields
        return "{" + fields.joined(separator: ",") + "}"
    }

    private static func list(_ nodes: [NodeID]) -> String {
        nodes.map { "\($0)" }.joined(separator: ",")
    }
}

extension NodeTraceEvent {
    fileprivate var name: String {
        switch self {
        case .start: "start"
        case .end: "end"
        case .receive: "receive"
        case .durable: "durable"
        case .term: "term"
        case .role: "role"
        case .truncate: "truncate"
        case .append: "append"
        case .commit: "commit"
        case .send: "send"
        }
    }

    fileprivate var column: String {
        switch self {
        case .start: "* start"
        case .end(let reason): "x end: \(reason)"
        case .receive(let message, let peer): "\(peer)> \(message.column)"
        case .durable(let write): "= durable through write \(write.rawValue)"
        case .term: "# term and vote"
        case .role: "# role"
        case .truncate(let index): "- truncate from \(index.rawValue)"
        case .append(let positions):
            "+ append \(positions.first?.text ?? "")…\(positions.last?.text ?? "")"
        case .commit(let index): "^ commit after \(index.rawValue)"
        case .send(let message, let peer): ">\(peer) \(message.column)"
        }
    }

    fileprivate var jsonFields: [String] {
        switch self {
        case .start, .term, .role: []
        case .end(let reason): ["\"reason\":\"\(reason)\""]
        case .receive(let message, let peer):
            ["\"from\":\(peer)", "\"message\":\(message.json)"]
        case .durable(let write): ["\"write\":\(write.rawValue)"]
        case .truncate(let index): ["\"from_index\":\(index.rawValue)"]
        case .append(let positions): ["\"entries\":[\(positions.json)]"]
        case .commit(let index): ["\"after\":\(index.rawValue)"]
        case .send(let message, let peer):
            ["\"to\":\(peer)", "\"message\":\(message.json)"]
        }
    }
}

extension RoleName {
    fileprivate var letter: String {
        switch self {
        case .leader: "L"
        case .follower: "f"
        case .candidate: "c"
        case .learner: "l"
        }
    }

    var traceName: String {
        switch self {
        case .leader: "leader"
        case .follower: "follower"
        case .candidate: "candidate"
        case .learner: "learner"
        }
    }
}

extension LogPosition {
    var text: String { "\(index.rawValue)/\(term.rawValue)" }
    var json: String { "{\"index\":\(index.rawValue),\"term\":\(term.rawValue)}" }
}

extension [LogPosition] {
    var json: String { map(\.json).joined(separator: ",") }
}
