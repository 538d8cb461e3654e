import HTTPProtocol

/// Joins a waiting room as a new user with each request.
final class JoinWorkload: Workload {
    let goal = "places given"
    private let path: String
    private let run: String
    private var asked = 0

    init(eventID: String, run: String) {
        path = "/events/\(eventID)/queue"
        self.run = run
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        var body: [UInt8] = []
        body.appendJSONObject { $0.field("user_id", "\(run)-\(asked)") }
        asked += 1
        bytes.appendRequest("POST", path, body: body)
        return .leader
    }

    func judge(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> Judgement {
        status == 201 ? .good : .wrong
    }
}

extension LoadSetup {
    func openWaitingRoom(of eventID: String) throws(BenchError) -> JoinWorkload {
        let call = "PUT /events/\(eventID)/queue"
        let answer = try client.perform(call) {
            $0.appendRequest(
                "PUT", "/events/\(eventID)/queue", key: key,
                body: Array(#"{"state": "open", "rate_per_second": 50}"#.utf8))
        }
        guard answer.status == 200 else {
            throw .unexpected(call, answer)
        }
        return JoinWorkload(eventID: eventID, run: run)
    }
}
