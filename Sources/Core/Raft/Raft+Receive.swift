// The entry point for messages from other nodes (etcd's `Step`). It drops messages that must not
// count, adopts a higher term, and passes each message to its handler in `Roles`.

package import Primitives

extension Raft {
    /// Handles a message from another node. Messages from this node itself are ignored.
    ///
    /// Requests are accepted or rejected by the sender's term and log, whether it is a member or
    /// not. This node may still lack the entry that added the sender (thesis §4.1). Responses form
    /// quorums, so they count only if they come from a member in the incarnation that the
    /// membership names.
    package mutating func receive(
        _ message: Message, from instance: NodeInstance, effects: inout RaftEffects
    ) {
        let sender = instance.node
        guard sender != id, !isAlone else { return }
        recordIncarnation(instance)
        let isMember = membership.hasMember(instance)
        guard isMember || !message.countsTowardQuorum else { return }
        defer { issueWrite(&effects) }
        adoptTerm(of: message, effects: &effects)
        if isMember, role == .leader, message.term == term {
            state.leading.resetSilence(of: sender)
        }
        switch message {
        case .voteRequest(let request): handle(request, from: sender, effects: &effects)
        case .voteResponse(let response): handle(response, from: sender, effects: &effects)
        case .appendRequest(let request): handle(request, from: sender, effects: &effects)
        case .appendResponse(let response): handle(response, from: sender, effects: &effects)
        case .heartbeat(let heartbeat): handle(heartbeat, from: sender, effects: &effects)
        case .heartbeatResponse(let response): handle(response, from: sender, effects: &effects)
        case .readRequest(let request): handle(request, from: sender, effects: &effects)
        case .readResponse(let response): handle(response, effects: &effects)
        case .timeoutNow(let request): handle(request, from: sender, effects: &effects)
        case .snapshotOffer(let offer): handle(offer, from: sender, effects: &effects)
        }
    }

    /// Whether this node is its cluster's only member, and follows no other node. A new member
    /// would first appear in this node's own log. So any node that sends it messages belongs to
    /// another cluster, and must not depose it.
    private var isAlone: Bool {
        guard membership.members.count == 1, membership.hasMember(configuration.instance) else {
            return false
        }
        if case .follower(leader: .some) = role { return false }
        return membership.isBootstrapped
    }

    /// "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to
    /// follower" (Raft paper, figure 2), with the exceptions that pre-votes and leader stickiness
    /// make (thesis §9.6, §4.2.3).
    private mutating func adoptTerm(of message: Message, effects: inout RaftEffects) {
        guard message.term > term else { return }
        switch message {
        case .voteRequest(let request):
            // A pre-vote names a term that no node has started yet.
            guard request.kind != .preVote, !sticksToLeader(against: request.kind) else { return }
        case .voteResponse(let response):
            // A granted pre-vote echoes that term, so it doesn't count either.
            guard response.kind != .preVote || response.verdict == .rejected else { return }
        case .appendRequest, .appendResponse, .heartbeat, .heartbeatResponse, .readRequest,
            .readResponse, .timeoutNow, .snapshotOffer:
            break
        }
        follow(term: message.term, effects: &effects)
    }

    /// Moves to a later term, as a follower that has not voted and knows no leader yet.
    mutating func follow(term: Term, effects: inout RaftEffects) {
        hardState = HardState(term: term, vote: nil)
        writeTracker.stage(hardState)
        awaitingSync.removeAll()
        becomeFollower(of: nil, effects: &effects)
    }

    /// Gives up this node's role but keeps the term. Only a former leader gets a new election
    /// timer. If every higher term restarted the timer, a candidate that can't win could keep a
    /// healthy node from ever campaigning.
    mutating func becomeFollower(of leader: NodeID?, effects: inout RaftEffects) {
        // Every heartbeat calls this function, so the usual case returns early.
        if role == .follower(leader: leader) { return }
        let former = state
        become(.follower(leader: leader))
        if case .leader(let leadership) = former {
            timer = ElectionTimer(configuration, random: &random)
            failReads(leadership.reads, effects: &effects)
        }
    }
}

extension Message {
    /// Whether such messages count towards a quorum.
    fileprivate var countsTowardQuorum: Bool {
        switch self {
        case .voteResponse, .appendResponse, .heartbeatResponse: true
        case .voteRequest, .appendRequest, .heartbeat, .readRequest, .readResponse, .timeoutNow,
            .snapshotOffer:
            false
        }
    }
}
