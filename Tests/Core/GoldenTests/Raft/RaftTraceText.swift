import Primitives
import Raft
import RaftClusters

// How the trace describes Raft: `t2` is a term, and `t2/7` the entry of term 2 at index 7.

extension Term {
    var traceText: String { "t\(rawValue)" }
}

extension LogIndex {
    var traceText: String { "\(rawValue)" }
}

extension LogPosition {
    var traceText: String { "\(term.traceText)/\(index.traceText)" }
}

extension [NodeID] {
    var traceText: String { map { "\($0)" }.joined(separator: ",") }
}

extension VoterSets {
    var traceText: String {
        voters.traceText + (outgoingVoters.isEmpty ? "" : " and \(outgoingVoters.traceText)")
            + (learners.isEmpty ? "" : ", learning \(learners.traceText)")
    }
}

extension [Entry] {
    /// Runs of one term are merged: `t1/3…5 t2/6`.
    var traceText: String {
        var words: [String] = []
        var first = startIndex
        while first < endIndex {
            let after = self[first...].firstIndex { $0.term != self[first].term } ?? endIndex
            let run = self[first].position.traceText
            words.append(after - first > 1 ? "\(run)…\(self[after - 1].index.traceText)" : run)
            first = after
        }
        return words.joined(separator: " ")
    }
}

/// The fate of a message.
enum Arrow: String, CaseIterable {
    case arrived = "→"
    case lost = "↛"
    /// Duplicated in flight.
    case repeated = "⇉"
    /// In flight.
    case pending = "⋯"

    static func isInLine(_ line: String) -> Bool {
        allCases.contains { line.contains(" \($0.rawValue) ") }
    }
}

extension RaftCluster.Envelope {
    func line(_ arrow: Arrow) -> String { message.line(from, arrow, to) }
}

extension Message {
    func line(_ from: NodeID, _ arrow: Arrow, _ to: NodeID) -> String {
        let (what, rest) = traceText
        return Trace.line("\(from) \(arrow.rawValue) \(to)", what, rest)
    }

    /// The message's kind and its contents.
    fileprivate var traceText: (String, String) {
        switch self {
        case .voteRequest(let request):
            let exemption = request.kind == .transfer ? ", told to by the leader" : ""
            return (
                kind.rawValue,
                "\(request.term.traceText)  log ends at \(request.last.traceText)\(exemption)"
            )
        case .voteResponse(let response):
            let verdict = response.verdict == .granted ? "granted" : "refused"
            return ("\(kind.rawValue) \(verdict)", response.term.traceText)
        case .appendRequest(let request):
            let entries = request.entries.isEmpty ? "nothing" : request.entries.traceText
            return (
                "append",
                "\(request.term.traceText)  after \(request.previous.traceText): \(entries), "
                    + "commit \(request.commit.traceText)"
            )
        case .appendResponse(let response):
            switch response.result {
            case .accepted(let match):
                return ("append accepted", "\(response.term.traceText)  match \(match.traceText)")
            case .rejected(let previous, let hint):
                return (
                    "append rejected",
                    "\(response.term.traceText)  not after \(previous.traceText), "
                        + "try \(hint.traceText)"
                )
            }
        case .heartbeat(let heartbeat):
            return (
                "heartbeat",
                "\(heartbeat.term.traceText)  commit \(heartbeat.commit.traceText)"
                    + heartbeat.round.traceText
            )
        case .heartbeatResponse(let response):
            return ("heartbeat heard", "\(response.term.traceText)\(response.round.traceText)")
        case .readRequest(let request):
            return ("read", request.term.traceText)
        case .readResponse(let response):
            guard let index = response.index else {
                return ("read refused", response.term.traceText)
            }
            return ("read granted", "\(response.term.traceText)  at \(index.traceText)")
        case .timeoutNow(let request):
            return ("take-over", request.term.traceText)
        case .snapshotOffer(let offer):
            return (
                "snapshot offered", "\(offer.term.traceText)  log after \(offer.base.traceText)"
            )
        }
    }
}

extension ReadRound {
    fileprivate var traceText: String { self == .zero ? "" : ", round \(rawValue)" }
}

extension LogWrite {
    /// Describes what the write puts on disk, in order.
    var traceText: String {
        var parts: [String] = []
        if let hardState {
            let vote = hardState.vote.map { "vote \($0)" } ?? "no vote"
            parts.append("\(hardState.term.traceText), \(vote)")
        }
        if let truncateFrom { parts.append("cut from \(truncateFrom.traceText)") }
        if !entries.isEmpty { parts.append(entries.traceText) }
        return parts.joined(separator: "; ")
    }
}
