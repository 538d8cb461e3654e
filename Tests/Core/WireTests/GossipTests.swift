import Inventory
import Primitives
import Raft
import Testing
import Wire

struct GossipTests {
    private static let plainLog = LogReport(
        LogClaim(last: .zero, standing: LogClaim.Standing(term: Term(6), canCampaign: false)))

    private func gossip(log: LogReport = plainLog) -> Gossip {
        Gossip(
            state: StateDigest(index: .zero, digest: 1),
            memberList: MemberList(sentAt: .zero, index: .zero, members: []),
            settings: FrameSamples.settings, log: log)
    }

    private func frame(of gossip: Gossip) -> [UInt8] {
        var bytes: [UInt8] = []
        FrameEncoder.encode(gossip, sentAt: .zero, into: &bytes)
        return bytes
    }

    private func read(_ frame: [UInt8]) throws(FrameError) -> [PeerFrame] {
        var reader = FrameReader(key: FrameSamples.key)
        reader.feed(frame.authenticated)
        return try reader.drain()
    }

    @Test(
        arguments: [nil, MemoryReport(headroom: .scarce, spareBytes: 7)],
        [nil, InstalledKeys(version: 3, fingerprints: [9, 8])])
    func gossipKeepsEachOfItsOptionalParts(memory: MemoryReport?, keys: InstalledKeys?) throws {
        for log in [Self.plainLog, FrameSamples.log] {
            var gossip = gossip(log: log)
            (gossip.memory, gossip.keys) = (memory, keys)
            #expect(try read(frame(of: gossip)) == [.gossip(gossip)])
        }
    }

    @Test func gossipWithoutARequiredPartIsRejected() {
        let whole = frame(of: gossip())
        for bodyBytes in 0..<whole.count - FrameHeader.bytes {
            var cut = Array(whole.prefix(FrameHeader.bytes + bodyBytes))
            cut[4] = UInt8(bodyBytes)
            let error = #expect(throws: FrameError.self, "\(bodyBytes) bytes") { try read(cut) }
            #expect(error != .wrongCode)
        }
    }
}
