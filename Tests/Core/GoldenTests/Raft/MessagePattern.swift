import Primitives
import Raft
import RaftClusters

/// Selects the messages that a command is about: `1->2`, `1,2<->*`, with or without kinds. An
/// answer has the same kind as its request.
struct MessagePattern {
    /// A message and its answers, in the trace's words.
    enum Kind: String, CaseIterable {
        case preVote = "pre-vote"
        case vote
        case append
        case heartbeat
        case read
        case takeOver = "take-over"
    }

    private var ends: LinkSelector
    private var kinds: [Kind] = []

    /// Reads all remaining words. No words means every message.
    init(_ command: inout ScriptCommand, _ ids: [NodeID]) throws {
        ends = LinkSelector(all: ids)
        for word in command.restOfWords() {
            if let kind = Kind(rawValue: word) {
                kinds.append(kind)
            } else if let ends = try LinkSelector(word, ids) {
                self.ends = ends
            } else {
                let kinds = Kind.allCases.map(\.rawValue).joined(separator: ", ")
                throw ScriptError(
                    "`\(word)` is neither ends (`1->2`, `1,2<->*`) nor one of \(kinds)")
            }
        }
        if kinds.isEmpty { kinds = Kind.allCases }
    }

    func matches(_ envelope: RaftCluster.Envelope) -> Bool {
        kinds.contains(envelope.message.kind) && ends.join(envelope.from, to: envelope.to)
    }
}

extension Message {
    var kind: MessagePattern.Kind {
        switch self {
        case .voteRequest(let request): request.kind == .preVote ? .preVote : .vote
        case .voteResponse(let response): response.kind == .preVote ? .preVote : .vote
        case .appendRequest, .appendResponse, .snapshotOffer: .append
        case .heartbeat, .heartbeatResponse: .heartbeat
        case .readRequest, .readResponse: .read
        case .timeoutNow: .takeOver
        }
    }
}
