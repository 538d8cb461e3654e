// The settings of one Raft node (etcd's `Config`): heartbeat interval, election timeout and flow
// control. For the cluster's configuration, which is the list of members, see `ClusterMembership`.

package import Primitives

/// A node's identity and limits. Times are in ticks of the host's clock, sizes in bytes.
package struct RaftConfiguration: Equatable, Sendable {
    package var id: NodeID
    /// A random number that is chosen when the node's data is created. A node that was wiped and
    /// initialised again has a new incarnation, and is another member.
    package var incarnation: Incarnation
    /// The initial members. Afterwards, the log's entries name the members.
    package var bootstrap: ClusterMembership
    /// Members' addresses according to this node's own configuration.
    package var contacts: [NodeID: Contact] = [:]
    /// The heartbeat interval: ticks between a leader's heartbeats.
    package var heartbeatTicks = 5
    /// The shortest election timeout. A follower that has heard from its leader more recently than
    /// this does not help to replace it.
    package var electionTicksMin = 30
    /// The longest election timeout. A leader steps down if it has had no quorum for longer than
    /// this (CheckQuorum), and a leadership transfer that takes longer is abandoned.
    package var electionTicksMax = 60
    /// How long a follower waits for a leader whose connection has ended. A leader that is still
    /// running connects again and sends a heartbeat within this time.
    package var disconnectTicks = 12
    /// How long a node that may have lost its last entries waits for silent members. With `max`,
    /// it never stops waiting.
    package var doubtTicks = Int.max
    /// The most bytes of entries in one append, headers included. The first entry is always sent,
    /// whatever its size.
    package var appendBytesMax = 128 * 1_024
    /// The most appends that may be in flight: sent to one follower and not yet acknowledged.
    package var inflightMessagesMax = 256
    /// Bytes sent to one follower and not yet acknowledged. Should be at least the link's bandwidth
    /// times its round-trip time, or the link is idle at times. One append may exceed it.
    package var inflightBytesMax = 4 * 1_024 * 1_024
    /// Bytes proposed and not yet committed. Beyond this, proposals are rejected, unless nothing
    /// else is waiting.
    package var uncommittedBytesMax = 16 * 1_024 * 1_024
    /// Bytes of the newest entries kept in memory for followers. Older entries are read from the
    /// log's files.
    package var tailBytesMax = 32 * 1_024 * 1_024
    /// Linearizable reads that may wait for the leader's confirmation.
    package var waitingReadsMax = 65_536

    package init(_ instance: NodeInstance, bootstrap: ClusterMembership) {
        id = instance.node
        incarnation = instance.incarnation
        self.bootstrap = bootstrap
        for member in bootstrap.members { contacts[member.id] = member.contact }
    }

    /// For nodes that never lose their data, and so have only one incarnation.
    package init(id: NodeID, voterSets: VoterSets) {
        self.init(NodeInstance(id), bootstrap: ClusterMembership(voterSets))
    }

    /// This incarnation of the node.
    package var instance: NodeInstance { NodeInstance(id, incarnation) }

    /// Within this time, every member that is up answers a heartbeat, even if one heartbeat is
    /// lost.
    package var responseTicks: Int { 2 * heartbeatTicks + 1 }

    /// The upper limit for `appendBytesMax`: a frame of 256 KiB, minus its header.
    package static let appendBytesLimit = 224 * 1_024

    /// Throws if these limits can't work together. The error names the setting at fault.
    package func validate() throws(RaftConfigurationError) {
        // A node that will join a cluster knows no members and isn't a member itself.
        guard bootstrap.members.isEmpty || bootstrap.voterSets.contains(id) else {
            throw .notAMember(id)
        }
        let positive: [(StaticString, Int)] = [
            ("heartbeatTicks", heartbeatTicks), ("appendBytesMax", appendBytesMax),
            ("inflightMessagesMax", inflightMessagesMax), ("inflightBytesMax", inflightBytesMax),
            ("uncommittedBytesMax", uncommittedBytesMax), ("tailBytesMax", tailBytesMax),
            ("waitingReadsMax", waitingReadsMax), ("disconnectTicks", disconnectTicks),
        ]
        for (name, value) in positive where value < 1 {
            throw .notPositive(setting: "\(name)", value: value)
        }
        // Followers must tolerate the loss of one heartbeat.
        guard electionTicksMin > 2 * heartbeatTicks else { throw .electionTooHasty }
        guard electionTicksMax > electionTicksMin else { throw .electionNotRandom }
        guard appendBytesMax <= Self.appendBytesLimit else {
            throw .appendTooLarge(bytes: appendBytesMax, limit: Self.appendBytesLimit)
        }
    }
}

/// Limits that can't work.
package enum RaftConfigurationError: Error, Hashable, Sendable {
    case notAMember(NodeID)
    case notPositive(setting: String, value: Int)
    /// `electionTicksMin` must be more than twice `heartbeatTicks`.
    case electionTooHasty
    /// `electionTicksMax` must exceed `electionTicksMin`, or votes could split forever.
    case electionNotRandom
    case appendTooLarge(bytes: Int, limit: Int)
}
