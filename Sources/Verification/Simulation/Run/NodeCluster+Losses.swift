import NodeCore
import Primitives
import Raft
import SaleChecks

// Losses of one log that random damage hardly ever hits, in runs with the variant `tornLog`. Each
// ends with the node's replacement, as on a real machine.
extension NodeCluster {
    mutating func loseRecordsOfOneNode(_ random: inout PRNG) {
        guard ids.count > 2, hasConverged, machines.allSatisfy(\.isUp), let leader else { return }
        let follower = ids.filter { $0 != leader }.pick(&random)
        if random.next(below: 2) == 0 {
            zeroLastRecords(of: self[follower], under: leader)
        } else {
            loseTruncation(of: self[leader], &random)
        }
    }

    /// Breaks an assumption: zeros replace a follower's last records, so its log looks whole. The
    /// leader remembers what the follower has acknowledged, so the follower must notice, and halt.
    private mutating func zeroLastRecords(of follower: NodeMachine, under leader: NodeID) {
        let term = core(leader).raft.term
        guard let end = follower.log.nextWrite, follower.log.pending.isEmpty else { return }
        let earlier = follower.log.durable
        follower.isStoreStalled = true
        submitEvent(Int(milliseconds), to: leader)
        run(for: .seconds(3))
        follower.isStoreStalled = false
        guard hasConverged, self.leader == leader, core(leader).raft.term == term,
            canSpare(follower.id), follower.log.nextWrite?.path == end.path
        else { return }
        crash(follower.id, .killed)
        follower.log.zeroUnnoticeably(from: end, earlier)
        start(follower.id)
        run(for: .seconds(3))
        if follower.isUp, core(leader).raft.term == term {
            return safety.violate(.alarmRaised, "node \(follower.id) goes on without its entries")
        }
        replace(follower.id)
    }

    /// A deposed leader has its entries replaced, and applies the new ones. Then its log loses
    /// those records, so the old entries are back.
    private mutating func loseTruncation(of leader: NodeMachine, _ random: inout PRNG) {
        isolate(leader.id)
        for number in 0..<4 {
            submitEvent(Int(milliseconds) + number, to: leader.id)
            run(for: Milliseconds(10))
        }
        run(atMost: .seconds(20)) { $0.hasWorkingLeader && $0.leader != leader.id }
        let end = leader.log.nextWrite
        if let successor = self.leader { submitEvent(Int(milliseconds), to: successor) }
        healNetwork()
        run(for: .seconds(3))
        restartAfterSnapshots()
        guard canSpare(leader.id) else { return }
        tear(leader.id, .killed, after: end, &random)
        if !leader.isUp { start(leader.id) }
        if leader.isLogDamaged { replace(leader.id) }
        run(for: .seconds(3))
    }

    private mutating func replace(_ id: NodeID) {
        crash(id, .killed)
        wipe(id)
        start(id)
        for _ in 0..<10 {
            run(for: .seconds(1))
            restartAfterSnapshots()
        }
    }
}
