// The last fault of runs with the variant `tornLog`: all machines lose power, some with a damaged
// log, and they come back one after the other.
//
// For example, A and B confirm a sale while C is down, and B's copy is damaged. B and C are back
// after 3 s, and A after 85 s. The cluster may lose that sale, but only if an operator has
// accepted that, or has limited the wait. A must then halt and keep it. If A had come after 25 s,
// sales would have had to resume at once, with nothing lost.

import Inventory
import NodeCore
import Primitives
import Raft
import SaleChecks
import SimulatedDisks

/// Plays and judges one outage.
struct Outage {
    /// What happens just before the power fails.
    private enum Story: CaseIterable {
        case sale
        case hold
        /// The leader has a hold that no other node has.
        case unsentHold
        /// The leader is cut off, and the others have just elected another.
        case election
        /// The same, and the new leader has confirmed a sale.
        case saleOfSuccessor
        /// The leader freezes instead, and still believes that it leads when it returns.
        case frozenLeader
    }

    private var random: PRNG
    /// When the wait for absent nodes ends. An hour is as good as never.
    private let doubtTime: Milliseconds
    /// Whether `doubt_wait_seconds` ends it. Otherwise an operator does, as by default.
    private let hasTimeLimit: Bool
    /// The nodes that the others don't hear yet, in the order of their return.
    private var absent: [NodeID] = []
    /// The nodes that came back before anybody could stop waiting for them.
    private var punctual: [NodeID] = []
    /// Where each log ended before the story. Most damage hits the records after that.
    private var storyStarts: [NodeID: NodeLog.Place] = [:]
    /// The leader of the highest term, if it has kept its power.
    private var survivor: NodeID?
    /// For how long a majority has been present without a leader.
    private var waited = Milliseconds.zero
    /// For how long that majority could know that it has every entry.
    private var knew = Milliseconds.zero
    private var hasHadLeader = false

    private static let step = Milliseconds(250)
    /// Slow disks and split votes may cost several rounds.
    private static let electionTimeMax = Milliseconds.seconds(20)

    /// Plays up to three outages, until one has cost a node or an entry.
    static func play(_ cluster: inout NodeCluster, _ random: inout PRNG, hasTimeLimit: Bool) {
        for _ in 0..<3 where cluster.safety.violations.isEmpty && cluster.safety.lostEntries.isEmpty
        {
            var outage = Outage(random: PRNG(seed: random.next()), hasTimeLimit: hasTimeLimit)
            outage.play(&cluster)
        }
    }

    private init(random: PRNG, hasTimeLimit: Bool) {
        self.random = random
        self.hasTimeLimit = hasTimeLimit
        doubtTime = .seconds([60, 60, 60, 15, 3_600].pick(&self.random))
    }

    private mutating func play(_ cluster: inout NodeCluster) {
        guard cluster.ids.count > 2, cluster.machines.allSatisfy(\.isUp),
            let leader = cluster.leader,
            cluster.core(leader).raft.voterSets.voters.count == cluster.ids.count
        else { return }
        cluster.run(for: .seconds(1))
        // Rows that are written from now on would reveal most losses as damage.
        for machine in cluster.machines {
            machine.isStoreStalled = machine.id != leader
            storyStarts[machine.id] = machine.log.nextWrite
            machine.configuration.raft.doubtTicks =
                hasTimeLimit ? Int(doubtTime.rawValue / 10) : .max
        }
        let hasBegun = begin(Story.allCases.pick(&random), under: leader, &cluster)
        for machine in cluster.machines { machine.isStoreStalled = false }
        guard hasBegun else {
            cluster.resume(leader)
            return cluster.healNetwork()
        }
        while let next = absent.first, cluster.safety.violations.isEmpty {
            admit(next, &cluster)
            let hasMajority = present(cluster).count * 2 > cluster.ids.count
            let delays: [Int64] = hasMajority ? [0, 3, 25, 85, 85, 85] : [0, 0, 3, 70]
            let delay = Milliseconds.seconds(delays.pick(&random))
            guard !absent.isEmpty, awaitLeader(for: delay, &cluster),
                random.next(below: 2) == 0
            else { continue }
            tearAgain(&cluster)
            awaitLeader(for: .seconds(85), &cluster)
        }
        guard awaitLeader(for: .seconds(85), &cluster) else { return }
        awaitLateNodes(&cluster)
        if cluster.safety.violations.isEmpty { checkLateNodes(&cluster) }
    }

