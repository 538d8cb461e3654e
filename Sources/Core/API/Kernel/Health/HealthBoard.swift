package import Primitives
package import Wire

/// Keeps the latest health report of each node and each daemon (the mail, webhook and backup
/// programs), and combines them into the incidents that `GET /health` lists. An incident is
/// something that an operator has to act on. A watched daemon that stops reporting is an incident,
/// too. Nodes pass reports on to each other. They are kept in memory only, because every source
/// repeats its report within seconds.
package struct HealthBoard: Sendable {
    private struct Entry {
        var report: HealthReport
        let identity: HealthReport.Source
        /// When this node stored the report. `report.age` counts up to this time.
        let postedAt: MonotonicTime
        let madeAt: WallTime
        /// Whether this node got the report from its source, not from another node.
        let isFirstHand: Bool

        func age(at now: MonotonicTime) -> Milliseconds {
            report.age + max(now, postedAt).milliseconds(since: postedAt)
        }

        func isCurrent(at now: MonotonicTime) -> Bool { age(at: now) <= silenceMax }
    }

    private let watched: [WatchedProgram]
    private let start: Instant
    /// The least recently posted come first.
    private var entries: [Entry] = []
    /// The organizations that have live events. Nil stands for events without an organization. Each
    /// one needs its own watched daemons, or daemons that serve all organizations.
    package var organizations: [String?] = []
    /// For each member, whether this node is in doubt and waits for it.
    package var isAwaited: [NodeID: Bool] = [:]

    /// How long a report counts. That is longer than a restart, and than several intervals between
    /// a daemon's reports.
    package static let silenceMax = Milliseconds.seconds(55)
    /// The most reports that are kept for one program of one organization. The limit is per
    /// organization, so that no key can push out another's reports.
    private static let copiesMax = 16
    /// The source of a report that a node makes for the backup program. The node makes it when the
    /// program's requests for the log show how recent the backup is. Only these reports count as
    /// signs of life, because a backup program may be running and still be far behind.
    package static let matchedBackup = HealthReport.Source(program: "matched backup", name: "")

    package init(watching watched: [WatchedProgram], since start: Instant) {
        self.watched = watched
        self.start = start
    }

    /// Keeps the report, unless its source has made a newer one.
    package mutating func post(_ report: HealthReport, isFirstHand: Bool, at now: Instant) {
        var report = report
        // A webhook sender's source includes its changing state (see `StandbyReport`). `identity`
        // leaves that out, so that its new report replaces its old one.
        let identity = StandbyReport.identity(of: report.source)
        if let slot = entries.firstIndex(where: { $0.identity == identity }) {
            guard report.age <= entries[slot].age(at: now.monotonic) else { return }
            let former = entries.remove(at: slot)
            // A daemon doesn't say when its incidents began, so keep the time of their first
            // report.
            let isFromDaemon = WatchedProgram(rawValue: report.source.program) != nil
            if isFromDaemon, former.isCurrent(at: now.monotonic) {
                for (index, incident) in report.incidents.enumerated() {
                    let known = former.report.incidents.first { $0.code == incident.code }
                    report.incidents[index].since = min(incident.since, (known ?? incident).since)
                }
            }
        }
        let copies = entries.indices.filter {
            let other = entries[$0].report.source
            return other.program == report.source.program
                && other.organization == report.source.organization
        }
        // Make room by dropping this program's oldest report.
        if copies.count >= Self.copiesMax { entries.remove(at: copies[0]) }
        entries.append(
            Entry(
                report: report, identity: identity, postedAt: now.monotonic,
                madeAt: now.wall + (.zero - report.age),
                isFirstHand: isFirstHand))
    }

    /// The reports to pass on to the peers.
    package func firstHandReports(since time: MonotonicTime, at now: MonotonicTime)
        -> [HealthReport]
    {
        entries.filter { $0.isFirstHand && $0.postedAt >= time }.map {
            HealthReport(from: $0.report.source, age: $0.age(at: now), $0.report.incidents)
        }
    }

    /// The reports of webhook senders that use the caller's API key. Old reports are included,
    /// because a sender that takes over continues from the cursor in the silent sender's last
    /// report.
    package func standbys(of caller: Caller, at now: MonotonicTime) -> [StandbyReport] {
        entries.compactMap { StandbyReport($0.report.source, age: $0.age(at: now), for: caller) }
    }

    /// The age of the last report from each copy of a daemon, by the copy's name. For webhooks,
    /// these are the standbys that haven't exited.
    package func reportAges(of program: WatchedProgram, at now: MonotonicTime)
        -> [String: Milliseconds]
    {
        var ages: [String: Milliseconds] = [:]
        for entry in entries where entry.identity.organization == nil {
            let source = entry.report.source
            if program == .webhooks {
                guard let name = StandbyReport.runningName(in: source) else { continue }
                ages[name] = entry.age(at: now)
            } else if source.program == program.rawValue {
                ages[source.name] = entry.age(at: now)
            }
        }
        return ages
    }

    /// All current incidents, the oldest first. One that several nodes have found is listed once.
    package func incidents(at now: MonotonicTime) -> [Incident] {
        let reported = entries.filter { $0.isCurrent(at: now) }.flatMap(\.report.incidents)
        var listed: Set<[String?]> = []
        return (reported + watched.flatMap { silences(of: $0, at: now) })
            .sorted { ($0.since, $0.detail) < ($1.since, $1.detail) }
            .filter { listed.insert([$0.code, $0.organization, $0.detail]).inserted }
    }

    /// An incident for each organization for which this daemon hasn't reported recently.
    private func silences(of program: WatchedProgram, at now: MonotonicTime) -> [Incident] {
        // The nodes notice a silent payment program by calling it. The other daemons get
        // `silenceMax` after this node's start to send their first report.
        guard program != .payments, now > start.monotonic + Self.silenceMax else { return [] }
        let sourceName = program == .backup ? Self.matchedBackup.program : program.rawValue
        let byOrganization = Dictionary(
            grouping: entries.filter { $0.report.source.program == sourceName },
            by: \.report.source.organization)
        return (organizations.isEmpty ? [nil] : organizations).compactMap { organization in
            // A daemon whose key has no organization (nil) serves all organizations.
            let serving =
                byOrganization[nil, default: []] + byOrganization[organization, default: []]
            guard !serving.contains(where: { $0.isCurrent(at: now) }) else { return nil }
            return Incident(
                code: program.code.rawValue,
                organization: byOrganization[organization] == nil ? nil : organization,
                detail: program.silence, since: serving.map(\.madeAt).max() ?? start.wall)
        }
    }
}
