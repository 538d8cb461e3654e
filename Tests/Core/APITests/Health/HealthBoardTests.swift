import Primitives
import Testing
import Wire

@testable import API

private func second(_ count: Int64) -> Instant {
    Instant(monotonic: .zero + .seconds(count), wall: WallTime(count * 1_000))
}

@Suite struct HealthBoardTests {
    private var board = HealthBoard(watching: [.mail], since: second(0))

    private mutating func post(
        _ detail: String?, of organization: String? = nil, name: String = "", age: Int64 = 0,
        at time: Int64
    ) {
        let incidents = [detail].compactMap(\.self).map {
            Incident(
                code: "mail_failing", organization: organization, detail: $0,
                since: second(time).wall)
        }
        let source = HealthReport.Source(program: "mail", organization: organization, name: name)
        board.post(
            HealthReport(from: source, age: .seconds(age), incidents), isFirstHand: age == 0,
            at: second(time))
    }

    private func incidents(at time: Int64) -> [Incident] {
        board.incidents(at: second(time).monotonic)
    }

    @Test mutating func silenceIsAnIncidentOnlyAfterTheTimeForARestart() {
        #expect(incidents(at: 50).isEmpty && incidents(at: 60).count == 1)
        post(nil, at: 70)
        #expect(incidents(at: 120).isEmpty)
        #expect(incidents(at: 130).map(\.since) == [second(70).wall])
    }

    @Test mutating func anOrganizationsProgramStandsInForNobodyElses() {
        board.organizations = ["globe"]
        post(nil, of: "globe", at: 100)
        #expect(incidents(at: 100).isEmpty)
        #expect(incidents(at: 200).map(\.organization) == ["globe"])
        board.organizations = ["globe", "rose"]
        #expect(incidents(at: 100).map(\.organization) == [nil])
    }

    @Test mutating func anIncidentKeepsItsBeginningAndIgnoresOlderReports() {
        post("first", at: 10)
        post("second", at: 20)
        post(nil, age: 5, at: 21)
        #expect(incidents(at: 21).map(\.detail) == ["second"])
        #expect(incidents(at: 21).map(\.since) == [second(10).wall])
    }

    @Test mutating func manyReportsDontPushOutAnotherOrganizations() {
        post("real", at: 1)
        for number in 0..<100 { post("\(number)", of: "globe", name: "\(number)", at: 2) }
        #expect(incidents(at: 2).count == 17 && incidents(at: 2)[0].detail == "real")
    }

    @Test mutating func aStandbysLatestReportIsShownOnlyToItsOwnKey() {
        let (own, other) = (Caller.holder(of: "webhooks"), Caller.holder(of: "shop"))
        var report = StandbyReport(name: "a", receiver: "r", state: .left, cursor: nil, start: nil)
        for (time, caller) in [own, own, other].enumerated() {
            report.cursor = "\(time)"
            board.post(
                report.healthReport(by: caller, of: nil), isFirstHand: true, at: second(Int64(time))
            )
        }
        report.cursor = "1"
        report.age = .seconds(999)
        #expect(board.standbys(of: own, at: second(1_000).monotonic) == [report])
        #expect(incidents(at: 3).isEmpty)
    }
}
