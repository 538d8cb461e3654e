// The interface between the core and its host, which is the server or the simulator. The host
// passes each `Input` to `NodeCore.handle`, and carries out the `Effects`.
//
// Gossip is the status report that nodes send each other. A delta is a shard's changed rows on
// their way to its SQLite file. Cold orders are orders of archived events that are kept only in
// those files.

package import Inventory
package import PaymentProtocol
package import Primitives
package import Raft
package import Wire

/// Everything that can happen to a node.
package enum Input: Sendable {
    /// `clock` is the sender's wall clock when it wrote the frame. The core compares it with its
    /// own clock.
    case message(Message, from: NodeInstance, clock: WallTime)
    case gossip(Gossip, from: NodeInstance, clock: WallTime)
    /// This incarnation of a peer is connected. `bootstrapNode` is the founder of the peer's
    /// cluster, or nil if the peer's log is empty.
    case connected(NodeInstance, bootstrapNode: NodeInstance?)
    /// This node can send to the peer again.
    case linkOpened(NodeID)
    /// The peer's connection to this node has ended.
    case disconnected(NodeID)
    case request(ClientRequest)
    case durable(DurabilityReport)
    case fetched(LogFetch, entries: [Entry])
    case provider(ProviderCallID, ProviderResult)
    /// The number of rows that the storage thread has received and not yet written.
    case writeBehindBacklog(rows: Int)
    /// A delta that makes orders cold is now in this shard's file.
    case coldOrdersWritten(ShardID)
    /// Answers to some or all of `Effects.coldOrderQueries`, starting with the first.
    case coldOrdersLoaded([ColdOrderAnswer], failed: [ColdOrderQuery])
    /// Some cold orders in the files are not what was written.
    case coldOrdersDamaged
    /// The free space on the disk that the node writes to.
    case freeSpace(bytes: Int)
    case memory(MemoryUse)
    /// The impairments that the host currently detects.
    case impaired([Impairment])
    /// The rows that a request in `Effects.flushMarks` waited for are written.
    case flushed(RequestID)
    /// Everything up to here is durable in every shard's file. `snapshot` is the oldest snapshot
    /// that a member may still be downloading from this node.
    case checkpointed(LogIndex, snapshot: LogIndex?)
    /// The log was compacted, and its files now begin after this entry.
    case logCompacted(LogPosition)
    /// A snapshot of the cluster's state at this entry is on this node's disk, complete and
    /// verified.
    case snapshotArrived(LogPosition)
    /// Time passes, and the output collected since the last iteration is sent. The host runs an
    /// iteration after each batch of other inputs, and at least once per tick.
    /// `NodeCore.needsIteration` says which of the iterations after batches it may skip.
    case iteration
}

/// Everything that the host must do after a call into the core. The caller empties it between
/// calls.
package struct Effects: Sendable {
    package var messages: [Outbound] = []
    /// To be sent to every other member.
    package var gossip: Gossip?
    /// The members or their addresses have changed. Connect to these from now on.
    package var membership: ClusterMembership?
    package var writes: [LogWrite] = []
    package var fetches: [LogFetch] = []
    package var replies: [Reply] = []
    package var deltas: [ShardDelta] = []
    /// Requests to report with `Input.flushed` once `deltas` and all earlier rows are written.
    package var flushMarks: [RequestID] = []
    /// The host must run these on the files, and answer with one `Input.coldOrdersLoaded`.
    package var coldOrderQueries: [ColdOrderQuery] = []
    /// Once `deltas` are written, every shard's file is at this entry, and a snapshot begins there.
    package var snapshot: LogPosition?
    /// The member whose snapshot this node needs. That is a leader that has compacted the entries
    /// which this node lacks, or any member if this node's cold orders are damaged. Repeated until
    /// `snapshotArrived`.
    package var snapshotSource: NodeID?
    package var logCompaction: LogCompaction?
    /// An applied entry has erased personal data, which must now leave the log and SQLite's WALs.
    package var hasErased = false
    package var providerCalls: [ProviderCall] = []
    package var events: [NodeEvent] = []
    /// The node must end, because it can no longer be trusted or can't continue.
    package var halt: HaltReason?

    package init() {}

    /// Empties the value but keeps its storage.
    package mutating func removeAll() {
        messages.clear()
        gossip = nil
        membership = nil
        writes.clear()
        fetches.clear()
        replies.clear()
        deltas.clear()
        flushMarks.clear()
        coldOrderQueries.clear()
        providerCalls.clear()
        events.clear()
        snapshot = nil
        snapshotSource = nil
        logCompaction = nil
        hasErased = false
        halt = nil
    }
}

