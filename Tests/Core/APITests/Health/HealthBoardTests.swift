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
        let problems = [detail].compactMap(\.self).map {
            HealthProblem(
                code: "mail_failing", organization: organization, detail: $0,
                since: second(time).wall)
        }
        let source = HealthReport.Source(program: "mail", organization: organization, name: name)
        board.post(
            HealthReport(from: source, age: .seconds(age), problems), isFirstHand: age == 0,
            at: second(time))
    }

    private func problems(at time: Int64) -> [HealthProblem] {
        board.problems(at: second(time).monotonic)
    }

    @Test mutating func silenceIsAProblemOnlyAfterTheTimeForARestart() {
        #expect(problems(at: 50).isEmpty && problems(at: 60).count == 1)
        post(nil, at: 70)
        #expect(problems(at: 120).isEmpty)
        #expect(problems(at: 130).map(\.since) == [second(70).wall])
    }

    @Test mutating func anOrganizationsProgramStandsInForNobodyElses() {
        board.organizations = ["globe"]
        post(nil, of: "globe", at: 100)
        #expect(problems(at: 100).isEmpty)
        #expect(problems(at: 200).map(\.organization) == ["globe"])
        board.organizations = ["globe", "rose"]
        #expect(problems(at: 100).map(\.organization) == [nil])
    }

    @Test mutating func aProblemKeepsItsBeginningAndIgnoresOlderReports() {
        post("first", at: 10)
        post("second", at: 20)
        post(nil, age: 5, at: 21)
        #expect(problems(at: 21).map(\.detail) == ["second"])
        #expect(problems(at: 21).map(\.since) == [second(10).wall])
    }

    @Test mutating func manyReportsDontPushOutAnotherOrganizations() {
        post("real", at: 1)
        for number in 0..<100 { post("\(number)", of: "globe", name: "\(number)", at: 2) }
        #expect(problems(at: 2).count == 17 && problems(at: 2)[0].detail == "real")
    }
}
