package import Primitives
package import Raft
package import SimulatedDisks

/// A cluster of `Raft` values in one thread, without a clock: nothing happens until the test says
/// so. After every step `safety` compares what happened with what Raft promises.
package struct RaftCluster: Sendable {
    /// A node: its algorithm, while it runs, and its disk.
    package struct Node: Sendable {
        package fileprivate(set) var configuration: RaftConfiguration
        /// Nil while the node is down.
        package fileprivate(set) var raft: Raft?
        package fileprivate(set) var disk = RaftDisk()
        /// The disk before it was wiped. Other nodes may still count on it.
        fileprivate var lostDisk: RaftDisk?
        /// Applied by the host, which keeps up with the commit index.
        package fileprivate(set) var applied = LogIndex.zero
        package fileprivate(set) var fetches: [LogFetch] = []
        package fileprivate(set) var reads: [ReadOutcome] = []
        /// A stalled disk syncs only when told to.
        package var isDiskStalled = false
        fileprivate var doubtTerm: Term?
        fileprivate var starts: UInt64 = 0
        fileprivate var effects = RaftEffects()
    }

    /// A message in flight, from an incarnation of one node to an incarnation of another.
    package struct Envelope: Hashable, Sendable {
        package var from: NodeID { sender.node }
        package var to: NodeID { receiver.node }
        package let message: Message
        fileprivate let sender: NodeInstance
        fileprivate let receiver: NodeInstance
    }

    /// Sorted.
    package let ids: [NodeID]
    /// In the order of `ids`.
    package private(set) var nodes: [Node]
    /// The messages in flight, oldest first.
    package private(set) var network: [Envelope] = []
    package private(set) var safety: RaftSafety
    private var cutLinks: Set<Link> = []
    private let seed: UInt64

    private struct Link: Hashable {
        let from: NodeID
        let to: NodeID
    }

    /// All members, started on empty disks.
    package init(
        _ voterSets: VoterSets, seed: UInt64 = 1,
        configure: (inout RaftConfiguration) -> Void = { _ in }
    ) {
        self.init(ClusterMembership(voterSets), seed: seed, configure: configure)
    }

    /// The members of `bootstrap`, and nodes that know of no member yet, on empty disks.
    package init(
        _ bootstrap: ClusterMembership, joining: [NodeID] = [], seed: UInt64 = 1,
        configure: (inout RaftConfiguration) -> Void = { _ in }
    ) {
        self.seed = seed
        ids = (bootstrap.voterSets.members + joining).sorted()
        safety = RaftSafety(bootstrap.voterSets, ids)
        nodes = ids.map { id in
            var configuration = RaftConfiguration(
                NodeInstance(id), bootstrap: joining.contains(id) ? .unknown : bootstrap)
            configuration.heartbeatTicks = 2
            configuration.electionTicksMin = 10
            configuration.electionTicksMax = 20
            configure(&configuration)
            return Node(configuration: configuration)
        }
        for id in ids { restart(id) }
    }

    /// One node and its disk.
    package subscript(id: NodeID) -> Node { nodes[slot(id)] }

    /// The Raft of a node that is up.
    package func raft(_ id: NodeID) -> Raft {
        guard let raft = self[id].raft else { invariantFailure("node \(id) is down") }
        return raft
    }

    /// The leader of the highest term, if there is any.
    package var leader: NodeID? {
        nodes.compactMap(\.raft).filter { $0.role == .leader }.max { $0.term < $1.term }?.id
    }

    private func slot(_ id: NodeID) -> Int {
        guard let slot = ids.firstIndex(of: id) else {
            invariantFailure("no node \(id)")
        }
        return slot
    }
}

// The host's actions.
extension RaftCluster {
    /// Does nothing if the node is down.
    package mutating func step(
        _ id: NodeID, _ body: (inout Raft, inout RaftEffects) -> Void
    ) {
        let slot = slot(id)
        guard nodes[slot].raft != nil else { return }
        perform(slot, body)
    }

    /// One tick of a node's clock.
    package mutating func tick(_ id: NodeID, times: Int = 1) {
        for _ in 0..<times { step(id) { $0.tick(effects: &$1) } }
    }

    /// Makes a node campaign.
    package mutating func campaign(_ id: NodeID) {
        step(id) { $0.campaign(effects: &$1) }
    }

    /// Proposes at a node.
    package mutating func propose(
        _ id: NodeID, _ data: [UInt8] = [1]
    ) throws(ProposalError) -> LogPosition {
        var result = Result<LogPosition, ProposalError>.failure(.notLeader(leader: nil))
        step(id) { raft, effects in
            do throws(ProposalError) {
                result = .success(try raft.propose(data, effects: &effects))
            } catch { result = .failure(error) }
        }
        return try result.get()
    }

