// Agrees on how long data is kept, although each node has its own settings.
//
// Deleting can't be undone, and any member may become the leader. So a leader deletes only what
// every member's settings would delete. If two members keep the feed's changes for 7 days and the
// third for 30, they are kept for 30. Members report their settings in their gossip.

package import Inventory
package import Primitives
import Raft
package import Wire

/// What a node has last heard from a member, or knows about itself.
package struct MemberNews: Hashable, Sendable {
    package let id: NodeID
    /// Nil if the member has been silent since this node started.
    package let heardAt: MonotonicTime?
    /// Nil if the member has been silent.
    package let settings: SharedSettings?
    /// The highest level that the member accepts. Nil if it has been silent.
    package var featureLevel: FeatureLevel?
    /// Whether a leader was elected without the member, although the member may have committed
    /// entries that no other has (`LogDoubt.swift`).
    package var mayHaveOnlyCopy = false
    /// How long ago any other member last heard from this member. Nil if none is known to have.
    package var silenceAtOthers: Milliseconds?

    package init(id: NodeID, heardAt: MonotonicTime?, settings: SharedSettings?) {
        self.id = id
        self.heardAt = heardAt
        self.settings = settings
    }
}

extension NodeCore {
    /// What this node knows about each member. Empty until the cluster is bootstrapped.
    package var memberNews: [MemberNews] {
        guard raft.membership.isBootstrapped else { return [] }
        return raft.membership.members.map { member in
            guard member.id != raft.id else {
                return MemberNews(id: member.id, heardAt: now.monotonic, settings: sharedSettings)
            }
            var news = members.reports.report(of: member.id)
            news.mayHaveOnlyCopy = mayHaveOnlyCopy(member.id)
            news.silenceAtOthers = members.reports.silence(of: member.id, at: now.monotonic)
            return news
        }
    }

    var sharedSettings: SharedSettings {
        SharedSettings(
            times: ownTimes, lacksTimes: !retentionTimes.areComplete,
            digests: configuration.settingDigests)
    }

    /// The longest retention times among this node and the members that it has heard from, and
    /// whether it has heard from all.
    var retentionTimes: (longest: RetentionTimes, areComplete: Bool) {
        var longest = ownTimes
        var areComplete = true
        // A planted bug, which only the simulator can switch on.
        if Mutant.ownAgesUsed.isPlanted { return (longest, true) }
        for member in raft.membership.members where member.id != raft.id {
            let news = members.reports.report(of: member.id)
            if let times = news.settings?.times { longest = longest.joined(with: times) }
            if news.heardAt == nil { areComplete = false }
        }
        return (longest, areComplete)
    }

    private var ownTimes: RetentionTimes {
        func seconds(_ span: Milliseconds) -> UInt32 { UInt32(clamping: span.rawValue / 1_000) }
        return RetentionTimes(
            liveEventSeconds: seconds(configuration.retirement.archiveAge),
            eventSeconds: seconds(configuration.retirement.purgeAge),
            changeSeconds: seconds(configuration.feedAge),
            endedHoldSeconds: configuration.expiryStep.replayWindowSeconds)
    }

    /// The command with which this leader expires holds, and forgets those that ended long ago.
    /// Unlike events and changes, ended holds are forgotten even while a member's settings are
    /// unknown, because they would otherwise fill the memory.
    var expiryStep: ExpireDue {
        var step = configuration.expiryStep
        step.replayWindowSeconds = retentionTimes.longest.endedHoldSeconds
        return step
    }
}
