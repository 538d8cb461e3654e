import API
import NodeCore
import Primitives
import Testing
import Wire

/// Node 1 checks three members every second.
@Suite struct MemberFindingsTests {
    private var times = FindingTimes()
    private var now = MonotonicTime.zero
    private var heardAt: [MonotonicTime?] = [nil, nil, nil]
    private var settings: [SharedSettings?] = Array(
        repeating: SharedSettings(
            times: KeepingTimes(
                liveEventSeconds: 1, eventSeconds: 1, changeSeconds: 1, endedHoldSeconds: 1),
            lacksTimes: false, digests: SharedSetting.allCases.map { _ in 0 }), count: 3)

    /// The incidents after so many more seconds.
    private mutating func details(after seconds: Int, silent: Int? = nil) -> [String] {
        var incidents: [Incident] = []
        for _ in 0..<seconds {
            now = now + .seconds(1)
            for place in 0..<3 where place + 1 != silent { heardAt[place] = now }
            let members = (0..<3).map {
                MemberNews(id: NodeID(UInt16($0 + 1)), heardAt: heardAt[$0], settings: settings[$0])
            }
            incidents = times.incidents(
                among: Finding.ofMembers(members, leader: NodeID(2), at: now),
                at: Instant(monotonic: now, wall: .zero))
        }
        return incidents.map { "\($0.code): \($0.detail)" }
    }

    private mutating func change(_ setting: SharedSetting, on node: Int) throws {
        let place = try #require(SharedSetting.allCases.firstIndex(of: setting))
        settings[node - 1]?.digests[place] = 1
    }

    @Test mutating func memberIsDownAfterThreeMinutesOfSilence() throws {
        #expect(details(after: 1) == [] && details(after: 170, silent: 3) == [])
        #expect(details(after: 1) == [] && details(after: 179, silent: 3) == [])
        let down = try #require(details(after: 1, silent: 3).first)
        #expect(down.hasPrefix("member_down: Node 3 is silent") && !down.contains("wait"))
        settings[1]?.lacksTimes = true
        #expect(details(after: 1, silent: 3).first?.contains("wait to be archived") == true)
        #expect(details(after: 1) == [])
    }

    @Test(arguments: [(SharedSetting.historyDays, 180), (.apiKeys, 3_600)])
    mutating func differenceIsNamedOnceItOutlastsARollingChange(
        setting: SharedSetting, seconds: Int
    ) throws {
        try change(setting, on: 1)
        #expect(details(after: 60) == [])
        try change(setting, on: 3)
        #expect(details(after: seconds - 60) == [])
        let start =
            "settings_differ: `\(setting.rawValue)` has one value on nodes 1, 3, and another on "
        #expect(details(after: 1).map { $0.hasPrefix(start + "node 2.") } == [true])
        try change(setting, on: 2)
        #expect(details(after: 1) == [])
    }

    @Test mutating func membersOfEarlierVersionsAgree() throws {
        settings[2] = nil
        try change(.sellerPaymentSeconds, on: 2)
        settings[1]?.digests.removeLast()
        #expect(details(after: 4_000) == [])
    }

    @Test mutating func secretsAreNotComparedUnderDifferentClusterSecrets() throws {
        for setting in SharedSetting.allCases where setting.isSecret { try change(setting, on: 2) }
        #expect(details(after: 4_000) == [])
    }
}
