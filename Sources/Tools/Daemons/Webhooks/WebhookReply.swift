import HTTPConnections
import HTTPProtocol
import Primitives

/// The receiver's response to one attempt.
struct WebhookReply {
    /// The next step (Standard Webhooks, "Delivery success and failure").
    enum Verdict: Equatable {
        case accepted
        case stop
        case retry(String, after: Milliseconds)
    }

    /// The specification recommends 15 to 30 s.
    static let timeout = Milliseconds.seconds(20)
    /// Short enough that a repaired receiver is off the list of incidents within a minute.
    private static let pauseSecondsMax: Int64 = 50
    private static let retryAfterSecondsMax: Int64 = 3_600

    var status: Int
    var retryAfter: String?

    /// The specification's pauses grow to hours, but here all later changes wait too.
    /// - Parameter failures: the number of consecutive earlier failures.
    static func pause(after failures: Int) -> Milliseconds {
        .seconds(min(1 << min(failures, 6), pauseSecondsMax))
    }

    static func verdict(
        on result: Result<ClientResponse, HTTPClientError>, after failures: Int
    ) -> Verdict {
        switch result {
        case .success(let response):
            let retryAfter = response.head.fields.text("retry-after")
            return Self(status: Int(response.status), retryAfter: retryAfter)
                .verdict(after: failures)
        case .failure(let error): return .retry(error.reason, after: pause(after: failures))
        }
    }

    func verdict(after failures: Int) -> Verdict {
        if (200..<300).contains(status) { return .accepted }
        if status == 410 { return .stop }
        let hint =
            switch status {
            case 300..<400: " (redirects are not followed; pass the final address with --to)"
            case 400, 401, 403: " (does it have the same secret, and the correct time?)"
            default: ""
            }
        let seconds = retryAfter.flatMap { Int64($0) } ?? 0
        let asked = Milliseconds.seconds(min(max(seconds, 0), Self.retryAfterSecondsMax))
        return .retry(
            "the receiver answered \(status)\(hint)", after: max(asked, Self.pause(after: failures))
        )
    }
}
