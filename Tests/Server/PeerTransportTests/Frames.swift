import Primitives
import Raft
import Wire

/// A heartbeat that is identified by its number.
func heartbeat(_ number: UInt64) -> PeerFrame {
    .raft(.heartbeat(Heartbeat(term: Term(1), commit: .zero, round: ReadRound(number))))
}

/// An append of one entry with the given number of bytes of data.
func append(_ index: UInt64, bytes: Int) -> PeerFrame {
    let entry = Entry(
        index: LogIndex(index), term: Term(1), kind: .commands,
        data: [UInt8](repeating: UInt8(truncatingIfNeeded: index), count: bytes))
    return .raft(
        .appendRequest(
            AppendRequest(
                term: Term(1),
                previous: LogPosition(term: Term(1), index: LogIndex(index).previous),
                entries: [entry], commit: .zero)))
}

func request(_ id: UInt64, bytes: Int) -> PeerFrame {
    var body = [UInt8](repeating: 9, count: bytes)
    // Marks the chunks, so that reordering them changes the body.
    for offset in stride(from: 0, to: bytes, by: 4_096) {
        body[offset] = UInt8(truncatingIfNeeded: offset >> 12)
    }
    return .forwardRequest(
        ForwardRequest(
            id: id, method: "PUT", target: "/v1/venues/v",
            headers: ["x-a": "b"], body: body))
}

func response(_ id: UInt64, bytes: Int) -> PeerFrame {
    .forwardResponse(
        ForwardResponse(
            id: id, status: 200, headers: [:], body: [UInt8](repeating: 9, count: bytes)))
}

func digest(_ index: UInt64) -> PeerFrame {
    let times = RetentionTimes(
        liveEventSeconds: 1, eventSeconds: 2, changeSeconds: 3, endedHoldSeconds: 4)
    return .gossip(
        Gossip(
            state: StateDigest(index: LogIndex(index), digest: 42),
            memberList: MemberList(sentAt: .zero, index: .zero, members: []),
            settings: SharedSettings(times: times, lacksTimes: false, digests: []),
            log: LogReport(LogClaim(last: .zero, standing: LogClaim.Standing(term: Term(1))))))
}

/// One message of each kind that must not wait behind bulk data.
let urgentFrames: [PeerFrame] = [
    heartbeat(1),
    .raft(.heartbeatResponse(HeartbeatResponse(term: Term(1), round: ReadRound(1)))),
    .raft(
        .voteRequest(VoteRequest(kind: .preVote, term: Term(2), last: .zero))),
    .raft(.voteResponse(VoteResponse(kind: .vote, term: Term(2), verdict: .granted))),
    .raft(.appendResponse(AppendResponse(term: Term(1), result: .accepted(match: LogIndex(3))))),
    .raft(.readRequest(ReadRequest(term: Term(1), id: ReadID(4)))),
    .raft(.readResponse(ReadResponse(term: Term(1), id: ReadID(4), index: LogIndex(5)))),
    .raft(.timeoutNow(TimeoutNow(term: Term(1)))),
    .raft(.snapshotOffer(SnapshotOffer(term: Term(1), base: .zero))),
    .snapshotRequest(.manifest),
    digest(6),
]

extension PeerFrame {
    /// Describes the frame in one line, with a checksum of its bulk data. Tests compare labels, so
    /// that failures are readable.
    var label: String {
        switch self {
        case .raft(.appendRequest(let request)):
            let data = request.entries.flatMap(\.data)
            return "append \(request.previous.index.rawValue + 1): \(data.label)"
        case .raft(let message):
            return "\(message)"
        case .gossip(let gossip): return "\(gossip)"
        case .health(let report): return "\(report)"
        case .snapshotRequest(let part): return "\(part)"
        case .snapshotPiece(let piece):
            guard case .bytes(let bytes) = piece.content else { return "\(piece)" }
            return "\(piece.part): \(bytes.label)"
        case .forwardRequest(let request):
            let line = "\(request.method) \(request.target) \(request.headers)"
            return "request \(request.id): \(line) \(request.body.label)"
        case .forwardResponse(let response):
            return "response \(response.id): \(response.status) \(response.body.label)"
        }
    }
}

extension [UInt8] {
    fileprivate var label: String { "\(count) bytes, CRC-32C \(CRC32C.checksum(self))" }
}
