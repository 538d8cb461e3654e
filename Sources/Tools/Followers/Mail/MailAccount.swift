import Primitives

/// Decides when the mail server may get the next message. If the account fails, all messages share
/// one pause, because providers lock an account after many failed logins.
struct MailAccount {
    private struct Outage {
        var failure: MailFailure
        let since: MonotonicTime
        var pause: Milliseconds
        var retryAt: MonotonicTime
    }

    private let perMinuteMax: Int?
    /// When the last `perMinuteMax` attempts began.
    private var attempts = Ring<MonotonicTime>()
    private var outage: Outage?
    /// When the server last showed that the account works.
    private(set) var workedAt: MonotonicTime?

    /// Exchange Online allows no more.
    private static let connectionsMax = 3
    /// Short enough that a repaired account is off the list of problems within a minute.
    private static let pauseMax = Milliseconds.seconds(50)
    /// A server that restarts is away for less than this.
    private static let patience = Milliseconds.seconds(60)

    init(perMinuteMax: Int?) { self.perMinuteMax = perMinuteMax }

    /// - Parameter running: the number of messages under way.
    func isOpen(at now: MonotonicTime, running: Int) -> Bool {
        if attempts.count == perMinuteMax, now < attempts[0] + .seconds(60) { return false }
        return outage.map { running == 0 && now >= $0.retryAt } ?? (running < Self.connectionsMax)
    }

    mutating func noteAttempt(at now: MonotonicTime) {
        attempts.append(now)
        if attempts.count > perMinuteMax ?? 0 { _ = attempts.popFirst() }
    }

    mutating func noteWorking(at now: MonotonicTime) { (outage, workedAt) = (nil, now) }

    /// - Returns: the time until the next attempt.
    mutating func note(_ failure: MailFailure, at now: MonotonicTime) -> Milliseconds {
        let pause = outage.map { min($0.pause + $0.pause, Self.pauseMax) } ?? .seconds(2)
        outage = Outage(
            failure: failure, since: outage?.since ?? now, pause: pause, retryAt: now + pause)
        return pause
    }

    func problem(at now: MonotonicTime) -> String? {
        guard let outage, outage.failure.cause == .account || now > outage.since + Self.patience
        else { return nil }
        return "Buyers get no mail. Check the mail server, and the account's password and "
            + "settings. Waiting messages then go out by themselves. \(outage.failure.reason)"
    }
}
