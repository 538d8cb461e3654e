// Keeps a cluster selling while `feature_level_max` holds members below the levels that this
// version writes.
//
// Suppose that nodes 1 and 2 run 0.7.0 with `feature_level_max` 14, and node 3 runs this version.
// The first entry that node 3 wrote would halt both others. So it follows and votes, and campaigns
// only as the last choice, because its log may be the only complete one. As the leader, it proposes
// no commands, but brings one of the others up to date and hands over.
//
// A member that is silent doesn't count, or its death would stop the sale.

import Inventory
import Primitives
import Raft

extension NodeCore {
    /// Nil if the member is silent, or can read the entries that this node would write.
    func levelIfHeldBack(_ member: NodeID) -> FeatureLevel? {
        guard let level = members.reports.report(of: member).featureLevel,
            level < members.featureLevel, wasHeard(member)
        else { return nil }
        return level
    }

    /// Called with each tick.
    mutating func handOverIfHeldBack() {
        guard members.heldBackLevel != nil,
            let successor = raft.bestSuccessor(where: { levelIfHeldBack($0) != nil })
        else { return }
        // This fails only while an earlier transfer is in progress.
        try? raft.transferLeadership(to: successor, effects: &raftEffects)
    }
}