    // MARK: the outage

    /// - Returns: false if the cluster didn't act as the story needs.
    private mutating func begin(_ story: Story, under first: NodeID, _ cluster: inout NodeCluster)
        -> Bool
    {
        let others = cluster.ids.filter { $0 != first }.shuffled(&random)
        switch story {
        case .sale, .hold, .unsentHold:
            for id in others.prefix(others.count / 2) { cluster.crash(id, .killed) }
            cluster.run(for: .seconds(1))
        case .election, .saleOfSuccessor, .frozenLeader:
            if story == .frozenLeader { cluster.pause(first) }
            cluster.isolate(first)
            cluster.run(atMost: Self.electionTimeMax) { ($0.leader ?? first) != first }
        }
        guard let leader = cluster.leader else { return false }
        let name = "before the outage at \(cluster.milliseconds)"
        let sale = NodeSale(shardCount: cluster.shardCount, key: name)
        if story != .election, story != .frozenLeader {
            _ = cluster.answer(to: NodeSale.newEvent(sale.event, ttlSeconds: 600))
        }
        if story == .hold || story == .unsentHold {
            cluster.run(for: Milliseconds(400))
            if story == .unsentHold { cluster.isolate(leader) }
            let hold = sale.hold([0], key: name, number: 1 << 50 + Int(cluster.milliseconds))
            _ = cluster.answer(to: hold, within: .seconds(1))
        }
        guard cluster.leader ?? leader == leader else { return false }
        // The leader's log stays intact, so that one copy of every entry is left.
        let followers = cluster.ids.filter { $0 != leader && $0 != first && cluster[$0].isUp }
        let torn = followers.filter { _ in random.next(below: 5) > 0 }
        for id in followers {
            let isDamaged = story != .unsentHold && random.next(below: 5) > 0
            if torn.contains(id) { tear(id, isDamaged: isDamaged, &cluster) }
            cluster.crash(id, .killed)
        }
        cluster.isolate(leader)
        cluster.run(for: Milliseconds([0, 1_000].pick(&random)))
        cluster.run(atMost: .seconds(1)) { $0[leader].log.pending.isEmpty }
        for id in [first, leader] where random.next(below: 2) == 0 { cluster.crash(id, .killed) }
        survivor = cluster[leader].isUp && isLatest(leader, cluster) ? leader : nil
        // A log of an earlier version can't prove which leader was the latest.
        if let old = torn.first, random.next(below: 8) == 0 {
            cluster[old].log.removeSideFiles()
            survivor = nil
        }
        // Usually the last to return is the leader, or a node that was down before.
        let last = [leader, leader, others[0], others[0], nil].pick(&random)
        absent = cluster.ids.shuffled(&random).sorted { $0 != last && $1 == last }
        // A leader that has kept its power steps down meanwhile.
        cluster.run(for: .seconds(4))
        // Some nodes run and hear the others, although the others don't hear them.
        for id in absent where !torn.contains(id) && random.next(below: 4) == 0 {
            if !cluster[id].isUp { cluster.start(id) }
        }
        connect(&cluster)
        return true
    }

    /// Ends a node in the middle of a write.
    /// - Parameter isDamaged: whether finished writes are lost instead.
    private mutating func tear(_ id: NodeID, isDamaged: Bool, _ cluster: inout NodeCluster) {
        guard !isDamaged else {
            let start = random.next(below: 5) > 0 ? storyStarts[id] : nil
            return cluster.tear(id, .killed, after: start, &random)
        }
        let end = cluster[id].log.nextWrite
        cluster.crash(id, .killed)
        if let end { cluster[id].log.tearWrite(at: end) }
    }

