import Inventory
import Primitives
import Raft
import Testing

@testable import Wire

private let settings = SharedSettings(
    times: RetentionTimes(
        liveEventSeconds: 1, eventSeconds: 2, changeSeconds: 3, endedHoldSeconds: 4),
    lacksTimes: true, digests: [5])

/// Later versions must read these bytes.
@Test func sharedSettingsOfProtocolEightAreUnchanged() {
    var writer = ByteWriter()
    settings.encode(into: &writer)
    #expect(Hex.encode(writer.bytes) == "ff0100000002000000030000000400000001010500000000000000")
}

private let logReport = LogReport(
    LogClaim(last: LogPosition(term: Term(1), index: LogIndex(2)), isInDoubt: true),
    forcedElections: [
        ForcedElection(term: Term(4), lastKept: LogPosition(term: Term(3), index: LogIndex(5)))
    ])

@Test func logReportOfProtocolNineIsUnchanged() {
    var writer = ByteWriter()
    logReport.encode(into: &writer)
    let numbers = [1, 2, 4, 3, 5].map { "0\($0)00000000000000" }
    let expected = "fe" + numbers[..<2].joined() + "0101" + numbers[2...].joined()
    #expect(Hex.encode(writer.bytes) == expected)
}

private let logReportWithStanding = LogReport(
    LogClaim(last: .zero, standing: LogClaim.Standing(term: Term(6), hasLed: true)))

@Test func logReportOfProtocolTenIsUnchanged() {
    var writer = ByteWriter()
    logReportWithStanding.encode(into: &writer)
    let last = String(repeating: "00", count: 16)
    #expect(Hex.encode(writer.bytes) == "fe" + last + "0e" + "0600000000000000" + "00")
}

/// Its node has led term 0, and is now in term 6.
private let logReportWithDoubt = LogReport(
    LogClaim(
        last: .zero,
        standing: LogClaim.Standing(
            term: Term(6), hasLed: true, doubt: LogClaim.Doubt(term: Term(5), waitedTicks: 9))))

@Test func logReportForProtocolTenNamesNoDoubtAndNoEarlierLeadership() {
    var report = logReportWithDoubt
    report.limitToProtocol10()
    #expect(report.claim.standing == LogClaim.Standing(term: Term(6)))
}

private let installedKeys = InstalledKeys(version: 3, fingerprints: [9, 8])

@Test func installedKeysOfProtocolElevenAreUnchanged() {
    var writer = ByteWriter()
    installedKeys.encode(into: &writer)
    #expect(Hex.encode(writer.bytes) == "fd030000000200" + "0800000000000000" + "0900000000000000")
}

@Test(
    arguments: [nil, MemoryReport(headroom: .scarce, spareBytes: 7)],
    [nil, LogReport(LogClaim(last: .zero)), logReport, logReportWithStanding, logReportWithDoubt])
func gossipKeepsEachOfItsOptionalParts(memory: MemoryReport?, log: LogReport?) throws {
    let gossip = Gossip(
        state: StateDigest(index: .zero, digest: 1),
        memberList: MemberList(sentAt: .zero, index: .zero, members: []), memory: memory,
        settings: settings, log: log,
        keys: log?.claim.isInDoubt == false ? nil : installedKeys)
    let seed = FrameSeed(cluster: ClusterID(1), group: .first)
    var bytes = [UInt8]()
    var reader = FrameReader(seed: seed)
    FrameEncoder(seed: seed).encode(gossip, sentAt: .zero, into: &bytes)
    reader.feed(bytes)
    #expect(try reader.next()?.content == .complete(.gossip(gossip)))
}
