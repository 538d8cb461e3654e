// What a node knows about the other members, and how it changes the membership.
//
// Four times a second, each node sends the others gossip: a report of its state digest, free space,
// settings and feature level. The feature level says which commands its version can apply. A leader
// writes entries at the lowest level of all members, so if they report 16, 16 and 15, it uses 15.
// `NodeCore+HeldBack.swift` handles members that report less than this version writes.
//
// The gossip also tells a node that it was removed. The last part of this file passes an operator's
// request to add or remove a member on to Raft.

package import Inventory
package import Primitives
package import Raft
import Wire

/// This node's knowledge of the members besides Raft's log, and the changes that were requested
/// from it.
struct MembersState: Sendable {
    /// Each peer's last report about itself.
    fileprivate(set) var reports = PeerReports()
    /// The highest level that all members support, and so the level of the entries that this node
    /// would write.
    fileprivate(set) var featureLevel = FeatureLevel.oldestWritten
    /// The lowest level of a voter for which this node must not write (`NodeCore+HeldBack.swift`).
    fileprivate(set) var heldBackLevel: FeatureLevel?
    /// The level of the log's last entry when this node began to lead, or last proposed an entry.
    /// Later entries must not have a lower level.
    fileprivate var levelInLog = FeatureLevel.v1
    /// Nil if nothing has been sent yet.
    fileprivate var lastGossipAt: MonotonicTime?
    /// The value of `Raft.membershipChanges` when `followMembership` last ran.
    fileprivate var followedChanges: Int
    /// Whether this node is a member according to the newest membership that a peer has reported.
    fileprivate var reportedMembership = (index: LogIndex.zero, isMember: true)
    /// Whether this node's own log has named it as a member since the start.
    fileprivate var wasMember = false
    /// Since when this node has had neither a leader nor a membership that names it. Nil if it has
    /// one of them.
    fileprivate var outsideSince: MonotonicTime?
    /// Whether the host was notified that this node has been removed.
    fileprivate var isRemovalReported = false
    /// Oldest first.
    fileprivate(set) var requestedChanges: [RequestedChange] = []

    init(changes: Int) { followedChanges = changes }

    /// Remembers the level of an entry that was just proposed. The entry may not be applied for a
    /// while, and no later one may have a lower level.
    /// - Parameter level: the entry's. It is above `featureLevel` if that has fallen while one of
    ///   the entry's commands was waiting.
    mutating func didPropose(at level: FeatureLevel) { (levelInLog, featureLevel) = (level, level) }

    /// Sets `featureLevel` to the lowest level in the members' last reports, but not below
    /// `appliedLevel`. A member that is down still counts, because it may return with its old
    /// version. A member that has never reported counts as the oldest that this version works with.
    /// - Parameter appliedLevel: the highest level of any applied entry, which every member could
    ///   read.
    fileprivate mutating func agreeOnFeatureLevel(
        of members: [Member], own id: NodeID, _ ownLevel: FeatureLevel, appliedLevel: FeatureLevel
    ) {
        let agreed = members.reduce(ownLevel) { level, member in
            let reported = member.id == id ? ownLevel : reports[member.id]?.featureLevel
            return min(level, max(reported ?? .oldestWritten, .oldestWritten))
        }
        featureLevel = max(agreed, appliedLevel)
    }
}

/// Each peer's last report about itself.
struct PeerReports: Sendable {
    private var reports: [(peer: NodeID, gossip: Gossip, at: MonotonicTime)] = []

    fileprivate mutating func record(_ gossip: Gossip, from peer: NodeID, at now: MonotonicTime) {
        if let slot = reports.firstIndex(where: { $0.peer == peer }) {
            reports[slot] = (peer, gossip, now)
        } else {
            reports.append((peer, gossip, now))
        }
    }

    func report(of peer: NodeID) -> MemberNews {
        let report = reports.first { $0.peer == peer }
        var news = MemberNews(id: peer, heardAt: report?.at, settings: report?.gossip.settings)
        news.featureLevel = report?.gossip.featureLevel
        return news
    }

    /// How long ago any peer last heard from the member, as far as their reports show.
    func silence(of member: NodeID, at now: MonotonicTime) -> Milliseconds? {
        reports.compactMap { report -> Milliseconds? in
            let entry = report.gossip.memberList.members.first { $0.instance.node == member }
            return entry?.echo.map { $0.age + now.milliseconds(since: report.at) }
        }.min()
    }

    /// Nil if the peer has sent no report yet.
    fileprivate subscript(peer: NodeID) -> Gossip? { reports.first { $0.peer == peer }?.gossip }

    /// Ample if the peer has sent no report yet.
    func space(of peer: NodeID) -> Headroom { self[peer]?.space ?? .ample }

    /// Nil also if the installer has never changed the peer's keys.
    func keys(of peer: NodeID) -> InstalledKeys? { self[peer]?.keys }

    /// Nil also if the peer hasn't measured its memory yet.
    func memory(of peer: NodeID) -> MemoryReport? { self[peer]?.memory }
}

