import API
import Inventory
import NodeCore
import NodeDirectory
import Primitives
import Raft
import Synchronization
import SystemIO
import Telemetry
import Wire

/// What a node remembers between two checks of its health.
///
/// Each check collects *findings*: things that are wrong now. A finding that lasts becomes an
/// *incident*, which an operator has to act on. Nodes post their incidents on a `HealthBoard`,
/// which they share with their peers, and `GET /health` shows it.
struct HealthChecks {
    /// Why payments don't work, as of the last call to the payment program.
    var paymentIncident: String?
    /// What has happened to the files that the next startup needs. Once a file was deleted, this
    /// stays set until the node restarts, even if the file is back.
    var fileLoss: FileLoss?
    fileprivate var findings = FindingTimes()
    fileprivate var hours = HourCheck()
    fileprivate var sharedAt = MonotonicTime.zero
    /// When a check last found no leader.
    fileprivate var leaderlessAt: MonotonicTime?
    /// When each host last connected as a node of the cluster that this one was restored from.
    fileprivate var oldNodes: [String: MonotonicTime] = [:]

    static let formerProgramSilence =
        "Payments or refunds wait for the former provider, but its program doesn't answer. Follow "
        + "\"Change the provider\" in the runbook."

    fileprivate static let interval = Milliseconds.seconds(2)
    /// Longer than a peer takes to replace a connection that is stuck.
    fileprivate static let reconnectionMax = Milliseconds.seconds(10)
    /// How long an old node is remembered. It dials about once a second, but most attempts may go
    /// unnoticed, because `PeerAcceptor` reports only one rejected connection a second.
    fileprivate static let oldNodeSilenceMax = Milliseconds.seconds(30)
    private static let oldNodesMax = 16

    /// Records that a node of the cluster from before a restore has tried to connect. Both clusters
    /// could now sell the same seats. The old cluster reports nothing, because to it the new one
    /// may be only a rehearsal of a restore. Neither stops selling, because the handshake failed
    /// before authentication, so anybody could have sent it.
    mutating func didHearOldNode(at address: SocketAddress, now: MonotonicTime) {
        let host = String(address.with(port: 0).description.dropLast(":0".count))
        if oldNodes[host] != nil || oldNodes.count < Self.oldNodesMax { oldNodes[host] = now }
    }
}

extension Node {
    /// Periodically posts this node's own incidents, sends the peers the reports that were posted
    /// here since the last check, and shows the whole list in the metrics.
    func checkHealth() {
        loop.schedule(after: HealthChecks.interval) { [weak self] in self?.checkHealth() }
        let now = loop.instant
        if core.raft.leader == nil { checks.leaderlessAt = now.monotonic }
        checks.oldNodes = checks.oldNodes.filter {
            now.monotonic < $0.value + HealthChecks.oldNodeSilenceMax
        }
        let (members, awaited) = (core.memberNews, core.raft.awaitedMembers)
        let findings =
            findingsOfNode()
            + Finding.ofMembers(
                members, awaited: awaited, wiped: awaited.filter { core.wasHeard($0) },
                seenBy: core.raft.id, leader: core.raft.leader, at: now.monotonic)
            + findingsOfRefunds() + findingsOfEventsInPast()
            + checks.hours.findings(about: totals.meantStarts, at: now.monotonic) {
                core.inventory.venue($0)?.content
            }
        let own = HealthReport(
            from: .init(program: "node", name: "\(core.raft.id)"),
            checks.findings.incidents(among: findings, at: now))
        let organizations = Self.organizations(of: totals.ownersOfLiveEvents)
        let board = health.use { board in
            board.organizations = organizations
            board.isAwaited = [:]
            for id in members.map(\.id) + awaited { board.isAwaited[id] = awaited.contains(id) }
            board.post(own, isFirstHand: true, at: now)
            return board
        }
        for report in board.firstHandReports(since: checks.sharedAt, at: now.monotonic) {
            mesh?.sendToAll(.health(report))
        }
        checks.sharedAt = now.monotonic
        let codes = board.incidents(at: now.monotonic).map(\.code)
        for (code, gauge) in zip(HealthCode.all, metrics.attention.incidents) {
            gauge.set(Int64(codes.count { $0 == code }))
        }
    }