    /// Whether the node has led the highest term that any node has stored.
    private func isLatest(_ id: NodeID, _ cluster: NodeCluster) -> Bool {
        let term = cluster.core(id).raft.term
        return cluster.safety.leader(of: term) == id
            && cluster.machines.allSatisfy { $0.log.durable.hardState.term <= term }
    }

    /// A second power cut while some nodes are still away, with a torn write that loses nothing.
    private mutating func tearAgain(_ cluster: inout NodeCluster) {
        run(for: .seconds(3), &cluster)
        guard let leader = cluster.leader, !absent.contains(leader) else { return }
        let others = present(cluster).filter { $0 != leader }
        for id in others.prefix(1) { tear(id, isDamaged: false, &cluster) }
        for id in others { cluster.crash(id, .killed) }
        if random.next(below: 2) == 0 { cluster.crash(leader, .killed) }
        cluster.run(for: .seconds(4))
        survivor = cluster[leader].isUp && isLatest(leader, cluster) ? leader : nil
        for id in others + [leader] where !cluster[id].isUp { cluster.start(id) }
    }

    // MARK: the return

    private mutating func admit(_ id: NodeID, _ cluster: inout NodeCluster) {
        absent.removeAll { $0 == id }
        if !hasHadLeader, waited + .seconds(5) < doubtTime { punctual.append(id) }
        connect(&cluster)
        if !cluster[id].isUp { boot(id, &cluster) }
        guard cluster[id].isPaused else { return }
        cluster.resume(id)
        cluster.submitEvent(Int(cluster.milliseconds), to: id)
    }

    private mutating func boot(_ id: NodeID, _ cluster: inout NodeCluster) {
        // A machine's clock may be wrong after a power cut.
        cluster.recordClocks()
        if cluster.safety.hadRightClocks { cluster[id].skew = .seconds([0, 2, -2].pick(&random)) }
        cluster.start(id)
    }

    /// Lets all nodes hear those that are back.
    private func connect(_ cluster: inout NodeCluster) {
        cluster.healNetwork()
        for id in absent {
            for other in cluster.ids where other != id { cluster.cut(from: id, to: other) }
        }
    }

    /// A node isn't present if its files have revealed their damage, so that it can't start.
    private func present(_ cluster: NodeCluster) -> [NodeID] {
        cluster.ids.filter { cluster[$0].isUp && !absent.contains($0) }
    }

    /// Lets time pass, and restarts the nodes that halt to install a snapshot.
    private func run(for span: Milliseconds, _ cluster: inout NodeCluster) {
        for _ in 0..<span.rawValue / Self.step.rawValue {
            cluster.run(for: Self.step)
            cluster.restartAfterSnapshots()
        }
    }

    /// Runs until there is a leader, and checks that this takes no longer than it must.
    /// - Returns: whether there is a leader.
    @discardableResult
    private mutating func awaitLeader(for span: Milliseconds, _ cluster: inout NodeCluster) -> Bool
    {
        for _ in 0..<span.rawValue / Self.step.rawValue where cluster.safety.violations.isEmpty {
            run(for: Self.step, &cluster)
            if cluster.hasWorkingLeader {
                waited = .zero
                knew = .zero
                hasHadLeader = true
                cluster.safety.mayLoseEntries = false
                checkAlarm(&cluster)
                return true
            }
            let present = present(cluster)
            guard present.count * 2 > cluster.ids.count else { continue }
            waited = waited + Self.step
            if canKnow(present, cluster) { knew = knew + Self.step }
            if knew > Self.electionTimeMax {
                cluster.safety.violate(.salesResume, cluster.disagreement)
            } else if waited > doubtTime + Self.electionTimeMax {
                cluster.safety.violate(.service, cluster.disagreement)
            }
            let last = cluster.safety.committed.last?.position ?? .zero
            let isLastAtHand = present.contains {
                punctual.contains($0) && cluster[$0].log.durable.holds(last)
            }
            cluster.safety.mayLoseEntries =
                !hasHadLeader && !isLastAtHand && waited + .seconds(1) >= doubtTime
            if !hasTimeLimit, waited >= doubtTime { cluster.acceptLoss(at: present) }
        }
        return false
    }

