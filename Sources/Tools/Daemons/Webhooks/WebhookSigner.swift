import CommandSupport
import Primitives

/// Signs messages as Standard Webhooks describes under "Signature scheme".
struct WebhookSigner {
    private static let prefix = "whsec_".utf8
    private static let secretBytes = 24...64

    private let secrets: [[UInt8]]

    /// Reads one secret from each line. Errors never show the file's contents.
    init(_ file: [UInt8], path: String) throws(CommandFailure) {
        let words = (file.decodedText ?? []).split { " \t\r\n".utf8.contains($0) }
        secrets = words.filter { $0.starts(with: Self.prefix) }
            .compactMap { Base64.decode($0.dropFirst(Self.prefix.count)) }
            .filter { Self.secretBytes.contains($0.count) }
        guard !secrets.isEmpty, secrets.count == words.count else {
            throw CommandFailure(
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