    /// Whether this node has no leader, or has had one only for a moment. A link that drops large
    /// packets still delivers a heartbeat on each new connection. Such a moment with a leader
    /// doesn't count, unless it brings this node up to date.
    private var lacksLeader: Bool {
        guard core.raft.leader != nil else { return true }
        guard let last = checks.leaderlessAt else { return false }
        // There is a leader now. It doesn't count if there was none within the last `span`, and no
        // leader has confirmed this node's data within that time (`staleness`).
        let span = HealthChecks.reconnectionMax
        return loop.now < last + span && (core.staleness ?? span) >= span
    }

    private func findingsOfNode() -> [Finding] {
        let node = "Node \(core.raft.id)"
        var findings = core.impairments.map {
            let affectsAllNodes = [.storageFull, .memoryFull, .logClockAhead, .stateDisputed]
                .contains($0)
            // During an installation, the last node's keys are outdated until its restart.
            let mayBeTransient = [
                .overloaded, .logStalled, .writesStalled, .clockDiffers, .keysOutdated,
            ].contains($0)
            return Finding(
                code: $0.code,
                detail: "\(affectsAllNodes ? "" : "\(node): ")\($0.detail) \($0.advice)",
                gracePeriod: mayBeTransient ? Finding.shortGracePeriod : .zero)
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
                    code: Impairment.writesStalled.code, detail: detail,
                    gracePeriod: Finding.shortGracePeriod))
        }
        // After `holdfast restore --repair`, the cluster has a repair key until the lost sales have
        // been repeated.
        if core.isUnderRepair {
            let detail =
                "Nothing is sold until the repair after the restore is finished. Run `holdfast "
                + "order compare --apply` with the repair's key."
            findings.append(Finding(code: HealthCode.underRepair.rawValue, detail: detail))
        }
        if let detail = checks.paymentIncident {
            // A program that doesn't answer may only be restarting, so it gets a grace period.
            let silences = [WatchedProgram.payments.silence, HealthChecks.formerProgramSilence]
            findings.append(
                Finding(
                    code: HealthCode.paymentsFailing.rawValue, detail: detail,
                    gracePeriod: silences.contains(detail) ? Finding.shortGracePeriod : .zero))
        }
        return findings
    }

    private func findingsOfEventsInPast() -> [Finding] {
        totals.eventsInPast.map { show in
            Finding(
                code: HealthCode.showInPast.rawValue, organization: Owner(show.owner).organization,
                detail: "\"\(show.name)\" (\(show.id.text)) has buyers, and was moved into the "
                    + "past. Correct its date, or end it.", since: show.since)
        }
    }

    private func findingsOfRefunds() -> [Finding] {
        findings(
            for: totals.ownersOfBouncedRefunds,
            "A refund has come back. Pay the buyer another way, and record that in the order."
        )
            + findings(
                for: totals.ownersOfBlockedRefunds,
                provider == nil
                    ? "Refunds wait for the former provider, which may have made some of them "
                        + "already. Pay nothing before you have read \"Change the provider\" in "
                        + "the runbook."
                    : "The payment provider is delaying refunds. Top up your balance there, or "
                        + "follow \"Refunds due\" in the runbook.")
            + findings(
                for: totals.ownersOfUnexplainedRefunds,
                "A refund waits for a dispute that the payment provider hasn't reported. Pay "
                    + "nothing, and check that the provider's webhook sends disputes.")
    }

    /// Returns one finding for each organization that has such refunds. A finding for each refund
    /// would be too many, because a cancelled event may have thousands.
    private func findings(for owners: Set<String>, _ detail: String) -> [Finding] {
        Self.organizations(of: owners).map {
            Finding(code: HealthCode.refundsBlocked.rawValue, organization: $0, detail: detail)
        }
    }

    /// The organizations of these API keys, sorted. Nil stands for keys without one.
    private static func organizations(of owners: Set<String>) -> [String?] {
        Set(owners.map { Owner($0).organization }).sorted { $0 ?? "" < $1 ?? "" }
    }
}