/// A membership change that an operator has requested.
struct RequestedChange: Sendable {
    fileprivate let change: MembershipChange
    fileprivate let request: RequestID
    fileprivate let dueAt: MonotonicTime
}

extension Inventory {
    /// The members as of the last applied entry. Nil before the cluster is bootstrapped, and if a
    /// newer version wrote the entry.
    package var membership: ClusterMembership? {
        members.flatMap { ClusterMembership(decoding: $0) }
    }

    /// Sets the history id of a state that was read from files. A history is all states since a
    /// cluster was founded or restored, and its id follows from the founder in the membership.
    package mutating func adoptHistoryOfMembers() {
        history = membership.flatMap { HistoryID($0) } ?? history
    }

    /// Whether the state was restored, directly or not, from the cluster that `founder` began.
    /// Every former history of the state shares at least index zero with it.
    package func continuesCluster(foundedBy founder: NodeInstance) -> Bool {
        shares(.zero, with: HistoryID(founder: founder))
    }

    /// Applies a configuration entry. A cluster that begins with a backup has a new founder. Its
    /// first entry thus changes the history id, and the backup's history is recorded as ended.
    mutating func applyMembership(_ entry: Entry) {
        let former = membership.flatMap { HistoryID($0) }
        let present = ClusterMembership(decoding: entry.data).flatMap { HistoryID($0) }
        applyMembers(entry.data, at: entry.index, after: former == present ? nil : former)
        history = present ?? history
    }
}

extension HistoryID {
    /// The id of the history that the membership's founder began. Two clusters that begin with the
    /// same backup have different founders. Nil before the cluster is bootstrapped.
    init?(_ membership: ClusterMembership) {
        guard let founder = membership.bootstrapNode else { return nil }
        self.init(founder: founder)
    }

    init(founder: NodeInstance) {
        var hash = StableHash()
        hash.combine(UInt64(founder.node.rawValue))
        hash.combine(founder.incarnation.rawValue)
        self.init(UInt32(truncatingIfNeeded: hash.value))
    }
}

extension Raft {
    /// The voters except this node.
    var otherVoters: [NodeID] { voterSets.members.filter { $0 != id && voterSets.isVoter($0) } }
}

// Messages in which the members describe themselves.
extension NodeCore {
    mutating func receiveGossip(_ gossip: Gossip, from peer: NodeInstance, _ clock: WallTime) {
        clocks.peers.record(clock, from: peer.node, at: now.monotonic)
        let list = gossip.memberList
        clocks.peers.received(list, with: clock, from: peer.node, at: now.monotonic)
        checkOwnMembership(in: list)
        if raft.isInDoubt, !list.members.isEmpty {
            raft.record(members: list.members.map(\.instance), asOf: list.index)
        }
        raft.recordIncarnation(peer)
        receive(gossip.log, from: peer)
        if raft.membership.hasMember(peer) {
            health.digests.claim(gossip.state, by: peer.node)
            members.reports.record(gossip, from: peer.node, at: now.monotonic)
            agreeOnFeatureLevel(inLog: members.levelInLog)
            compareKeys()
        }
    }

    /// Sends this node's gossip if it is due. The first is sent immediately after startup, because
    /// nobody can be elected before clocks have been compared.
    mutating func gossip(_ effects: inout Effects) {
        if let last = members.lastGossipAt,
            now.monotonic.milliseconds(since: last) < configuration.gossipInterval
        {
            return
        }
        members.lastGossipAt = now.monotonic
        agreeOnFeatureLevel(inLog: members.levelInLog)
        compareKeys()
        effects.gossip = Gossip(
            state: StateDigest(index: appliedIndex, digest: inventory.digest), space: space.own,
            featureLevel: configuration.featureLevel, memberList: memberList, memory: memory.own,
            settings: sharedSettings, log: logReport,
            keys: configuration.keys.isReported ? configuration.keys : nil)
    }

    /// Makes the next tick send gossip, because a peer may be waiting for news of this node's log.
    mutating func gossipSoon() { members.lastGossipAt = nil }

    /// - Parameter level: the level of the log's last entry when this node began to lead. That
    ///   entry may not be applied yet, but this node must not write entries of a lower level.
    mutating func agreeOnFeatureLevel(inLog level: FeatureLevel) {
        members.levelInLog = level
        let reached = max(inventory.appliedLevel, level)
        members.agreeOnFeatureLevel(
            of: raft.membership.members, own: raft.id, configuration.featureLevel,
            appliedLevel: reached)
        // Once the log has such an entry, waiting can't help a member that is held back.
        members.heldBackLevel =
            reached < .oldestWritten ? raft.otherVoters.compactMap(levelIfHeldBack).min() : nil
    }

    private var memberList: MemberList {
        let known = raft.committedMembership
        return MemberList(
            sentAt: now.monotonic, index: known.index,
            members: known.membership.members.compactMap { member in
                member.incarnation.map {
                    MemberList.Entry(
                        instance: NodeInstance(member.id, $0),
                        echo: clocks.peers.echo(to: member.id, at: now.monotonic))
                }
            })
    }

