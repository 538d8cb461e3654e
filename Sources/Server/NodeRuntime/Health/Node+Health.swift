import API
import Inventory
import NodeCore
import Primitives
import Raft
import SystemIO
import Telemetry
import Wire

/// What a node remembers between two checks of its health.
struct HealthChecks {
    /// Why payments don't work, as of the last call to the payment program.
    var paymentIncident: String?
    /// What has happened to the files that the next start needs. After a deletion, only a
    /// restart ends it.
    var fileLoss: FileLoss?
    fileprivate var findings = FindingTimes()
    fileprivate var sharedAt = MonotonicTime.zero
    /// When a check last found no leader.
    fileprivate var leaderlessAt: MonotonicTime?
    /// When each host last dialled as a node of a cluster that this one was restored from.
    fileprivate var oldNodes: [String: MonotonicTime] = [:]

    static let formerProgramSilence =
        "Payments or refunds wait for the former provider, but its program doesn't answer. Follow "
        + "\"Change the provider\" in the runbook."

    fileprivate static let interval = Milliseconds.seconds(2)
    /// Longer than a peer takes to replace a connection that is stuck.
    fileprivate static let reconnectionMax = Milliseconds.seconds(10)
    /// A node dials about once a second, but only one rejection a second is reported.
    fileprivate static let oldNodeSilenceMax = Milliseconds.seconds(30)
    private static let oldNodesMax = 16

    /// Only the new cluster acts on such a meeting. The old one can't tell its successor from a
    /// rehearsal, and neither side is authenticated, so nobody stops selling.
    mutating func didHearOldNode(at address: SocketAddress, now: MonotonicTime) {
        let host = String(address.with(port: 0).description.dropLast(":0".count))
        if oldNodes[host] != nil || oldNodes.count < Self.oldNodesMax { oldNodes[host] = now }
    }
}

extension Node {
    /// Periodically posts this node's own incidents, tells the peers what it has heard since the
    /// last time, and shows the whole list in the metrics.
    func checkHealth() {
        loop.schedule(after: HealthChecks.interval) { [weak self] in self?.checkHealth() }
        let now = loop.instant
        if core.raft.leader == nil { checks.leaderlessAt = now.monotonic }
        checks.oldNodes = checks.oldNodes.filter {
            now.monotonic < $0.value + HealthChecks.oldNodeSilenceMax
        }
        let findings =
            findingsOfNode()
            + Finding.ofMembers(
                core.memberNews, seenBy: core.raft.id, leader: core.raft.leader, at: now.monotonic)
            + findingsOfRefunds() + findingsOfShows()
        let own = HealthReport(
            from: .init(program: "node", name: "\(core.raft.id)"),
            checks.findings.incidents(among: findings, at: now))
        let organizations = core.inventory.sellingOrganizations
        let board = health.use { board in
            board.organizations = organizations
            board.post(own, isFirstHand: true, at: now)
            return board
        }
        for report in board.firstHandReports(since: checks.sharedAt, at: now.monotonic) {
            mesh?.sendToAll(.health(report))
        }
        checks.sharedAt = now.monotonic
        let codes = board.incidents(at: now.monotonic).map(\.code)
        for (code, gauge) in zip(HealthCode.all, metrics.needs.incidents) {
            gauge.set(Int64(codes.count { $0 == code }))
        }
    }

    /// A link that drops large packets still delivers a heartbeat on each new connection. Such a
    /// moment with a leader doesn't count, unless it brings this node up to date.
    private var lacksLeader: Bool {
        guard core.raft.leader != nil else { return true }
        guard let last = checks.leaderlessAt else { return false }
        let span = HealthChecks.reconnectionMax
        return loop.now < last + span && (core.staleness ?? span) >= span
    }

    private func findingsOfNode() -> [Finding] {
        let node = "Node \(core.raft.id)"
        var findings = core.impairments.map {
            let isOfAll = [.storageFull, .memoryFull, .logClockAhead, .stateDisputed].contains($0)
            let mayPass = [.overloaded, .logStalled, .writesStalled, .clockDiffers].contains($0)
            return Finding(
                code: $0.code, detail: "\(isOfAll ? "" : "\(node): ")\($0.detail) \($0.advice)",
                patience: mayPass ? Finding.moment : .zero)
        }
        findings += checks.oldNodes.keys.sorted().map { host in
            Finding(
                code: HealthCode.oldNodeRunning.rawValue,
                detail: "\(node) hears a node from before the restore, at \(host). Old nodes can "
                    + "sell the same seats again, so switch that machine off, or wipe it.")
        }
        if let loss = checks.fileLoss {
            findings.append(
                Finding(code: Impairment.filesDamaged.code, detail: "\(node): \(loss.advice)"))
        }
        if lacksLeader {
            let detail =
                "\(node) has no leader, so it can't sell. Start the nodes that have stopped, and "
                + "check the network between them."
            findings.append(
                Finding(
                    code: Impairment.writesStalled.code, detail: detail, patience: Finding.moment))
        }
        if core.inventory.keyring.repairKey != nil {
            let detail =
                "Nothing is sold until the repair after the restore is finished. Run `holdfast "
                + "order compare --apply` with the repair's key."
            findings.append(Finding(code: HealthCode.underRepair.rawValue, detail: detail))
        }
        if let detail = checks.paymentIncident {
            let silences = [WatchedProgram.payments.silence, HealthChecks.formerProgramSilence]
            findings.append(
                Finding(
                    code: HealthCode.paymentsFailing.rawValue, detail: detail,
                    patience: silences.contains(detail) ? Finding.moment : .zero))
        }
        return findings
    }

    private func findingsOfShows() -> [Finding] {
        core.inventory.showsMovedIntoPast().map { show in
            Finding(
                code: HealthCode.showInPast.rawValue, organization: Owner(show.owner).organization,
                detail: "\"\(show.name)\" (\(show.id.text)) has buyers, and was moved into the "
                    + "past. Correct its date, or end it.", since: show.since)
        }
    }

    private func findingsOfRefunds() -> [Finding] {
        let byHand = core.inventory.refundsByHand
        metrics.needs.refundsDueByHand.set(Int64(byHand.sellersCount + byHand.bounced.count))
        return findings(
            about: byHand.bounced,
            "A refund has come back. Pay the buyer another way, and record that in the order."
        )
            + findings(
                about: core.blockedRefunds,
                provider == nil
                    ? "Refunds wait for the former provider, which may have made some of them "
                        + "already. Pay nothing before you have read \"Change the provider\" in "
                        + "the runbook."
                    : "The payment provider is delaying refunds. Top up your balance there, or "
                        + "follow \"Refunds due\" in the runbook.")
            + findings(
                about: byHand.unexplained,
                "A refund waits for a dispute that the payment provider hasn't reported. Pay "
                    + "nothing, and check that the provider's webhook sends disputes.")
    }

    /// One for each organization, because a cancelled show may have thousands of refunds.
    private func findings(about refunds: some Sequence<RefundID>, _ detail: String) -> [Finding] {
        Set(refunds.compactMap { core.inventory.owner(of: $0) }).sorted().map {
            Finding(
                code: HealthCode.refundsBlocked.rawValue, organization: Owner($0).organization,
                detail: detail)
        }
    }
}
