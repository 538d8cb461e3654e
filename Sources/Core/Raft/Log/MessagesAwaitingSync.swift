// Holds messages back until the disk has what they promise.
//
// A vote promises that this node won't vote for anybody else in the term. An acceptance promises
// that it has the entries. If either were sent before the sync, a power failure could make the node
// forget its promise. The cluster could then get two leaders, or lose a committed entry.
//
// The host can't make that mistake, because it never sees such a message early. Every message
// passes through `Raft.send`, and `Message.prerequisite` below says what each kind must wait for.
// Releasing a message takes a `DurabilityReport`, which is the result of the log's `sync`.
//
// Heartbeats and their answers wait only for the term and the vote, not for entries. So a busy disk
// delays commits, but doesn't make a node look dead.

package import Primitives

/// Raft paper, figure 2: state is "updated on stable storage before responding".
struct MessagesAwaitingSync: Sendable {
    private struct Waiting: Sendable {
        let outbound: Outbound
        let write: WriteID
    }
    /// Sorted by the write that each message waits for.
    private var waiting: [Waiting] = []

    /// - Parameter write: the message may leave once this write is synced.
    mutating func append(_ outbound: Outbound, until write: WriteID) {
        waiting.append(Waiting(outbound: outbound, write: write))
    }

    /// Called when a new term begins, because promises made in the previous term no longer matter.
    mutating func removeAll() { waiting.removeAll(keepingCapacity: true) }

    /// Sends the messages whose writes are now synced. If several acceptances in a row go to one
    /// leader, only the last is sent, because it includes the others.
    mutating func release(_ report: DurabilityReport, effects: inout RaftEffects) {
        let due = waiting.prefix { $0.write <= report.upTo }
        for (slot, message) in due.enumerated() {
            let following = slot + 1 < due.count ? due[slot + 1].outbound : nil
            if let following, following.includes(message.outbound) { continue }
            effects.messages.append(message.outbound)
        }
        waiting.removeFirst(due.count)
    }
}

extension Outbound {
    fileprivate func includes(_ earlier: Outbound) -> Bool {
        guard to == earlier.to,
            case .appendResponse(let mine) = message, case .accepted(let match) = mine.result,
            case .appendResponse(let other) = earlier.message,
            case .accepted(let otherMatch) = other.result
        else { return false }
        return mine.term == other.term && match >= otherMatch
    }
}

extension Message {
    /// The data that must be on this node's disk before a message may leave.
    enum Prerequisite {
        case nothing
        /// The sender's term and vote.
        case hardState
        /// The sender's term and vote, and its whole log.
        case log
    }

    var prerequisite: Prerequisite {
        switch self {
        case .voteRequest(let request): return request.kind == .preVote ? .nothing : .hardState
        case .voteResponse(let response):
            let isGrantedPreVote = response.kind == .preVote && response.verdict == .granted
            var prerequisite: Prerequisite = isGrantedPreVote ? .nothing : .hardState
            // A planted bug, which only the simulator can switch on.
            plant(.voteBeforeSync) { prerequisite = .nothing }
            return prerequisite
        case .appendResponse(let response):
            switch response.result {
            case .accepted:
                var prerequisite = Prerequisite.log
                plant(.acceptBeforeSync) { prerequisite = .nothing }
                return prerequisite
            case .rejected: return .hardState
            }
        case .appendRequest, .heartbeat, .heartbeatResponse, .readRequest, .readResponse,
            .timeoutNow, .snapshotOffer:
            return .hardState
        }
    }

    /// The sender's term. For a pre-vote request, or a granted pre-vote, the term that the
    /// candidate would start.
    package var term: Term {
        switch self {
        case .voteRequest(let message): message.term
        case .voteResponse(let message): message.term
        case .appendRequest(let message): message.term
        case .appendResponse(let message): message.term
        case .heartbeat(let message): message.term
        case .heartbeatResponse(let message): message.term
        case .readRequest(let message): message.term
        case .readResponse(let message): message.term
        case .timeoutNow(let message): message.term
        case .snapshotOffer(let message): message.term
        }
    }
}
