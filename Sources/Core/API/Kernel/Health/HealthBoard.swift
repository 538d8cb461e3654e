package import Primitives
package import Wire

/// The latest report of each node and program, from which the one list of incidents follows. It is
/// kept in memory only, because every source repeats its report within seconds.
package struct HealthBoard: Sendable {
    private struct Posting {
        var report: HealthReport
        let identity: HealthReport.Source
        /// When `report.age` was right.
        let postedAt: MonotonicTime
        let madeAt: WallTime
        /// Whether this node has it from the source itself.
        let isFirstHand: Bool

        func age(at now: MonotonicTime) -> Milliseconds {
            report.age + max(now, postedAt).milliseconds(since: postedAt)
        }

        func isCurrent(at now: MonotonicTime) -> Bool { age(at: now) <= silenceMax }
    }

    private let watched: [WatchedProgram]
    private let start: Instant
    /// The least recently posted come first.
    private var postings: [Posting] = []
    /// The owners of live events, with nil for keys without an organization. Each of them needs
    /// the watched programs.
    package var organizations: [String?] = []

    /// Longer than a restart takes, and than several of a program's reports.
    package static let silenceMax = Milliseconds.seconds(55)
    /// For one program of one organization, so that no key can push out another's reports.
    private static let copiesMax = 16
    /// The nodes' own evidence that a backup has everything. A program's word isn't enough.
    package static let matchedBackup = HealthReport.Source(program: "matched backup", name: "")

    package init(watching watched: [WatchedProgram], since start: Instant) {
        (self.watched, self.start) = (watched, start)
    }

    /// Keeps the report, unless its source has made a newer one.
    package mutating func post(_ report: HealthReport, isFirstHand: Bool, at now: Instant) {
        var report = report
        let identity = StandbyReport.identity(of: report.source)
        if let place = postings.firstIndex(where: { $0.identity == identity }) {
            guard report.age <= postings[place].age(at: now.monotonic) else { return }
            let former = postings.remove(at: place)
            // A program doesn't say since when it has had its incidents.
            if WatchedProgram(rawValue: report.source.program) != nil,
                former.isCurrent(at: now.monotonic)
            {
                for (index, incident) in report.incidents.enumerated() {
                    let known = former.report.incidents.first { $0.code == incident.code }
                    report.incidents[index].since = min(incident.since, (known ?? incident).since)
                }
            }
        }
        let copies = postings.indices.filter {
            let other = postings[$0].report.source
            return other.program == report.source.program
                && other.organization == report.source.organization
        }
        if copies.count >= Self.copiesMax { postings.remove(at: copies[0]) }
        postings.append(
            Posting(
                report: report, identity: identity, postedAt: now.monotonic,
                madeAt: now.wall + (.zero - report.age),
                isFirstHand: isFirstHand))
    }

    /// The reports to pass on to the peers.
    package func firstHandReports(since time: MonotonicTime, at now: MonotonicTime)
        -> [HealthReport]
    {
        postings.filter { $0.isFirstHand && $0.postedAt >= time }.map {
            HealthReport(from: $0.report.source, age: $0.age(at: now), $0.report.incidents)
        }
    }

    /// The reports that were made with the caller's key. Old ones are included, because their
    /// cursors are still true.
    package func standbys(of caller: Caller, at now: MonotonicTime) -> [StandbyReport] {
        postings.compactMap { StandbyReport($0.report.source, age: $0.age(at: now), for: caller) }
    }

    /// The oldest first. An incident that several nodes have found is listed once.
    package func incidents(at now: MonotonicTime) -> [Incident] {
        let reported = postings.filter { $0.isCurrent(at: now) }.flatMap(\.report.incidents)
        var listed: Set<[String?]> = []
        return (reported + watched.flatMap { silences(of: $0, at: now) })
            .sorted { ($0.since, $0.detail) < ($1.since, $1.detail) }
            .filter { listed.insert([$0.code, $0.organization, $0.detail]).inserted }
    }

    private func silences(of program: WatchedProgram, at now: MonotonicTime) -> [Incident] {
        guard program != .payments, now > start.monotonic + Self.silenceMax else { return [] }
        let witness = program == .backup ? Self.matchedBackup.program : program.rawValue
        let heard = Dictionary(
            grouping: postings.filter { $0.report.source.program == witness },
            by: \.report.source.organization)
        return (organizations.isEmpty ? [nil] : organizations).compactMap { organization in
            let serving = heard[nil, default: []] + heard[organization, default: []]
            guard !serving.contains(where: { $0.isCurrent(at: now) }) else { return nil }
            return Incident(
                code: program.code.rawValue,
                organization: heard[organization] == nil ? nil : organization,
                detail: program.silence, since: serving.map(\.madeAt).max() ?? start.wall)
        }
    }
}
