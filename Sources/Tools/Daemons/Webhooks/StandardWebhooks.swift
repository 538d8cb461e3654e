import CommandSupport
import HTTPConnections
import HTTPProtocol
import Primitives

// The parts of the Standard Webhooks specification (standardwebhooks.com) that `holdfast webhooks`
// implements: how a message is signed, and what the receiver's response means.

/// Signs messages as Standard Webhooks describes under "Signature scheme".
struct WebhookSigner {
    private static let prefix = "whsec_".utf8
    private static let secretBytes = 24...64

    private let secrets: [[UInt8]]

    /// Reads one secret from each line. Errors never show the file's contents.
    init(_ file: [UInt8], path: String) throws(CommandError) {
        let lines = (file.textOfSecret ?? []).split { " \t\r\n".utf8.contains($0) }
        secrets = lines.filter { $0.starts(with: Self.prefix) }
            .compactMap { Base64.decode($0.dropFirst(Self.prefix.count)) }
            .filter { Self.secretBytes.contains($0.count) }
        guard !secrets.isEmpty, secrets.count == lines.count else {
            throw CommandError(
                "\(path) must contain one secret on each line: whsec_ and 24 to 64 bytes in Base64."
                    + " To make one, run: echo \"whsec_$(head -c 32 /dev/urandom | base64)\"")
        }
    }

    /// The headers of one attempt, with a signature for each secret.
    func headers(
        id: String, body: [UInt8], at now: WallTime
    ) -> [(name: StaticString, value: String)] {
        let seconds = now.rawValue / 1_000
        let content = Array("\(id).\(seconds).".utf8) + body
        let signatures = secrets.map {
            "v1,\(Base64.encode(HMACSHA256.authenticate(content, key: $0)))"
        }
        return [
            ("Content-Type", "application/json"), ("User-Agent", "holdfast-webhooks"),
            ("webhook-id", id), ("webhook-timestamp", "\(seconds)"),
            ("webhook-signature", signatures.joined(separator: " ")),
        ]
    }
}

/// Interprets the response to one attempt to deliver a webhook: the change is accepted, it is
/// retried after a pause, or the receiver wants no more.
struct WebhookReply {
    /// The next step (Standard Webhooks, "Delivery success and failure").
    enum Verdict: Equatable {
        case accepted
        case stop
        case retry(String, after: Milliseconds)
    }

    /// The specification recommends 15 to 30 s.
    static let timeout = Milliseconds.seconds(20)
    /// The longest pause between attempts. It is short enough that `/health` stops listing a
    /// repaired receiver within a minute.
    private static let pauseSecondsMax: Int64 = 50
    private static let retryAfterSecondsMax: Int64 = 3_600

    var status: Int
    var retryAfter: String?

    /// The pause before the next attempt, which doubles from one second. The specification's pauses
    /// grow to hours, but here all later changes would wait too.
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
