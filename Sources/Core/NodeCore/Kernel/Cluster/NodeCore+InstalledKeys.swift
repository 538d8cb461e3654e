// Notices that this node has missed a change of the API keys in the configuration files.
//
// Suppose that the shop's key has leaked while machine 3 is down, and the operator replaces it on
// machines 1 and 2. When machine 3 returns, it would accept the leaked key, and reject the new one.
// So the installer numbers its changes, and nodes report that number with their keys.
//
// Newer keys on one peer aren't enough, because the installer restarts one node after the other,
// and most nodes must stay ready meanwhile. So a node's keys are outdated only if it also hears no
// majority that is without newer keys.

import Primitives
import Raft
import Wire

/// How this node's configured keys compare with the other members'.
package enum KeyStanding: Hashable, Sendable {
    case current
    /// The node hears no majority, so it may have missed a change.
    case unknown
    /// The node has missed a change. These are the fingerprints of the keys that are valid now.
    case outdated(valid: [UInt64])

    var isOutdated: Bool { if case .outdated = self { true } else { false } }
}

struct KeyWatch: Sendable {
    fileprivate(set) var standing = KeyStanding.unknown
    fileprivate var mayTransferAt = MonotonicTime.zero
}

extension NodeCore {
    /// A member counts as heard for this long after each report.
    private static let reportAgeMax = Milliseconds.seconds(2)
    /// The pause after an attempt to hand leadership over, because each attempt delays requests.
    private static let transferPause = Milliseconds.seconds(5)

    package var keyStanding: KeyStanding { health.keys.standing }

    /// Call this when gossip arrives, and when it is due.
    mutating func compareKeys() {
        let (own, reports) = (configuration.keys, members.reports)
        func newerKeys(of member: NodeID) -> InstalledKeys? {
            reports.keys(of: member).flatMap { $0.supersedes(own) ? $0 : nil }
        }
        func isHeard(_ member: NodeID) -> Bool {
            let heardAt = member == raft.id ? now.monotonic : reports.report(of: member).heardAt
            return heardAt.map { now.monotonic < $0 + Self.reportAgeMax } ?? false
        }
        let voters = raft.voterSets
        raft.lastChoices = raft.otherVoters.filter {
            reports.keys(of: $0)?.version ?? 0 < own.version
        }
        let newer = raft.otherVoters.compactMap(newerKeys)
        guard let newest = newer.max(by: { $0.version < $1.version }),
            !voters.hasQuorum({ isHeard($0) && newerKeys(of: $0) == nil })
        else {
            // A node that is joining or was removed has no majority to ask.
            let mayAsk = raft.isVoter && raft.membership.isBootstrapped
            health.keys.standing = mayAsk && !voters.hasQuorum(isHeard) ? .unknown : .current
            return
        }
        health.keys.standing = .outdated(valid: newest.fingerprints)
        // Such a node leads if it has the longest log. But it can't serve callers with new keys.
        guard now.monotonic >= health.keys.mayTransferAt,
            let successor = raft.bestSuccessor(where: { newerKeys(of: $0) != nil })
        else { return }
        health.keys.mayTransferAt = now.monotonic + Self.transferPause
        try? raft.transferLeadership(to: successor, effects: &raftEffects)
    }
}