/// Events that matter to operators.
package enum NodeEvent: Hashable, Sendable {
    case becameLeader(Term)
    case lostLeadership(Term)
    case follows(NodeID, Term)
    case leaderUnknown(Term)
    /// The members have changed according to the log, which another leader may still correct.
    case membersChanged(VoterSets)
    /// This node was removed from the cluster, according to its own log or to another node.
    case removed
    /// This node's clock differs too much from a quorum's, so it does not lead.
    case clockDisagrees(Milliseconds)
    /// The clocks that this node hears differ by this much, and no majority agrees. It may lead.
    case clocksUndecided(Milliseconds)
    case clockAgrees
    /// This node's log may have lost its last entries.
    case logInDoubt(DoubtStage)
    /// The cluster went on without this node's entries from here on, which only made holds.
    case holdsDropped(from: LogIndex)
    /// The log's clock is this far ahead of a quorum's.
    case logClockAhead(Milliseconds)
    /// This node's log has taken this long to sync a write, so the node does not lead.
    case logStalled(Milliseconds)
    case logRecovered
    /// This leader could not commit anything for this long, and steps down.
    case commitStalled(Milliseconds)
    /// This node's disk is filling up, or has space again.
    case diskSpace(Headroom, freeBytes: Int)
    /// This node's memory is filling up, or has space again.
    case memory(Headroom, neededBytes: Int, MemoryUse)
    /// Members' states differ at this index, and no majority is known to agree, so there is no
    /// leader.
    case stateDisputed(LogIndex)
    /// A single node's clock was set forward while it led.
    case clockStepped(Milliseconds)
    case webhookUnmatched(provider: String)
    case paymentSettled(PaymentID, PaymentStatus)
    /// The provider has a payment under our payment's id, but for another amount or currency. The
    /// leader that finds it reports this once per leadership. If the provider has taken money, the
    /// log records that, and every node reports it.
    case paymentMismatched(PaymentID, found: ProviderPayment)
    case refundDue(RefundID)
    case refundConfirmed(RefundID)
    /// The provider can't return the money, so a person has to.
    case refundFailed(RefundID)
    /// The event's sale is over for good, and its seats and holds were removed.
    case eventArchived(EventID)
    /// The event and its orders were removed entirely.
    case eventPurged(EventID)
    case providerUnreachable(PaymentDriver.Subject, reason: String)
}

/// The stages of a node that may have lost the last entries of its log (`LogDoubt.swift`).
package enum DoubtStage: Hashable, Sendable {
    /// It votes only for a log that is known to have everything that it may have lost.
    case waiting
    /// It has waited long enough, and votes for the newest log that it hears.
    case waitingEnded
    /// It has caught up with a leader.
    case resolved
    /// Some node has voted for a candidate that may lack committed entries after this one.
    case electionForced(lastKept: LogIndex)
}

/// Why a node must end.
package enum HaltReason: Hashable, Sendable {
    /// An entry has a command that this version doesn't know. If the node skipped it, its state
    /// would diverge.
    case unreadableEntry(LogIndex, reason: String)
    /// A majority has a different state at the same index.
    case stateDiverged(LogIndex, own: UInt64, others: UInt64)
    /// This node acknowledged the entry, but no longer has it.
    case entryLost(LogIndex)
    /// The cluster has other entries from here on, although this node's may have been committed.
    case entriesMissingInCluster(from: LogIndex)
    /// Nothing is wrong. The node starts again from the snapshot that has arrived.
    case snapshotArrived(LogPosition)
}
