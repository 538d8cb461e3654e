import Inventory
import NodeCore
import Primitives
import Raft
import SaleChecks

// The last act of some runs: one of the two disks that have a committed entry loses it.
extension NodeCluster {
    /// While one of three nodes is down, the others commit an entry and end at once. The follower's
    /// copy is damaged, and it returns with the node that was down. The leader returns either in
    /// time, or after they have stopped waiting for it.
    mutating func tearLog(_ random: inout PRNG) {
        guard machines.count == 3, machines.allSatisfy(\.isUp), let leader,
            core(leader).raft.voterSets.voters.count == 3
        else { return }
        let others = ids.filter { $0 != leader }
        let (torn, behind) = (others[0], others[1])
        crash(behind, .killed)
        // A killed process's frames arrive or are lost before it starts again.
        run(for: .seconds(1))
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
        // The follower's files may show that its log is damaged.
        guard self[torn].isUp else { return }
        if random.next(below: 2) == 0 || self[torn].log.durable.holds(entry) {
            run(for: .seconds(20))
            start(leader)
            if elect(within: .seconds(20)) == nil { safety.violate(.service, disagreement) }
        } else {
            returnTooLate(leader, with: entry)
        }
    }

    /// The others rightly lose the entry, so what the usual checks find here doesn't count.
    private mutating func returnTooLate(_ id: NodeID, with entry: LogPosition) {
        let before = safety
        let isLed = elect(within: .seconds(90)) != nil
        run(for: .seconds(2))
        start(id)
        run(for: .seconds(5))
        safety = before
        if !isLed { safety.violate(.service, "nobody leads without node \(id)") }
        guard case .entriesMissingInCluster? = self[id].halted, self[id].log.durable.holds(entry)
        else {
            return safety.violate(.onlyCopyKept, "node \(id) has given up \(entry) in silence")
        }
    }
}
