import Inventory
package import NodeCore
package import Primitives
import Wire

// Finds what is wrong among the cluster's nodes, for `GET /health`: nodes that are silent or held
// back, and settings that differ between nodes.

/// The settings that should be the same on all nodes. Nodes send each other a digest of each, in
/// this order, so add new cases only at the end.
package enum SharedSetting: String, CaseIterable, Sendable {
    /// This one is never reported as a difference. The digests of the other secrets are keyed with
    /// it, so they can be compared only if it is the same on all nodes.
    case clusterSecret = "cluster_secret"
    case archiveAfterDays = "archive_after_days"
    case historyDays = "history_days"
    case changesDays = "changes_days"
    case replayWindowSeconds = "replay_window_seconds"
    case endedHoldsBytesMax = "ended_holds_bytes_max"
    case apiKeys = "api_keys"
    case buyerTokens = "buyer_tokens"
    case limits
    case openSales = "open_sales"
    case holdTTLSeconds = "hold_ttl_seconds"
    case seatsPerHoldMax = "seats_per_hold_max"
    case sellerSeatsPerHoldMax = "seller_seats_per_hold_max"
    case paymentProviderKind = "payment_provider.kind"
    case paymentDeadlineSeconds = "payment_deadline_seconds"
    case paymentActionSeconds = "payment_action_seconds"
    case sellerPaymentSeconds = "seller_payment_seconds"
    case openReads = "open_reads"
    case openMonitoring = "open_monitoring"
    case corsOrigins = "cors_origins"
    case sendsMail = "sends_mail"
    case groups
    case doubtWaitSeconds = "doubt_wait_seconds"

    /// Whether its digest is an HMAC under the cluster's secret.
    package var isSecret: Bool { [.clusterSecret, .apiKeys, .buyerTokens].contains(self) }

    /// Whether it says how long data is kept. If nodes differ, the cluster uses the longest time.
    fileprivate var decidesDeletion: Bool {
        [.archiveAfterDays, .historyDays, .changesDays, .replayWindowSeconds].contains(self)
    }
}

extension Finding {
    /// How long a node may be silent. That is longer than a machine takes to restart.
    private static let restartMax = Milliseconds.seconds(180)
    /// How long settings may differ. That is longer than an operator takes to change a setting on
    /// one node after the other.
    private static let rollingChangeMax = Milliseconds.seconds(3_600)
    /// A node counts as silent after this time. Nodes send their status four times a second.
    private static let silenceMin = Milliseconds.seconds(2)

    /// Returns the silent nodes, and the settings that differ. Nodes that see the same thing
    /// produce the same text, so that the list of incidents has it only once.
    /// - Parameter awaited: the members for which this node waits, because it is in doubt.
    /// - Parameter wiped: those of them whose node runs, but has lost its data.
    package static func ofMembers(
        _ members: [MemberNews], awaited: [NodeID], wiped: [NodeID] = [], seenBy own: NodeID,
        leader: NodeID?, at now: MonotonicTime
    ) -> [Finding] {
        func isHeard(_ member: MemberNews, within span: Milliseconds) -> Bool {
            member.heardAt.map { now < $0 + span } ?? false
        }
        let leaderStatus = members.first { $0.id == leader }
        let present = members.filter { isHeard($0, within: restartMax) }
        let silent = members.filter { !isHeard($0, within: silenceMin) }
        let isInMinority = 2 * silent.count >= members.count
        // `dropFirst` skips `clusterSecret`, which is never reported.
        return awaited.map { wait(of: own, for: $0, isWiped: wiped.contains($0)) }
            + silent.filter { !awaited.contains($0.id) }.map {
                silence(of: $0, seenBy: own, isInMinority: isInMinority, leader: leaderStatus)
            }
            + members.filter { isHeard($0, within: silenceMin) }.compactMap(heldBack)
            + SharedSetting.allCases.enumerated().dropFirst().compactMap {
                difference(in: $1, at: $0, among: present)
            }
    }