/// The `HealthBoard` behind a lock, so that a node and all its request handlers can share it.
final class SharedHealth: Sendable {
    private let board: Mutex<HealthBoard>

    init(watching programs: [WatchedProgram] = []) {
        let now = Instant(monotonic: SystemClock.monotonicNow(), wall: SystemClock.wallNow())
        board = Mutex(HealthBoard(watching: programs, since: now))
    }

    func use<Value: Sendable>(_ body: (inout HealthBoard) -> Value) -> Value {
        board.withLock { body(&$0) }
    }

    /// Shows the daemons that may run on each machine, and the awaited members. Their names aren't
    /// known at startup, so they aren't among the `NodeMetrics`.
    func prometheusText(at now: MonotonicTime) -> [UInt8] {
        var labels: [[MetricLabelPair]] = []
        var seconds: [Int64] = []
        for program in [WatchedProgram.backup, .offsite, .webhooks] {
            let ages = use { $0.reportAges(of: program, at: now) }
            for (name, age) in ages.sorted(by: { $0.key < $1.key }) {
                labels.append([
                    MetricLabelPair("program", program.rawValue), MetricLabelPair("name", name),
                ])
                seconds.append(age.rawValue / 1_000)
            }
        }
        var registry = MetricsRegistry()
        let gauges = registry.gauges(
            "program_report_age_seconds",
            "Time since each backup, off-site program and webhook standby last reported.",
            labels: labels)
        for (gauge, age) in zip(gauges, seconds) { gauge.set(age) }
        let members = use { $0.isAwaited }.sorted { $0.key < $1.key }
        let waits = registry.gauges(
            "waits_for_member", "1 if this node is in doubt, and waits for that member's log.",
            labels: members.map { [MetricLabelPair("member", $0.key.description)] })
        for (gauge, member) in zip(waits, members) { gauge.set(member.value ? 1 : 0) }
        return registry.prometheusText()
    }
}

/// Describes files that a running node has lost, and that its next startup needs.
enum FileLoss: Equatable, Sendable {
    /// The node has written the log's files again, or somebody has put the files back.
    case backInPlace
    case log
    case identity
    /// The file may still be there, but the node may not use it.
    case inaccessible(path: String, errno: Int32)

    /// Checks that the node may access the directory's main parts. Nil if it may access all that
    /// exist.
    static func ofAccess(to layout: DirectoryLayout) -> FileLoss? {
        let paths = [layout.path, layout.identityFile, layout.logDirectory, layout.shardDirectory]
        for path in paths {
            let isFolder = path != layout.identityFile
            if let errno = FileSystem.accessError(at: path, isFolder: isFolder) {
                return .inaccessible(path: path, errno: errno)
            }
        }
        return nil
    }

    var summary: StaticString {
        switch self {
        case .backInPlace, .log, .identity: "files were deleted"
        case .inaccessible: "files can't be used"
        }
    }

    var advice: String {
        let danger =
            "so this node can't start again. Don't restart it before you have read \"Deleted "
            + "files\" in the runbook."
        return switch self {
        case .backInPlace:
            "Its Raft log or its identity was deleted, but is back in place. Nothing is lost. Stop "
                + "whatever deletes files in its `data_dir`, and then restart the node."
        case .log: "Files of its Raft log were deleted and can't be written again, \(danger)"
        case .identity: "The file `identity` in its `data_dir` was deleted, \(danger)"
        case .inaccessible(let path, let errno):
            "It can't use \(path): \(SystemError.text(errno)). Check the owner, the permissions "
                + "and the disk: see \"Files that the node can't use\" in the runbook."
        }
    }
}
