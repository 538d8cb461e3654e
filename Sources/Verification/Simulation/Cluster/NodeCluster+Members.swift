import Inventory
import NodeCore
package import Primitives
import Raft
import SimulatedDisks

// Simulates what an operator does to the members: removing and adding nodes, and initialising a
// node again after it has lost its disk (a wipe). A wiped node keeps its id, but gets a new
// incarnation number.
extension NodeCluster {
    /// Sends a membership change to the leader, if there is one.
    mutating func change(_ change: MembershipChange) {
        guard let leader else { return }
        changes[submit(.administer(.changeMembers(change)), to: leader)] = change
    }

    /// Retries a membership change at the new leader, as a request handler does. That is needed
    /// because a leader hands over before it is removed.
    mutating func retryMembershipChange(_ reply: Reply) {
        guard let change = changes.removeValue(forKey: reply.id),
            case .notLeader(let hint) = reply.answer
        else { return }
        let (request, event) = request(
            .administer(.changeMembers(change)), to: hint.leader)
        changes[request] = change
        schedule(event, after: draw(timings.linkMicroseconds))
    }

    /// Whether the leader has removed the node from its members.
    func hasRemoved(_ id: NodeID) -> Bool {
        leader.map { core($0).raft.membership[id] == nil } ?? false
    }

    /// Asks to make a node a voter again, optionally replacing `other`.
    mutating func readmit(_ id: NodeID, inPlaceOf other: NodeID? = nil) {
        // An absent node may have missed an upgrade, so its operator upgrades it first.
        if self[id].isUp, self[id].configuration.featureLevel < .current {
            crash(id, .killed)
            start(id)
        }
        let promotion = other.map { Member.PendingPromotion.successor(of: $0) } ?? .voter
        change(.add(Member(id: id, incarnation: self[id].incarnation, pendingPromotion: promotion)))
    }

    /// Asks to make the first non-voter a voter again. A node that another has replaced remains as
    /// a learner, so it counts as a non-voter too.
    mutating func readmitAbsent() {
        guard let leader, let voterSets = self[leader].process?.voterSets,
            let absent = ids.first(where: { !voterSets.voters.contains($0) })
        else { return }
        readmit(absent)
    }

    /// Requests a random change: a member leaves, or a former member returns, possibly replacing
    /// another.
    mutating func changeMembers(_ random: inout PRNG) {
        guard let leader, let voterSets = self[leader].process?.voterSets else { return }
        let node = ids.pick(&random)
        if voterSets.contains(node) {
            change(.remove(node))
        } else {
            readmit(node, inPlaceOf: ([nil] + voterSets.voters).pick(&random))
        }
    }

    /// Empties the disk and the files of a node that is down, and initialises it again.
    package mutating func wipe(_ id: NodeID) {
        let machine = machines[slot(id)]
        invariant(!machine.isUp, "node \(id) is up")
        machine.lostLog = machine.log.durable
        machine.configuration.raft.incarnation.rawValue += 1
        machine.log = NodeLog(id, logOptions, machine.incarnation)
        machine.store = NodeStore(shardCount: shardCount, shardFiles)
        machine.arrivedSnapshot = nil
        machine.installation = nil
        machine.logError = nil
        hasWipedNodes = true
        safety.wiped(id)
    }

    /// Whether a node's disk may be lost, which requires that a majority of the voters have all
    /// committed entries without it.
    package func canSpare(_ id: NodeID) -> Bool {
        guard let leader, leader != id, let last = safety.committed.last?.position else {
            return false
        }
        let membership = self[leader].membership
        let votersWithAllEntries = membership.voterSets.voters.filter { voter in
            voter != id && self[voter].logError == nil
                && membership.hasMember(NodeInstance(voter, self[voter].incarnation))
                && self[voter].log.durable.holds(last)
        }
        return votersWithAllEntries.count * 2 > membership.voterSets.voters.count
    }

    /// Connects the node to its peers, which tells each side the other's incarnation.
    mutating func introduce(_ slot: Int) {
        for other in machines.indices where other != slot && machines[other].isUp {
            feed(machines[slot].connection, other)
            feed(machines[other].connection, slot)
        }
    }

    /// Whether the sender's membership allows this message to the receiver's current incarnation.
    func isMeant(_ outbound: Outbound, _ sender: NodeMachine) -> Bool {
        let receiver = NodeInstance(outbound.to, self[outbound.to].incarnation)
        return sender.membership.allows(outbound.message, to: receiver)
    }
}
