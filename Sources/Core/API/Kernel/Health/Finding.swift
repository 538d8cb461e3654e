package import Primitives
package import Wire

/// Something that a node finds wrong at the moment.
package struct Finding: Sendable {
    fileprivate let code: String
    fileprivate let organization: String?
    fileprivate let detail: String
    /// What stays the same for as long as the finding lasts.
    fileprivate let subject: String
    fileprivate let patience: Milliseconds
    fileprivate let since: WallTime?

    /// The patience for what also happens during a rush, an election or a restart.
    package static let moment = Milliseconds.seconds(20)

    /// - Parameters:
    ///   - subject: needed if the detail may change while the finding lasts.
    ///   - patience: how long it may last before it is an incident.
    ///   - since: when it began, if the log says so.
    package init(
        code: String, organization: String? = nil, detail: String, subject: String? = nil,
        patience: Milliseconds = .zero, since: WallTime? = nil
    ) {
        (self.code, self.organization, self.detail) = (code, organization, detail)
        (self.subject, self.patience, self.since) = (subject ?? detail, patience, since)
    }
}

/// Remembers since when a node has had each finding without a break.
package struct FindingTimes: Sendable {
    private var foundAt: [[String?]: Instant] = [:]

    package init() {}

    /// - Parameter findings: all that the node has now.
    /// - Returns: those that have outlasted their patience.
    package mutating func incidents(among findings: [Finding], at now: Instant) -> [Incident] {
        let before = foundAt
        foundAt = [:]
        return findings.compactMap { finding in
            let key = [finding.code, finding.organization, finding.subject]
            let start = before[key] ?? now
            foundAt[key] = start
            guard now.monotonic >= start.monotonic + finding.patience else { return nil }
            return Incident(
                code: finding.code, organization: finding.organization, detail: finding.detail,
                since: finding.since ?? start.wall)
        }
    }
}
