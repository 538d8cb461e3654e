import Inventory
import Primitives
import Raft
import Wire

/// Inputs that the peers' targets accept: frames of every kind, batches of every command.
enum PeerSeeds {
    /// No interference, then one change in each message.
    static let meetings: [[UInt8]] = [
        [], [0, 0, 0, 0, 0, 0, 0, 5], [0, 0, 0, 0, 0, 0, 1, 0, 9, 1],
        [0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 60, 8], [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 5],
        [0, 0, 0, 0, 0, 0, 2, 0, 4, 0x68, 0x64, 0x66, 0x73],
        [255, 0, 0, 0, 0, 0], [0, 255, 0, 0, 0, 0], [0, 0, 0, 255, 0, 0],
        [0, 0, 0, 0, 1, 2, 0, 0, 3, 20, 4, 3, 1, 2, 3],
    ]

    static var frames: [[UInt8]] {
        var inputs = messages.map { message in
            input { FrameEncoder.encode(message, sentAt: .zero, into: &$0) }
        }
        inputs.append(input { FrameEncoder.encode(gossip, sentAt: .zero, into: &$0) })
        inputs += forwards
        inputs.append(inputs.reduce([], +))
        // Bytes that are not a frame.
        inputs.append([0xC0, 0, 0, 4, 1, 2, 3, 4])
        return inputs
    }

    private static var gossip: Gossip {
        let echo = MemberList.Echo(sentAt: MonotonicTime(nanoseconds: 4), age: Milliseconds(250))
        let member = MemberList.Entry(instance: NodeInstance(NodeID(1), Incarnation(6)), echo: echo)
        let times = RetentionTimes(
            liveEventSeconds: 1, eventSeconds: 2, changeSeconds: 3, endedHoldSeconds: 4)
        let last = LogPosition(term: Term(2), index: LogIndex(9))
        let standing = LogClaim.Standing(
            term: Term(3), doubt: LogClaim.Doubt(term: Term(2), waitedTicks: 9))
        return Gossip(
            state: StateDigest(index: LogIndex(9), digest: 7),
            memberList: MemberList(
                sentAt: MonotonicTime(nanoseconds: 5), index: LogIndex(3), members: [member]),
            memory: MemoryReport(headroom: .scarce, spareBytes: 7),
            settings: SharedSettings(times: times, lacksTimes: false, digests: [5]),
            log: LogReport(
                LogClaim(last: last, isInDoubt: true, standing: standing),
                forcedElections: [ForcedElection(term: Term(3), lastKept: last)]),
            keys: InstalledKeys(version: 3, fingerprints: [8, 9]))
    }

    private static var messages: [Message] {
        let (term, index) = (Term(3), LogIndex(9))
        let position = LogPosition(term: Term(2), index: index)
        let highest = LogPosition(term: Term(1), index: LogIndex(UInt64(Int64.max)))
        let beyond = Entry(index: highest.index.next, term: term, kind: .noop, data: [])
        let entries = [
            Entry(index: LogIndex(10), term: term, kind: .noop, data: []),
            Entry(index: LogIndex(11), term: term, kind: .commands, data: [1, 2, 3]),
        ]
        return [
            .voteRequest(VoteRequest(kind: .preVote, term: term, last: position)),
            .voteResponse(VoteResponse(kind: .vote, term: term, verdict: .granted)),
            .appendRequest(
                AppendRequest(term: term, previous: position, entries: entries, commit: index)),
            .appendRequest(
                AppendRequest(term: term, previous: highest, entries: [beyond], commit: index)),
            .appendResponse(AppendResponse(term: term, result: .accepted(match: index))),
            .appendResponse(
                AppendResponse(term: term, result: .rejected(previous: index, hint: position))),
            .heartbeat(Heartbeat(term: term, commit: index, round: ReadRound(5))),
            .heartbeatResponse(HeartbeatResponse(term: term, round: ReadRound(5))),
            .readRequest(ReadRequest(term: term, id: ReadID(1))),
            .readResponse(ReadResponse(term: term, id: ReadID(1), index: index)),
            .readResponse(ReadResponse(term: term, id: ReadID(1), index: nil)),
            .timeoutNow(TimeoutNow(term: term)),
            .snapshotOffer(SnapshotOffer(term: term, base: position)),
        ]
    }

    private static var forwards: [[UInt8]] {
        let request = ForwardRequest(
            id: 4, method: "POST", target: "/events/e/reservations?x=y",
            headers: [
                "host": "a", "x": "",
            ], body: Array("{}".utf8))
        let responses = [(201, "retry-after"), (204, "x"), (200, "content-length")].map {
            ForwardResponse(
                id: 4, status: $0, headers: [$1: "1"],
                body: Array("{}".utf8))
        }
        var sender = ForwardSender()
        let short =
            [
                input { try? sender.send(request, sentAt: .zero, into: &$0) }
            ]
            + responses.map { response in
                input { try? sender.send(response, sentAt: .zero, into: &$0) }
            }
        return short + [longForward(of: short[0])]
    }

    /// A full chunk that is not the last, padded to its size, and then the last chunk.
    private static func longForward(of short: [UInt8]) -> [UInt8] {
        var first = short
        first[0] |= 0x80
        let offset = 4 + 12
        first[offset] = 0
        var last = Array(short[..<offset])
        (last[2], last[3]) = (0, 20)
        last[4 + 8] = 1
        return first + last + [1] + Array("the end".utf8)
    }

    /// A frame's kind and body, as `FrameProperties` takes them.
    private static func input(_ encode: (inout [UInt8]) -> Void) -> [UInt8] {
        var frame: [UInt8] = []
        encode(&frame)
        let body = frame.dropFirst(FrameHeader.bytes)
        return [frame[3], 40, UInt8(body.count >> 8), UInt8(body.count & 0xFF)] + body
    }

    static var batches: [[UInt8]] {
        let layout = LayoutCodec.encode([
            LayoutSection(
                id: "P", name: "Parquet", color: "red",
                rows: [
                    LayoutRow(id: "A", seats: .range(first: 1, last: 30)),
                    LayoutRow(id: "B", seats: .labels(["x", "y"])),
                ])
        ])
        let venue = VenueID(group: .first, shard: .system, bits: 1)
        let part = SystemCommand.importVenuePart(
            ImportVenuePart(venue: venue, part: 0, count: 1, bytes: layout))
        let commands = [.system(part)] + CommandSeeds.all(venue)
        return [layout] + memberships
            + commands.map { command in
                CommandBatch(stamp: WallTime(5), level: .current, commands: [command]).encoded()
            }
            + [CommandBatch(stamp: .zero, level: .current, commands: commands).encoded()]
    }

    private static var memberships: [[UInt8]] {
        let ids = (1...5).map { NodeID($0) }
        let voterSets = [
            try? VoterSets(voters: ids),
            try? VoterSets(
                voters: [ids[0], ids[3]], outgoingVoters: Array(ids[..<3]), learners: [ids[4]]),
        ]
        return voterSets.compactMap { $0.map { ClusterMembership($0).encoded } }
    }
}
