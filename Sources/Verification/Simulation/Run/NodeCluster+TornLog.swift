import Inventory
import NodeCore
import Primitives
import Raft
import SaleChecks

// The last fault of runs with the variant `tornLog`: one of the two disks that have a committed
// entry loses it. The cluster must then wait for the node with the only copy. If that node returns
// too late, it must halt and keep the entry, rather than drop it silently.
extension NodeCluster {
    /// Stops one of three nodes, lets the other two commit an entry, and kills both. Then damages
    /// the follower's copy, and restarts the follower and the first node. The old leader returns
    /// either in time, or after the others have stopped waiting for it.
    mutating func tearLog(_ random: inout PRNG) {
        guard machines.count == 3, machines.allSatisfy(\.isUp), let leader,
            core(leader).raft.voterSets.voters.count == 3
        else { return }
        let others = ids.filter { $0 != leader }
        let (torn, behind) = (others[0], others[1])
        crash(behind, .killed)
        // Lets the killed node's messages that are still in flight arrive.
        run(for: .seconds(1))
        // Commits one entry on the other two nodes. The -1 only gives the event an unused name.
        let request = submitEvent(-1, to: leader)
        run(atMost: .seconds(1)) { $0.replies[request] != nil }
        guard case .outcome(.event(_, _))? = replies[request]?.answer,
            let entry = safety.committed.last?.position, self[torn].log.pending.isEmpty,
            let tail = self[torn].log.lastBatch, !self[behind].log.durable.holds(entry)
        else { return }
        for id in [leader, torn] { crash(id, .killed) }
        self[torn].log.tear(tail, &random)
        run(for: .seconds(1))
        for id in others { start(id) }
        // The follower stays down if its files reveal the damage, and then there is nothing to
        // test.
        guard self[torn].isUp else { return }
        if random.next(below: 2) == 0 || self[torn].log.durable.holds(entry) {
            run(for: .seconds(20))
            // A machine's clock may be wrong after a power cut.
            if safety.hadRightClocks { self[leader].skew = .seconds([0, 2, -2].pick(&random)) }
            start(leader)
            if !findsLeader(withinSeconds: 20) { safety.violate(.service, disagreement) }
        } else {
            returnTooLate(leader, with: entry, Lateness.allCases.pick(&random))
        }
    }

    /// Runs until there is a leader. Meanwhile it restarts nodes that halt to install a snapshot.
    private mutating func findsLeader(withinSeconds seconds: Int) -> Bool {
        for _ in 0..<seconds {
            if elect(within: .seconds(1)) != nil { return true }
            for id in ids where !self[id].isUp {
                if case .snapshotArrived? = self[id].halted { start(id) }
            }
        }
        return false
    }

    /// Why the others don't hear from the node with the only copy.
    private enum Lateness: CaseIterable {
        case down
        /// The others restart before the node returns.
        case downDuringRestart
        /// The node runs and hears the others, but they don't hear it.
        case mute
    }

    /// Brings the node back after the others have given up on it. They rightly lose the entry, so
    /// the violations that the usual checks find meanwhile are discarded.
    private mutating func returnTooLate(_ id: NodeID, with entry: LogPosition, _ how: Lateness) {
        let (safetyBefore, others) = (safety, ids.filter { $0 != id })
        if how == .mute {
            for other in others { cut(from: id, to: other) }
            start(id)
        }
        let foundLeader = findsLeader(withinSeconds: 90)
        run(for: .seconds(2))
        for other in others where how == .downDuringRestart { crash(other, .killed) }
        for node in ids where !self[node].isUp && (node != id || how != .mute) { start(node) }
        healNetwork()
        run(for: .seconds(15))
        safety = safetyBefore
        if !foundLeader { safety.violate(.service, "nobody leads without node \(id)") }
        guard case .entriesMissingInCluster? = self[id].halted, self[id].log.durable.holds(entry)
        else {
            return safety.violate(.onlyCopyKept, "node \(id) has given up \(entry) in silence")
        }
    }
}