    /// Records whether a peer's list of members has this node. A removed node is sent no more
    /// entries. So if it was down at the time, only these lists tell it of its removal.
    private mutating func checkOwnMembership(in list: MemberList) {
        guard !list.members.isEmpty, list.index >= members.reportedMembership.index else { return }
        let instance = configuration.raft.instance
        members.reportedMembership = (list.index, list.members.contains { $0.instance == instance })
    }

    /// A node that is being added starts from a snapshot, which can be older than the entry that
    /// adds it. So it first seems to be outside the membership. It has this long to hear from its
    /// leader before it counts as removed.
    private static let joiningTimeMax = Milliseconds.seconds(5)

    /// Whether this node used to be a member and no longer is, as far as it knows.
    var isRemoved: Bool {
        guard let since = members.outsideSince else { return false }
        return members.wasMember || now.monotonic.milliseconds(since: since) >= Self.joiningTimeMax
    }

    /// Whether this node is not a member, as far as it knows.
    private var isOutside: Bool {
        guard raft.leader == nil, raft.membership.isBootstrapped else { return false }
        // A peer knows a newer membership than this node's log has, so the peer's decides.
        if members.reportedMembership.index > raft.membershipIndex {
            return !members.reportedMembership.isMember
        }
        return !raft.membership.hasMember(configuration.raft.instance)
    }

    /// Tracks since when this node has been outside the membership, and tells the host once if it
    /// was removed. Called with each tick.
    mutating func watchRemoval(_ effects: inout Effects) {
        if isOutside {
            members.outsideSince = members.outsideSince ?? now.monotonic
        } else {
            members.outsideSince = nil
            if !members.wasMember {
                members.wasMember =
                    raft.membership.isBootstrapped
                    && raft.membership.hasMember(configuration.raft.instance)
            }
        }
        guard isRemoved != members.isRemovalReported else { return }
        members.isRemovalReported.toggle()
        if members.isRemovalReported { effects.events.append(.removed) }
    }
}

// Membership changes.
extension NodeCore {
    /// Updates clocks, digests and the host when the members have changed.
    mutating func followMembership(_ effects: inout Effects) {
        guard raft.membershipChanges != members.followedChanges else { return }
        members.followedChanges = raft.membershipChanges
        clocks.peers.voterSets = raft.voterSets
        health.digests.setPeers(raft.otherVoters)
        effects.membership = raft.membership
        effects.events.append(.membersChanged(raft.voterSets))
    }

    /// Queues an operator's change, to be started once the members have had time to answer a
    /// heartbeat. Whether the remaining members still form a quorum depends on which of them
    /// respond after the request. Earlier responses don't count, because a node may have failed
    /// since.
    mutating func requestChange(
        _ change: MembershipChange, for request: RequestID, _ effects: inout Effects
    ) {
        guard isLeading else { return answer(request, notLeading, &effects) }
        let wait = Int64(configuration.raft.responseTicks) * NodeCoreConfiguration.tick.rawValue
        members.requestedChanges.append(
            RequestedChange(
                change: change, request: request, dueAt: now.monotonic + Milliseconds(wait)))
    }

    mutating func changeMembers(_ effects: inout Effects) {
        guard !members.requestedChanges.isEmpty else { return }
        let changes = members.requestedChanges
        members.requestedChanges = changes.filter { !begin($0, &effects) }
    }

    /// Starts the change, or answers why it can't be made. If the change removes this leader, Raft
    /// transfers leadership instead, and the request is redirected to the successor.
    /// - Returns: false if the change has to wait.
    private mutating func begin(_ requested: RequestedChange, _ effects: inout Effects) -> Bool {
        guard requested.dueAt <= now.monotonic else { return false }
        let mayWait = now.monotonic < requested.dueAt + configuration.outcomeTimeout
        let request = requested.request
        // A request that was accepted in an earlier leadership of this node is redirected, too.
        guard isLeading, !hasOutlastedLeadership(request) else {
            // Wait for the election, so that the answer can name the new leader.
            if mayWait, raft.leader == nil { return false }
            answer(request, notLeading, &effects)
            return true
        }
        do throws(MembershipChangeError) {
            if let position = try raft.change(requested.change, effects: &raftEffects) {
                // Like any write, answered when the change is applied.
                proposals.proposed(at: position, for: .client(request))
            } else {
                answer(request, .outcome(.done), &effects)
            }
        } catch {
            // These obstacles usually pass soon, so try again at the next tick.
            switch error {
            case .transferring, .noSuccessor, .changeInProgress:
                if mayWait { return false }
            case .notLeader, .notAMember, .inUse, .notAVoter, .lastVoter, .tooMany,
                .noQuorum:
                break
            }
            answer(request, .membershipChangeFailed(error), &effects)
        }
        return true
    }
}
