import Primitives
import Raft

// Formats a Raft message for the simulator's trace: as text for `--column`, or as JSON for
// `--trace-json`.

extension Message {
    var column: String {
        switch self {
        case .voteRequest(let request):
            "\(request.kind.traceName)? term \(request.term.rawValue) last \(request.last.text)"
        case .voteResponse(let response):
            "\(response.kind.traceName) \(response.verdict.traceName) "
                + "term \(response.term.rawValue)"
        case .appendRequest(let request):
            "append \(request.previous.text) +\(request.entries.count) "
                + "commit \(request.commit.rawValue) term \(request.term.rawValue)"
        case .appendResponse(let response):
            switch response.result {
            case .accepted(let match): "accepted \(match.rawValue) term \(response.term.rawValue)"
            case .rejected(let previous, let hint):
                "rejected \(previous.rawValue) hint \(hint.text) term \(response.term.rawValue)"
            }
        case .heartbeat(let heartbeat):
            "heartbeat commit \(heartbeat.commit.rawValue) round \(heartbeat.round.rawValue) "
                + "term \(heartbeat.term.rawValue)"
        case .heartbeatResponse(let response):
            "heard round \(response.round.rawValue) term \(response.term.rawValue)"
        case .readRequest(let request): "read? term \(request.term.rawValue)"
        case .readResponse(let response):
            "read \(response.index.map { "\($0.rawValue)" } ?? "refused") "
                + "term \(response.term.rawValue)"
        case .timeoutNow(let request): "take over term \(request.term.rawValue)"
        case .snapshotOffer(let offer):
            "snapshot? after \(offer.base.text) term \(offer.term.rawValue)"
        }
    }

    var json: String {
        "{\"type\":\"\(name)\",\"term\":\(term.rawValue)\(jsonFields)}"
    }

    private var name: String {
        switch self {
        case .voteRequest: "vote_request"
        case .voteResponse: "vote_response"
        case .appendRequest: "append_request"
        case .appendResponse: "append_response"
        case .heartbeat: "heartbeat"
        case .heartbeatResponse: "heartbeat_response"
        case .readRequest: "read_request"
        case .readResponse: "read_response"
        case .timeoutNow: "timeout_now"
        case .snapshotOffer: "snapshot_offer"
        }
    }

    private var jsonFields: String {
        switch self {
        case .voteRequest(let request):
            ",\"kind\":\"\(request.kind.traceName)\",\"last\":\(request.last.json)"
        case .voteResponse(let response):
            ",\"kind\":\"\(response.kind.traceName)\",\"verdict\":\"\(response.verdict.traceName)\""
        case .appendRequest(let request):
            ",\"previous\":\(request.previous.json),\"commit\":\(request.commit.rawValue),"
                + "\"entries\":[\(request.entries.map(\.position).json)]"
        case .appendResponse(let response):
            switch response.result {
            case .accepted(let match): ",\"match\":\(match.rawValue)"
            case .rejected(let previous, let hint):
                ",\"rejected\":\(previous.rawValue),\"hint\":\(hint.json)"
            }
        case .heartbeat(let heartbeat):
            ",\"commit\":\(heartbeat.commit.rawValue),\"round\":\(heartbeat.round.rawValue)"
        case .heartbeatResponse(let response): ",\"round\":\(response.round.rawValue)"
        case .readRequest, .timeoutNow: ""
        case .snapshotOffer(let offer): ",\"base\":\(offer.base.json)"
        case .readResponse(let response):
            ",\"index\":\(response.index.map { "\($0.rawValue)" } ?? "null")"
        }
    }
}

extension VoteKind {
    fileprivate var traceName: String {
        switch self {
        case .preVote: "pre_vote"
        case .vote: "vote"
        case .transfer: "transfer"
        }
    }
}

extension VoteResponse.Verdict {
    fileprivate var traceName: String {
        switch self {
        case .granted: "granted"
        case .rejected: "refused"
        }
    }
}
