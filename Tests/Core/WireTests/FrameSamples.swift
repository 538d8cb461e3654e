import Inventory
import Primitives
import Raft
import Wire

/// Random frames from a seed, of every kind in turn.
struct FrameSamples {
    private(set) var random: PRNG

    init(seed: UInt64) { random = PRNG(seed: seed) }

    static let key = SipHash.Key([UInt8](0..<16))
    static let sentAt = WallTime(1_790_000_000_123)
    static let messageKinds = 13
    static let settings = SharedSettings(
        times: RetentionTimes(
            liveEventSeconds: 1, eventSeconds: 2, changeSeconds: 3, endedHoldSeconds: 4),
        lacksTimes: true, digests: [5])
    static let log = LogReport(
        LogClaim(
            last: LogPosition(term: Term(1), index: LogIndex(2)), isInDoubt: true,
            standing: LogClaim.Standing(
                term: Term(6), hasLed: true, doubt: LogClaim.Doubt(term: Term(5), waitedTicks: 9))),
        forcedElections: [
            ForcedElection(term: Term(4), lastKept: LogPosition(term: Term(3), index: LogIndex(5)))
        ])

    mutating func bytes(upTo count: Int) -> [UInt8] {
        (0..<random.next(in: 0...count)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
    }

    mutating func term() -> Term { Term(random.next() >> 1) }
    mutating func index() -> LogIndex { LogIndex(random.next() >> 2) }
    mutating func position() -> LogPosition { LogPosition(term: term(), index: index()) }

    mutating func entries(after previous: LogIndex, count: Int, dataBytesMax: Int) -> [Entry] {
        let kinds: [EntryKind] = [.noop, .commands, .configuration]
        return (0..<count).map { offset in
            Entry(
                index: previous.advanced(by: offset + 1), term: term(),
                kind: kinds[random.next(in: 0...2)], data: bytes(upTo: dataBytesMax))
        }
    }

    /// The messages of all kinds and results, by number.
    mutating func message(_ number: Int) -> Message {
        let kinds: [VoteKind] = [.preVote, .vote, .transfer]
        let kind = kinds[random.next(in: 0...2)]
        switch number % Self.messageKinds {
        case 0: return .voteRequest(VoteRequest(kind: kind, term: term(), last: position()))
        case 1: return .voteResponse(VoteResponse(kind: kind, term: term(), verdict: .granted))
        case 2: return .voteResponse(VoteResponse(kind: kind, term: term(), verdict: .rejected))
        case 3:
            let previous = position()
            let entries = entries(
                after: previous.index, count: random.next(in: 0...4), dataBytesMax: 40)
            return .appendRequest(
                AppendRequest(term: term(), previous: previous, entries: entries, commit: index()))
        case 4:
            return .appendResponse(AppendResponse(term: term(), result: .accepted(match: index())))
        case 5:
            return .appendResponse(
                AppendResponse(
                    term: term(), result: .rejected(previous: index(), hint: position())))
        case 6:
            return .heartbeat(
                Heartbeat(term: term(), commit: index(), round: ReadRound(random.next())))
        case 7:
            return .heartbeatResponse(
                HeartbeatResponse(term: term(), round: ReadRound(random.next())))
        case 8: return .readRequest(ReadRequest(term: term(), id: ReadID(random.next())))
        case 9: return .readResponse(ReadResponse(term: term(), id: ReadID(7), index: index()))
        case 10: return .readResponse(ReadResponse(term: term(), id: ReadID(8), index: nil))
        case 11: return .snapshotOffer(SnapshotOffer(term: term(), base: position()))
        default: return .timeoutNow(TimeoutNow(term: term()))
        }
    }

    mutating func request(bodyBytes: Int) -> ForwardRequest {
        ForwardRequest(
            id: random.next(), method: "POST", target: "/v1/holds?name=\u{e9}t\u{e9}",
            headers: [
                "content-type": "application/json",
                "x-empty": "",
            ], body: [UInt8](repeating: UInt8(truncatingIfNeeded: random.next()), count: bodyBytes))
    }

    mutating func response(bodyBytes: Int) -> ForwardResponse {
        ForwardResponse(
            id: random.next(), status: 201,
            headers: ["retry-after": "1"],
            body: [UInt8](repeating: UInt8(truncatingIfNeeded: random.next()), count: bodyBytes))
    }

    private mutating func snapshotFrames() -> [(bytes: [UInt8], frame: PeerFrame)] {
        let part = SnapshotPart.file(ShardID(3), snapshot: index(), offset: random.next(in: 0...99))
        let contents: [SnapshotPiece.Content] = [.bytes(bytes(upTo: 40)), .notReady, .gone]
        return [SnapshotPart.manifest, part].flatMap { part in
            var bytes: [UInt8] = []
            FrameEncoder.encode(part, sentAt: Self.sentAt, into: &bytes)
            let request = (bytes: bytes, frame: PeerFrame.snapshotRequest(part))
            return [request]
                + contents.map { content in
                    let piece = SnapshotPiece(part: part, content: content)
                    var bytes: [UInt8] = []
                    FrameEncoder.encode(piece, sentAt: Self.sentAt, into: &bytes)
                    return (bytes: bytes, frame: PeerFrame.snapshotPiece(piece))
                }
        }
    }

    /// A frame of each kind and message, with what it must decode to. The codes are still empty.
    mutating func frames() -> [(bytes: [UInt8], frame: PeerFrame)] {
        var sender = ForwardSender()
        var samples = (0..<Self.messageKinds).map { number in
            let message = message(number)
            var bytes: [UInt8] = []
            FrameEncoder.encode(message, sentAt: Self.sentAt, into: &bytes)
            return (bytes: bytes, frame: PeerFrame.raft(message))
        }
        let gossip = Gossip(
            state: StateDigest(index: index(), digest: random.next()), space: .scarce,
            featureLevel: FeatureLevel(rawValue: 7),
            memberList: MemberList(
                sentAt: MonotonicTime(nanoseconds: random.next()), index: index(),
                members: [
                    .init(instance: NodeInstance(NodeID(1), Incarnation(random.next())), echo: nil),
                    .init(
                        instance: NodeInstance(NodeID(2), Incarnation(random.next())),
                        echo: .init(
                            sentAt: MonotonicTime(nanoseconds: 9), age: Milliseconds(250))),
                ]), memory: MemoryReport(headroom: .scarce, spareBytes: 7),
            settings: Self.settings, log: Self.log,
            keys: InstalledKeys(version: 3, fingerprints: [9, 8]))
        var bytes: [UInt8] = []
        FrameEncoder.encode(gossip, sentAt: Self.sentAt, into: &bytes)
        samples.append((bytes, .gossip(gossip)))
        samples += snapshotFrames()
        let request = request(bodyBytes: 30)
        bytes = []
        try? sender.send(request, sentAt: Self.sentAt, into: &bytes)
        samples.append((bytes, .forwardRequest(request)))
        let response = response(bodyBytes: 0)
        bytes = []
        try? sender.send(response, sentAt: Self.sentAt, into: &bytes)
        samples.append((bytes, .forwardResponse(response)))
        return samples
    }
}

extension [UInt8] {
    /// These frames with their codes, as the first frames of a connection.
    var authenticated: [UInt8] {
        var (bytes, codes) = (self, FrameCodes(key: FrameSamples.key))
        codes.writeCode(into: &bytes)
        return bytes
    }
}

extension FrameReader {
    /// Every whole frame that the bytes so far hold.
    mutating func drain() throws(FrameError) -> [PeerFrame] {
        var frames: [PeerFrame] = []
        while let received = try next() {
            switch received.content {
            case .complete(let frame): frames.append(frame)
            case .partial: break
            }
        }
        return frames
    }
}
