import Primitives
import SystemIO

/// The mails that are still to be sent (*jobs*), stored as empty files in a folder. It also
/// schedules their retries. A job that fails waits here, so it doesn't hold up the others.
struct Outbox {
    private struct Attempts {
        var count = 0
        var nextAt = MonotonicTime(nanoseconds: 0)
        /// The failed attempts that the message itself was to blame for, and not the mail account.
        var messageFaultCount = 0
        /// How often its letter couldn't be written yet.
        var tooEarlyCount: Int64 = 0
        var firstFailedAt: MonotonicTime?
    }

    private let folder: String
    private var disk = PosixDisk()
    private var jobs: [MailJob: Attempts] = [:]
    private var bySubject: [String?: [MailJob]] = [:]

    private static let pauseSecondsMax: Int64 = 900
    /// The pauses before a permanent refusal is retried. Servers sometimes refuse by mistake, while
    /// they are being set up.
    private static let refusalPauseSeconds: [Int64] = [60, 3_600]
    /// How long a failing job is retried, which is as long as mail servers try (RFC 5321 §4.5.4.1).
    private static let retryPeriod = Milliseconds.seconds(5 * 86_400)

    init(_ folder: String) throws(DiskError) {
        self.folder = folder
        try disk.makeDirectory(folder)
        for job in try disk.list(directory: folder).compactMap(MailJob.init(fileName:)) {
            jobs[job] = Attempts()
            bySubject[job.subject, default: []].append(job)
        }
    }

    var isEmpty: Bool { jobs.isEmpty }

    func jobs(about subject: String?) -> [MailJob] { bySubject[subject] ?? [] }

    /// The jobs are durable when this returns.
    mutating func add(_ new: [MailJob]) throws(DiskError) {
        guard !new.isEmpty else { return }
        // Compare only the ids, because an earlier version may have saved the same change under
        // another file name.
        let known = Set(jobs.keys.map(\.id))
        for job in new where !known.contains(job.id) {
            jobs[job] = Attempts()
            bySubject[job.subject, default: []].append(job)
            disk.close(try disk.open("\(folder)/\(job.fileName)", mode: .create))
        }
        try disk.sync(directory: folder)
    }

    /// The jobs to try now. First attempts come before retries, then urgent jobs, then older ones.
    /// Among the jobs of one moment, new tickets come first.
    func due(at now: MonotonicTime) -> [MailJob] {
        func sortKey(_ job: MailJob, _ attempts: Attempts) -> (Int, Int, WallTime, Int, String) {
            (
                attempts.count, job.kind.rank, job.at, job.kind == .tickets ? 0 : 1,
                job.id
            )
        }
        return jobs.filter { $0.value.nextAt <= now }
            .sorted { sortKey($0.key, $0.value) < sortKey($1.key, $1.value) }.map(\.key)
    }

    /// Removes the job without a sync. A crash may bring its file back, and the mail is then
    /// repeated.
    mutating func remove(_ job: MailJob) throws(DiskError) {
        jobs[job] = nil
        let others = jobs(about: job.subject).filter { $0 != job }
        bySubject[job.subject] = others.isEmpty ? nil : others
        try disk.remove("\(folder)/\(job.fileName)")
    }

    /// Postpones a job whose letter can't be written yet.
    /// - Parameter pause: nil for a pause that grows to about a minute.
    /// - Returns: true once, when the job has waited for long enough to be worth a log line.
    mutating func wait(with job: MailJob, for pause: Milliseconds?, at now: MonotonicTime) -> Bool {
        let count = jobs[job]?.tooEarlyCount ?? 0
        jobs[job]?.tooEarlyCount += 1
        jobs[job]?.nextAt = now + (pause ?? Milliseconds(250 << min(count, 8)))
        return count == 4
    }

    /// Puts the job behind the others.
    /// - Returns: when it first failed.
    mutating func recordFailure(of job: MailJob, at now: MonotonicTime) -> MonotonicTime {
        let first = jobs[job]?.firstFailedAt ?? now
        jobs[job]?.count += 1
        jobs[job]?.firstFailedAt = first
        return first
    }

    /// Schedules a retry after a failure that the message itself is to blame for.
    /// - Returns: the time until the next attempt. Nil if the job is given up.
    mutating func postpone(
        _ job: MailJob, for cause: MailError.Cause, at now: MonotonicTime, _ wall: WallTime
    ) throws(DiskError) -> Milliseconds? {
        let count = jobs[job]?.messageFaultCount ?? 0
        // The pause doubles from 8 s. Nil means that the job is given up.
        var seconds: Int64? = min(8 << min(Int64(count), 10), Self.pauseSecondsMax)
        // Give an old job up only once it has reached the longest pause, so that it gets several
        // attempts after a long outage of this program.
        if seconds == Self.pauseSecondsMax, wall >= job.at + Self.retryPeriod { seconds = nil }
        if [.address, .refused, .sender].contains(cause) {
            // After `refusalPauseSeconds`, retry every 12 hours unless the address is unknown. The
            // cause may be the account's quota, even if other messages get through.
            let mayWait = cause != .address && wall < job.at + Self.retryPeriod
            seconds = Self.refusalPauseSeconds.dropFirst(count).first ?? (mayWait ? 43_200 : nil)
        }
        guard let seconds else {
            try remove(job)
            return nil
        }
        jobs[job]?.messageFaultCount += 1
        jobs[job]?.nextAt = now + .seconds(seconds)
        return .seconds(seconds)
    }
}