    /// Describes a member that accepts none of the levels that this version writes.
    private static func heldBack(_ member: MemberNews) -> Finding? {
        guard let level = member.featureLevel, level < .oldestWritten else { return nil }
        return Finding(
            code: HealthCode.memberHeldBack.rawValue,
            detail:
                "Node \(member.id) is held back at feature level \(level.rawValue), so nodes of "
                + "this version can't lead. Remove `feature_level_max` from its configuration, and "
                + "restart it.")
    }

    /// Describes a node in doubt that waits for a member.
    private static func wait(of own: NodeID, for member: NodeID, isWiped: Bool) -> Finding {
        let advice =
            isWiped
            ? "Node \(member) runs without its data, so bring that data back."
            : "Start node \(member) with its data."
        return Finding(
            code: HealthCode.logInDoubt.rawValue,
            detail: "Node \(own) may have lost its last entries, and waits for node \(member), "
                + "which may have the only copy. \(advice) If you can't, run `holdfast cluster "
                + "accept-loss`.", gracePeriod: silenceMin)
    }

    /// Describes a silent member. The cause may be this node's own network. So the text blames the
    /// member only if this node hears a majority, and none of those nodes hears the member either.
    private static func silence(
        of member: MemberNews, seenBy own: NodeID, isInMinority: Bool, leader: MemberNews?
    ) -> Finding {
        let node = member.id
        guard !member.mayHaveOnlyCopy else {
            return Finding(
                code: HealthCode.memberDown.rawValue,
                detail: "Node \(node) is silent, and may have the only copy of the last sales "
                    + "before the outage. Keep its disk, and start it if you can: see \"Sales that "
                    + "the cluster lacks\" in the runbook.")
        }
        let detail: String
        // If another node has heard the member recently, only the link to this node is broken.
        if let silence = member.silenceAtOthers, silence < silenceMin {
            detail =
                "Node \(own) doesn't hear node \(node), which is running. Check the network "
                + "between them: see \"Peers\" in the runbook."
        } else if isInMinority {
            detail =
                "Node \(own) hears no majority. If node \(node) is running, check the network of "
                + "node \(own). Otherwise, see \"A dead node\" in the runbook."
        } else {
            // `lacksTimes` means that the leader hasn't learned how long some node keeps data.
            let wait =
                " Past events and old changes wait to be archived or deleted, because the leader "
                + "doesn't know every member's settings."
            detail =
                "Node \(node) is silent, so the cluster tolerates fewer failures. Start it, or "
                + "replace it: see \"A dead node\" in the runbook."
                + (leader?.settings?.lacksTimes == true ? wait : "")
        }
        return Finding(
            code: HealthCode.memberDown.rawValue, detail: detail, subject: "\(node)",
            gracePeriod: restartMax - silenceMin)
    }

    /// Returns a finding if the members' digests of this setting differ. `index` is its position in
    /// their lists of digests.
    private static func difference(
        in setting: SharedSetting, at index: Int, among members: [MemberNews]
    ) -> Finding? {
        let known = members.compactMap { member in
            member.settings.flatMap { $0.digests.count > index ? (member.id, $0.digests) : nil }
        }
        // While the cluster's secret is being changed, equal secrets have different digests.
        // The first digest in each list is that of the cluster's secret.
        guard !setting.isSecret || Set(known.map { $1[0] }).count == 1 else { return nil }
        // Group the nodes' ids by their value of the setting.
        let groups = Dictionary(grouping: known) { $1[index] }.values
            .map { $0.map(\.0).sorted() }.sorted { $0[0] < $1[0] }
        guard groups.count > 1 else { return nil }
        let nodeLists = groups.map { nodes in
            "on node\(nodes.count > 1 ? "s" : "") \(nodes.map { "\($0)" }.joined(separator: ", "))"
        }
        return Finding(
            code: HealthCode.settingsDiffer.rawValue,
            detail: "`\(setting.rawValue)` has one value "
                + nodeLists.joined(separator: ", and another ") + ". "
                + (setting.decidesDeletion ? "The longest one counts. " : "")
                + "Use the same value on all nodes, and restart those that you change.",
            subject: setting.rawValue,
            gracePeriod: setting.decidesDeletion ? restartMax : rollingChangeMax)
    }
}
