import Primitives

/// Decides when the mail server may get the next message. If the account fails, all messages share
/// one pause, because providers lock an account after many failed logins.
struct MailAccount {
    private struct Outage {
        var failure: MailError
        let since: MonotonicTime
        var pause: Milliseconds
        var retryAt: MonotonicTime
    }

    private let perMinuteMax: Int?
    /// When the last `perMinuteMax` attempts began.
    private var attempts = Ring<MonotonicTime>()
    private var outage: Outage?
    /// Whether the server has ever accepted a message. Until it has, a refusal is blamed on the
    /// account and not on the message.
    private var hasEverSent: Bool
    /// When the server last took a message.
    private var sentAt = MonotonicTime.zero
    /// The orders and wishes whose messages the server has refused since then, up to `refusalsMax`.
    private var refusals: Set<String?> = []
    /// How long `sendmail` may take. It grows for a slow server, because each attempt that is cut
    /// short may be delivered (RFC 5321 §4.5.3.2.6).
    private(set) var timeout = timeoutMin

    private static let timeoutMin = Milliseconds.seconds(30)
    private static let timeoutMax = Milliseconds.seconds(600)
    /// After this many refusals in a row, the account is to blame, and not mistyped addresses.
    private static let refusalsMax = 3
    /// The most messages in flight. Exchange Online allows no more connections.
    private static let connectionsMax = 3
    /// The longest pause after a failure. It is short enough that `/health` stops listing a
    /// repaired account within a minute.
    private static let pauseMax = Milliseconds.seconds(50)
    /// How long an outage of unclear cause may last before it is reported to `/health`. A server
    /// that restarts is away for less than this.
    private static let outageGrace = Milliseconds.seconds(60)

    init(perMinuteMax: Int?, hasEverSent: Bool = true) {
        self.perMinuteMax = perMinuteMax
        self.hasEverSent = hasEverSent
    }

    /// Whether another message may be sent now.
    /// - Parameter running: the number of messages in flight.
    func isOpen(at now: MonotonicTime, running: Int) -> Bool {
        if attempts.count == perMinuteMax, now < attempts[0] + .seconds(60) { return false }
        // During an outage, try only one message at a time.
        if let outage { return running == 0 && now >= outage.retryAt }
        return running < Self.connectionsMax
    }

    mutating func recordAttempt(at now: MonotonicTime) {
        attempts.append(now)
        if attempts.count > perMinuteMax ?? 0 { _ = attempts.popFirst() }
    }

    mutating func recordSuccess(after duration: Milliseconds, at now: MonotonicTime) {
        outage = nil
        sentAt = now
        refusals = []
        hasEverSent = true
        if duration < Self.timeoutMin { timeout = Self.timeoutMin }
    }

    func hasSent(since time: MonotonicTime) -> Bool { sentAt > time }

    /// What is at fault when a message fails.
    enum Blame {
        /// All mail must wait.
        case account
        /// Only this message must wait.
        case message
    }

    /// Records a failure, and decides what is to blame. If other messages have gone out since this
    /// one first failed, it is usually the message. A timeout gives later messages twice the time.
    mutating func assignBlame(
        for failure: MailError, of subject: String?, firstFailedAt: MonotonicTime
    ) -> Blame {
        if failure.cause == .timeout { timeout = min(timeout + timeout, Self.timeoutMax) }
        switch failure.cause {
        case .account, .password: return .account
        case .sender, .timeout, .unclear: return hasSent(since: firstFailedAt) ? .message : .account
        case .refused, .deferred:
            if hasSent(since: firstFailedAt) { return .message }
            if refusals.count < Self.refusalsMax { refusals.insert(subject) }
            if refusals.count == Self.refusalsMax || !hasEverSent { return .account }
        case .address: break
        }
        // End any outage, because the server has answered and the login has worked.
        outage = nil
        return .message
    }

    /// Begins or extends an outage, and doubles its pause.
    /// - Returns: the time until the next attempt.
    mutating func recordOutage(_ failure: MailError, at now: MonotonicTime) -> Milliseconds {
        let pause = outage.map { min($0.pause + $0.pause, Self.pauseMax) } ?? .seconds(2)
        outage = Outage(
            failure: failure, since: outage?.since ?? now, pause: pause, retryAt: now + pause)
        return pause
    }

    /// The problem to report to `/health`, if there is one.
    func incident(at now: MonotonicTime) -> String? {
        guard let outage else { return nil }
        let failure = outage.failure
        let isCertain =
            [.account, .password, .sender].contains(failure.cause)
            || failure.cause == .refused && !hasEverSent
        guard isCertain || now > outage.since + Self.outageGrace else { return nil }
        let advice =
            failure.advice ?? "Check the mail server, and the account's password and settings."
        return "Buyers get no mail. \(advice) Waiting messages then go out by themselves. "
            + failure.reason
    }
}
