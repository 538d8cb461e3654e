import API
import Inventory
import NodeCore
import Primitives
import Testing
import Wire

/// Node 1 checks three members every second.
@Suite struct MemberFindingsTests {
    private var times = FindingTimes()
    private var now = MonotonicTime.zero
    private var heardAt: [MonotonicTime?] = [nil, nil, nil]
    /// Whether the other members hear those that node 1 doesn't.
    private var othersHearAll = false
    private var levels = [FeatureLevel.current, .current, .current]
    private var settings: [SharedSettings?] = Array(
        repeating: SharedSettings(
            times: RetentionTimes(
                liveEventSeconds: 1, eventSeconds: 1, changeSeconds: 1, endedHoldSeconds: 1),
            lacksTimes: false, digests: SharedSetting.allCases.map { _ in 0 }), count: 3)

    /// The incidents after so many more seconds.
    private mutating func details(after seconds: Int, silent: Int...) -> [String] {
        var incidents: [Incident] = []
        for _ in 0..<seconds {
            now = now + .seconds(1)
            for index in 0..<3 where !silent.contains(index + 1) { heardAt[index] = now }
            let members = (0..<3).map { index -> MemberNews in
                var status = MemberNews(
                    id: NodeID(UInt16(index + 1)), heardAt: heardAt[index],
                    settings: settings[index])
                status.featureLevel = levels[index]
                status.silenceAtOthers =
                    othersHearAll ? .zero : heardAt[index].map { now.milliseconds(since: $0) }
                return status
            }
            incidents = times.incidents(
                among: Finding.ofMembers(
                    members, awaited: [], seenBy: NodeID(1), leader: NodeID(2), at: now),
                at: Instant(monotonic: now, wall: .zero))
        }
        return incidents.map { "\($0.code): \($0.detail)" }
    }

    @Test mutating func memberBelowTheOldestWrittenLevelIsNamedAtOnce() {
        levels[1] = .oldestWritten
        #expect(details(after: 1) == [])
        levels[1] = .v14
        let found = details(after: 1)
        #expect(found.count == 1)
        #expect(found.allSatisfy { $0.hasPrefix("member_held_back: Node 2 is held back at") })
        // A silent member holds nothing back.
        #expect(details(after: 3, silent: 2) == [])
    }

    private mutating func change(_ setting: SharedSetting, on node: Int) throws {
        let index = try #require(SharedSetting.allCases.firstIndex(of: setting))
        settings[node - 1]?.digests[index] = 1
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

    @Test mutating func memberThatOthersHearIsNotCalledSilent() {
        othersHearAll = true
        let start = "member_down: Node 1 doesn't hear node 2, which is running."
        #expect(details(after: 180, silent: 2).map { $0.hasPrefix(start) } == [true])
    }

    @Test mutating func nodeThatHearsNoMajorityDoubtsItsOwnNetwork() {
        let found = details(after: 180, silent: 2, 3)
        #expect(found.map { $0.contains("check the network of node 1") } == [true, true])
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
        try change(try #require(SharedSetting.allCases.last), on: 2)
        settings[1]?.digests.removeLast()
        #expect(details(after: 4_000) == [])
    }

    @Test mutating func secretsAreNotComparedUnderDifferentClusterSecrets() throws {
        for setting in SharedSetting.allCases where setting.isSecret { try change(setting, on: 2) }
        #expect(details(after: 4_000) == [])
    }
}
