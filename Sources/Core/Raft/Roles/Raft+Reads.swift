// Linearizable reads without a log entry (ReadIndex, thesis §6.4).
//
// A linearizable read must see every write that was acknowledged before the read began. Even a
// leader can't simply answer from its own state, because it may have been deposed without knowing
// it. So a read takes three steps:
//
// 1. The leader records its commit index. This is the read index.
// 2. It sends heartbeats, and waits until a majority has answered them in its term. That proves
//    that no newer leader had committed anything when the read began.
// 3. The host answers the read once it has applied the log up to the read index.
//
// A follower asks the leader to take the first two steps, and takes the third itself. All waiting
// reads share one round of heartbeats, and nothing is written to disk. A lease would save the round
// trip, but a paused process or a faulty clock could then cause a stale read.

import Primitives

extension Raft {
    /// Asks for the index that must be applied before a read that begins now may be answered. The
    /// outcome arrives as an effect, now or later. If the request is lost on its way to the leader,
    /// there is no outcome. So the host sets a time limit, and ignores outcomes for ids that it
    /// doesn't know.
    package mutating func requestRead(_ read: ReadID, effects: inout RaftEffects) {
        switch state {
        case .leader:
            enqueue(.local(read), effects: &effects)
        case .follower(let leader?):
            let request = ReadRequest(term: term, id: masked(read))
            send(.readRequest(request), to: leader, effects: &effects)
        case .follower(nil), .preCandidate, .candidate:
            effects.reads.append(ReadOutcome(id: read, index: nil))
        }
    }

    /// The id as other nodes see it, or the reverse, because masking twice gives the original. The
    /// mask is random for each process, so an answer from before a restart matches no new read.
    private func masked(_ read: ReadID) -> ReadID { ReadID(read.rawValue ^ readIDMask) }

    mutating func handle(
        _ request: ReadRequest, from peer: NodeID, effects: inout RaftEffects
    ) {
        let reader = ReadQueue.Reader.peer(peer, request.id)
        guard case .leader = state else { return answer(reader, nil, effects: &effects) }
        enqueue(reader, effects: &effects)
    }

    /// The answer is valid even if its term is over. The sender confirmed its leadership after this
    /// read began, so its index includes every write that the read must see.
    mutating func handle(_ response: ReadResponse, effects: inout RaftEffects) {
        effects.reads.append(ReadOutcome(id: masked(response.id), index: response.index))
    }

    private mutating func enqueue(_ reader: ReadQueue.Reader, effects: inout RaftEffects) {
        guard state.leading.reads.add(reader) else { return answer(reader, nil, effects: &effects) }
        beginRound(&effects)
    }

    /// A round starts as soon as the previous one ends, without waiting for a tick.
    private mutating func beginRound(_ effects: inout RaftEffects) {
        var knowsCommitIndex = hasCommittedInTerm
        // A planted bug, which only the simulator can switch on.
        plant(.readBeforeFirstCommit) { knowsCommitIndex = true }
        guard knowsCommitIndex, state.leading.reads.begin(at: commitIndex) else { return }
        sendHeartbeats(&effects)
        confirmReads(&effects)
    }

    /// If a quorum has answered the current round, ends it and starts the next.
    mutating func confirmReads(_ effects: inout RaftEffects) {
        if let number = state.leading.reads.inFlight?.number {
            var isConfirmed = state.leading.hasQuorum(voterSets) { $0.answeredRound >= number }
            plant(.readWithoutQuorum) {
                isConfirmed = state.leading.hasQuorum(voterSets) { _ in true }
            }
            guard isConfirmed, let round = state.leading.reads.finish() else { return }
            for reader in round.readers { answer(reader, round.index, effects: &effects) }
        }
        beginRound(&effects)
    }

    mutating func failReads(_ reads: ReadQueue, effects: inout RaftEffects) {
        for reader in reads.readers() { answer(reader, nil, effects: &effects) }
    }

    private mutating func answer(
        _ reader: ReadQueue.Reader, _ index: LogIndex?, effects: inout RaftEffects
    ) {
        switch reader {
        case .local(let read): effects.reads.append(ReadOutcome(id: read, index: index))
        case .peer(let peer, let read):
            let response = ReadResponse(term: term, id: read, index: index)
            send(.readResponse(response), to: peer, effects: &effects)
        }
    }
}

/// Linearizable reads that wait until the leader has confirmed that it still leads (thesis §6.4).
///
/// A round records the commit index. Then a quorum answers heartbeats that were sent after that. If
/// a read arrives during a round, it waits for the next one, because an answer to an older
/// heartbeat proves nothing about the time after the read began.
struct ReadQueue: Sendable {
    enum Reader: Sendable {
        case local(ReadID)
        case peer(NodeID, ReadID)
    }

    struct Round: Sendable {
        let number: ReadRound
        let index: LogIndex
        let readers: [Reader]
    }

    /// The newest round. Every heartbeat carries its number.
    private(set) var newest = ReadRound.zero.next
    private(set) var inFlight: Round?
    private var waiting: [Reader] = []
    private let waitingMax: Int

    init(waitingMax: Int) {
        self.waitingMax = waitingMax
    }

    /// Returns false, and changes nothing, if too many reads are waiting.
    mutating func add(_ reader: Reader) -> Bool {
        guard waiting.count < waitingMax else { return false }
        waiting.append(reader)
        plant(.readJoinsRound) {
            guard let round = inFlight else { return }
            waiting.removeLast()
            inFlight = Round(
                number: round.number, index: round.index, readers: round.readers + [reader])
        }
        return true
    }

    /// Starts a round for all waiting reads, unless there are none or a round is in flight.
    mutating func begin(at commit: LogIndex) -> Bool {
        guard inFlight == nil, !waiting.isEmpty else { return false }
        newest = newest.next
        inFlight = Round(number: newest, index: commit, readers: waiting)
        waiting = []
        return true
    }

    /// Ends the current round, once a quorum has confirmed it.
    mutating func finish() -> Round? { inFlight.take() }

    /// All waiting readers, in order, for when leadership is lost.
    func readers() -> [Reader] { (inFlight?.readers ?? []) + waiting }
}
