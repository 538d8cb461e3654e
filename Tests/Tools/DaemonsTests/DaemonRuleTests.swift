import Primitives
import Testing

@testable import Daemons

private func day(_ number: Int64) -> WallTime { WallTime(number * 86_400_000) }
private func second(_ count: Int64) -> MonotonicTime { .zero + .seconds(count) }

@Suite struct RetentionTests {
    private var retention = Retention(days: 30)
    private let daily = (100...140).map(day)

    @Test mutating func dailySnapshotsLetOldOnesGoAtOnce() {
        let now = Instant(monotonic: .zero, wall: day(141))
        let horizon = retention.horizon(snapshots: daily, at: now)
        #expect(horizon == day(111))
    }

    @Test mutating func aJumpOfTheClockCountsOnlyAfterTwelveHours() {
        let horizons = [0, 11, 12].map { (hours: Int64) in
            let now = Instant(monotonic: second(hours * 3_600), wall: day(180))
            return retention.horizon(snapshots: daily + [day(180)], at: now)
        }
        #expect(horizons[0] < day(112) && horizons[1] < day(112) && horizons[2] == day(150))
    }
}

@Suite struct MailAccountTests {
    @Test func mailKeepsToItsRateAndThreeConnections() {
        var account = MailAccount(perMinuteMax: 30)
        #expect(account.isOpen(at: .zero, running: 2) && !account.isOpen(at: .zero, running: 3))
        for time: Int64 in 0..<30 { account.recordAttempt(at: second(time)) }
        #expect(!account.isOpen(at: second(59), running: 0))
        #expect(account.isOpen(at: second(60), running: 0))
    }

    @Test func aMailServerThatRestartsIsNoIncident() {
        var account = MailAccount(perMinuteMax: nil)
        let pauses = (0..<7).map { _ in
            account.recordOutage(MailError(reason: ""), at: .zero).rawValue
        }
        #expect(pauses.map { $0 / 1_000 } == [2, 4, 8, 16, 32, 50, 50])
        #expect(account.incident(at: second(30)) == nil && account.incident(at: second(61)) != nil)
    }

    @Test func refusalsAreTheAccountsOnlyIfSeveralBuyersGetThem() {
        var account = MailAccount(perMinuteMax: nil)
        let refusal = MailError(cause: .refused, reason: "")
        let blames = ["ann", "ann", "ann", "ben", "cem"].map {
            account.assignBlame(for: refusal, of: $0, firstFailedAt: second(1))
        }
        account.recordSuccess(after: .zero, at: second(2))
        let later = account.assignBlame(for: refusal, of: "cem", firstFailedAt: second(1))
        #expect(blames == [.message, .message, .message, .message, .account])
        #expect(later == .message)
    }

    @Test func oneBuyerWhoCannotBeRelayedToDoesNotPauseTheOthersAgain() {
        var account = MailAccount(perMinuteMax: nil)
        let denial = MailError(exitCode: 65, output: "server message: 554 Relay access denied")
        let first = account.assignBlame(for: denial, of: "ann", firstFailedAt: second(1))
        account.recordSuccess(after: .zero, at: second(2))
        let later = account.assignBlame(for: denial, of: "ann", firstFailedAt: second(1))
        #expect(first == .account && later == .message)
    }

    @Test func aSlowMailServerGetsMoreTime() {
        var account = MailAccount(perMinuteMax: nil)
        _ = account.assignBlame(
            for: .init(cause: .timeout, reason: ""), of: "", firstFailedAt: .zero)
        account.recordSuccess(after: .seconds(35), at: second(70))
        #expect(account.timeout == .seconds(60))
    }

    @Test(arguments: [
        (
            "recipient address a@b not accepted\nserver message: 550 5.1.1 unknown",
            MailError.Cause.address
        ),
        ("recipient address a@b not accepted\nserver message: 450 try later", .deferred),
        ("recipient address a@b not accepted\nserver message: 554 Relaying denied", .sender),
        ("recipient address a@b not accepted\nserver message: 550 SMTP AUTH is required", .sender),
        ("recipient address a@b not accepted\nserver message: 554 5.7.1 no", .refused),
        ("envelope from address a@b not accepted\nserver message: 550 no", .sender),
        ("recipient address a@b not accepted\n550-No Such User\n550 Sender verify failed", .sender),
    ])
    func onlyAFinalRefusalOfTheRecipientBlamesTheAddress(
        _ output: String, _ cause: MailError.Cause
    ) {
        #expect(MailError(exitCode: 65, output: output).cause == cause)
    }

    @Test(arguments: [
        ("550 5.1.1 unknown", true), ("550 Unrouteable address", true),
        ("451 4.3.0 mailbox temporarily unavailable", false),
        ("550 5.7.1 Mailbox unavailable, access denied", false),
        ("550-Unrouteable address\n550 Sender verify failed", false),
    ])
    func theCheckExcusesOnlyASenderWithoutAMailbox(_ reply: String, _ isExcused: Bool) {
        let output = "recipient address a@b not accepted\nserver message: \(reply)"
        #expect(MailError(exitCode: 65, output: output).mayLackMailbox == isExcused)
    }
}
