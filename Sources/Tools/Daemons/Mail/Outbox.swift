import Primitives
import SystemIO

/// The notices that are still to be sent, as empty files in a folder. A notice that fails waits
/// here, so it doesn't hold up the others.
struct Outbox {
    private struct Attempts {
        var count = 0
        var nextAt = MonotonicTime(nanoseconds: 0)
        /// The attempts that the message itself was to blame for.
        var ownCount = 0
        /// How often its letter couldn't be written yet.
        var earlyCount: Int64 = 0
        var firstFailedAt: MonotonicTime?
    }

    private let folder: String
    private var disk = PosixDisk()
    private var notices: [Notice: Attempts] = [:]
    private var bySubject: [String: [Notice]] = [:]

    private static let pauseSecondsMax: Int64 = 900
    /// After a final refusal. Servers sometimes say that by mistake, while they are being set up.
    private static let refusalPauseSeconds: [Int64] = [60, 3_600]
    /// As long as mail servers try (RFC 5321 §4.5.4.1).
    private static let patience = Milliseconds.seconds(5 * 86_400)

    init(_ folder: String) throws(DiskError) {
        self.folder = folder
        try disk.makeDirectory(folder)
        for notice in try disk.list(directory: folder).compactMap(Notice.init(fileName:)) {
            notices[notice] = Attempts()
            bySubject[notice.subject, default: []].append(notice)
        }
    }

    var isEmpty: Bool { notices.isEmpty }

    func notices(about order: String) -> [Notice] { bySubject[order] ?? [] }

    /// The notices are durable when this returns.
    mutating func add(_ new: [Notice]) throws(DiskError) {
        guard !new.isEmpty else { return }
        // An earlier version may have saved the same change under another name.
        let known = Set(notices.keys.map(\.id))
        for notice in new where !known.contains(notice.id) {
            notices[notice] = Attempts()
            bySubject[notice.subject, default: []].append(notice)
            disk.close(try disk.open("\(folder)/\(notice.fileName)", mode: .create))
        }
        try disk.sync(directory: folder)
    }

    /// First attempts come before further ones, and urgent notices before the others.
    func due(at now: MonotonicTime) -> [Notice] {
        func place(_ notice: Notice, _ attempts: Attempts) -> (Int, Int, WallTime, Int, String) {
            (
                attempts.count, notice.kind.rank, notice.at, notice.kind == .tickets ? 0 : 1,
                notice.id
            )
        }
        return notices.filter { $0.value.nextAt <= now }
            .sorted { place($0.key, $0.value) < place($1.key, $1.value) }.map(\.key)
    }

    /// A crash may bring the file back, and the message is then repeated.
    mutating func remove(_ notice: Notice) throws(DiskError) {
        notices[notice] = nil
        let others = notices(about: notice.subject).filter { $0 != notice }
        bySubject[notice.subject] = others.isEmpty ? nil : others
        try disk.remove("\(folder)/\(notice.fileName)")
    }

    /// For a letter that can't be written yet.
    /// - Parameter pause: nil for a pause that grows to about a minute.
    /// - Returns: true once, when the notice has waited for long enough to be worth a log line.
    mutating func wait(with notice: Notice, for pause: Milliseconds?, at now: MonotonicTime) -> Bool
    {
        let count = notices[notice]?.earlyCount ?? 0
        notices[notice]?.earlyCount += 1
        notices[notice]?.nextAt = now + (pause ?? Milliseconds(250 << min(count, 8)))
        return count == 4
    }

    /// Puts the notice behind the others.
    /// - Returns: when it first failed.
    mutating func noteFailure(of notice: Notice, at now: MonotonicTime) -> MonotonicTime {
        let first = notices[notice]?.firstFailedAt ?? now
        notices[notice]?.count += 1
        notices[notice]?.firstFailedAt = first
        return first
    }

    /// For a failure that is the message's own.
    /// - Returns: the time until the next attempt. Nil if the notice is given up.
    mutating func postpone(
        _ notice: Notice, for cause: MailFailure.Cause, at now: MonotonicTime, _ wall: WallTime
    ) throws(DiskError) -> Milliseconds? {
        let count = notices[notice]?.ownCount ?? 0
        var seconds: Int64? = min(8 << min(Int64(count), 10), Self.pauseSecondsMax)
        // After a long outage of this program, even an old notice gets several attempts.
        if seconds == Self.pauseSecondsMax, wall >= notice.at + Self.patience { seconds = nil }
        if [.address, .refused, .sender].contains(cause) {
            // The refusal may be the account's, even if a quota lets other messages through.
            let mayWait = cause != .address && wall < notice.at + Self.patience
            seconds = Self.refusalPauseSeconds.dropFirst(count).first ?? (mayWait ? 43_200 : nil)
        }
        guard let seconds else {
            try remove(notice)
            return nil
        }
        notices[notice]?.ownCount += 1
        notices[notice]?.nextAt = now + .seconds(seconds)
        return .seconds(seconds)
    }
}