    /// Whether these nodes can know that one of them has every committed entry.
    private func canKnow(_ present: [NodeID], _ cluster: NodeCluster) -> Bool {
        let certain = present.count { cluster[$0].process?.isInDoubt == false }
        let hasSurvivor = survivor.map(present.contains) ?? false
        return present.count == cluster.ids.count || certain * 2 > cluster.ids.count || hasSurvivor
    }

    /// If entries were lost, the leader must warn of every absent node that has them.
    private func checkAlarm(_ cluster: inout NodeCluster) {
        guard let lost = cluster.safety.lostEntries.last, let leader = cluster.leader else {
            return
        }
        for member in cluster.core(leader).memberNews
        where absent.contains(member.id) && cluster[member.id].log.durable.holds(lost.position) {
            if member.mayHaveOnlyCopy { continue }
            cluster.safety.violate(.alarmRaised, "node \(member.id) has \(lost.position) alone")
        }
    }

    // MARK: late nodes

    /// Runs until every node has halted or has the leader's state. Until then, no node may pass
    /// a lost entry off as the cluster's.
    private func awaitLateNodes(_ cluster: inout NodeCluster) {
        for _ in 0..<60 where cluster.safety.violations.isEmpty {
            let reads = cluster.ids.filter { id in
                cluster.safety.lostEntries.contains { cluster[id].log.durable.holds($0.position) }
            }.map { ($0, cluster.submit(.read(.venue(NodeSale.venue), .linearizable), to: $0)) }
            run(for: .seconds(1), &cluster)
            for (id, read) in reads {
                guard case .outcome? = cluster.replies[read]?.answer,
                    let applied = cluster[id].process?.present.applied,
                    applied > cluster.safety.commitIndex
                        || cluster[id].process?.digest != cluster.safety.sale.digest(at: applied)
                else { continue }
                cluster.safety.violate(.linearizability, "node \(id) reads from lost entries")
            }
            let digests = Set(cluster.machines.compactMap { $0.process?.digest })
            let ends = Set(cluster.machines.compactMap { $0.process?.present.last })
            if digests.count == 1, ends.count == 1 { return }
        }
        cluster.safety.violate(.convergence, cluster.disagreement)
    }

    private func checkLateNodes(_ cluster: inout NodeCluster) {
        let lostSale = cluster.safety.lostEntries.first { !$0.hasOnlyHolds }?.position
        var isSaleKept = false
        for machine in cluster.machines {
            if let lostSale, !machine.isUp, machine.log.durable.holds(lostSale) {
                isSaleKept = true
            }
            switch machine.halted {
            case .entriesMissingInCluster? where punctual.contains(machine.id):
                cluster.safety.violate(.newestLogWins, "node \(machine.id) was passed over")
            case nil, .entriesMissingInCluster?, .snapshotArrived?: break
            case .entryLost?, .stateDiverged?, .unreadableEntry?:
                cluster.safety.violate(.service, "node \(machine.id): \(machine.halted as Any)")
            }
        }
        if let lostSale, !isSaleKept {
            cluster.safety.violate(.onlyCopyKept, "\(lostSale) was given up in silence")
        }
    }
}

extension NodeCluster {
    /// Does what `holdfast cluster accept-loss` does, at those of the nodes that say that they
    /// wait.
    mutating func acceptLoss(at nodes: [NodeID]) {
        for id in nodes where self[id].process?.awaitsMembers == true {
            submit(.administer(.acceptLoss), to: id)
        }
    }
}
