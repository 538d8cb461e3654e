package import Primitives
package import Wire

/// Something that a node finds wrong at the moment, such as a silent peer. If it lasts longer than
/// its grace period, it becomes an incident, which `GET /health` shows to the operator.
package struct Finding: Sendable {
    fileprivate let code: String
    fileprivate let organization: String?
    fileprivate let detail: String
    /// Identifies the finding, together with its code, while its detail changes.
    fileprivate let subject: String
    fileprivate let gracePeriod: Milliseconds
    fileprivate let since: WallTime?

    /// The grace period for things that also happen briefly during a rush, an election or a
    /// restart.
    package static let shortGracePeriod = Milliseconds.seconds(20)

    /// - Parameters:
    ///   - subject: needed if the detail may change while the finding lasts.
    ///   - gracePeriod: how long it may last before it is an incident.
    ///   - since: when it began, if the log says so.
    package init(
        code: String, organization: String? = nil, detail: String, subject: String? = nil,
        gracePeriod: Milliseconds = .zero, since: WallTime? = nil
    ) {
        self.code = code
        self.organization = organization
        self.detail = detail
        self.subject = subject ?? detail
        self.gracePeriod = gracePeriod
        self.since = since
    }
}

/// Remembers since when a node has had each finding without a break.
package struct FindingTimes: Sendable {
    private var foundAt: [[String?]: Instant] = [:]

    package init() {}

    /// Records the current findings, and forgets those that have ended.
    /// - Parameter findings: all that the node has now.
    /// - Returns: the findings that have outlasted their grace period.
    package mutating func incidents(among findings: [Finding], at now: Instant) -> [Incident] {
        let before = foundAt
        foundAt = [:]
        return findings.compactMap { finding in
            let key = [finding.code, finding.organization, finding.subject]
            let start = before[key] ?? now
            foundAt[key] = start
            guard now.monotonic >= start.monotonic + finding.gracePeriod else { return nil }
            return Incident(
                code: finding.code, organization: finding.organization, detail: finding.detail,
                since: finding.since ?? start.wall)
        }
    }
}