    /// Asks a node to change the members.
    package mutating func change(
        _ id: NodeID, _ change: MembershipChange
    ) throws(MembershipChangeError) -> LogPosition? {
        var result = Result<LogPosition?, MembershipChangeError>.failure(.notLeader(leader: nil))
        step(id) { raft, effects in
            do throws(MembershipChangeError) {
                result = .success(try raft.change(change, effects: &effects))
            } catch { result = .failure(error) }
        }
        return try result.get()
    }

    /// Asks a node for a linearizable read.
    package mutating func requestRead(_ id: NodeID, _ read: ReadID) {
        guard nodes[slot(id)].raft != nil else { return }
        safety.readBegins(read, at: id)
        step(id) { $0.requestRead(read, effects: &$1) }
    }

    /// Finishes the oldest `count` writes of a node, whether its disk is stalled or not.
    package mutating func sync(_ id: NodeID, writes count: Int = .max) {
        let slot = slot(id)
        guard nodes[slot].raft != nil, let report = nodes[slot].disk.sync(count) else { return }
        perform(slot) { $0.durable(report, effects: &$1) }
    }

    /// Answers a node's oldest fetch from what is on its disk.
    package mutating func answerFetch(_ id: NodeID) {
        let slot = slot(id)
        guard nodes[slot].raft != nil, !nodes[slot].fetches.isEmpty else { return }
        let fetch = nodes[slot].fetches.removeFirst()
        var bytes = 0
        let entries = nodes[slot].disk.entries.dropFirst(Int(fetch.from.rawValue) - 1).prefix {
            bytes += $0.bytes
            return bytes <= fetch.bytesMax || $0.index == fetch.from
        }
        perform(slot) { $0.fetched(fetch, entries: Array(entries), effects: &$1) }
    }

    /// Ends a node's process. The oldest of its unsynced writes may still reach the disk.
    package mutating func crash(_ id: NodeID, survivingWrites surviving: Int = 0) {
        let slot = slot(id)
        nodes[slot].raft = nil
        nodes[slot].disk.crash(surviving: surviving)
        nodes[slot].fetches = []
        nodes[slot].effects = RaftEffects()
        safety.crashed(id, disk: nodes[slot].disk)
    }

    /// Takes the last entries from a node that is down. It starts in doubt from then on.
    package mutating func tear(_ id: NodeID, keeping count: Int) {
        let slot = slot(id)
        let hardState = nodes[slot].disk.hardState
        let kept = Array(nodes[slot].disk.entries.prefix(count))
        nodes[slot].disk.forget(
            beyond: RestoredLog(
                hardState: hardState, terms: LogTerms(base: .zero, entries: kept), tail: kept,
                committed: .zero))
        nodes[slot].doubtTerm = hardState.term
        safety.crashed(id, disk: nodes[slot].disk)
    }

    /// Empties the disk of a node that is down and initialises it again, either with the first
    /// members' bootstrap or, to join, with nothing.
    package mutating func wipe(_ id: NodeID, bootstrap: ClusterMembership) {
        let slot = slot(id)
        invariant(nodes[slot].raft == nil, "node \(id) is up")
        nodes[slot].lostDisk = nodes[slot].disk
        nodes[slot].disk = RaftDisk()
        nodes[slot].applied = .zero
        nodes[slot].configuration.bootstrap = bootstrap
        nodes[slot].configuration.incarnation.rawValue += 1
        safety.wiped(id)
    }

    /// Whether a node's disk may be lost, because more than half of the voters have all committed
    /// entries without it.
    package func canSpare(_ id: NodeID) -> Bool {
        guard let raft = leader.flatMap({ self[$0].raft }), raft.id != id,
            let last = safety.committed.last?.position, raft.lastPosition == last,
            raft.voterSets.outgoingVoters.isEmpty
        else { return false }
        let keepers = raft.voterSets.voters.filter {
            $0 != id && raft.membership.hasMember(self[$0].configuration.instance)
                && self[$0].disk.holds(last)
        }
        return keepers.count * 2 > raft.voterSets.voters.count
    }

    /// Connections reveal which nodes are present, and in which incarnation.
    private mutating func introduce(_ slot: Int) {
        let instances = nodes.map(\.configuration.instance)
        for other in nodes.indices where other != slot {
            nodes[other].raft?.recordIncarnation(instances[slot])
            nodes[slot].raft?.recordIncarnation(instances[other])
        }
    }

    /// Starts a node on what its disk holds. `committed` is what its shards had applied.
    package mutating func restart(
        _ id: NodeID, committed: LogIndex = .zero, tailEntriesMax: Int = .max
    ) {
        let slot = slot(id)
        invariant(nodes[slot].raft == nil, "node \(id) is up")
        nodes[slot].starts += 1
        nodes[slot].applied = committed
        let stream = mix64(seed) &+ UInt64(id.rawValue) << 32 &+ nodes[slot].starts
        var log = nodes[slot].disk.restored(committed: committed, tailEntriesMax: tailEntriesMax)
        log.marks.doubtTerm = nodes[slot].doubtTerm
        nodes[slot].raft = Raft(
            nodes[slot].configuration, restored: log, random: PRNG(seed: stream))
        introduce(slot)
        step(id) { raft, effects in raft.start(effects: &effects) }
    }

