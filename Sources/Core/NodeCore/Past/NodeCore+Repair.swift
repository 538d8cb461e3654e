import Primitives
import Raft

// A start doesn't read shelved orders, so a node finds their damage while it runs. It then starts
// over with the other members' data, as it would after damage that a start has found.
extension NodeCore {
    /// The same bug may have damaged every member's files. So voters take turns by their clocks,
    /// and each waits long enough to notice that the one before it has gone.
    private static let secondsPerTurn: Int64 = 3

    /// Called with each tick.
    mutating func repairPast(_ effects: inout Effects) {
        guard let index = health.pastDamagedAt, raft.leader != nil else { return }
        let voters = raft.voterSets.voters.sorted()
        let turn = now.wall.rawValue / 1_000 % (Self.secondsPerTurn * Int64(max(1, voters.count)))
        guard voters.count >= 3, raft.voterSets.outgoingVoters.isEmpty,
            turn == Self.secondsPerTurn * Int64(voters.firstIndex(of: raft.id) ?? 0),
            raft.otherVoters.allSatisfy({ wasHeard($0) && health.digests.hasReached(index, $0) })
        else { return }
        guard isLeading else { return halt(.pastDamaged, &effects) }
        _ = transferLeadership(to: nil)
    }
}