    /// Calls into a node that is up, and does what a host does with the effects.
    private mutating func perform(
        _ slot: Int, _ body: (inout Raft, inout RaftEffects) -> Void
    ) {
        guard var raft = nodes[slot].raft.take() else { return }
        var effects = nodes[slot].effects
        let membership = raft.membership
        body(&raft, &effects)
        let id = raft.id
        invariant(effects.lostEntry == nil, "node \(id) has lost an entry")
        for write in effects.writes {
            nodes[slot].disk.enqueue(write)
            safety.wrote(write, by: raft)
        }
        for outbound in effects.messages {
            safety.sent(outbound, by: raft, disk: nodes[slot].disk)
            guard
                let receiver = ids.firstIndex(of: outbound.to).map({
                    nodes[$0].configuration.instance
                })
            else { continue }
            if membership.allows(outbound.message, to: receiver),
                !cutLinks.contains(Link(from: id, to: outbound.to))
            {
                network.append(
                    Envelope(
                        message: outbound.message, sender: raft.configuration.instance,
                        receiver: receiver))
            }
        }
        for outcome in effects.reads { safety.readEnds(outcome, at: id) }
        nodes[slot].reads += effects.reads
        nodes[slot].fetches += effects.fetches
        effects.removeAll()
        nodes[slot].effects = effects
        let news = raft.commitIndex.rawValue > UInt64(safety.committed.count)
        safety.changed(raft, disks: news ? disks(countedBy: raft) : [])
        nodes[slot].applied = max(nodes[slot].applied, raft.commitIndex)
        raft.releaseEntries(upTo: nodes[slot].applied)
        nodes[slot].raft = raft
    }
}

extension RaftCluster {
    /// Each node's disk, and its lost disk if a leader does not know of the loss yet.
    fileprivate func disks(countedBy raft: Raft) -> [(NodeID, RaftDisk)] {
        nodes.flatMap { node in
            let id = node.configuration.id
            let isNamed = raft.membership.hasMember(node.configuration.instance)
            return [(id, node.disk)] + (isNamed ? [] : node.lostDisk.map { [(id, $0)] } ?? [])
        }
    }
}

// The network's actions.
extension RaftCluster {
    /// Delivers one message. A message to a node that is down is lost.
    package mutating func deliver(at position: Int) {
        let envelope = network.remove(at: position)
        guard self[envelope.to].configuration.instance == envelope.receiver else { return }
        step(envelope.to) { $0.receive(envelope.message, from: envelope.sender, effects: &$1) }
    }

    /// Hands a node any message, as if the network had carried it.
    package mutating func inject(_ message: Message, from: NodeID, to: NodeID) {
        step(to) { $0.receive(message, from: NodeInstance(from), effects: &$1) }
    }

    /// Loses one message in flight.
    package mutating func drop(at position: Int) { network.remove(at: position) }
    /// Duplicates one message in flight.
    package mutating func duplicate(at position: Int) { network.append(network[position]) }
    /// Drops the matching messages in flight.
    package mutating func drop(where matches: (Envelope) -> Bool) {
        network.removeAll(where: matches)
    }

    /// Drops everything that one node sends to another, including messages in flight.
    package mutating func cut(from: NodeID, to: NodeID) {
        cutLinks.insert(Link(from: from, to: to))
        drop { $0.from == from && $0.to == to }
    }

    /// Cuts a node off from all others, both ways.
    package mutating func isolate(_ id: NodeID) {
        for other in ids where other != id {
            cut(from: id, to: other)
            cut(from: other, to: id)
        }
    }

    /// Every link carries everything again.
    package mutating func healNetwork() { cutLinks = [] }

    /// Delivers and syncs, in order, until nothing is left to do. Stalled disks stay stalled.
    package mutating func settle() {
        while true {
            while !network.isEmpty { deliver(at: 0) }
            for id in ids where !self[id].isDiskStalled { sync(id) }
            for id in ids where !self[id].fetches.isEmpty { answerFetch(id) }
            let idle = nodes.allSatisfy {
                $0.raft == nil
                    || $0.fetches.isEmpty && ($0.isDiskStalled || $0.disk.pending.isEmpty)
            }
            if idle && network.isEmpty { return }
        }
    }

    /// Makes a node campaign and settles.
    package mutating func elect(_ id: NodeID) {
        campaign(id)
        settle()
    }

    /// One tick everywhere, and everything that follows from it, `times` over.
    package mutating func run(ticks times: Int) {
        for _ in 0..<times {
            for id in ids { tick(id) }
            settle()
        }
    }

    /// A node's disk completes nothing until it is resumed.
    package mutating func stallDisk(_ id: NodeID) { nodes[slot(id)].isDiskStalled = true }
    /// Lets a stalled disk complete its pending writes.
    package mutating func resumeDisk(_ id: NodeID) { nodes[slot(id)].isDiskStalled = false }
}
